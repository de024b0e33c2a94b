package io.minidote.server.data;

import io.minidote.broadcast.Frame;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Upgrade;
import io.minidote.replica.RefusalCode;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import java.util.Optional;

/// The maximum length of this replica's frames, and the refusals of longer ones.
public final class FrameLimit {

    /// Every replica accepts transactions of this size.
    private static final int SMALL = 1024;

    private final ReplicaId self;
    private final Settings settings;
    private final Data data;

    /// The members' limits from which [#mostBytes] was computed: they rarely change.
    private Optional<Upgrade> limitsFrom = Optional.empty();

    private int mostBytes;

    FrameLimit(ReplicaId self, Settings settings, Data data) {
        this.self = self;
        this.settings = settings;
        this.data = data;
    }

    /// Refuses a transaction that is too long for a member: it would drop it, and with it all that
    /// follows.
    private Optional<Response> refuseForOthers(int bytes) {
        if (settings.release().announces()
                && bytes > Math.min(SMALL, settings.limits().unannouncedBytes())) {
            var smallest =
                    data.upgrade()
                            .smallest(settings.limits().unannouncedBytes())
                            .filter(each -> each.getValue() < bytes)
                            .filter(each -> !each.getKey().equals(self));
            if (smallest.isPresent()) {
                return Optional.of(
                        new Response.Refused(
                                RefusalCode.TOOLARGE.mark(
                                        "the transaction takes %d bytes, but %s accepts at most %d: upgrade it, or raise limit.value and the heap there"
                                                .formatted(
                                                        bytes,
                                                        smallest.get().getKey(),
                                                        smallest.get().getValue()))));
            }
        }
        return Optional.empty();
    }

    /// The maximum length of a transaction that every member accepts.
    public int mostBytes() {
        var limits = settings.limits();
        if (!settings.release().announces()) {
            return limits.transactionBytes();
        }
        var upgrade = data.upgrade();
        if (limitsFrom.isEmpty() || limitsFrom.get() != upgrade) {
            limitsFrom = Optional.of(upgrade);
            mostBytes =
                    upgrade.smallest(limits.unannouncedBytes())
                            .filter(least -> !least.getKey().equals(self))
                            .map(least ->
                                    Math.min(
                                            Math.max(
                                                    least.getValue(),
                                                    Math.min(SMALL, limits.unannouncedBytes())),
                                            limits.transactionBytes()))
                            .orElse(limits.transactionBytes());
        }
        return mostBytes;
    }

    /// The maximum length of the next frame: every member accepts it, and the log has room for it.
    ///
    /// @param removes whether it only removes data
    public long mostBytes(boolean removes) {
        return Math.min(mostBytes(), data.roomForRemoval() - (removes ? 0 : data.outbox.reserve()));
    }

    /// The refusal of a frame that is longer than that.
    Response refusal(int bytes) {
        var limit = settings.limits().transactionBytes();
        if (bytes == Integer.MAX_VALUE) {
            return tooLarge("more than " + limit);
        }
        return refuseForOthers(bytes)
                .orElseGet(() ->
                        bytes > limit ? tooLarge(Integer.toString(bytes)) : new Response.NoRoom());
    }

    Optional<Response> refuse(Frame frame, boolean removes) {
        var bytes = frame.bytes().length();
        return bytes > mostBytes(removes) ? Optional.of(refusal(bytes)) : Optional.empty();
    }

    private Response tooLarge(String bytes) {
        return new Response.Refused(
                RefusalCode.TOOLARGE.mark(
                        "the transaction takes %s bytes, but limit.transaction is %d"
                                .formatted(bytes, settings.limits().transactionBytes())));
    }
}
