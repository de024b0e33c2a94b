package io.minidote.server.exchange;

import io.minidote.broadcast.AntiEntropy.PeerState;
import io.minidote.broadcast.SiteTopology;
import io.minidote.clock.VectorClock;
import java.util.List;
import java.util.Optional;

/// The answers of [Exchange]: what is on its way to and from the peers.
public interface Transfers {

    /// The state of the exchange with each peer.
    List<PeerState> peers();

    /// The reported clock of the peer with this name.
    VectorClock known(String name);

    /// See [io.minidote.broadcast.SiteRoutes#topology].
    SiteTopology topology();

    /// See [io.minidote.broadcast.Inflow#isArrivingInPieces].
    boolean isArrivingInPieces(String peer);

    /// Whether a peer gets this replica's state.
    boolean isDonating();

    /// Whether this replica fetches the state of a peer.
    boolean isFetching();

    /// Whether that transfer makes progress.
    boolean isFetchAdvancing();

    /// That progress, in words.
    Optional<String> fetchProgress();
}
