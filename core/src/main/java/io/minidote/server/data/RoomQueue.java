package io.minidote.server.data;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/// The requests that wait for room in the log.
///
/// The log can begin another segment only between two steps. So a request that may not fit waits
/// here until the next report of room. The queue is empty when all listed frames are appended.
public final class RoomQueue {

    /// The progress of a request. An earlier stage is served first, and each stage in order.
    public enum Stage {
        /// It has waited for an element, which no later request may take before it.
        BLOCKED,
        /// It is admitted, and a part of its batch may have run.
        ADMITTED,
        /// It has only arrived. It may follow or cancel an admitted request of its client.
        ARRIVED
    }

    private record Waiting(Stage stage, long number, BooleanSupplier attempt) {}

    private final PriorityQueue<Waiting> waiting =
            new PriorityQueue<>(
                    Comparator.comparing(Waiting::stage).thenComparingLong(Waiting::number));
    private final BooleanSupplier lacksRoom;
    private long added;

    RoomQueue(BooleanSupplier lacksRoom) {
        this.lacksRoom = lacksRoom;
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Whether a request of this stage or of an earlier one waits.
    public boolean has(Stage stage) {
        return !waiting.isEmpty() && waiting.element().stage().compareTo(stage) <= 0;
    }

    /// Whether a new request of this stage may run now.
    public boolean admits(Stage stage) {
        return !has(stage) && !lacksRoom.getAsBoolean();
    }

    public void add(Stage stage, Runnable request) {
        addBatch(
                stage,
                () -> {
                    request.run();
                    return true;
                });
    }

    /// @param attempt returns false if it has stopped for lack of room; it then keeps its place
    void addBatch(Stage stage, BooleanSupplier attempt) {
        waiting.add(new Waiting(stage, added++, attempt));
    }

    /// Runs the waiting requests, as far as the log has room.
    public void resume() {
        while (!waiting.isEmpty() && !lacksRoom.getAsBoolean()) {
            var next = waiting.remove();
            if (!next.attempt().getAsBoolean()) {
                waiting.add(next);
                return;
            }
        }
    }
}
