package io.minidote.crdt;

import io.minidote.base.ByteRange;
import io.minidote.base.ByteTree;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.LazyList;
import io.minidote.base.NullCheck;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Sums;
import io.minidote.crdt.dots.TotalsFold;
import io.minidote.crdt.entries.BulkList;
import io.minidote.crdt.entries.BulkMap;
import io.minidote.crdt.entries.EntryCursor;
import io.minidote.crdt.entries.EntryMap;
import io.minidote.crdt.entries.EntryUndo;
import io.minidote.crdt.entries.HiddenTraces;
import io.minidote.crdt.entries.RankEntries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Predicate;

/// A set of members ordered by their scores, in which an add wins over a concurrent remove.
///
/// A member's score is an [Adjusted] double. Of several concurrent adds the newest sets it, unless
/// they are conditional ([ConcurrentScores]). An increase adds to every score whose issuer had not
/// seen it. A member is in the set while an add or an increase speaks for it.
///
/// The sum of doubles depends on their order. So increases are summed exactly, and rounded only
/// when a score is shown ([Sums]).
///
/// Infinite increases are refused, because a reset could not undo them.
///
/// Conditional adds give the result of one server that runs each `add_new` first, and then the
/// other adds from the oldest to the newest.
public final class ScoredSet implements Crdt<ScoredSet, ScoredSet.Operation, ScoredSet.Effect> {

    public static final ScoredSet EMPTY =
            new ScoredSet(EntryMap.empty(MemberScore.FORM), ByteTree.EMPTY);

    public static final DataType<ScoredSet, Operation, Effect> TYPE = new ScoredSetType();

    /// A score as given by an add.
    public sealed interface Given extends Weighed {
        double number();
    }

    /// A finite or infinite double, but not NaN. Negative zero becomes zero.
    public record Score(double number) implements Given {
        public Score {
            if (Double.isNaN(number)) {
                throw new IllegalArgumentException("a score is a number, not NaN");
            }
            number += 0.0; // makes the negative zero a positive one
        }

        @Override
        public long weight() {
            return Weighed.object(8);
        }
    }

    /// Condition for replacing a member's score. An absent member gets the score under any
    /// condition.
    public enum Condition {
        IF_GREATER,
        IF_LESS,
        IF_ABSENT;

        private boolean holds(double score, OptionalDouble before) {
            return before.isEmpty()
                    || switch (this) {
                        case IF_GREATER -> score > before.getAsDouble();
                        case IF_LESS -> score < before.getAsDouble();
                        case IF_ABSENT -> false;
                    };
        }
    }

    /// A score given under a condition, which also decides against concurrent scores.
    public record Conditional(Condition condition, Score score) implements Given {

        @Override
        public double number() {
            return score.number();
        }

        @Override
        public long weight() {
            return Weighed.object(8) + score.weight();
        }
    }

    /// Ordered by score, then by member.
    public record Scored(double score, Bytes member) implements Comparable<Scored> {

        @Override
        public int compareTo(Scored other) {
            var order = Double.compare(score, other.score);
            return order != 0 ? order : member.compareTo(other.member);
        }
    }

    public sealed interface Operation {

        /// @param scores one or more
        record Add(Map<Bytes, Score> scores) implements Operation {
            public Add {
                if (!(scores instanceof BulkMap)) {
                    scores =
                            Collections.unmodifiableMap(
                                    new TreeMap<>(NullCheck.entries(scores, "scores")));
                }
            }

            /// The cheapest add of any number of members. Of equal members the last one counts.
            public static Add of(List<Scored> members) {
                return ScoreEditor.Bulk.add(members);
            }
        }

        /// Sets the scores of those members for which the condition holds.
        ///
        /// @param scores one or more
        record AddIf(Condition condition, Map<Bytes, Score> scores) implements Operation {
            public AddIf {
                scores =
                        Collections.unmodifiableMap(
                                new TreeMap<>(NullCheck.entries(scores, "scores")));
            }
        }

        /// @param by a finite number, perhaps negative
        record Increase(Bytes member, double by) implements Operation {
            public Increase {
                by += 0.0; // there is one zero
            }
        }

        /// @param members one or more
        record Remove(List<Bytes> members) implements Operation {
            public Remove {
                members = NullCheck.copy(members, "members");
            }
        }

        record Reset() implements Operation {}

        /// Removes all members except these. Its cost does not depend on the number of the others.
        record Retain(List<Bytes> members) implements Operation {
            public Retain {
                members = NullCheck.copy(members, "members");
            }
        }
    }

