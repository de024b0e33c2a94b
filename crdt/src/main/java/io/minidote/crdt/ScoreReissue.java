package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.crdt.ScoredSet.Effect;
import io.minidote.crdt.ScoredSet.Given;
import io.minidote.crdt.ScoredSet.Operation;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Rivals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The rules of [Crdt#again] for a sorted set. Each member is judged by itself.
final class ScoreReissue {

    private final ScoredSet set;
    private final Original original;

    /// A member whose change can't be reissued.
    private @Nullable Bytes refused;

    ScoreReissue(ScoredSet set, Original original) {
        this.set = set;
        this.original = original;
    }

    Prepared<Effect> of(Effect effect) {
        var result = judge(effect);
        return refused == null ? result : Prepared.refused(refused + ": " + Rivals.UNSEEN);
    }

    private Prepared<Effect> judge(Effect effect) {
        return switch (effect) {
            case Effect.Increase(var member, var by, _) ->
                    prepare(new Operation.Increase(member, by));
            case Effect.Add(var added) -> {
                var scores = new TreeMap<Bytes, ScoredSet.Score>();
                for (var each : added) {
                    if (wins(each.member(), each.score(), each.seen(), each.undoes())) {
                        scores.put(each.member(), each.score());
                    }
                }
                yield prepare(new Operation.Add(scores));
            }
            case Effect.AddIf(var condition, var added) -> addIf(condition, added);
            case Effect.Remove(var members) -> remove(byMember(members));
            case Effect.Reset(var increased) -> retain(List.of(), increased);
            case Effect.Retain(var kept, var increased) -> retain(kept, increased);
        };
    }

    private Prepared<Effect> prepare(Operation operation) {
        return set.prepare(operation, original.self(), original.level());
    }

    private Adjusted<Given> scoreOf(Bytes member) {
        return set.members().get(member).adjusted();
    }

    private Prepared<Effect> addIf(ScoredSet.Condition condition, List<ScoredSet.AddedIf> added) {
        var winners = new ArrayList<ScoredSet.AddedIf>();
        for (var each : added) {
            var seen =
                    each.seen().stream()
                            .map(base -> new OriginTotals.Seen(base.origin(), base.total()))
                            .toList();
            var given = new ScoredSet.Conditional(condition, each.score());
            if (wins(each.member(), given, seen, each.undoes())) {
                var bases = scoreOf(each.member()).totals().bases();
                winners.add(new ScoredSet.AddedIf(each.member(), each.score(), bases));
            }
        }
        return winners.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(new Effect.AddIf(condition, winners));
    }

    /// Whether clients would see a score beside those that the original had not seen.
    private boolean wins(Bytes member, Given given, List<OriginTotals.Seen> seen, boolean undoes) {
        var score = scoreOf(member);
        var own = new Adjusted.Assigned<>(original.time(), given, score.totals().bases());
        var all = score.assigned().without(original::saw).with(original.stamp().dot(), own);
        var shown = shown(new Adjusted<>(all, score.totals()));
        if (shown == null || !shown.dot().equals(original.stamp().dot())) {
            if (undoes && Rivals.sawShownIncrements(score, shown, original)) {
                refused = member;
            }
            Rivals.noteLoss(original.in(member));
            return false;
        }
        Rivals.noteReplaced(score.assigned(), original.in(member), it -> it.value().number());
        if (!Rivals.sawAll(score.totals(), seen, original)) {
            refused = member;
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality") // concurrent scores may be equal
    private static DotFun.@Nullable Entry<Adjusted.Assigned<Given>> shown(Adjusted<Given> score) {
        var shown = ConcurrentScores.shown(score).orElse(null);
        return score.assigned().entries().stream()
                .filter(entry -> entry.value() == shown)
                .findFirst()
                .orElse(null);
    }

    private static Map<Bytes, List<OriginTotals.Seen>> byMember(List<ScoredSet.Seen> members) {
        var increases = new TreeMap<Bytes, List<OriginTotals.Seen>>();
        members.forEach(each -> increases.put(each.member(), each.increases()));
        return increases;
    }

    private boolean removes(Bytes member, List<OriginTotals.Seen> seen) {
        var score = scoreOf(member);
        var verdict = Rivals.reset(score, shown(score), seen, original.in(member));
        if (verdict == Rivals.Verdict.REFUSE) {
            refused = member;
        }
        return verdict == Rivals.Verdict.REISSUE;
    }

    private Prepared<Effect> remove(Map<Bytes, List<OriginTotals.Seen>> members) {
        return prepare(
                new Operation.Remove(
                        members.entrySet().stream()
                                .filter(each -> removes(each.getKey(), each.getValue()))
                                .map(Map.Entry::getKey)
                                .toList()));
    }

    private Prepared<Effect> retain(List<Bytes> kept, List<ScoredSet.Seen> increased) {
        var increases = byMember(increased);
        var spared = new TreeSet<>(kept);
        var gone = new ArrayList<Bytes>();
        var staying = new ArrayList<Bytes>();
        set.ranking()
                .forEach(each -> {
                    var member = each.member();
                    var goes =
                            !spared.contains(member)
                                    && removes(member, increases.getOrDefault(member, List.of()));
                    (goes ? gone : staying).add(member);
                });
        return prepare(staying.isEmpty() ? new Operation.Reset() : new Operation.Remove(gone));
    }
}
