package io.minidote.crdt;

import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.FewElements;
import io.minidote.base.Quota;
import io.minidote.base.TreeEditor;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.ScoredSet.Added;
import io.minidote.crdt.ScoredSet.AddedIf;
import io.minidote.crdt.ScoredSet.Effect;
import io.minidote.crdt.ScoredSet.Given;
import io.minidote.crdt.ScoredSet.Operation;
import io.minidote.crdt.ScoredSet.Score;
import io.minidote.crdt.ScoredSet.Scored;
import io.minidote.crdt.ScoredSet.Seen;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.BulkEntries;
import io.minidote.crdt.entries.BulkForm;
import io.minidote.crdt.entries.BulkList;
import io.minidote.crdt.entries.BulkMap;
import io.minidote.crdt.entries.EntryMap;
import io.minidote.crdt.entries.EntryUndo;
import io.minidote.crdt.entries.HidingReset;
import io.minidote.crdt.entries.RankEntries;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Changes members of a [ScoredSet], each once, and their places in the [Ranking].
final class ScoreEditor {

    private final ScoredSet base;
    private final EntryMap.Editor<Bytes, MemberScore> members;
    private final TreeEditor ranks;

    /// The scores of a member; NaN while it is not in the set.
    private record Move(double from, double to) {}

    /// The long members whose [RankEntries] change; null if there are none.
    private @Nullable Map<Bytes, Move> moves;

    ScoreEditor(ScoredSet base) {
        this.base = base;
        members = base.members().edit();
        ranks = base.ranks().edit();
    }

    static ScoredSet changeAll(ScoredSet set, List<EntryMap.Merged<Bytes, MemberScore>> batch) {
        var editor = new ScoreEditor(set);
        batch.forEach(each -> editor.put(each.key(), each.before(), each.after()));
        return editor.build();
    }

    /// Resets some members, and those with increases that the issuer had seen.
    static ScoredSet reset(ScoredSet set, List<Bytes> some, List<Seen> increased, Stamp stamp) {
        var increases = new LinkedHashMap<Bytes, List<OriginTotals.Seen>>();
        increased.forEach(seen -> increases.put(seen.member(), seen.increases()));
        some.forEach(member -> increases.putIfAbsent(member, List.of()));
        var editor = new ScoreEditor(set);
        increases.forEach((member, seen) -> editor.change(member, one -> one.reset(seen, stamp)));
        return editor.build();
    }

    static ScoredSet resetHiding(
            ScoredSet set, List<Seen> increased, Stamp stamp, boolean isWhole) {
        var result =
                new HidingReset<>(
                                set.members(),
                                stamp,
                                new Reset(stamp, isWhole),
                                ScoredSet.EMPTY,
                                ScoreEditor::changeAll)
                        .apply(increased);
        return result.rest().with(result.hidden());
    }

    private record Reset(Stamp stamp, boolean areAllUsual)
            implements HidingReset.Rule<Bytes, MemberScore, Seen> {
        @Override
        public Bytes key(Seen named) {
            return named.member();
        }

        @Override
        public MemberScore reset(MemberScore score, @Nullable Seen named) {
            return MemberScore.of(
                    score.adjusted().reset(named == null ? List.of() : named.increases(), stamp));
        }

        @Override
        public boolean isUsual(MemberScore score, Seen named) {
            return score.adjusted().isUndoneBy(named.increases(), stamp);
        }

        @Override
        public UnaryOperator<MemberScore> guess() {
            return score ->
                    MemberScore.of(
                            score.adjusted().reset(score.adjusted().totals().seenBy(stamp), stamp));
        }
    }

    /// An equal set whose [RankEntries] stay right if its hidden traces join the tree of members.
    static ScoredSet revealNeighbours(ScoredSet set) {
        var editor = new ScoreEditor(set);
        for (var member : set.members().hiddenNeighbours()) {
            if (RankEntries.isLong(member)) {
                var trace = set.members().get(member);
                editor.moveLong(member, trace, trace, false);
                editor.members.put(member, trace, trace);
            }
        }
        return editor.build();
    }

