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
    /// assigned or written anew. A life that had ended when the value was marked as new is ignored.
    ///
    /// @param assignment that of the string at the same place
    static long end(History all, Optional<Update> assignment) {
        var latest =
                all.of(Operation.Begin.class).isEmpty()
                        ? all.latest()
                        : all.where(life -> all.stream().noneMatch(it -> replaces(it, life)));
        var marks = latest.of(Operation.Begin.class);
        var given =
                latest.stream()
                        .filter(life -> marks.stream().noneMatch(it -> hadEnded(life, it.time())))
                        .filter(life -> assignment.map(it -> counts(life, it, latest)).orElse(true))
                        .flatMapToLong(life -> given(life.operation()).stream())
                        .max();
        if (given.isPresent()
                || assignment.isPresent()
                || !marks.isEmpty()
                || !latest.of(Operation.Free.class).isEmpty()) {
            return given.orElse(NEVER);
        }
        return latest.operations(Operation.Leave.class)
                .mapToLong(Operation.Leave::until)
                .max()
                .orElse(NEVER);
    }

    /// The mark of a new value stands beside the life of its own transaction. It also stays beside
    /// a life that is given later, because the value is still new.
    private static boolean replaces(Update later, Update life) {
        return later.saw(life)
                && switch (later.operation()) {
                    case Operation.Begin _ -> !later.sharesCommit(life);
                    case Operation.Give _ ->
                            !(life.operation() instanceof Operation.Begin)
                                    || life.time().compareTo(later.time()) >= 0;
                    default -> true;
                };
    }

    /// Whether an update has given a life that had ended by a later time.
    static boolean hadEnded(Update life, HybridTime time) {
        return life.operation() instanceof Operation.Give(var until, _)
                && life.time().compareTo(time) < 0
                && until <= time.millis();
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
