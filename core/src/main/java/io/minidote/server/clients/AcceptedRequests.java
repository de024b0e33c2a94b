package io.minidote.server.clients;

import io.minidote.replica.CallId;
import io.minidote.replica.Response;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.RoomQueue;
import io.minidote.server.data.RoomQueue.Stage;
import io.minidote.server.data.WriteCopies;
import io.minidote.strong.StrongHandler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Decides when the requests before an [io.minidote.replica.Input.Fence] have run. Inside the
/// replica they may still wait for a catch-up, for the end of a move's hold, or for the group of
/// strong keys.
public final class AcceptedRequests {
    private record Settling(CallId id, BooleanSupplier haveRun) {}

    private final ReplicaOutput output;
    private final WriteCopies copies;
    private final ClientRequests requests;
    private final StrongHandler strong;
    private final RoomQueue roomQueue;
    private final List<Settling> settling = new ArrayList<>();

    public AcceptedRequests(
            ReplicaOutput output,
            WriteCopies copies,
            ClientRequests requests,
            StrongHandler strong,
            RoomQueue roomQueue) {
        this.output = output;
        this.copies = copies;
        this.requests = requests;
        this.strong = strong;
        this.roomQueue = roomQueue;
    }

    public void settle(CallId id) {
        settling.add(new Settling(id, mark()));
    }

    /// The condition for a drain. Held requests are refused, because their wait may outlast it.
    public BooleanSupplier beginDrain() {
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
    public void step() {
        if (!settling.isEmpty()) {
            settling.removeIf(this::answer);
        }
    }

    private boolean answer(Settling request) {
        if (!request.haveRun().getAsBoolean()) {
            return false;
        }
        if (!copies.awaited().isEmpty()) {
            copies.require(request.id());
        }
        output.reply(request.id(), new Response.Acknowledged(0));
        return true;
    }
}
