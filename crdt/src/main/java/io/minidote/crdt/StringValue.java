package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.PatchedBytes;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.StringValue.Effect;
import io.minidote.crdt.StringValue.Operation;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.MixedSum;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.dots.Sums;
import io.minidote.crdt.dots.TotalsFold;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Bytes for which the newest assignment wins, increments that add to every assignment whose issuer
/// had not seen them, and edits that change a part of the current value: a Redis string for SET,
/// GET, INCR, APPEND, SETRANGE and SETBIT.
///
/// The visible value is the newest assignment. To it apply, in their order, the [Edits] that no
/// assignment has seen, each after the increments that its issuer had seen; then the other
/// increments. Integer increments apply only if the bytes are an integer at that point, decimal
/// ones only if they are a number ([Adjusted], [Editing], [MixedSum]).
///
/// An assignment permanently replaces all updates that it has seen, even if another assignment wins
/// that has not seen them. Below format level 8 the increments become visible again in that case.
///
/// @param adjusted the assignments, and the sums of the increments
/// @param edits those that no assignment and no reset has seen
public record StringValue(Adjusted<Bytes> adjusted, Edits edits)
        implements Crdt<StringValue, StringValue.Operation, StringValue.Effect> {

    public static final StringValue EMPTY = new StringValue(Adjusted.nothing(), Edits.NONE);

    public static final DataType<StringValue, Operation, Effect> TYPE = new StringValueType();

    private static final Bytes NUMBER_0 = Bytes.of(0);

    /// Settled edits are folded once they weigh as much as the string's length divided by this. So
    /// unfolded edits take little memory beside a long string, and no single edit costs a copy of
    /// it.
    static final int SHARE_FOLDED = 8;

    /// An assignment takes in each edit of its own transaction at once up to this length, and each
    /// costs a copy. The others wait for [Operation.Amend].
    static final int LONGEST_AMENDED = 4_096;

    public sealed interface Operation
            permits Operation.Assign,
                    Operation.Increment,
                    Operation.IncrementDecimal,
                    Operation.Reset,
                    Operation.Amend,
                    Edit {

        record Assign(Bytes bytes) implements Operation {}

        /// @param n may be negative
        record Increment(long n) implements Operation {}

        /// Adds a number that may have a fraction. The string may hold any number.
        record IncrementDecimal(Decimal n) implements Operation {}

        record Reset() implements Operation {}

        /// Makes the edits of a transaction a part of its assignment, by one copy. The transaction
        /// adds it when it ends, from format level 8 on.
        record Amend() implements Operation {}
    }

    public sealed interface Effect {

        /// @param seen the increments its issuer had seen, except in its own transaction
        /// @param undoes whether it undoes them, as from format level 8 on
        record Assign(Bytes bytes, List<OriginTotals.Seen> seen, boolean undoes) implements Effect {
            public Assign {
                seen = List.copyOf(seen);
            }

            public Assign(Bytes bytes, List<OriginTotals.Seen> seen) {
                this(bytes, seen, false);
            }
        }

        /// @param begins whether a frame begins with it: see [OriginTotals]
        record Increment(long n, boolean begins) implements Effect {}

        /// @param begins whether a frame begins with it: see [OriginTotals]
        record IncrementDecimal(Decimal n, boolean begins) implements Effect {}

        /// @param rank its place in the order of edits: see [Edits]
        /// @param seen the increments its issuer had seen, and all of its own replica
        /// @param isTimed whether `rank` counts from the rank of its transaction's time, as from
        ///   format level 8 on. Then it is mostly 0
        record Edited(Edit edit, long rank, List<OriginTotals.Base> seen, boolean isTimed)
                implements Effect {
            public Edited {
                seen = List.copyOf(seen);
            }

            public Edited(Edit edit, long rank, List<OriginTotals.Base> seen) {
                this(edit, rank, seen, false);
            }
        }

        record Amend() implements Effect {}

        /// @param seen the increments its issuer had seen, except in its own transaction
        record Reset(List<OriginTotals.Seen> seen) implements Effect {
            public Reset {
                seen = List.copyOf(seen);
            }
        }
    }

    @Override
    public Prepared<Effect> prepare(Operation operation, ReplicaId self) {
        return switch (operation) {
            case Operation.Assign(var bytes) -> Prepared.as(assigning(bytes));
            case Operation.Increment(var n) -> increment(n, self);
            case Operation.IncrementDecimal(var n) -> increment(n, self);
            case Operation.Reset() ->
                    exists()
                            ? Prepared.as(new Effect.Reset(adjusted.totals().seen()))
                            : Prepared.nothing();
            case Operation.Amend() -> Prepared.as(new Effect.Amend());
            case Edit edit ->
                    edit.isEmpty()
                            ? Prepared.nothing()
                            : edit(edit, edits.nextRank(), adjusted.totals().bases(), false);
        };
    }

    @Override
    public Effect underRules(Effect effect, Stamp stamp, int level) {
        if (effect instanceof Effect.Assign(var bytes, var seen, _)
                && !seen.isEmpty()
                && Capability.UNDOING_ASSIGNMENTS.isIn(level)) {
            return new Effect.Assign(bytes, seen, true);
        }
        if (effect instanceof Effect.Edited(var edit, _, var seen, _)
                && Capability.TIMED_EDITS.isIn(level)) {
            var rank = EditRanks.next(edits.last(), edit, stamp);
            return new Effect.Edited(edit, rank - EditRanks.of(stamp.time()), seen, true);
        }
        return effect;
    }

    @Override
    public Prepared<Effect> confirm(Effect effect, ReplicaId self) {
        return switch (effect) {
            case Effect.Increment(var n, _) -> increment(n, self);
            case Effect.IncrementDecimal(var n, _) -> increment(n, self);
            case Effect.Edited(var edit, var rank, var seen, var isTimed) ->
                    edit(edit, rank, adjusted.totals().withOwn(seen, self), isTimed);
            case Effect.Assign _, Effect.Amend _, Effect.Reset _ -> Prepared.as(effect);
        };
    }

    Effect assigning(Bytes bytes) {
        return new Effect.Assign(bytes, adjusted.totals().seen());
    }

    private Prepared<Effect> increment(long n, ReplicaId self) {
        var shown = counter();
        if (shown.isEmpty()) {
            return Prepared.refused("value is not an integer or out of range");
        }
        if (!(Sums.plus(shown.get(), n) instanceof Long)) {
            return Prepared.refused("increment or decrement would overflow");
        }
        return Prepared.as(new Effect.Increment(n, adjusted.totals().begins(self)));
    }

    private Prepared<Effect> increment(Decimal n, ReplicaId self) {
        return exists() && Decimal.read(value()).isEmpty()
                ? Prepared.refused("value is not a valid float")
                : Prepared.as(new Effect.IncrementDecimal(n, adjusted.totals().begins(self)));
    }

    private Prepared<Effect> edit(
            Edit edit, long rank, List<OriginTotals.Base> seen, boolean isTimed) {
        var end = edit.reaches();
        if (edit.appends() > 0 && lengthAtMost() + edit.appends() > Edit.LONGEST) {
            end = length() + edit.appends();
        }
        return end > Edit.LONGEST
                ? Prepared.refused(
                        "an edit reaches at most %d bytes far into a string, not %d"
                                .formatted(Edit.LONGEST, end))
                : Prepared.as(new Effect.Edited(edit, rank, seen, isTimed));
    }

    /// Upper bound of the length, for any order of the edits, without building the bytes.
    private long lengthAtMost() {
        return Math.max(assignedLength(), edits.furthest()) + edits.appended();
    }

    private int assignedLength() {
        return adjusted.newest().map(Bytes::length).orElse(0);
    }

    /// A transaction is atomic. An assignment therefore undoes earlier changes of the same
    /// transaction, which never apply to another value. An earlier reset remains, because an
    /// assignment undoes less than a reset.
    @Override
    public Optional<Predicate<Effect>> undoes(Operation operation) {
        return switch (operation) {
            case Operation.Assign _ -> Optional.of(effect -> !(effect instanceof Effect.Reset));
            case Operation.Increment _, Operation.IncrementDecimal _, Operation.Amend _, Edit _ ->
                    Optional.empty();
            case Operation.Reset _ -> Optional.of(_ -> true);
        };
    }

    @Override
    public StringValue apply(Effect effect, Stamp stamp) {
        return switch (effect) {
            case Effect.Assign(var bytes, var seen, var undoes) when undoes ->
                    undone(adjusted.replace(bytes, seen, stamp), stamp);
            case Effect.Assign(var bytes, var seen, _) ->
                    with(adjusted.assign(bytes, seen, stamp), edits.without(stamp));
            case Effect.Increment(var n, var begins) -> increment(n, begins, stamp);
            case Effect.IncrementDecimal(var n, var begins) ->
                    increment(MixedSum.of(n.exact()), begins, stamp);
            case Effect.Edited edited -> edit(edited, stamp);
            case Effect.Amend() -> amended(stamp);
            case Effect.Reset(var seen) -> undone(adjusted.reset(seen, stamp), stamp);
        };
    }

    /// The string after an effect that has undone increments.
    private StringValue undone(Adjusted<Bytes> rest, Stamp stamp) {
        return with(rest, edits.without(stamp).relevant(rest.totals()));
    }

    private StringValue edit(Effect.Edited effect, Stamp stamp) {
        var totals = adjusted.totals();
        var seen = totals.relevant(TotalsFold.covered(effect.seen(), totals, stamp.seen()));
        var edit = effect.edit();
        if (!effect.isTimed()) {
            return new StringValue(
                    adjusted, edits.with(new Edits.Entry(effect.rank(), stamp.dot(), edit, seen)));
        }
        var amended = amended(edit, stamp);
        if (amended != null) {
            return amended;
        }
        var rank = EditRanks.of(stamp.time(), effect.rank());
        var entry = new Edits.Entry(rank, stamp.dot(), edit, seen);
        return new StringValue(adjusted, edits.raised(stamp.first(), rank).with(entry));
    }

    /// Makes an edit a part of the assignment that precedes it in its transaction, so that both win
    /// or lose together.
    ///
    /// @return null if it stays an edit
    private @Nullable StringValue amended(Edit edit, Stamp stamp) {
        var own = amendable(stamp);
        if (own == null || edits.hasFrom(own.dot())) {
            return null;
        }
        var bytes = PatchedBytes.of(own.value().value());
        return Math.max(bytes.length() + edit.appends(), edit.reaches()) > LONGEST_AMENDED
                ? null
                : with(own, Editing.apply(bytes, edit), edits);
    }

    /// Whether edits of a transaction wait for [Operation.Amend].
    ///
    /// @param stamp follows its changes so far
    public boolean awaitsAmend(Stamp stamp) {
        var own = amendable(stamp);
        return own != null && edits.hasFrom(own.dot());
    }

    /// Makes all these edits a part of the assignment.
    private StringValue amended(Stamp stamp) {
        var own = amendable(stamp);
        if (own == null || !edits.hasFrom(own.dot())) {
            return this;
        }
        var bytes = PatchedBytes.of(own.value().value());
        for (var entry : edits.from(own.dot())) {
            bytes = Editing.apply(bytes, entry.edit());
        }
        return with(own, bytes, edits.without(stamp));
    }

    /// The assignment of this transaction, unless an increment has followed it. An empty value only
    /// makes the key exist, and its edits stay edits.
    private DotFun.@Nullable Entry<Adjusted.Assigned<Bytes>> amendable(Stamp stamp) {
        var first = stamp.first();
        if (first.counter() == stamp.dot().counter()) {
            return null;
        }
        for (var entry : adjusted.assigned().entries()) {
            if (entry.replica().equals(first.replica())
                    && entry.counter() >= first.counter()
                    && entry.value().value().length() > 0
                    && !adjusted.totals().hasSince(first.replica(), entry.counter())) {
                return entry;
            }
        }
        return null;
    }

    private StringValue with(
            DotFun.Entry<Adjusted.Assigned<Bytes>> own, PatchedBytes bytes, Edits left) {
        var value = new Adjusted.Assigned<>(own.value().time(), bytes.whole(), own.value().bases());
        return new StringValue(with(own.dot(), value), left);
    }

    private StringValue increment(Number n, boolean begins, Stamp stamp) {
        var more = adjusted.increment(n, begins, stamp.dot());
        return new StringValue(more, begins ? edits.relevant(more.totals()) : edits);
    }

    /// Edits on another assignment count as unsettled, because none are folded into it yet.
    private StringValue with(Adjusted<Bytes> after, Edits left) {
        return new StringValue(
                after,
                left == Edits.NONE || on(after).equals(on(adjusted)) ? left : left.unsettled());
    }

    /// The visible assignment, to which edits apply; empty if there is none.
    static DotSet on(Adjusted<Bytes> adjusted) {
        return DotFun.newest(adjusted.assigned())
                .<DotSet>map(DotFun.Entry::dot)
                .orElse(DotSet.EMPTY);
    }

    @Override
    public Prepared<Effect> again(Effect effect, Original original) {
        return new StringReissue(this, original).of(effect);
    }

    /// Two replicas may have folded different numbers of edits into the same assignment, or one of
    /// them none. Only stable edits are folded, so the longer fold begins with the shorter one.
    @Override
    public StringValue merge(VectorClock mine, StringValue other, VectorClock theirs) {
        var here = foldedAs(other);
        var there = other.foldedAs(this);
        var merged = here.adjusted.merge(mine, there.adjusted, theirs);
        var left =
                here.with(merged, here.edits)
                        .edits
                        .merge(mine, there.with(merged, there.edits).edits, theirs);
        return new StringValue(merged, left.relevant(merged.totals()));
    }

    /// This value with the edits folded that `other` has folded, if this side has folded fewer and
    /// has the assignment into which they were folded, or the edit that became one.
    ///
    /// That assignment may be hidden here. An example with three replicas: a and b assign, b with
    /// the greater time; c has seen only b's assignment, and resets. A replica that has all three
    /// shows a's assignment and may fold edits into it. One that lacks the reset still shows b's.
    private StringValue foldedAs(StringValue other) {
        var further = other.edits.folded();
        var newest = DotFun.newest(other.adjusted.assigned());
        if (further instanceof Edits.Folded.Nothing || newest.isEmpty()) {
            return this;
        }
        var dot = newest.get().dot();
        if (dot.equals(on(adjusted))
                ? edits.folded().reaches(further)
                : !adjusted.assigned().contains(dot) && !edits.contains(dot)) {
            return this;
        }
        return new StringValue(with(dot, newest.get().value()), edits.folded(further));
    }

    private Adjusted<Bytes> with(Dot dot, Adjusted.Assigned<Bytes> value) {
        return new Adjusted<>(adjusted.assigned().with(dot, value), adjusted.totals());
    }

    /// Whether it is a single assignment without edits and increments: a _plain_ string.
    public boolean isPlain() {
        return adjusted.asPlain() != null && edits.equals(Edits.NONE);
    }

    /// The visible assignment; empty if edits have become one.
    Optional<DotFun.Entry<Adjusted.Assigned<Bytes>>> assignment() {
        var newest = DotFun.newest(adjusted.assigned());
        return newest.isPresent() && newest.get().value().packed() > 0 ? newest : Optional.empty();
    }

    /// Whether there is a visible assignment, with or without increments and edits.
    public boolean isAssigned() {
        return assignment().isPresent();
    }

    /// Empty bytes if the string does not exist.
    @Override
    public Bytes value() {
        if (!edits.isEmpty()) {
            return bytes().whole();
        }
        if (!exists()) {
            return Bytes.EMPTY;
        }
        var newest = adjusted.newest();
        if (newest.isPresent() && adjusted.totals().isEmpty()) {
            return newest.get();
        }
        return number().map(number -> Bytes.of(number.toString())).orElseGet(newest::orElseThrow);
    }

    /// The bytes of [#value], for reading parts of them without a copy of all.
    public PatchedBytes bytes() {
        return edits.isEmpty() ? PatchedBytes.of(value()) : edits.applyTo(adjusted).shown();
    }

    /// The length of [#value].
    public int length() {
        var isExact =
                adjusted.totals().isEmpty()
                        && (edits.appended() == 0 || edits.furthest() <= assignedLength());
        return isExact ? Math.toIntExact(lengthAtMost()) : bytes().length();
    }

    /// Whether integer increments apply. They do not if the number has a fraction, even if decimal
    /// increments have made it whole.
    public boolean takesIntegers() {
        return !edits.isEmpty()
                || adjusted.newest().isEmpty()
                || adjusted.newest().get().integer().isPresent();
    }

    /// The visible number if there are no edits. Counts from 0 if nothing is assigned; empty if
    /// increments do not apply.
    private Optional<Number> number() {
        return sum(adjusted.newest().orElse(NUMBER_0), adjusted.sum());
    }

    /// The result of increments on these bytes: integers apply only to an integer, decimals to
    /// every number.
    static Optional<Number> sum(Bytes bytes, Number increments) {
        var integer = bytes.integer();
        if (!(increments instanceof MixedSum)) {
            return integer.isPresent()
                    ? Optional.of(Sums.plus(integer.getAsLong(), increments))
                    : Optional.empty();
        }
        return integer.isPresent()
                ? Optional.of(
                        Decimal.rounded(
                                ((MixedSum) Sums.plus(integer.getAsLong(), increments)).together()))
                : Decimal.read(bytes)
                        .map(number ->
                                Decimal.rounded(number.exact().add(MixedSum.decimals(increments))));
    }

    /// The visible number, if it fits into 64 bits.
    public OptionalLong integer() {
        var number = edits.isEmpty() ? number() : Optional.<Number>empty();
        return number.isPresent() && number.get() instanceof Long shown
                ? OptionalLong.of(shown) // nearly always
                : value().integer();
    }

    /// The integer to which an increment adds. Concurrent increments may have taken it beyond 64
    /// bits; then it is a [BigInteger], and a further increment can bring it back.
    public Optional<Number> counter() {
        var number = edits.isEmpty() ? number() : edits.applyTo(adjusted).number();
        if (number.isPresent()
                && (number.get() instanceof Long || number.get() instanceof BigInteger)) {
            return number;
        }
        var shown = value().integer();
        return shown.isPresent() ? Optional.of(shown.getAsLong()) : Optional.empty();
    }

    /// Includes the bytes by which edits will extend the string once they are folded.
    @Override
    public long weight() {
        return Weighed.object(8)
                + adjusted.weight()
                + edits.weight()
                + (edits.furthest() == 0 ? 0 : Math.max(0, edits.furthest() - assignedLength()));
    }

    @Override
    public boolean exists() {
        return adjusted.exists() || !edits.isEmpty();
    }

    @Override
    public List<Beaten> beaten() {
        return Beaten.of(adjusted.assigned(), Adjusted.Assigned::value);
    }

    @Override
    public Optional<HybridTime> assignedAt(ReplicaId origin) {
        return DotFun.newestOf(adjusted.assigned(), origin);
    }

    @Override
    public boolean incrementedSince(ReplicaId origin, long seen) {
        return adjusted.totals().hasSince(origin, seen);
    }

    @Override
    public StringValue stabilize(VectorClock stable) {
        return stabilize(stable, Quota.unlimited());
    }

    @Override
    public StringValue stabilize(VectorClock stable, Quota quota) {
        var left = adjusted.stabilize(stable);
        var settled = edits.settle(stable, left, quota);
        return left == adjusted && settled == edits
                ? this
                : new StringValue(left, settled).fold(false);
    }

    @Override
    public StringValue packed() {
        var packed = edits.packed();
        return packed == edits ? this : new StringValue(adjusted, packed);
    }

    @Override
    public StringValue withoutUndone(Set<ReplicaId> origins, VectorClock known) {
        var left = adjusted.withoutUndone(origins, known);
        return left == adjusted ? this : new StringValue(left, edits.relevant(left.totals()));
    }

    /// Edits may have seen different parts of the totals, which one sum can't express. So the
    /// settled edits become bytes first. The open ones come after an assignment or an edit that is
    /// not stable, and that has therefore seen all folded increments.
    ///
    /// Replicas that fold the totals at different times turn different numbers of edits into bytes.
    /// So a digest takes all settled edits as bytes, as long as there is a folded total.
    @Override
    public StringValue foldTotals(TotalsFold fold) {
        var totals = adjusted.totals();
        var foldsEdits =
                !edits.isEmpty()
                        && (fold.isForDigest() ? fold.leavesTotal(totals) : fold.changes(totals));
        var before = foldsEdits ? stabilize(fold.stable()).fold(true) : this;
        var after = before.adjusted.foldTotals(fold);
        return after == before.adjusted
                ? before
                : new StringValue(
                        after,
                        before.edits.withSeen(seen -> TotalsFold.withWhole(seen, after.totals())));
    }

    /// Edits without an assignment become one that loses against every other.
    ///
    /// @param all whether even a few settled edits of a long string are folded
    private StringValue fold(boolean all) {
        var settled = edits.settled();
        if (settled.isEmpty()
                || !all && settled.sums().weight() * SHARE_FOLDED < assignedLength()) {
            return this;
        }
        var editing = Editing.of(adjusted);
        var upTo = edits.folded();
        var ahead = editing;
        var weight = 0L;
        for (var entry : settled) {
            ahead = ahead.apply(entry);
            weight += entry.weight();
            if (all || weight * SHARE_FOLDED >= editing.bytes().length()) {
                editing = ahead;
                weight = 0;
                upTo = entry.place();
            }
        }
        var newest = DotFun.newest(adjusted.assigned());
        var folded =
                new Adjusted.Assigned<>(
                        newest.map(entry -> entry.value().time()).orElse(HybridTime.ZERO),
                        editing.bytes().whole(),
                        editing.counted());
        var dot = newest.map(DotFun.Entry::dot).orElse(settled.first().dot());
        var after = with(dot, folded);
        return new StringValue(after, edits.folded(upTo, adjusted, after));
    }

    @Override
    public DotSet awaitsStability() {
        var awaited = adjusted.awaitsStability();
        return edits.isEmpty() ? awaited : awaited.with(edits.awaits(on(adjusted))).firsts();
    }

    @Override
    public boolean isUnstable() {
        return adjusted.isUnstable() || !edits.isEmpty() && !edits.awaits(on(adjusted)).isEmpty();
    }

    /// The bytes of the value from `from` up to, not including, `to`.
    public Bytes slice(int from, int to) {
        return bytes().slice(from, to);
    }

    /// Whether `count` further edits, which an earlier state lacks, are known to come after all its
    /// edits.
    public boolean continues(StringValue earlier, int count) {
        return edits.continues(earlier.edits, count);
    }
}