    public sealed interface Effect {

        /// @param members one or more, each once
        record Add(List<Added> members) implements Effect {
            public Add {
                members = LazyList.copyOf(members);
            }
        }

        /// @param members one or more, each once
        record AddIf(Condition condition, List<AddedIf> members) implements Effect {
            public AddIf {
                members = List.copyOf(members);
            }
        }

        /// @param begins whether a frame begins with it: see [OriginTotals]
        record Increase(Bytes member, double by, boolean begins) implements Effect {}

        /// @param members one or more, each once
        record Remove(List<Seen> members) implements Effect {
            public Remove {
                members = List.copyOf(members);
            }
        }

        /// @param increased the members with increases that the issuer had seen, in their order;
        ///   the stamp tells which adds it had seen
        record Reset(List<Seen> increased) implements Effect {
            public Reset {
                increased = LazyList.copyOf(increased);
            }
        }

        /// A [Reset] that leaves some members as they are.
        ///
        /// @param members in their order
        record Retain(List<Bytes> members, List<Seen> increased) implements Effect {
            public Retain {
                members = List.copyOf(members);
                increased = LazyList.copyOf(increased);
            }
        }
    }

    /// @param seen the increases its issuer had seen, except in its own transaction
    /// @param undoes whether it undoes them, as from format level 8 on; false if there are none
    public record Added(Bytes member, Score score, List<OriginTotals.Seen> seen, boolean undoes) {
        public Added {
            seen = List.copyOf(seen);
            undoes &= !seen.isEmpty();
        }

        public Added(Bytes member, Score score, List<OriginTotals.Seen> seen) {
            this(member, score, seen, false);
        }
    }

    /// @param seen the increases its issuer had seen, and all of its own replica
    /// @param undoes whether it undoes them, as from format level 8 on
    public record AddedIf(Bytes member, Score score, List<OriginTotals.Base> seen, boolean undoes) {
        public AddedIf {
            seen = List.copyOf(seen);
        }

        public AddedIf(Bytes member, Score score, List<OriginTotals.Base> seen) {
            this(member, score, seen, false);
        }
    }

    /// @param increases those that the issuer had seen, except in its own transaction
    public record Seen(Bytes member, List<OriginTotals.Seen> increases) {
        public Seen {
            increases = List.copyOf(increases);
        }
    }

    /// Also has removed members whose increases are still needed.
    private final EntryMap<Bytes, MemberScore> members;

    /// The [RankEntries].
    private final ByteTree ranks;

    ScoredSet(EntryMap<Bytes, MemberScore> members, ByteTree ranks) {
        this.members = members;
        this.ranks = ranks;
    }

    EntryMap<Bytes, MemberScore> members() {
        return members;
    }

    /// The same members beside other hidden traces.
    @SuppressWarnings("ReferenceEquality")
    ScoredSet with(HiddenTraces<Bytes, MemberScore> hidden) {
        var changed = members.with(hidden);
        return changed == members
                ? this
                : changed.size() == 0 ? EMPTY : new ScoredSet(changed, ranks);
    }

    ByteTree ranks() {
        return ranks;
    }

    /// Shows the members in the order of their bytes, each with its score. A range is valid until
    /// the action returns.
    public void forEachByMember(ObjDoubleConsumer<ByteRange> action) {
        MemberScore.forEach(members, action);
    }

    public Ranking ranking() {
        return new Ranking(members.tree(), ranks);
    }

    public int size() {
        return ranks.size();
    }

    /// The score of a member; empty if it is not in the set.
    public OptionalDouble score(Bytes member) {
        var score = members.get(member);
        return score.exists() ? OptionalDouble.of(score.shown()) : OptionalDouble.empty();
    }

    /// The member with its score; empty if it is not in the set.
    public Optional<Scored> find(Bytes member) {
        var score = members.get(member);
        return score.exists() ? Optional.of(new Scored(score.shown(), member)) : Optional.empty();
    }

    /// Number of members before this one; empty if it is not in the set.
    public OptionalInt rank(Bytes member) {
        var score = members.get(member);
        return score.exists()
                ? OptionalInt.of(
                        RankEntries.rank(
                                members.tree(), ranks, Ranking.order(score.shown()), member))
                : OptionalInt.empty();
    }

