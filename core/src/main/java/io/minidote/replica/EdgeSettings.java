package io.minidote.replica;

import io.minidote.broadcast.Role;
import io.minidote.scope.FirstGrants;
import java.time.Duration;

/// The settings about edges.
///
/// @param role `node.role`, with the `node.site` of an edge
/// @param forgetAfter `edge.forget-after`: the running time after which a hub forgets an absent
///   edge; zero for never
/// @param grants `edge.grants`
public record EdgeSettings(Role role, Duration forgetAfter, FirstGrants grants) {

    public static final EdgeSettings USUAL = new EdgeSettings(Role.HUB, Duration.ZERO);

    /// For a simulation, in which an edge without a grant joins with all data.
    public EdgeSettings(Role role, Duration forgetAfter) {
        this(role, forgetAfter, FirstGrants.OPEN);
    }
}
