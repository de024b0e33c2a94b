package io.minidote.server.data;

import io.minidote.base.Decoded;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.execution.Parts;
import io.minidote.server.knowledge.Knowledge;
import io.minidote.server.time.Time;
import io.minidote.state.LostWrites;
import io.minidote.state.Objects;
import io.minidote.state.StablePoint;
import io.minidote.transaction.Transaction;
import java.util.List;

/// Brings the data of a saved state up to the end of the log, before the first step.
public final class LogReader {

    private final ReplicaId self;
    private final Time time;
    private final Knowledge knowledge;
    private final Data data;
    private final Evictor evictor;
    private final ExpiryCollector expiryCollector;

    private int batches;

    public LogReader(
            ReplicaId self,
            Time time,
            Knowledge knowledge,
            Data data,
            Evictor evictor,
            ExpiryCollector expiryCollector) {
        this.self = self;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.evictor = evictor;
        this.expiryCollector = expiryCollector;
    }

    public LostWrites.Saved lostWrites() {
        return data.lostWrites.saved(data.delivered());
    }

    public void restore(LostWrites.Saved lost) {
        data.lostWrites.restore(lost);
    }

    public Objects objects() {
        return data.state.objects();
    }

    /// Applies the next frame of the log.
    ///
    /// @return its transaction, or why it is malformed
    public Decoded<Tagged<Transaction>> replay(Frame frame) {
        var decoded = FrameCodec.read(frame, data.head(frame.first().replica()));
        if (decoded instanceof Decoded.Value<Tagged<Transaction>>(var tagged)) {
            hash(frame);
            replay(tagged);
        }
        return decoded;
    }

    /// Adds the next frame of the log to its hash chain. It may run beside [#replay(List)].
    public void hash(Frame frame) {
        data.outbox.chains.add(frame);
    }

    /// Applies frames that the caller has decoded and [hashed][#hash].
    public void replay(List<Tagged<Transaction>> batch) {
        batch.forEach(tagged -> data.state.expect(tagged.payload()));
        data.state.fetch();
        batch.forEach(this::replay);
        batches++;
        if (Integer.bitCount(batches) == 1) {
            // Large buckets are laid out outside the heap when a view is made. From then on a
            // replay changes them in place, so this is done ever more rarely.
            var _ = data.state.objects();
        }
    }

    private void replay(Tagged<Transaction> logged) {
        var tagged = Parts.assemble(data.state, logged);
        Invariant.check(!data.hasBegun(), "%s was replayed after the first step", tagged.first());
        data.broadcast.deliver(tagged);
        data.lostWrites.beginReplay(tagged.last());
        data.state.apply(tagged, data.changedObjects);
        data.lostWrites.endReplay();
        evictor.replayed(tagged);
        var isOwn = tagged.first().replica().equals(self);
        time.replayed(tagged.time(), isOwn);
        data.followers.replayed(tagged, isOwn);
        data.outbox.replayed();
        data.backlog.add(tagged, logged.payload());
        data.count(tagged.payload());
    }

    /// Drops the metadata that was stable at the place which the replay has reached. A point with
    /// another clock is ignored.
    ///
    /// @param betweenSteps runs between the steps of a long sweep
    public void restore(StablePoint point, Runnable betweenSteps) {
        if (point.delivered().equals(data.delivered())) {
            knowledge.merge(point.stable());
            data.state.newNames().begin(point.delivered());
            while (data.state.stabilizeReplayed(knowledge.stable())) {
                betweenSteps.run();
            }
            expiryCollector.forgetUndone(point.group(), point.knownInGroup());
        }
    }
}
