package io.minidote.history.judge;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Decides whether the calls on one object have an order that agrees with their times and with a
/// sequential model.
///
/// This is the search of Wing and Gong (1993). As Lowe (2017) proposes, it visits each combination
/// of ordered calls and state once.
public final class Linearizability {
    /// The end of a call without an answer. It may take effect at any later time, or never.
    public static final long UNANSWERED = Long.MAX_VALUE;

    /// @param operation the request, and its answer if it has one
    public record Call<O>(O operation, long begin, long end) {}

    public enum Result {
        HOLDS,
        BROKEN,
        /// The search has reached its limit.
        UNDECIDED
    }

    /// @param stuck the first answered call that the longest order lacks, unless all have an order
    public record Finding<O>(Result result, Optional<Call<O>> stuck) {}

    /// @param first the first answered call that is not ordered
    /// @param later the ordered ones behind it, counted from it
    /// @param used the ordered calls without an answer
    private record Place<S>(int first, BitSet later, BitSet used, S state) {
        Place<S> withAnswered(int index, S next) {
            var more = (BitSet) later.clone();
            more.set(index - first);
            var skipped = more.nextClearBit(0);
            return new Place<>(first + skipped, more.get(skipped, more.length()), used, next);
        }

        Place<S> withUnanswered(int index, S next) {
            var more = (BitSet) used.clone();
            more.set(index);
            return new Place<>(first, later, more, next);
        }
    }

    private Linearizability() {}

    /// @param model the state after an operation; empty if its answer is impossible in the given
    ///   state
    /// @param limit maximum number of places that are visited
    public static <S, O> Finding<O> check(
            List<Call<O>> calls, S initial, BiFunction<S, O, Optional<S>> model, int limit) {
        var sorted = calls.stream().sorted(Comparator.comparingLong(Call::begin)).toList();
        var answered = sorted.stream().filter(call -> call.end() != UNANSWERED).toList();
        var unanswered = sorted.stream().filter(call -> call.end() == UNANSWERED).toList();
        var visited = new HashSet<Place<S>>();
        var stack = new ArrayDeque<>(List.of(new Place<>(0, new BitSet(), new BitSet(), initial)));
        var furthest = 0;
        while (!stack.isEmpty() && visited.size() < limit) {
            var place = stack.pop();
            if (place.first() == answered.size()) {
                return new Finding<>(Result.HOLDS, Optional.empty());
            }
            if (visited.add(place)) {
                furthest = Math.max(furthest, place.first());
                next(place, answered, unanswered, model).reversed().forEach(stack::push);
            }
        }
        return new Finding<>(
                stack.isEmpty() ? Result.BROKEN : Result.UNDECIDED,
                Optional.of(answered.get(furthest)));
    }

    /// The places after each call that no other one must precede.
    private static <S, O> List<Place<S>> next(
            Place<S> place,
            List<Call<O>> answered,
            List<Call<O>> unanswered,
            BiFunction<S, O, Optional<S>> model) {
        var next = new ArrayList<Place<S>>();
        var earliestEnd = UNANSWERED;
        for (var i = place.first();
                i < answered.size() && answered.get(i).begin() <= earliestEnd;
                i++) {
            if (!place.later().get(i - place.first())) {
                earliestEnd = Math.min(earliestEnd, answered.get(i).end());
                var state = model.apply(place.state(), answered.get(i).operation());
                if (state.isPresent()) {
                    next.add(place.withAnswered(i, state.get()));
                }
            }
        }
        var tried = new HashSet<O>(); // equal calls without an answer can replace each other
        for (var i = 0; i < unanswered.size() && unanswered.get(i).begin() <= earliestEnd; i++) {
            if (!place.used().get(i) && tried.add(unanswered.get(i).operation())) {
                var state = model.apply(place.state(), unanswered.get(i).operation());
                if (state.isPresent() && !state.get().equals(place.state())) {
                    next.add(place.withUnanswered(i, state.get()));
                }
            }
        }
        return next;
    }
}
