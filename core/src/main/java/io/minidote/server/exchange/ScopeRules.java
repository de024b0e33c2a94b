package io.minidote.server.exchange;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.Grants;
import io.minidote.replica.Settings;
import io.minidote.scope.EdgeScope;
import io.minidote.scope.FirstGrants;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ScopeFilter;
import io.minidote.server.peers.Presence;
import io.minidote.state.SavedState;
import java.util.Optional;

/// The data that may pass between this replica and a peer, by their scopes. Sender and receiver
/// both check it.
///
/// A _scoped_ edge gets only slices and filtered states, from hubs and from neighbours with its
/// scope. It gives hubs only the frames that [stay whole][Membership#staysWhole], and no state.
public final class ScopeRules {

    private final ReplicaId self;
    private final FirstGrants grants;
    private final Presence peers;
    private final Contents data;

    ScopeRules(ReplicaId self, Settings settings, Presence peers, Contents data) {
        grants = settings.edges().grants();
        this.self = self;
        this.peers = peers;
        this.data = data;
    }

    /// Whether the data of this replica is filtered.
    public boolean isScoped() {
        return !data.scope().isAll();
    }

    /// Whether a member was admitted with less than everything.
    public boolean isScoped(ReplicaId member) {
        return data.membership().isScoped(member);
    }

    /// Whether no data passes to or from a peer before its join has arrived here, because that may
    /// have a scope.
    public boolean awaitsJoinOf(ReplicaId peer) {
        var membership = data.membership();
        if (membership.contains(peer) || peer.equals(self) || !peers.mayBeEdge(peer)) {
            return false;
        }
        var name = peer.name();
        return isScoped()
                || Grants.of(name, data.get(Grants.key(name)), grants, membership)
                        .map(scope -> !scope.isAll())
                        .orElse(membership.hasEdges() || peers.roleOf(name).isPresent());
    }

    /// Whether this replica is scoped, and a peer is an edge of its site with the same scope.
    public boolean isNeighbour(ReplicaId peer) {
        var membership = data.membership();
        return isScoped()
                && membership.shareSite(self, peer)
                && membership.scope(peer).equals(data.scope());
    }

    /// Whether a peer may get data, or checksums of it, in any form.
    public boolean serves(ReplicaId peer) {
        return peers.isEdge() && peers.mayBeEdge(peer) && (isScoped() || isScoped(peer))
                ? isNeighbour(peer)
                : !awaitsJoinOf(peer);
    }

    boolean givesSlices(ReplicaId peer) {
        return isScoped() ? isNeighbour(peer) : isScoped(peer) && !peers.isEdge();
    }

    boolean givesFrames(ReplicaId peer, ReplicaId origin) {
        return isScoped() ? !peers.isEdge(peer) && staysWhole(origin) : !isScoped(peer);
    }

    /// Whether the log of this scoped edge has the frames of an origin as they were issued.
    public boolean staysWhole(ReplicaId origin) {
        return origin.equals(self) || data.membership().staysWhole(origin, data.scope());
    }

    public boolean takesFrames(ReplicaId peer, ReplicaId origin) {
        if (isScoped() || !isScoped(peer)) {
            return !isScoped() && !awaitsJoinOf(peer);
        }
        var membership = data.membership();
        return !peers.isEdge()
                && (origin.equals(peer) || membership.staysWhole(origin, membership.scope(peer)));
    }

    public boolean givesState(ReplicaId peer) {
        return isScoped() ? isNeighbour(peer) : serves(peer);
    }

    public boolean takesState(ReplicaId donor) {
        return isScoped()
                ? !peers.mayBeEdge(donor) || isNeighbour(donor)
                : !isScoped(donor) && !awaitsJoinOf(donor);
    }

    /// The state that a receiver gets. That of a scoped edge needs no second filter.
    SavedState stateFor(ReplicaId receiver, SavedState saved) {
        var membership = data.membership();
        return isScoped() || !isScoped(receiver) && serves(receiver)
                ? saved
                : new ScopeFilter(
                                isScoped(receiver) ? membership.scope(receiver) : EdgeScope.NONE,
                                membership)
                        .of(saved);
    }

    /// The filter for comparisons with a member; empty if both have all data.
    public Optional<ScopeFilter> between(ReplicaId member) {
        var scope = isScoped() ? data.scope() : data.membership().scope(member);
        return scope.isAll()
                ? Optional.empty()
                : Optional.of(new ScopeFilter(scope, data.membership()));
    }
}
