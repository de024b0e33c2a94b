package io.minidote.server.members;

import io.minidote.clock.ReplicaId;
import io.minidote.scope.EdgeScope;
import io.minidote.server.data.Contents;
import io.minidote.server.life.Life;
import io.minidote.server.peers.Presence;

/// Ends a replica whose data does not fit its scope: an edge that was admitted again with another
/// one, or a hub on the data of a scoped edge. Its clock would cover events whose effects it lacks.
/// It starts over, and its successor reissues its unsent writes.
final class ScopeChange {

    private final ReplicaId self;
    private final Life life;
    private final Presence peers;
    private final Contents data;

    ScopeChange(ReplicaId self, Life life, Presence peers, Contents data) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.data = data;
    }

    void check() {
        if (!peers.isEdge()) {
            require(EdgeScope.ALL);
        } else if (data.membership().remains(self)) {
            require(data.membership().scope(self));
        }
    }

    /// See [Admissions#offered].
    void offered(ReplicaId peer, EdgeScope scope) {
        if (peers.isEdge() && peers.isCompleteHub(peer) && !data.delivered().isEmpty()) {
            require(scope);
        }
    }

    private void require(EdgeScope scope) {
        if (!scope.equals(data.scope()) && !life.hasEnded()) {
            life.startOver(
                    "its data is for the scope '%s', but it now has '%s'"
                            .formatted(data.scope(), scope));
        }
    }
}