    /// See [Crdt#stabilize].
    static ScoredSet stabilize(ScoredSet set, VectorClock stable, Quota quota) {
        if (set.members().size() <= quota.left() && set.members().isMostlyDue(stable)) {
            quota.spend(set.members().size());
            var rest = new ScoreEditor(ScoredSet.EMPTY);
            set.members()
                    .forEach((member, score) ->
                            rest.put(
                                    member,
                                    MemberScore.NONE,
                                    MemberScore.of(stabilize(score.adjusted(), stable))));
            return rest.build();
        }
        var due = new LinkedHashSet<>(set.members().awaiting(stable, quota));
        var left = new ScoreEditor(set.with(set.members().hidden().sweep(stable, quota, due)));
        for (var member : due) {
            left.change(member, one -> stabilize(one, stable));
        }
        return left.build();
    }

    static Adjusted<Given> stabilize(Adjusted<Given> adjusted, VectorClock stable) {
        var beaten = ConcurrentScores.beaten(adjusted);
        var left = adjusted.assigned().without(dot -> stable.contains(dot) && beaten.contains(dot));
        return adjusted.stabilize(left, stable);
    }

    /// The same effect, whose adds undo the increases that they have seen. A conditional add may
    /// get increases to undo when it is confirmed.
    static Effect undoing(Effect effect) {
        if (effect instanceof Effect.AddIf(var condition, var members)) {
            var all = new ArrayList<>(members);
            all.replaceAll(it -> new AddedIf(it.member(), it.score(), it.seen(), true));
            return new Effect.AddIf(condition, all);
        }
        if (effect instanceof Effect.Add(var members)
                && !(members instanceof BulkList<?>)
                && FewElements.anyMatch(members, it -> !it.seen().isEmpty())) {
            var all = new ArrayList<>(members);
            all.replaceAll(it -> new Added(it.member(), it.score(), it.seen(), true));
            return new Effect.Add(all);
        }
        return effect;
    }

    void add(Added added, Stamp stamp) {
        change(
                added.member(),
                one ->
                        added.undoes()
                                ? one.replace(added.score(), added.seen(), stamp)
                                : one.assign(added.score(), added.seen(), stamp));
    }

    void add(ScoredSet.Condition condition, AddedIf added, Stamp stamp) {
        var given = new ScoredSet.Conditional(condition, added.score());
        change(
                added.member(),
                one ->
                        added.undoes()
                                ? one.replaceOn(given, added.seen(), stamp)
                                : one.assignOn(given, added.seen(), stamp));
    }

    void change(Bytes member, UnaryOperator<Adjusted<Given>> rule) {
        var before = base.members().get(member);
        put(member, before, MemberScore.of(rule.apply(before.adjusted())));
    }

    void put(Bytes member, MemberScore before, MemberScore after) {
        var isMoved = Double.compare(before.shown(), after.shown()) != 0;
        if (!isMoved && after.equals(before)) {
            return;
        }
        if (RankEntries.isLong(member)) {
            moveLong(member, before, after, isMoved);
        } else if (isMoved) {
            if (before.exists()) {
                ranks.remove(Ranking.order(before.shown()), member);
            }
            if (after.exists()) {
                ranks.put(Ranking.order(after.shown()), member, Bytes.EMPTY);
            }
        }
        members.put(member, before, after);
    }

    private void moveLong(Bytes member, MemberScore before, MemberScore after, boolean isMoved) {
        if (moves == null) {
            moves = new LinkedHashMap<>();
        }
        if (isMoved) {
            moves.put(member, new Move(before.shown(), after.shown()));
        }
        var first = before.exists() ? member : RankEntries.first(base.members().tree(), member);
        if (member.compareTo(first) < 0) { // the entry of that one would now mean this member
            var score = base.members().get(first).shown();
            moves.putIfAbsent(first, new Move(score, score));
        }
    }

    /// All removals come first, because the removed entries refer to the earlier members.
    private ByteTree buildRanks(ByteTree names) {
        var tree = ranks.build();
        if (moves == null) {
            return tree;
        }
        for (var move : moves.entrySet()) {
            var score = move.getValue().from();
            if (!Double.isNaN(score)) {
                var rank =
                        RankEntries.rank(
                                base.members().tree(), tree, Ranking.order(score), move.getKey());
                tree = tree.remove(rank, rank + 1);
            }
        }
        for (var move : moves.entrySet()) {
            var member = move.getKey();
            var score = move.getValue().to();
            if (!Double.isNaN(score)) {
                var rank = RankEntries.rank(names, tree, Ranking.order(score), member);
                var reference =
                        RankEntries.reference(
                                member, RankEntries.first(names, member).equals(member));
                tree =
                        tree.replace(
                                rank,
                                rank,
                                Ranking.order(score),
                                RankEntries.prefix(member),
                                reference);
            }
        }
        return tree;
    }