    /// Passes members with their scores to `action`, from a place on: see `PersistentMap.walk`. The
    /// walk does not follow the scores, because these may change between two calls.
    public long walk(long place, int count, Consumer<Scored> action) {
        BiConsumer<Bytes, MemberScore> show =
                (member, score) -> {
                    if (score.exists()) {
                        action.accept(new Scored(score.shown(), member));
                    }
                };
        return members.walk(place, count, entry -> members.decode(entry, show));
    }

    private Adjusted<Given> of(Bytes member) {
        return members.get(member).adjusted();
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self) {
        return prepare(operation, self, Capability.PLAIN_LEVEL);
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self, int level) {
        return switch (operation) {
            case Operation.Add(BulkMap<Score> scores) ->
                    // A bulk effect names no increases that its issuer has seen.
                    !Capability.isPlain(level) && !(exists() && scansToReset())
                            ? Prepared.as(ScoreEditor.Bulk.effect(scores.bulk()))
                            : prepare(new Operation.Add(new TreeMap<>(scores)), self, level);
            case Operation.Add(var scores) -> {
                var added = new ArrayList<Added>(scores.size());
                scores.forEach((member, score) ->
                        added.add(new Added(member, score, of(member).totals().seen())));
                yield added.isEmpty() ? Prepared.nothing() : Prepared.as(new Effect.Add(added));
            }
            case Operation.AddIf(var condition, var scores) -> addIf(condition, scores);
            case Operation.Increase(var member, var by) ->
                    Double.isFinite(by)
                            ? Prepared.as(increase(member, by, self))
                            : Prepared.refused(
                                    "a score is increased by a finite number, not " + by);
            case Operation.Remove(var gone) -> remove(gone);
            case Operation.Retain(var kept) -> retain(new TreeSet<>(kept), level);
            case Operation.Reset() ->
                    exists() ? Prepared.as(new Effect.Reset(increased())) : Prepared.nothing();
        };
    }

    private Prepared<Effect> addIf(Condition condition, Map<Bytes, Score> scores) {
        var added = new ArrayList<AddedIf>();
        scores.forEach((member, score) -> {
            if (condition.holds(score.number(), score(member))) {
                added.add(new AddedIf(member, score, of(member).totals().bases()));
            }
        });
        return added.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(new Effect.AddIf(condition, added));
    }

    private Effect increase(Bytes member, double by, ReplicaId self) {
        return new Effect.Increase(member, by, of(member).totals().begins(self));
    }

    private Prepared<Effect> remove(List<Bytes> gone) {
        var sorted = new ArrayList<>(gone);
        sorted.sort(null);
        var there = new ArrayList<Seen>(gone.size());
        for (var member : sorted) {
            var adjusted = of(member);
            if (adjusted.exists()
                    && (there.isEmpty() || !there.getLast().member().equals(member))) {
                there.add(new Seen(member, adjusted.totals().seen()));
            }
        }
        return there.isEmpty() ? Prepared.nothing() : Prepared.as(new Effect.Remove(there));
    }

    private Prepared<Effect> retain(NavigableSet<Bytes> kept, int level) {
        if (Capability.isPlain(level) || kept.size() >= size()) {
            var gone = new ArrayList<Bytes>();
            ranking().forEach(each -> gone.add(each.member()));
            gone.removeIf(kept::contains);
            return remove(gone);
        }
        return Prepared.as(new Effect.Retain(List.copyOf(kept), increased()));
    }

    @Override
    public boolean scansToReset() {
        return members.resets().needsNames();
    }

    @Override
    public long namedByReset() {
        return members.resets().countNamed();
    }

    @Override
    public long memoryOfReset() {
        return members.resets().memory(_ -> 0);
    }

    @Override
    public Optional<Operation> removalOfSome(int most) {
        var some = members.some(most, size(), (_, score) -> score.exists());
        return some.isEmpty() ? Optional.empty() : Optional.of(new Operation.Remove(some));
    }

    private List<Seen> increased() {
        return members.resets()
                .name((member, score) ->
                        score.adjusted().totals().live()
                                ? new Seen(member, score.adjusted().totals().seen())
                                : null);
    }

    @Override
    public Effect underRules(Effect effect, Stamp stamp, int level) {
        return Capability.UNDOING_ASSIGNMENTS.isIn(level) ? ScoreEditor.undoing(effect) : effect;
    }

    @Override
    public Prepared<Effect> confirm(Effect effect, ReplicaId self) {
        return Prepared.as(
                switch (effect) {
                    case Effect.Increase(var member, var by, _) -> increase(member, by, self);
                    case Effect.AddIf(var condition, var added) ->
                            new Effect.AddIf(
                                    condition,
                                    added.stream().map(each -> withOwn(each, self)).toList());
                    case Effect.Add _, Effect.Remove _, Effect.Reset _, Effect.Retain _ -> effect;
                });
    }

