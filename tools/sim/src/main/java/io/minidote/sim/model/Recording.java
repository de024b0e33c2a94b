package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.replica.Batch;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Writing;
import io.minidote.state.Bucket;
import io.minidote.state.StrongFact;
import io.minidote.transaction.Announcement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Notes the operations of a request on their way to the replica. It changes no result.
public final class Recording implements Writing {

    /// Receives the runs of a request.
    public interface Listener {

        /// @param item the index in a batch, else 0
        void ran(int item, Execution execution);
    }

    private final Writing writing;
    private final List<Execution.Step> steps = new ArrayList<>();

    private Recording(Writing writing) {
        this.writing = writing;
    }

    /// The same request, which reports each of its runs.
    public static Input.Request around(Input.Request request, Listener listener) {
        return switch (request) {
            case Input.Update(var id, var atLeast, var deadline, var intent) ->
                    new Input.Update(id, atLeast, deadline, around(intent, listener));
            case Input.Updates(var id, var atLeast, var deadline, var batch) ->
                    new Input.Updates(id, atLeast, deadline, around(batch, listener));
            case Input.Commit(var id, var open, var unchanged, var intent) ->
                    new Input.Commit(id, open, unchanged, new Recorded(intent, 0, true, listener));
            default -> request;
        };
    }

    /// The steps of a move use more than a [Writing], and change no keys of clients.
    public static Intent around(Intent intent, Listener listener) {
        return intent.facts().isOfMove() ? intent : new Recorded(intent, 0, false, listener);
    }

    private static Batch around(Batch batch, Listener listener) {
        return Batch.of(
                IntStream.range(0, batch.size())
                        .<Intent>mapToObj(i -> new Recorded(batch.intent(i), i, false, listener))
                        .toList());
    }

    private record Recorded(Intent intent, int item, boolean isInteractive, Listener listener)
            implements Intent {

        @Override
        public Facts facts() {
            return intent.facts();
        }

        @Override
        public Outcome on(Writing writing) {
            var first = writing.next();
            var recording = new Recording(writing);
            var outcome = intent.on(recording);
            if (outcome instanceof Outcome.Expects expects) {
                return expects.with(again -> new Recorded(again, item, isInteractive, listener));
            }
            var isStrong = first.replica().name().equals(StrongFact.GROUP_NAME);
            if (outcome instanceof Outcome.Done
                    && (isStrong || !writing.conditions().wantsGroup())) {
                listener.ran(
                        item,
                        new Execution(
                                first,
                                writing.expiredUpTo(),
                                isInteractive && !isStrong,
                                isStrong,
                                isStrong ? writing.conditions().seen() : VectorClock.EMPTY,
                                writing.level(),
                                recording.steps));
            }
            return outcome;
        }
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> Prepared<E> update(Key<S, O, E> key, O operation) {
        var saw = List.copyOf(types(key.bucket(), key.key()));
        var before = observe(key, operation);
        var prepared = writing.update(key, operation);
        if (!(prepared instanceof Prepared.Refused<E>)) {
            steps.add(
                    new Execution.Step(
                            key,
                            Objects.requireNonNull(operation),
                            prepared instanceof Prepared.Effect<E>(var effect) ? effect : null,
                            saw,
                            conditions().strong().covers(key.bucket(), key.key()),
                            before,
                            observe(key, operation)));
        }
        return prepared;
    }

    /// The list or document that an operation changes. Its indexes refer to that value.
    private @Nullable Object observe(Key<?, ?, ?> key, @Nullable Object operation) {
        var path = new ArrayList<Field<?, ?, ?>>();
        for (var change = Fields.changeIn(operation);
                change != null;
                change = Fields.changeIn(change.operation())) {
            path.add(change.field());
        }
        if (!Meanings.isObserved(path.isEmpty() ? key.type() : path.getLast().type())) {
            return null;
        }
        Crdt<?, ?, ?> object = read(key);
        for (var field : path) {
            object = Fields.read(object, field);
        }
        return object.value();
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key) {
        return writing.read(key);
    }

    @Override
    public List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key) {
        return writing.types(bucket, key);
    }

    @Override
    public void fetch(Bytes bucket, List<Bytes> keys) {
        writing.fetch(bucket, keys);
    }

    @Override
    public HybridTime time() {
        return writing.time();
    }

    @Override
    public long expiredUpTo() {
        return writing.expiredUpTo();
    }

    @Override
    public Dot next() {
        return writing.next();
    }

    @Override
    public Bucket bucket(Bytes bucket) {
        return writing.bucket(bucket);
    }

    @Override
    public boolean isOnlyWriter() {
        return writing.isOnlyWriter();
    }

    @Override
    public void changesAll(Bytes bucket) {
        writing.changesAll(bucket);
    }

    @Override
    public void announce(Announcement announcement) {
        writing.announce(announcement);
    }

    @Override
    public int level() {
        return writing.level();
    }

    @Override
    public void copies(long weight) {
        writing.copies(weight);
    }

    @Override
    public Conditions conditions() {
        return writing.conditions();
    }
}
