package io.minidote.engine;

import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.RoomQueue;
import io.minidote.engine.write.RoomQueue.Stage;
import io.minidote.replica.CallId;
import io.minidote.replica.Response;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Decides when the requests before an [Input.Fence] have run. Inside the replica they may still
/// wait for a catch-up, for the end of a move's hold, or for the group of strong keys.
final class AcceptedRequests {
    private record Settling(CallId id, BooleanSupplier haveRun) {}

    private final ReplicaContext context;
    private final ClientRequests requests;
    private final StrongHandler strong;
    private final RoomQueue roomQueue;
    private final List<Settling> settling = new ArrayList<>();

    AcceptedRequests(
            ReplicaContext context,
            ClientRequests requests,
            StrongHandler strong,
            RoomQueue roomQueue) {
        this.context = context;
        this.requests = requests;
        this.strong = strong;
        this.roomQueue = roomQueue;
    }

    void settle(CallId id) {
        settling.add(new Settling(id, mark()));
    }

    /// The condition for a drain. Held requests are refused, because their wait may outlast it.
    BooleanSupplier beginDrain() {
        requests.refuseHeld();
        return mark();
    }

    /// The condition that all requests so far have run. Later ones don't delay it.
    private BooleanSupplier mark() {
        var open = unfinished();
        return () -> {
            // A request may wait for room between two other waits.
            if (!open.isEmpty() && !roomQueue.has(Stage.ADMITTED)) {
                open.retainAll(unfinished());
            }
            return open.isEmpty();
        };
    }

    private Set<CallId> unfinished() {
        var ids = new HashSet<CallId>(); // its order has no effect
        requests.addHeldTo(ids);
        strong.addRequestsTo(ids);
        return ids;
    }

    /// Answers behind the replies of the step.
    void step() {
        if (!settling.isEmpty()) {
            settling.removeIf(this::answer);
        }
    }

    private boolean answer(Settling request) {
        if (!request.haveRun().getAsBoolean()) {
            return false;
        }
        if (!context.copies.awaited().isEmpty()) {
            context.copies.require(request.id());
        }
        context.reply(request.id(), new Response.Acknowledged(0));
        return true;
    }
}