    private AddedIf withOwn(AddedIf added, ReplicaId self) {
        var seen = of(added.member()).totals().withOwn(added.seen(), self);
        return new AddedIf(added.member(), added.score(), seen, added.undoes());
    }

    /// A transaction is atomic. An add or a remove therefore undoes earlier increases of its member
    /// in the same transaction: they never add to another score. A conditional add was compared
    /// with a score that includes them, so they remain, and the add lists them as seen.
    @Override
    public Optional<Predicate<Effect>> undoes(Operation operation) {
        return switch (operation) {
            case Operation.Add(var scores) -> Optional.of(increases(scores::containsKey));
            case Operation.AddIf _, Operation.Increase _ -> Optional.empty();
            case Operation.Remove(var gone) ->
                    Optional.of(increases(new TreeSet<>(gone)::contains));
            case Operation.Reset() -> Optional.of(_ -> true);
            case Operation.Retain(var kept) ->
                    Optional.of(increases(Predicate.not(new TreeSet<>(kept)::contains)));
        };
    }

    private static Predicate<Effect> increases(Predicate<Bytes> of) {
        return effect -> effect instanceof Effect.Increase(var member, _, _) && of.test(member);
    }

    @Override
    public EntryUndo<ScoredSet, Operation, Effect, ?> entryUndo() {
        return new ScoreEditor.Undo();
    }

    @Override
    public ScoredSet apply(Effect effect, Stamp stamp) {
        var editor = new ScoreEditor(this);
        switch (effect) {
            case Effect.Add(BulkList<Added> added) when added.bulk().outweighs(members) -> {
                return ScoreEditor.Bulk.adopt(this, added.bulk(), stamp);
            }
            case Effect.Add(var added) -> {
                for (var each : added) {
                    editor.add(each, stamp);
                }
            }
            case Effect.AddIf(var condition, var added) -> {
                for (var each : added) {
                    editor.add(condition, each, stamp);
                }
            }
            case Effect.Increase(var member, var by, var begins) ->
                    editor.change(member, one -> one.increment(Sums.of(by), begins, stamp.dot()));
            case Effect.Remove(var seen) -> {
                for (var each : seen) {
                    editor.change(each.member(), one -> one.reset(each.increases(), stamp));
                }
            }
            case Effect.Reset(var increased) -> {
                return reset(increased, stamp, true);
            }
            case Effect.Retain(var kept, var increased) -> {
                editor = new ScoreEditor(reset(increased, stamp, false));
                for (var member : kept) {
                    editor.change(member, _ -> of(member));
                }
            }
        }
        return editor.build();
    }

    /// @param isWhole false if earlier increases of its transaction may remain
    private ScoredSet reset(List<Seen> increased, Stamp stamp, boolean isWhole) {
        var reached = members.resets().reachedBy(stamp, increased);
        var rest =
                reached == null
                        ? resetAll(increased, stamp, isWhole)
                        : ScoreEditor.reset(this, reached, increased, stamp);
        rest.members.resets().noteSurvivors(reached != null);
        return rest;
    }

    private ScoredSet resetAll(List<Seen> increased, Stamp stamp, boolean isWhole) {
        if (members.resets().hides(increased)) {
            return ScoreEditor.resetHiding(this, increased, stamp, isWhole);
        }
        if (members.isSparse()) {
            var living = new ArrayList<Bytes>(size());
            ranking().forEach(each -> living.add(each.member()));
            return ScoreEditor.reset(this, living, increased, stamp);
        }
        var increases = new LinkedHashMap<Bytes, List<OriginTotals.Seen>>();
        increased.forEach(seen -> increases.put(seen.member(), seen.increases()));
        BiFunction<Bytes, MemberScore, MemberScore> rule =
                (member, score) ->
                        MemberScore.of(
                                score.adjusted()
                                        .reset(increases.getOrDefault(member, List.of()), stamp));
        if (members.resets().keepsMany(stamp, increased.size())) {
            return members.resets().changeAll(rule, this, ScoreEditor::changeAll);
        }
        var rest = new ScoreEditor(EMPTY);
        members.resets()
                .forEachLeftBy(
                        stamp,
                        (member, score) ->
                                rest.put(member, MemberScore.NONE, rule.apply(member, score)));
        return rest.build();
    }

