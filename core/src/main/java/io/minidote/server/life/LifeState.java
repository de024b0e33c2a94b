package io.minidote.server.life;

import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.replica.Response;
import java.util.Optional;

/// The answers of a [Life], for the parts that only ask.
public interface LifeState {

    /// The permits of this moment.
    Permits permits();

    /// Whether some work is permitted now.
    boolean may(Work work);

    /// The phase in the published view.
    Phase phase();

    boolean isComplete();

    boolean isCatchingUp();

    boolean isLeaving();

    /// The operator's request to leave, while it is carried out.
    Optional<Leave> leave();

    /// See [Obstacle#LEAVE_ANNOUNCED].
    boolean hasAnnouncedLeave();

    boolean hasEnded();

    boolean isPaused();

    /// The latest step, in words for the operator.
    String step();

    /// The gravest obstacle or that step, with the progress of a join or a state transfer.
    String progress();

    /// The refusal of work that is not permitted.
    default Response loading() {
        return new Response.Loading(progress());
    }
}
