package io.minidote.execution;

import static io.minidote.execution.ReplacementValues.ADDING;
import static io.minidote.execution.ReplacementValues.ASSIGNING;
import static io.minidote.execution.ReplacementValues.KEY;
import static io.minidote.execution.ReplacementValues.change;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.SavedCodec;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.ResettableCounter;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Folds;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.state.DedupWindow;
import io.minidote.state.Digest;
import io.minidote.state.MemoryLimit;
import io.minidote.state.SavedState;
import io.minidote.state.Slot;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One seeded history in which members replace one key, add to it and reset it.
///
/// Each member has the product's working state, stability, codecs and merge. The trial carries
/// transactions, reports and whole states between them in random orders. After each step a member
/// must have the digest of a replica that has only applied the same transactions, in another order.
///
/// In a _plain_ history it must also have the tokens that the rule gives. The others add times to
/// live, winning deletions, edits of lists, interactive transactions and clocks that go back.
final class ReplacementTrial {

    private static final int STEPS = 70;

    private enum Kind {
        ADD,
        RESET,

        /// A replacement as release 0.8.0 writes it.
        RESET_AND_ADD,

        REPLACE,
        OTHER
    }

    private record Event(
            Tagged<Transaction> tagged, Kind kind, DataType<?, ?, ?> type, List<Integer> tokens) {

        boolean saw(Event other) {
            return tagged.seen().contains(other.tagged.first());
        }

        boolean isNewerThan(Event other) {
            var order = tagged.time().compareTo(other.tagged.time());
            return (order == 0 ? tagged.first().compareTo(other.tagged.first()) : order) > 0;
        }

        /// Whether it removes what the other one has written.
        boolean removes(Event other) {
            return saw(other)
                    ? kind == Kind.RESET || kind == Kind.RESET_AND_ADD || kind == Kind.REPLACE
                    : kind == Kind.REPLACE
                            && (other.kind == Kind.REPLACE
                                    || other.type == StringValue.TYPE
                                    || other.type == JsonDocument.TYPE)
                            && !other.saw(this)
                            && isNewerThan(other);
        }
    }

    private final long seed;
    private final boolean writesRecords;
    private final SplittableRandom random;
    private final boolean isPlain;
    private final Layout layout;
    private final List<DataType<?, ?, ?>> types = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final List<Event> log = new ArrayList<>();
    private long millis = 1_000_000;
    private int tokens;

    /// The tokens that are increments of elements. They survive the loss of their replacement.
    private final Set<Integer> increments = new TreeSet<>();

