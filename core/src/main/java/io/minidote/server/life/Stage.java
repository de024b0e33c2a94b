package io.minidote.server.life;

import io.minidote.broadcast.PeerMessage.Phase;

/// The place of a replica in its cluster. It follows the published view, so a founding or a join
/// counts once it is on disk.
sealed interface Stage {

    /// The stage as peers are told it.
    Phase phase();

    static Stage of(Phase phase) {
        return switch (phase) {
            case EMPTY -> new Empty();
            case JOINING -> new Joining();
            case COMPLETE -> new Member();
        };
    }

    /// The replica has no data of any cluster.
    record Empty() implements Stage {
        @Override
        public Phase phase() {
            return Phase.EMPTY;
        }
    }

    /// It has data of a cluster, which does not name it as a member.
    record Joining() implements Stage {
        @Override
        public Phase phase() {
            return Phase.JOINING;
        }
    }

    record Member() implements Stage {
        @Override
        public Phase phase() {
            return Phase.COMPLETE;
        }
    }

    /// A member carries out the request of an operator to leave.
    ///
    /// @param phase `JOINING` if the other members have retired it meanwhile
    record Leaving(Leave request, Phase phase) implements Stage {}
}
