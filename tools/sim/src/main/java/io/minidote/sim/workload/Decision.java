package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.state.StrongKeys;
import io.minidote.state.StrongRule;
import java.util.List;
import java.util.function.Function;

/// A command on strong keys: a lock, a counter with a causal copy, or a queue.
///
/// An operator may restart the group, and then recent decisions can repeat. So each _era_ has its
/// own lock and counter.
///
/// @param token the holder of the lock, or an element of the queue
public record Decision(Kind kind, String token) {
    public static final Bytes BUCKET = Bytes.of("decided");
    public static final StrongRule RULE = new StrongRule(BUCKET, Bytes.of("strong:*"));

    public static final Key<Sequence, Sequence.Operation, Sequence.Effect> QUEUE =
            key("strong:queue", Sequence.TYPE);

    /// Each pop adds its element to this causal set.
    public static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> TAKEN =
            key("taken", GrowOnlySet.TYPE);

    public enum Kind {
        ACQUIRE,
        RELEASE,
        INCREMENT,
        /// Reads the counter from the view, after an empty command.
        READ_NEWEST,
        PUSH,
        POP
    }

    /// @param value the earlier holder or count, or the popped element
    public record Answer(String era, String value) {
        public static Answer read(Bytes bytes) {
            var words = bytes.text().split(" ", 2);
            return new Answer(words[0], words[1]);
        }
    }

    private static <S extends Crdt<S, O, E>, O, E> Key<S, O, E> key(
            String name, DataType<S, O, E> type) {
        return new Key<>(BUCKET, Bytes.of(name), type);
    }

    public static Key<StringValue, StringValue.Operation, StringValue.Effect> counter(String era) {
        return key("strong:count:" + era, StringValue.TYPE);
    }

    public static Key<StringValue, StringValue.Operation, StringValue.Effect> copy(String era) {
        return key("copy:" + era, StringValue.TYPE);
    }

    public Bytes bytes() {
        return kind == Kind.READ_NEWEST ? Bytes.EMPTY : Bytes.of(kind + " " + token);
    }

    public static Decision read(Bytes command) {
        var words = command.text().split(" ", 2);
        return new Decision(Kind.valueOf(words[0]), words[1]);
    }

    public Intent intent(Function<StrongKeys, String> eras) {
        return writing -> {
            if (kind != Kind.PUSH) {
                writing.conditions().requireStrong();
            }
            var era = eras.apply(writing.conditions().strong());
            return new Intent.Outcome.Done(Bytes.of(era + " " + run(writing, era).text()));
        };
    }

    private Bytes run(Writing writing, String era) {
        var lock = key("strong:lock:" + era, StringValue.TYPE);
        var found =
                switch (kind) {
                    case ACQUIRE, RELEASE -> writing.read(lock).value();
                    case INCREMENT, READ_NEWEST -> writing.read(counter(era)).value();
                    case PUSH, POP -> writing.read(QUEUE).get(0).orElse(Bytes.EMPTY);
                };
        var one = new StringValue.Operation.Increment(1);
        List<Change<?, ?, ?>> changes =
                switch (kind) {
                    case ACQUIRE ->
                            found.length() > 0
                                    ? List.of()
                                    : List.of(
                                            new Change<>(
                                                    lock,
                                                    new StringValue.Operation.Assign(
                                                            Bytes.of(token))));
                    case RELEASE ->
                            found.text().equals(token)
                                    ? List.of(new Change<>(lock, new StringValue.Operation.Reset()))
                                    : List.of();
                    case INCREMENT ->
                            List.of(new Change<>(counter(era), one), new Change<>(copy(era), one));
                    case READ_NEWEST -> List.of();
                    case PUSH ->
                            List.of(
                                    new Change<>(
                                            QUEUE,
                                            Sequence.Operation.Insert.elements(
                                                    -1, List.of(Bytes.of(token)))));
                    case POP ->
                            found.length() == 0
                                    ? List.of()
                                    : List.of(
                                            new Change<>(
                                                    QUEUE, new Sequence.Operation.Delete(0, 1)),
                                            new Change<>(
                                                    TAKEN,
                                                    new GrowOnlySet.Operation.Add(List.of(found))));
                };
        var _ = Change.all(changes).on(writing);
        return found;
    }
}
