package io.minidote.link;

import io.minidote.broadcast.Role;

/// The kind of link between two nodes, which follows from their roles.
public enum PeerRelation {
    /// Two hubs, or two edges of one site: each calls the other.
    DIRECT,

    /// An edge and a hub: only the edge calls, and only while that hub is its uplink.
    UPLINK,

    /// Edges of different sites, or without one: neither calls.
    NONE;

    public static PeerRelation of(Role one, Role other) {
        if (one.isEdge() != other.isEdge()) {
            return UPLINK;
        }
        return !one.isEdge() || one.sharesSiteWith(other) ? DIRECT : NONE;
    }
}
