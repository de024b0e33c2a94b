package io.minidote.broadcast;

import io.minidote.scope.EdgeScope;

/// The part of a replica in its cluster: `node.role`. It never changes for a replica.
///
/// An _edge_ dials out only, may be absent for weeks, and has no vote. Every other member is a
/// _hub_.
///
/// @param site the `node.site` of an edge, or empty if it is alone. A hub announces its site
///   instead, so it has none here
/// @param scope the scope with which an edge was admitted. A node can't state its own, so the role
///   in its settings and messages has all
public record Role(boolean isEdge, String site, EdgeScope scope) {

    public static final Role HUB = new Role(false, "", EdgeScope.ALL);

    public Role {
        if (!isEdge && !site.isEmpty()) {
            throw new IllegalArgumentException("the role of a hub has no site, not " + site);
        }
    }

    public static Role edge(String site) {
        return new Role(true, site, EdgeScope.ALL);
    }

    public Role with(EdgeScope granted) {
        return new Role(isEdge, site, granted);
    }

    /// The role as the node's settings state it.
    public Role stated() {
        return with(EdgeScope.ALL);
    }

    /// Whether both are edges at one site, with one scope.
    public boolean sharesSiteWith(Role other) {
        return !site.isEmpty() && equals(other);
    }

    /// `hub` or `edge`.
    public String word() {
        return isEdge ? "edge" : "hub";
    }

    @Override
    public String toString() {
        return !isEdge ? "a hub" : site.isEmpty() ? "an edge" : "an edge at the site " + site;
    }
}
