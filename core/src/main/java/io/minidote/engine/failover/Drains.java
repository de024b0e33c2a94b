package io.minidote.engine.failover;

import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import java.util.ArrayList;
import java.util.List;

/// The waits of a stopping replica until the reachable members have its view. If it reaches none
/// and has the only copy of an update, it waits for a member: one may be reading its data.
final class Drains {
    /// @param needed the events that were delivered at the request
    private record Draining(Input.Drain request, VectorClock needed) {}

    private final ReplicaContext context;
    private final Presence presence;
    private final Relays relays;
    private final List<Draining> open = new ArrayList<>();

    Drains(ReplicaContext context, Presence presence, Relays relays) {
        this.context = context;
        this.presence = presence;
        this.relays = relays;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void add(Input.Drain request) {
        open.add(new Draining(request, context.delivered()));
    }

    void step() {
        open.removeIf(this::answer);
    }

    /// @return whether the drain is over
    private boolean answer(Draining drain) {
        var hadClients = context.isReadable() || context.isPaused;
        if (!hadClients || presence.others().isEmpty()) {
            reply(drain, 0);
            return true;
        }
        var reachable = relays.search();
        var obstacles = new ArrayList<String>();
        reachable
                .clocks()
                .forEach((member, clock) -> {
                    var has = context.membership().completed(clock);
                    var lacks = drain.needed().total() - has.meet(drain.needed()).total();
                    if (lacks > 0) {
                        obstacles.add("%s lacks %d updates".formatted(member.name(), lacks));
                    }
                });
        var confirming = reachable.clocks().size() - obstacles.size();
        if (!reachable.isComplete()) {
            obstacles.add("further members may lack updates");
        } else if (reachable.clocks().isEmpty() && unconfirmed(drain) > 0) {
            obstacles.add(
                    "no member is reachable, and none has confirmed %d updates of this node; keep its disk, and start it again"
                            .formatted(unconfirmed(drain)));
        }
        if (!obstacles.isEmpty()) {
            if (drain.request().deadline().isAfter(context.now)) {
                return false;
            }
            context.outbox.emit(new Action.DrainExpired(String.join(", ", obstacles)));
        }
        reply(drain, confirming);
        return true;
    }

    /// The events of this replica that no member has reported, without the announcements of its
    /// starts.
    private long unconfirmed(Draining drain) {
        var confirmed =
                presence.others().stream()
                        .mapToLong(
                                member -> context.antiEntropy().reported(member).get(context.self))
                        .reduce(context.stability.stable().get(context.self), Math::max);
        var needed = drain.needed().get(context.self);
        var starts =
                context.runs().runs().stream()
                        .filter(run -> run.from() >= confirmed && run.from() < needed)
                        .count();
        return needed - confirmed - starts;
    }

    private void reply(Draining drain, int confirming) {
        context.outbox.emit(
                new Action.Reply(drain.request().id(), new Response.Acknowledged(confirming)));
    }
}