    @Override
    public List<Beaten> beaten() {
        var beaten = new ArrayList<Beaten>();
        forEachBeaten(beaten::add);
        return beaten;
    }

    @Override
    public void forEachBeaten(Consumer<Beaten> action) {
        if (!awaitsStability().isEmpty()) {
            members.forEach((member, _) -> beaten(member).forEach(action));
        }
    }

    @Override
    public List<Beaten> beaten(Effect effect) {
        var beaten = new ArrayList<Beaten>();
        if (effect instanceof Effect.Add(BulkList<Added> added)
                && added.size() >= members.size() / 8) {
            for (var at = members.tree().at(0); at.hasEntry(); at.next()) {
                if (!MemberScore.isPlain(at) && added.bulk().find(at.name()) != null) {
                    beaten.addAll(beaten(at.name()));
                }
            }
        } else if (effect instanceof Effect.Add(var added)) {
            for (var each : added) {
                beaten.addAll(beaten(each.member()));
            }
        }
        return beaten;
    }

    private List<Beaten> beaten(Bytes member) {
        var adjusted = of(member);
        if (adjusted.assigned() instanceof DotFun.Entry<?> || adjusted.assigned().isEmpty()) {
            return List.of(); // nearly always
        }
        var shown = ConcurrentScores.shown(adjusted).orElse(null);
        var beaten = new ArrayList<Beaten>();
        for (var entry : adjusted.assigned().entries()) {
            if (entry.value() == shown) {
                beaten.addAll(Beaten.of(adjusted.assigned(), entry, ScoredSet::text));
            }
        }
        beaten.replaceAll(each -> each.in(member));
        return beaten;
    }

    private static Bytes text(Adjusted.Assigned<Given> assigned) {
        var number = assigned.value().number();
        return Bytes.of(
                number == (long) number ? Long.toString((long) number) : Double.toString(number));
    }

    @Override
    public Prepared<Effect> again(Effect effect, Original original) {
        return new ScoreReissue(this, original).of(effect);
    }

    @Override
    public ScoredSet merge(VectorClock mine, ScoredSet other, VectorClock theirs) {
        return merge(mine, other, theirs, _ -> {});
    }

    @Override
    public ScoredSet merge(
            VectorClock mine, ScoredSet other, VectorClock theirs, LongConsumer room) {
        if (equals(other)) {
            return this;
        }
        if (members.hidesFarLess(other.members)) {
            return other.merge(theirs, this, mine, room);
        }
        return members.merge(
                other.members,
                room,
                (member, score) ->
                        MemberScore.of(score.adjusted().merge(mine, other.of(member), theirs)),
                this,
                ScoreEditor::changeAll);
    }

    /// Each member's score, in the order of scores.
    @Override
    public SequencedMap<Bytes, Double> value() {
        var scores = new LinkedHashMap<Bytes, Double>();
        ranking().forEach(scored -> scores.put(scored.member(), scored.score()));
        return Collections.unmodifiableSequencedMap(scores);
    }

    @Override
    public Optional<Object> valueOf(Bytes name, Consumer<Crdt<?, ?, ?>> nested) {
        var scores = new LinkedHashMap<Bytes, Double>();
        score(name).ifPresent(score -> scores.put(name, score));
        return Optional.of(scores);
    }

    @Override
    public long weight() {
        return Weighed.object(8) + members.weight() + ranks.weight();
    }

    @Override
    public boolean exists() {
        return size() > 0;
    }

    @Override
    public ScoredSet stabilize(VectorClock stable) {
        return stabilize(stable, Quota.unlimited());
    }

    @Override
    public ScoredSet stabilize(VectorClock stable, Quota quota) {
        return ScoreEditor.stabilize(this, stable, quota);
    }

    @Override
    public ScoredSet foldTotals(TotalsFold fold) {
        return members.resets()
                .changeTotals(
                        score -> score.foldTotals(fold), fold.room(), this, ScoreEditor::changeAll);
    }

    @Override
    public ScoredSet foldTotals(TotalsFold fold, EntryCursor cursor) {
        return cursor.changeNext(
                members, score -> score.foldTotals(fold), this, ScoreEditor::changeAll);
    }

    @Override
    public DotSet awaitsStability() {
        return members.awaitsStability();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ScoredSet that && members.equals(that.members);
    }

    @Override
    public int hashCode() {
        return members.hashCode();
    }

    @Override
    public String toString() {
        return members.toString();
    }
}
