package io.minidote.replica;

import io.minidote.broadcast.Role;
import java.time.Duration;

/// The settings about edges.
///
/// @param role `node.role`, with the `node.site` of an edge
/// @param forgetAfter `edge.forget-after`: the running time after which a hub forgets an absent
///   edge; zero for never
public record EdgeSettings(Role role, Duration forgetAfter) {

    public static final EdgeSettings USUAL = new EdgeSettings(Role.HUB, Duration.ZERO);
}
