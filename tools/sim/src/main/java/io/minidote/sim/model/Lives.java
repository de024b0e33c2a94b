package io.minidote.sim.model;

import io.minidote.clock.HybridTime;
import io.minidote.crdt.Expiry.Operation;
import java.util.Optional;
import java.util.OptionalLong;

/// The meaning of a time to live.
final class Lives {

    /// The end of a life that has none.
    static final long NEVER = Long.MAX_VALUE;

    private Lives() {}

    /// Of the lives that no later update has replaced, the longest that was given no earlier than
    /// the assignment. Without one, the longest that a removal has left behind, unless the key was
    /// assigned or written anew.
    ///
    /// @param assignment that of the string at the same place
    static long end(History all, Optional<Update> assignment) {
        var latest = all.latest();
        var given =
                latest.stream()
                        .filter(life -> assignment.map(it -> counts(life, it, latest)).orElse(true))
                        .flatMapToLong(life -> given(life.operation()).stream())
                        .max();
        if (given.isPresent()
                || assignment.isPresent()
                || !latest.of(Operation.Free.class).isEmpty()) {
            return given.orElse(NEVER);
        }
        return latest.operations(Operation.Leave.class)
                .mapToLong(Operation.Leave::until)
                .max()
                .orElse(NEVER);
    }

    /// The end of the life that an operation gives.
    static OptionalLong given(Object operation) {
        return switch (operation) {
            case Operation.ExpireAt(var millis) -> OptionalLong.of(millis);
            case Operation.Persist() -> OptionalLong.of(NEVER);
            case Operation.Give(var until, _) -> OptionalLong.of(until);
            default -> OptionalLong.empty();
        };
    }

    /// A life without a time always counts. An assignment is as old as the one whose life it keeps.
    private static boolean counts(Update life, Update assignment, History latest) {
        if (!(life.operation() instanceof Operation.Give)) {
            return true;
        }
        var since =
                latest.where(assignment::sharesCommit).stream()
                        .flatMap(own -> kept(own.operation()).stream())
                        .filter(time -> time.compareTo(assignment.time()) < 0)
                        .findFirst()
                        .orElse(assignment.time());
        var order = life.time().compareTo(since);
        return order > 0 || order == 0 && life.replica().compareTo(assignment.replica()) >= 0;
    }

    private static Optional<HybridTime> kept(Object operation) {
        return switch (operation) {
            case Operation.Give(_, var since) -> since;
            case Operation.Free(var since) -> since;
            default -> Optional.empty();
        };
    }

    static String text(long end) {
        return end == NEVER ? "no time to live" : "a life until " + end;
    }
}