    @SuppressWarnings("ReferenceEquality")
    ScoredSet build() {
        var changed = members.build();
        if (changed == base.members()) {
            return base;
        }
        return changed.size() == 0
                ? ScoredSet.EMPTY
                : new ScoredSet(changed, buildRanks(changed.tree()));
    }

    /// The adds of a [ScoredSet] whose members are [BulkEntries].
    static final class Bulk {

        private Bulk() {}

        private static Bytes value(double score) {
            return Bytes.owning(
                    ByteBuffer.allocate(Double.BYTES).putDouble(new Score(score).number()).array());
        }

        private static double number(Bytes bytes, int end) {
            return Double.longBitsToDouble(Long.reverseBytes(bytes.word(end - Double.BYTES)));
        }

        private static Score score(Bytes value) {
            return new Score(number(value, Double.BYTES));
        }

        static Operation.Add add(List<Scored> members) {
            if (members.size() < BulkEntries.FROM) {
                var scores = new LinkedHashMap<Bytes, Score>();
                members.forEach(each -> scores.put(each.member(), new Score(each.score())));
                return new Operation.Add(scores);
            }
            var all = new BulkEntries.Builder(BulkForm.SCORES);
            members.forEach(each -> all.add(each.member(), value(each.score())));
            return new Operation.Add(new BulkMap<>(all.build(), Bulk::score));
        }

        /// The add that copies a set. The copy shares its [RankEntries].
        static Operation.Add copy(ScoredSet set) {
            var bulk =
                    BulkEntries.of(
                            BulkForm.SCORES,
                            set.members(),
                            false,
                            (_, score) -> score.exists() ? value(score.shown()) : null);
            var _ = bulk.index(_ -> set.ranks());
            return new Operation.Add(new BulkMap<>(bulk, Bulk::score));
        }

        static Effect effect(BulkEntries bulk) {
            return new Effect.Add(
                    new BulkList<>(
                            bulk, (member, value) -> new Added(member, score(value), List.of())));
        }

        static ScoredSet adopt(ScoredSet earlier, BulkEntries bulk, Stamp stamp) {
            var adopted = bulk.adopt(ScoredSet.EMPTY.members(), stamp);
            var ranks =
                    bulk.index(members ->
                            RankEntries.of(
                                    members,
                                    entry -> Ranking.order(number(entry.leaf(), entry.valueTo()))));
            return bulk.restore(
                    earlier.members(),
                    adopted,
                    (_, before, value) ->
                            MemberScore.of(
                                    before.adjusted().assign(score(value), List.of(), stamp)),
                    new ScoredSet(adopted, ranks),
                    ScoreEditor::changeAll);
        }
    }

    /// The members of a [ScoredSet] as [EntryUndo].
    static final class Undo implements EntryUndo<ScoredSet, Operation, Effect, Bytes> {

        @Override
        public @Nullable List<Bytes> undoneBy(Operation operation) {
            return switch (operation) {
                case Operation.Add(var scores) -> List.copyOf(scores.keySet());
                case Operation.Remove(var members) -> members;
                default -> null;
            };
        }

        @Override
        public @Nullable List<Bytes> changedBy(Effect effect) {
            return switch (effect) {
                case Effect.Increase(var member, _, _) -> List.of(member);
                case Effect.Add(var added) -> added.stream().map(ScoredSet.Added::member).toList();
                case Effect.AddIf(_, var added) ->
                        added.stream().map(ScoredSet.AddedIf::member).toList();
                case Effect.Remove(var seen) -> seen.stream().map(ScoredSet.Seen::member).toList();
                default -> null;
            };
        }

        @Override
        public boolean isUndoable(Effect effect) {
            return effect instanceof Effect.Increase;
        }

        @Override
        public UnaryOperator<ScoredSet> save(ScoredSet state, Bytes member) {
            var saved = state.members().get(member).adjusted();
            return other -> {
                var editor = new ScoreEditor(other);
                editor.change(member, _ -> saved);
                return editor.build();
            };
        }
    }
}
