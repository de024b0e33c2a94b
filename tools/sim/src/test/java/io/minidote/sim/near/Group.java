package io.minidote.sim.near;

import io.minidote.near.NearRole.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The hubs that the run has placed near each other, and the checks of their roles.
final class Group {

    final List<Hub> hubs = new ArrayList<>();
    final Clients clients;
    private final World world;

    /// How often a hub has begun to serve since the latest check.
    private int changes;

    Group(World world) {
        this.world = world;
        clients = new Clients(world, hubs);
    }

    void beganToServe() {
        changes++;
    }

    List<Hub> primaries() {
        return hubs.stream().filter(hub -> hub.role().kind() == Kind.PRIMARY).toList();
    }

    /// The primary, or any hub if there is none.
    Hub primary() {
        return primaries().isEmpty() ? hubs.getFirst() : primaries().getFirst();
    }

    List<Hub> others(Hub hub) {
        return hubs.stream().filter(other -> other != hub).toList();
    }

    void checkChanges(int allowed) {
        world.check(changes <= allowed, Rule.PRIMARY_RESTS, changes + " changes of the primary");
        changes = 0;
    }

    /// All hubs run, and all links work.
    void checkRest() {
        var primary = primary();
        world.check(primaries().size() == 1, Rule.PRIMARY_RESTS, "primaries " + primaries());
        for (var hub : hubs) {
            var route = hub.role().route();
            world.check(
                    hub == primary || route.via().equals(primary.name),
                    Rule.PRIMARY_RESTS,
                    hub + " is " + hub.role());
            var members = List.copyOf(Objects.requireNonNull(hub.process).steps.group());
            world.check(
                    members.equals(others(hub).stream().map(other -> other.name).toList()),
                    Rule.GROUPS_AGREE,
                    hub + " counts " + members);
        }
    }
}
