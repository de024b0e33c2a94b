package io.minidote.server.life;

import io.minidote.base.Excerpt;
import io.minidote.clock.Dot;
import io.minidote.replica.Faults;

/// Applying the update of a peer has thrown. There is no rollback, so the replica is unusable, and
/// nothing of its last step has happened. The node recovers it from the disk, and passes [#held] to
/// it in an [io.minidote.replica.Input.Hold].
public final class UpdateFailed extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final transient Faults.Held held;

    public UpdateFailed(Dot update, Throwable cause) {
        super(
                "the update %s can't be applied: %s"
                        .formatted(update, Excerpt.of(cause.toString())),
                cause);
        held = new Faults.Held(update, "can't be applied: " + Excerpt.of(cause.toString()));
    }

    public Faults.Held held() {
        return held;
    }
}
