package io.minidote.broadcast;

/// The part of a replica in its cluster: `node.role`. It never changes for a replica.
///
/// An _edge_ dials out only, may be absent for weeks, and has no vote. Every other member is a
/// _hub_.
///
/// @param site the `node.site` of an edge, or empty if it is alone. A hub announces its site
///   instead, so it has none here
public record Role(boolean isEdge, String site) {

    public static final Role HUB = new Role(false, "");

    public Role {
        if (!isEdge && !site.isEmpty()) {
            throw new IllegalArgumentException("the role of a hub has no site, not " + site);
        }
    }

    public static Role edge(String site) {
        return new Role(true, site);
    }

    /// Whether both are edges at one site.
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
