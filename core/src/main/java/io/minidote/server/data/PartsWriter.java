package io.minidote.server.data;

import io.minidote.broadcast.OwnFrame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.execution.Parts;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.life.Work;
import io.minidote.server.time.Time;
import io.minidote.transaction.Effect;
import io.minidote.transaction.RequestRecord;
import io.minidote.transaction.Transaction;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Logs a copy or a removal that exceeds `limit.transaction` in [Parts], all in one step.
///
/// The log has not reserved room for them, but has measured the free space of its disk. If another
/// program takes that space meanwhile, the node stops as after any failed write. The request then
/// has no effect.
public final class PartsWriter implements Duty {

    private static final int PART_BYTES = 1 << 20;

    private final ReplicaId self;
    private final Time time;
    private final Data data;
    private final Writer writer;
    private final SharedTransaction shared;

    /// See [Input.Room#growth].
    private long growth = Input.Room.FIXED;

    private boolean mayHaveLeftOver = true;

    PartsWriter(ReplicaId self, Time time, Data data, Writer writer, SharedTransaction shared) {
        this.self = self;
        this.time = time;
        this.data = data;
        this.writer = writer;
        this.shared = shared;
    }

    public void room(long growth) {
        this.growth = growth;
    }

    public boolean arePossible() {
        return growth != Input.Room.FIXED;
    }

    /// Whether a request that is too long for a frame may be made again for parts: its length is
    /// due to stored data.
    boolean suit(TransactionBuilder request, Optional<RequestRecord> once) {
        if (!arePossible() || request.parts().isCopy()) {
            return arePossible();
        }
        var added = request.effects().stream().filter(effect -> !effect.removes()).toList();
        return added.size() < request.effects().size()
                && FrameCodec.writePayloadWithin(
                                writer.limit.mostBytes(),
                                new Transaction.Changes(added, once, request.announced()))
                        .isPresent();
    }

    /// Logs and applies a request that has left dots to its parts.
    ///
    /// @return the refusal, if there is one
    @Nullable Response install(TransactionBuilder request, Optional<RequestRecord> once) {
        return write(
                new Transaction.Changes(request.effects(), once, request.announced()),
                Effect.dots(request.effects()),
                request.start().seen(),
                request.start().time(),
                (whole, own) -> shared.addAssembled(request, whole, own));
    }

    /// The same for a transaction that no client has requested.
    public @Nullable Response issue(Transaction transaction, int dots, VectorClock seen) {
        return write(transaction, dots, seen, time.next(), writer::deliver);
    }

    private @Nullable Response write(
            Transaction changes,
            int dots,
            VectorClock seen,
            HybridTime moment,
            BiConsumer<Tagged<Transaction>, OwnFrame> apply) {
        shared.end();
        var size = Math.min(PART_BYTES, writer.limit.mostBytes() / 2);
        var most = (int) Math.min(FrameCodec.MOST_IN_PARTS, (long) size * Parts.DOTS);
        var bytes = FrameCodec.writePayloadWithin(most, changes).orElse(null);
        if (bytes == null) {
            return new Response.Refused(
                    "a copy or removal takes at most %d bytes in the log".formatted(most));
        }
        var count = Math.ceilDiv(bytes.length(), size);
        var cost = bytes.length() + 2L * Outbox.FRAME_OVERHEAD * (count + 1);
        if (cost > growth) {
            return new Response.NoRoom();
        }
        growth -= cost;
        var room = data.outbox.room();
        for (var i = 0; i < count; i++) {
            var part = bytes.slice(i * size, Math.min(bytes.length(), (i + 1) * size));
            log(Parts.store(self, i, part), i < count - 1 ? 1 : Parts.DOTS - i, moment);
        }
        var _ = Parts.take(data.state, self);
        var whole = data.broadcast.tag(self, dots, seen, moment, changes);
        apply.accept(whole, writer.frames.encode(whole.with(new Transaction.Assembled(count))));
        data.outbox.restoreRoom(room);
        return null;
    }

    /// A part is not applied here, because the same step would remove it again.
    private void log(Transaction part, int dots, HybridTime moment) {
        var tagged = data.broadcast.tag(self, dots, data.delivered(), moment, part);
        var own = writer.frames.encode(tagged);
        data.broadcast.deliver(tagged);

        data.applied(tagged, own);
    }

    // --- the parts of a transaction that a crash has interrupted

    @Override
    public Work needs() {
        return Work.MAINTAIN;
    }

    @Override
    public boolean look() {
        return mayHaveLeftOver;
    }

    @Override
    public @Nullable Due next() {
        if (Parts.exist(data.state, self)) {
            return new Due(new Transaction.Assembled(0), 1, this::dropLeftOver);
        }
        dropLeftOver();
        return null;
    }

    private void dropLeftOver() {
        var _ = Parts.take(data.state, self);
        mayHaveLeftOver = false;
    }
}
