package io.minidote.crdt;

import io.minidote.base.FewElements;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The time to live of the other objects at a key, or of the string in a field of a map.
///
/// An update of it gives the key a _life_, which replaces the lives that the update's issuer had
/// seen. Four rules decide which of several concurrent lives counts:
///
/// 1. **A life belongs to the value it was given to.** It does not count for a newer assignment of
///    the string that had not seen it. So the newest `SET` never disappears by the time to live of
///    a `SET` that lost against it. An assignment that keeps the time to live counts as being as
///    old as the one it replaced.
/// 2. **The longest given life wins.** A persistent key has an unlimited life, which is the
///    longest.
/// 3. **Removing the last content leaves its life behind.** It counts for updates that the removal
///    had not seen, unless the key was also written anew without a time to live: an `INCR`
///    concurrent with a `DEL` keeps the time to live that its client saw. A string that was
///    assigned has its own life or none.
/// 4. **A life ends no value that begins after its end.** A request that may lack such a life marks
///    the value that it creates or assigns.
///
/// So a life disappears only by an update that had seen it: one that gives another life, writes the
/// key anew, or removes a key that every member knows to be empty.
///
/// A life that can never count again is dropped once it is stable: every update that could replace
/// the winning life has seen both.
///
/// A life without a time always counts; old logs and snapshots have such lives.
///
/// If a client extends a key at the last moment, others may miss the key until that command is
/// answered. A time beyond 2⁶³ − 2 ms is lowered to that.
///
/// The life that a removed key leaves behind takes some 350 bytes until all members have the
/// removal.
///
/// @param lives those that no later update of this object has seen
public record Expiry(DotFun<Expiry.Life> lives)
        implements Crdt<Expiry, Expiry.Operation, Expiry.Operation> {

    public static final Expiry EMPTY = new Expiry(DotFun.empty());

    public static final DataType<Expiry, Operation, Operation> TYPE = new ExpiryType();

    /// The value that clients see if the key does not expire.
    public static final long NEVER = -1;

    /// The latest time at which something can expire.
    public static final long LATEST = Long.MAX_VALUE - 1;

    /// The note on a reissued life that finds no content.
    public static final String NO_CONTENT = "its content has been removed, or has expired";

    /// Keeps the time to live, for an assignment of the same transaction. As a constant of
    /// [Operation], it could make two threads wait for each other's initialisation of a class.
    public static final Operation KEEP = new Operation.Free(Optional.of(HybridTime.ZERO));

    /// The end of an unlimited life.
    static final long FOREVER = Long.MAX_VALUE;

    private static final Optional<Predicate<Operation>> ALL = Optional.of(_ -> true);

    private static final Optional<Predicate<Operation>> MARKS =
            Optional.of(Operation.Begin.class::isInstance);

    private static final Optional<Predicate<Operation>> OTHERS = MARKS.map(Predicate::negate);

    /// In ascending order of strength.
    enum Kind {

        /// Left behind by a removal of the content.
        LEFT,

        /// The key was written anew without a time to live.
        FREE,

        /// The same, and the lives that had ended before don't count.
        BEGUN,

        GIVEN
    }

    /// @param until in milliseconds since 1970, or [#FOREVER]
    /// @param given the time of its update, as [HybridTime] packs it; [#UNTIMED] if the operation
    ///   has none
    /// @param since the same for the assignment whose time to live this transaction's assignment
    ///   keeps; otherwise equal to `given`
    record Life(Kind kind, long until, long given, long since) implements Weighed {

        static final long UNTIMED = Long.MAX_VALUE;

        static Life untimed(long until) {
            return new Life(Kind.GIVEN, until, UNTIMED, UNTIMED);
        }

        boolean isTimed() {
            return given != UNTIMED;
        }

        /// Whether it means the same as no life at all, once it is stable.
        boolean isEndless() {
            return until == FOREVER && kind != Kind.LEFT;
        }

        /// Whether it marks a value that has begun after the end of the other life.
        boolean outlives(Life other) {
            return other.kind == Kind.GIVEN && other.given < given && beginsAfter(other.until);
        }

        private boolean beginsAfter(long end) {
            return kind == Kind.BEGUN && end <= new HybridTime(given).millis();
        }

        /// Whether it lasts beyond a time, and may have been given before that.
        private boolean extendsBeyond(long end) {
            return kind == Kind.GIVEN
                    && until > end
                    && (!isTimed() || new HybridTime(since).millis() < end);
        }

        /// Whether it came with an assignment that keeps the time to live.
        boolean keeps() {
            return since != given;
        }

        @Override
        public long weight() {
            return Weighed.object(28);
        }
    }

    public sealed interface Operation {

        /// @param millis since 1970, from 0
        record ExpireAt(long millis) implements Operation {
            public ExpireAt {
                if (millis < 0 || millis > LATEST) {
                    throw new IllegalArgumentException(
                            "a key expires from 0 to %d ms after 1970, not at %d"
                                    .formatted(LATEST, millis));
                }
            }
        }

        /// Removes the time to live. This wins over concurrent times to live.
        record Persist() implements Operation {}

        /// Drops the lives that its issuer had seen.
        record Reset() implements Operation {}

        /// An `ExpireAt` or a `Persist` with the time that rule 1 needs.
        ///
        /// @param until in milliseconds since 1970, or [#FOREVER]
        /// @param since the time of the assignment whose time to live is kept, if there is one
        record Give(long until, Optional<HybridTime> since) implements Operation {
            public boolean persists() {
                return until == FOREVER;
            }
        }

        /// Writes the key anew without a time to live. A life that is given concurrently wins.
        ///
        /// @param since as in [Give]
        record Free(Optional<HybridTime> since) implements Operation {}

        /// Marks a value as created or assigned now, for rule 4. It replaces the lives of earlier
        /// transactions, and stands beside those of its own.
        record Begin() implements Operation {}

        /// Leaves this life to updates that the removal of the content had not seen.
        record Leave(long until) implements Operation {}

        /// The form of the operation that is written once every member knows of times.
        default Operation timed() {
            return switch (this) {
                case ExpireAt(var millis) -> new Give(millis, Optional.empty());
                case Persist() -> new Give(FOREVER, Optional.empty());
                default -> this;
            };
        }

        /// The same, unless the string that the issuer sees is newer, because a clock was wrong.
        /// Rule 1 would ignore that life, but one without a time always counts.
        ///
        /// @param time of the transaction at `self`
        default Operation timed(StringValue string, HybridTime time, ReplicaId self) {
            var assignment = string.assignment().orElse(null);
            if (assignment == null) {
                return timed();
            }
            var order = time.compareTo(assignment.value().time());
            return (order == 0 ? self.compareTo(assignment.replica()) : order) < 0 ? this : timed();
        }
    }

    // --- the life that counts

    /// The life that counts for a string, and for the other objects at its key.
    private DotFun.@Nullable Entry<Life> counting(StringValue string) {
        if (lives.isEmpty()) {
            return null;
        }
        var assignment = string.assignment().orElse(null);
        var since = assignment == null ? 0 : since(assignment);
        var beside = assignment == null ? null : assignment.replica();
        if (lives instanceof DotFun.Entry<Life> only) { // nearly always, at each read of a key
            return counts(only, since, beside) ? only : null;
        }
        DotFun.Entry<Life> strongest = null;
        for (var entry : lives.entries()) {
            if (counts(entry, since, beside)
                    && !isOutlived(entry, lives.entries())
                    && (strongest == null || isStronger(entry, strongest))) {
                strongest = entry;
            }
        }
        return strongest;
    }

    /// Whether a value has begun after the end of a life.
    private static boolean isOutlived(DotFun.Entry<Life> life, List<DotFun.Entry<Life>> all) {
        return FewElements.anyMatch(all, other -> other.value().outlives(life.value()));
    }

    private static boolean isStronger(DotFun.Entry<Life> one, DotFun.Entry<Life> other) {
        var order = one.value().kind().compareTo(other.value().kind());
        if (order == 0 && one.value().kind() == Kind.BEGUN) {
            order = Long.compare(one.value().given(), other.value().given());
        }
        if (order == 0) {
            order = Long.compare(one.value().until(), other.value().until());
        }
        return (order == 0 ? one.compareDots(other) : order) > 0;
    }

    /// The least time of a life that counts for an assignment.
    private long since(DotFun.Entry<? extends DotFun.Timed> assignment) {
        var time = assignment.value().time().packed();
        if (lives instanceof DotFun.Entry<Life> only && !only.value().keeps()) {
            return time; // nearly always
        }
        for (var entry : lives.entries()) {
            if (entry.value().keeps()
                    && entry.value().given() == time
                    && entry.replica().equals(assignment.replica())) {
                return entry.value().since();
            }
        }
        return time;
    }

    /// @param assigner the replica of the string's assignment, if it has one
    private static boolean counts(
            DotFun.Entry<Life> entry, long since, @Nullable ReplicaId assigner) {
        return switch (entry.value().kind()) {
            case GIVEN -> assigner == null || isNewer(entry, since, assigner);
            case FREE, BEGUN -> true;
            case LEFT -> assigner == null;
        };
    }

    /// Of equal times, that of the greater replica is newer, as for assignments.
    private static boolean isNewer(DotFun.Entry<Life> entry, long since, ReplicaId replica) {
        var given = entry.value().given();
        return given > since || given == since && entry.replica().compareTo(replica) >= 0;
    }

    /// The expiry with only the life that counts for this string: for reading, not for updates.
    public Expiry beside(StringValue string) {
        var counting = counting(string);
        return counting == null ? EMPTY : counting == lives ? this : new Expiry(counting);
    }

    /// The operation by which an assignment that replaces `string` keeps its time to live.
    public Operation keeping(StringValue string) {
        var since = Optional.of(new HybridTime(string.assignment().map(this::since).orElse(0L)));
        return Optional.ofNullable(counting(string))
                .filter(entry -> entry.value().kind() != Kind.FREE)
                .filter(entry -> entry.value().kind() != Kind.BEGUN)
                .<Operation>map(entry -> new Operation.Give(entry.value().until(), since))
                .orElseGet(() -> new Operation.Free(since));
    }

    /// Whether a transaction at `self` with this `time` has set or removed a time to live.
    boolean isOf(HybridTime time, ReplicaId self) {
        return lives.anyMatch(
                entry -> entry.value().given() == time.packed() && entry.replica().equals(self));
    }

    /// Whether the state of another replica has a value that began after the end of this life, and
    /// has not extended the life.
    ///
    /// That state may have dropped this life, because the value has outlived or replaced it. That
    /// differs from a value that has seen the life only by what its replica had confirmed before.
    ///
    /// @param confirmed the events that a replica had before all its events that this one lacks
    /// @param other the lives in that state; this object has only the one that counts here
    /// @param string the string in that state
    public boolean endsBefore(
            VectorClock mine,
            Function<ReplicaId, VectorClock> confirmed,
            Expiry other,
            StringValue string,
            VectorClock theirs) {
        if (!(lives instanceof DotFun.Entry<Life> own)) {
            return false;
        }
        var isDropped = theirs.contains(own.dot()) && !other.lives.contains(own.dot());
        Predicate<Dot> isAware =
                dot ->
                        mine.contains(dot)
                                || isDropped && confirmed.apply(dot.replica()).contains(own.dot());
        var end = own.value().until();
        var unseen = other.lives.without(mine::contains);
        return !unseen.anyMatch(it -> it.value().extendsBeyond(end))
                && (unseen.without(isAware).anyMatch(it -> it.value().beginsAfter(end))
                        || string.adjusted()
                                .assigned()
                                .without(isAware)
                                .anyMatch(it -> it.value().time().millis() >= end));
    }

    /// Whether it has nothing but marks of new values.
    public boolean onlyMarks() {
        return !lives.anyMatch(entry -> entry.value().kind() != Kind.BEGUN);
    }

    /// Whether it has a life that `fewer` lacks, and that is more than the mark of a new value.
    public boolean hasLifeBeyond(Expiry fewer) {
        return !new Expiry(lives.without(fewer.lives::contains)).onlyMarks();
    }

    /// The expiry without some lives, which are named by the dots and times of their updates. Lives
    /// without a time stay.
    public Expiry without(BiPredicate<Dot, HybridTime> isGone) {
        var rest = lives;
        for (var entry : lives.entries()) {
            if (entry.value().isTimed()
                    && isGone.test(entry.dot(), new HybridTime(entry.value().given()))) {
                rest = rest.without(entry.dot()::equals);
            }
        }
        return rest == lives ? this : new Expiry(rest);
    }

    /// When the key expires, in milliseconds since 1970; empty if it does not.
    public OptionalLong due() {
        var until = end(StringValue.EMPTY);
        return until == FOREVER ? OptionalLong.empty() : OptionalLong.of(until);
    }

    /// The end of the life that counts for a string; [Long#MAX_VALUE] if the key does not expire.
    public long end(StringValue string) {
        var counting = counting(string);
        return counting == null ? FOREVER : counting.value().until();
    }

    /// Whether the key has expired at this time.
    public boolean isOver(HybridTime time) {
        return end(StringValue.EMPTY) <= time.millis();
    }

    /// Whether every member knows all lives of this object.
    public boolean isStable(VectorClock stable) {
        return !lives.anyMatch(entry -> !stable.contains(entry.dot()));
    }

    // --- operations and effects

    @Override
    public Prepared<Operation> prepare(Operation operation, ReplicaId self) {
        return switch (operation) {
            case Operation.Reset() when lives.isEmpty() -> Prepared.nothing();
            case Operation.Give(var until, _) when until < 0 -> beforeEpoch(until);
            case Operation.Leave(var until) when until < 0 -> beforeEpoch(until);
            default -> Prepared.as(operation);
        };
    }

    private static Prepared<Operation> beforeEpoch(long until) {
        return Prepared.refused("until counts milliseconds since 1970 from 0, not " + until);
    }

    /// Of several updates in one transaction only the last one takes effect. A mark stays as long
    /// as its value: it also tells the receivers that the value is new.
    @Override
    public Optional<Predicate<Operation>> undoes(Operation operation) {
        return operation instanceof Operation.Begin
                ? MARKS
                : TYPE.removes(operation) ? ALL : OTHERS;
    }

    @Override
    public Expiry apply(Operation operation, Stamp stamp) {
        var rest =
                switch (operation) {
                    case Operation.Begin() -> lives.without(stamp.seen()::contains);
                    case Operation.Give _ -> withMarks(lives.withoutSeen(stamp), stamp.time());
                    default -> lives.withoutSeen(stamp);
                };
        var time = stamp.time().packed();
        var life =
                switch (operation) {
                    case Operation.ExpireAt(var millis) -> Life.untimed(millis);
                    case Operation.Persist() -> Life.untimed(FOREVER);
                    case Operation.Reset() -> null;
                    case Operation.Give(var until, var since) ->
                            new Life(Kind.GIVEN, until, time, earlier(since, time));
                    case Operation.Free(var since) ->
                            new Life(Kind.FREE, FOREVER, time, earlier(since, time));
                    case Operation.Begin() -> new Life(Kind.BEGUN, FOREVER, time, time);
                    case Operation.Leave(var until) -> new Life(Kind.LEFT, until, time, time);
                };
        return new Expiry(life == null ? rest : rest.with(stamp.dot(), life));
    }

    /// An earlier mark stays beside a given life. In a state it is the only sign of a new value.
    private DotFun<Life> withMarks(DotFun<Life> rest, HybridTime before) {
        if (lives.isEmpty()
                || lives instanceof DotFun.Entry<Life> only && only.value().kind() != Kind.BEGUN) {
            return rest; // nearly always
        }
        var all = rest;
        for (var entry : lives.entries()) {
            if (entry.value().kind() == Kind.BEGUN && entry.value().given() < before.packed()) {
                all = all.with(entry.dot(), entry.value());
            }
        }
        return all;
    }

    private static long earlier(Optional<HybridTime> since, long time) {
        return since.isPresent() ? Math.min(since.get().packed(), time) : time;
    }

    @Override
    public Expiry merge(VectorClock mine, Expiry other, VectorClock theirs) {
        return new Expiry(lives.merge(mine, other.lives, theirs));
    }

    @Override
    public Prepared<Operation> again(Operation effect, Original original) {
        return again(effect, StringValue.EMPTY, original);
    }

    /// The same beside a string, on which it depends which life counts.
    public Prepared<Operation> again(Operation effect, StringValue string, Original original) {
        if (lives.isEmpty() && effect instanceof Operation.Leave) {
            return Prepared.nothing(); // a concurrent update has removed that life
        }
        var unseen = lives.without(original::saw);
        if (unseen.isEmpty()) {
            return prepare(effect, original.self());
        }
        var own = EMPTY.apply(effect, original.stamp());
        var both = unseen;
        for (var life : own.lives.entries()) {
            both = both.with(life.dot(), life.value());
        }
        var end = new Expiry(both).end(string);
        if (end != end(string) || end != own.end(string) && !TYPE.removes(effect)) {
            original.note("the time to live was also changed concurrently");
        }
        if (end == end(string)) {
            return Prepared.nothing();
        }
        return Prepared.as(
                end == own.end(string)
                        ? effect
                        : end == FOREVER ? new Operation.Persist() : new Operation.ExpireAt(end));
    }

    /// Milliseconds since 1970, or [#NEVER].
    @Override
    public Long value() {
        return due().orElse(NEVER);
    }

    @Override
    public long weight() {
        return Weighed.object(4) + lives.weight();
    }

    @Override
    public boolean exists() {
        return due().isPresent();
    }

    // --- stability

    @Override
    public Expiry stabilize(VectorClock stable) {
        var left = withoutBeaten(stable::contains);
        if (left instanceof DotFun.Entry<Life> only
                && only.value().isEndless()
                && stable.contains(only.dot())) {
            return EMPTY;
        }
        return left == lives ? this : new Expiry(left);
    }

    /// The lives without those stable ones that another life beats for every possible string.
    private DotFun<Life> withoutBeaten(Predicate<Dot> stable) {
        var left = lives;
        while (left instanceof DotFun.Several<Life>(var entries)) {
            var next =
                    left.without(dot ->
                            stable.test(dot)
                                    && FewElements.anyMatch(
                                            entries,
                                            entry ->
                                                    entry.dot().equals(dot)
                                                            && isBeaten(entry, entries)));
            if (next == left) {
                break;
            }
            left = next;
        }
        return left;
    }

    /// The life of an assignment that keeps the time to live is needed while there are older lives,
    /// because these count for the assignment only through it. A mark is needed while there are
    /// lives that it has outlived.
    private static boolean isBeaten(DotFun.Entry<Life> life, List<DotFun.Entry<Life>> all) {
        var isBeaten = false;
        for (var i = 0; i < all.size(); i++) {
            var other = all.get(i);
            if (life.value().keeps() && other.value().given() < life.value().given()
                    || life.value().outlives(other.value())) {
                return false;
            }
            isBeaten |= other != life && beats(other, life) || other.value().outlives(life.value());
        }
        return isBeaten;
    }

    /// Whether `one` counts in every case in which `other` does, and is then the stronger one.
    private static boolean beats(DotFun.Entry<Life> one, DotFun.Entry<Life> other) {
        var newer = Long.compare(one.value().given(), other.value().given());
        return isStronger(one, other)
                && (other.value().kind() != Kind.GIVEN
                        || newer > 0
                        || newer == 0
                                && (!one.value().isTimed()
                                        || one.replica().compareTo(other.replica()) > 0));
    }

    @Override
    public DotSet awaitsStability() {
        return switch (lives) {
            case DotFun.Entry<Life> only -> only.value().isEndless() ? only.dot() : DotSet.EMPTY;
            case DotFun.Several<Life>(var entries) -> {
                if (entries.isEmpty()) {
                    yield DotSet.EMPTY; // nearly always
                }
                var beaten = new ArrayList<Dot>(entries.size());
                for (var entry : entries) {
                    if (isBeaten(entry, entries)) {
                        beaten.add(entry.dot());
                    }
                }
                yield DotSet.of(beaten).firsts();
            }
        };
    }

    @Override
    public boolean isUnstable() {
        return switch (lives) {
            case DotFun.Entry<Life> only -> only.value().isEndless();
            case DotFun.Several<Life>(var entries) ->
                    FewElements.anyMatch(entries, entry -> isBeaten(entry, entries));
        };
    }
}