    /// @param writesRecords false for the variant that replaces as release 0.8.0 does
    ReplacementTrial(long seed, boolean writesRecords) {
        this.seed = seed;
        this.writesRecords = writesRecords;
        random = new SplittableRandom(seed);
        isPlain = seed % 2 == 0;
        layout = chance(15) ? Layout.TINY : Layout.VALUES;
        for (var i = random.nextInt(1, 4); i > 0; i--) {
            types.add(chance(25) ? Sequence.TYPE : pick(chance(70) ? ADDING : ASSIGNING));
        }
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    void run() {
        var founder = new Member("a");
        members.add(founder);
        founder.issue(new Transaction.Founded(1));
        for (var name : List.of("b", "c", "d").subList(0, random.nextInt(1, 4))) {
            members.add(new Member(name));
            founder.issue(new Transaction.Joined(members.getLast().id, VectorClock.EMPTY));
        }
        meetAll();
        var writes = pick(List.of(15, 30, 50));
        for (var step = 0; step < STEPS; step++) {
            millis += 10;
            var member = pick(members);
            var other = pick(members.stream().filter(it -> !it.equals(member)).toList());
            if (chance(writes)) {
                member.write();
            } else if (chance(12)) {
                member.merge(other);
            } else if (chance(6)) {
                member.restart();
            } else if (!isPlain && member.open == null && chance(10)) {
                member.open = member.view();
            } else {
                member.pull(other, pick(List.of(1, 2, Integer.MAX_VALUE)));
                member.hear(other);
            }
            member.check();
        }
        members.forEach(member -> member.open = null);
        meetAll();
        for (var member : members) {
            member.check();
            assertThat(member.state.slot(KEY).has(Replacements.TYPE)).as("seed " + seed).isFalse();
        }
    }

    private void meetAll() {
        for (var round = 0; round < 3; round++) {
            for (var member : members) {
                for (var other : members) {
                    member.pull(other, Integer.MAX_VALUE);
                    member.hear(other);
                }
            }
        }
    }

    private <T> T value(Decoded<T> decoded) {
        if (decoded instanceof Decoded.Value<T>(var value)) {
            return value;
        }
        throw new AssertionError("seed %d: %s".formatted(seed, decoded));
    }

    private static WorkingState working(View view) {
        return new WorkingState(view, DedupWindow.USUAL, Release.ASSUMED);
    }

    private static <S extends Crdt<S, O, E>, O, E> void update(
            TransactionBuilder builder, Change<S, O, E> change) {
        var _ = builder.update(change.key(), change.operation());
    }

    private final class Member {
        final ReplicaId id;
        final long ahead = random.nextInt(60);
        WorkingState state = working(SavedState.nothing(layout).view());
        Stability stability = new Stability(VectorClock.EMPTY);
        VectorClock clock = VectorClock.EMPTY;
        HybridTime time = HybridTime.ZERO;
        Head head = Head.START;

        /// The view of its open interactive transaction.
        @Nullable View open;

        Member(String name) {
            id = new ReplicaId(name, 1);
        }

        View view() {
            return state.view(clock, stability.stable(), HybridTime.ZERO);
        }

        View copy() {
            var reader = new SavedCodec.Reader(layout);
            SavedCodec.chunks(new SavedState(0, view(), new TreeMap<>(), time))
                    .forEach(chunk -> value(reader.accept(chunk)));
            return reader.finish().view();
        }

        void restart() {
            open = null;
            state = working(copy());
        }

        // --- transactions

        private Stamp nextStamp(VectorClock seen) {
            time = time.next().max(HybridTime.ofMillis(millis + ahead));
            var dot = new Dot(id, clock.get(id) + 1);
            var stamped = !isPlain && chance(3) ? HybridTime.ofMillis(millis - 200) : time;
            return new Stamp(dot, dot, seen, stamped);
        }

        void issue(Transaction transaction) {
            var stamp = new Stamp(new Dot(id, clock.get(id) + 1), new Dot(id, 1), clock, time);
            deliver(publish(transaction, stamp, Kind.OTHER, Expiry.TYPE, List.of()));
        }

        void write() {
            if (tokens + 2 > ReplacementValues.MOST_TOKENS) {
                return;
            }
            var view = chance(60) ? open : null;
            open = view == null ? open : null;
            var stamp = nextStamp(view == null ? clock : view.clock());
            var now = HybridTime.ofMillis(millis + ahead);
            var builder =
                    new TransactionBuilder(
                            state, new Surroundings(_ -> false), view, stamp, now, now);
            builder.markNewValues(chance(70));
            var type = pick(types);
            var written = new ArrayList<Integer>();
            var kind =
                    !isPlain && chance(30)
                            ? other(builder)
                            : chance(45) ? replace(builder, type, written) : Kind.ADD;
            if (kind == Kind.ADD && chance(10)) {
                kind = Kind.RESET;
                reset(builder);
            } else if (kind == Kind.ADD) {
                add(builder, type, written, chance(50));
            }
            var changes = new Transaction.Changes(builder.end());
            builder.install(state);
            clock = clock.with(publish(changes, stamp, kind, type, written).tagged.last());
        }

        private void reset(TransactionBuilder builder) {
            for (var type : builder.types(KEY.bucket(), KEY.key())) {
                update(builder, change(type, type.reset().orElseThrow()));
            }
        }

        private void add(
                TransactionBuilder builder,
                DataType<?, ?, ?> type,
                List<Integer> written,
                boolean mayIncrement) {
            var size = builder.read(KEY.object(Sequence.TYPE)).size();
            written.add(tokens);
            if (mayIncrement && (type == ScoredSet.TYPE || type == RecursiveResetMap.TYPE)) {
                increments.add(tokens);
            }
            update(
                    builder,
                    ReplacementValues.add(type, tokens++, random.nextLong(size + 1), mayIncrement));
        }

        private Kind replace(
                TransactionBuilder builder, DataType<?, ?, ?> type, List<Integer> written) {
            var hasRecord = chance(90);
            if (type == JsonDocument.TYPE && !isPlain && chance(60)) {
                var shown = builder.types(KEY.bucket(), KEY.key());
                if (shown.stream().allMatch(JsonDocument.TYPE::equals)) {
                    add(builder, type, written, false);
                    update(builder, change(Replacements.TYPE, Replacements.Operation.DOCUMENT));
                    return Kind.OTHER;
                }
            }
            update(builder, change(Replacements.TYPE, Replacements.Operation.CLEAR));
            reset(builder);
            for (var i = pick(List.of(0, 1, 1, 2, 2)); i > 0; i--) {
                add(builder, type, written, chance(20));
            }
            if (hasRecord && writesRecords) {
                update(builder, change(Replacements.TYPE, Replacements.Operation.WHOLE));
            }
            var isString = type == StringValue.TYPE && !written.isEmpty();
            return hasRecord && !isString ? Kind.REPLACE : Kind.RESET_AND_ADD;
        }

        private Kind other(TransactionBuilder builder) {
            var life =
                    chance(15)
                            ? new Expiry.Operation.Persist()
                            : new Expiry.Operation.ExpireAt(millis + random.nextInt(1, 300));
            var size = builder.read(KEY.object(Sequence.TYPE)).size();
            var index = random.nextLong(size + 1);
            var field = ReplacementValues.word(Math.max(0, tokens - 1 - random.nextInt(3)));
            Change<?, ?, ?> change =
                    switch (random.nextInt(10)) {
                        case 0 -> change(Deletions.TYPE, Deletions.Operation.DELETE);
                        case 1 -> change(Sequence.TYPE, new Sequence.Operation.Delete(index, 1));
                        case 2 -> change(Sequence.TYPE, new Sequence.Operation.Move(index, 2, 0));
                        case 3 -> change(StringValue.TYPE, new StringValue.Operation.Increment(1));
                        case 4, 5 -> inField(new Field<>(field, Expiry.TYPE).change(life));
                        case 7 ->
                                inField(
                                        new Field<>(field, ResettableCounter.TYPE)
                                                .change(
                                                        new ResettableCounter.Operation.Increment(
                                                                1)));
                        case 6 ->
                                inField(
                                        new Field<>(field, StringValue.TYPE)
                                                .change(new StringValue.Operation.Increment(1)));
                        default -> change(Expiry.TYPE, life);
                    };
            update(builder, change);
            return Kind.OTHER;
        }

        private static Change<?, ?, ?> inField(Field.Change<?, ?, ?> change) {
            return change(RecursiveResetMap.TYPE, new RecursiveResetMap.Operation.Update(change));
        }

        private Event publish(
                Transaction transaction,
                Stamp stamp,
                Kind kind,
                DataType<?, ?, ?> type,
                List<Integer> written) {
            var dots = Effect.dots(transaction.effects());
            var tagged =
                    new Tagged<>(stamp.dot(), dots, clock, stamp.seen(), stamp.time(), transaction);
            var read = value(FrameCodec.read(FrameCodec.write(tagged, head), head));
            head = Head.of(tagged);
            log.add(new Event(read, kind, type, written));
            return log.getLast();
        }

        private void deliver(Event event) {
            state.apply(event.tagged);
            clock = clock.with(event.tagged.last());
            time = time.max(event.tagged.time());
        }

        void pull(Member from, int most) {
            missing(from.clock, clock).limit(most).forEach(this::deliver);
        }

        private Stream<Event> missing(VectorClock known, VectorClock here) {
            return log.stream()
                    .filter(it -> known.contains(it.tagged.first()))
                    .filter(it -> !here.contains(it.tagged.first()));
        }

        // --- stability and whole states

        private Stability.Report report() {
            return new Stability.Report(clock, open == null ? clock : open.clock(), time);
        }

        void hear(Member other) {
            stability.report(other.id, other.report(), clock);
            stability.report(id, report(), clock);
            var stable = stability.advance(clock, state.membership().members());
            if (chance(80) || stable.equals(clock)) {
                state.stabilize(stable);
            }
        }

        void merge(Member other) {
            if (clock.covers(other.clock)) {
                return;
            }
            var theirs = other.copy();
            var merge = new StateMerge(state, theirs, null, () -> Folds.OfMerge.NONE);
            merge.all(clock);
            var _ = merge.finish(MemoryLimit.NONE);
            clock = clock.join(theirs.clock());
            time = time.max(other.time);
            stability.merge(theirs.stable());
        }

        // --- checks

        void check() {
            var known = missing(clock, VectorClock.EMPTY).toList();
            var plain = working(SavedState.NOTHING.view());
            known.forEach(event -> plain.apply(event.tagged));
            var expected = plain.view(clock, VectorClock.EMPTY, HybridTime.ZERO);
            for (var stable : List.of(stability.stable(), clock)) {
                if (!Digest.of(view(), stable).equals(Digest.of(expected, stable))) {
                    throw failure(
                            "has another digest with " + stable, known, text(plain.slot(KEY)));
                }
            }
            if (isPlain) {
                types.forEach(type -> checkTokens(type, known));
            }
        }

        private void checkTokens(DataType<?, ?, ?> type, List<Event> known) {
            var left = new TreeSet<Integer>();
            for (var event : known) {
                var removers = known.stream().filter(it -> it.removes(event)).toList();
                if (event.type == type && removers.stream().noneMatch(it -> it.saw(event))) {
                    event.tokens.stream()
                            .filter(it -> removers.isEmpty() || increments.contains(it))
                            .forEach(left::add);
                }
            }
            var slot = state.slot(KEY);
            var isRight =
                    ADDING.contains(type)
                            ? ReplacementValues.has(slot, type, left)
                            : left.containsAll(ReplacementValues.tokens(slot.get(type)));
            if (!isRight) {
                throw failure("has a wrong " + type.name(), known, left);
            }
        }

        private static List<String> text(Slot slot) {
            var objects = new ArrayList<String>();
            slot.forEach(
                    Bytes.EMPTY, Bytes.EMPTY, object -> objects.add(object.state().toString()));
            return objects;
        }

        private AssertionError failure(String what, List<Event> known, Object expected) {
            var text = new StringBuilder();
            for (var event : known) {
                var tagged = event.tagged;
                text.append(
                        "%n  %s at %d after %s: %s"
                                .formatted(
                                        tagged.first(),
                                        tagged.time().millis(),
                                        tagged.seen(),
                                        tagged.payload().effects().stream()
                                                .map(Effect::effect)
                                                .toList()));
            }
            return new AssertionError(
                    "seed %d: %s %s%nexpected: %s%nfound:    %s%s"
                            .formatted(seed, id, what, expected, text(state.slot(KEY)), text));
        }
    }
}
