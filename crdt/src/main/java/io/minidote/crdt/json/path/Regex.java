package io.minidote.crdt.json.path;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/// A regular expression as a nondeterministic automaton (Thompson, 1968). A search follows all its
/// states at once, so it takes at most one step for each state and character.
///
/// The engine of Java backtracks: a short expression can keep it busy for years, even without
/// reading a character, and a long text overflows its stack. For one thread.
final class Regex {

    private static final int MOST_STATES = 10_000;
    private static final int ACCEPT = 0;

    /// The syntax tree.
    sealed interface Part {}

    /// One character.
    record Single(IntPredicate accepts) implements Part {}

    /// A condition on the characters around a position, each -1 at an end of the text.
    @FunctionalInterface
    non-sealed interface Anchor extends Part {
        boolean holds(int before, int after);
    }

    record Series(List<Part> parts) implements Part {}

    record Choice(List<Part> parts) implements Part {}

    /// @param most negative for no limit
    record Repetition(Part part, int least, int most) implements Part {}

    /// A character or an anchor leads to `next`. Any other part is a fork to `next` and `other`.
    private record State(Part part, int next, int other) {}

    private final Budget budget;
    private final List<State> states = new ArrayList<>();
    private final int start;

    /// For each state, the last round of any search that has reached it.
    private final int[] reached;

    private int round;
    private final int[] pending;
    private final int[] waiting;

    /// @throws DocumentError if the automaton is too large
    Regex(Part whole, Budget budget) {
        this.budget = budget;
        add(whole, ACCEPT, ACCEPT);
        start = compile(whole, ACCEPT);
        reached = new int[states.size()];
        waiting = new int[states.size()];
        pending = new int[3 * states.size() + 1];
        Arrays.fill(reached, -1);
    }

    /// Adds the states of a part that is followed by `next`, and returns the first.
    private int compile(Part part, int next) {
        budget.spend(1);
        var first = next;
        switch (part) {
            case Single _, Anchor _ -> first = add(part, next, next);
            case Series(var parts) -> {
                for (var each : parts.reversed()) {
                    first = compile(each, first);
                }
            }
            case Choice(var parts) -> {
                first = compile(parts.getFirst(), next);
                for (var each : parts.subList(1, parts.size())) {
                    first = add(part, compile(each, next), first);
                }
            }
            case Repetition(var repeated, var least, var most) -> {
                if (most < 0) {
                    first = add(part, next, next);
                    var body = compile(repeated, first);
                    states.set(first, new State(part, body, next));
                }
                for (var i = least; i < most; i++) {
                    first = add(part, compile(repeated, first), next);
                }
                for (var i = 0; i < least; i++) {
                    first = compile(repeated, first);
                }
            }
        }
        return first;
    }

    private int add(Part part, int next, int other) {
        if (states.size() == MOST_STATES) {
            throw new DocumentError(
                    "the regular expression needs more than %d states; use smaller counts in {}"
                            .formatted(MOST_STATES));
        }
        states.add(new State(part, next, other));
        return states.size() - 1;
    }

    /// Whether any part of the text matches.
    boolean isFoundIn(String text) {
        var count = 0;
        var before = -1;
        for (var at = 0; ; at += Character.charCount(before)) {
            var after = at < text.length() ? text.codePointAt(at) : -1;
            pending[count++] = start;
            var singles = follow(count, before, after);
            if (singles < 0 || after < 0) {
                return singles < 0;
            }
            count = 0;
            for (var i = 0; i < singles; i++) {
                var state = states.get(waiting[i]);
                if (((Single) state.part()).accepts().test(after)) {
                    pending[count++] = state.next();
                }
            }
            before = after;
        }
    }

    /// Follows forks and anchors from the pending states to those that wait for a character.
    ///
    /// @return their number, or -1 for a match
    private int follow(int count, int before, int after) {
        round++;
        var singles = 0;
        while (count > 0) {
            var number = pending[--count];
            if (number == ACCEPT) {
                return -1;
            }
            if (reached[number] != round) {
                reached[number] = round;
                budget.spend(1);
                var state = states.get(number);
                if (state.part() instanceof Single) {
                    waiting[singles++] = number;
                } else if (!(state.part() instanceof Anchor anchor)) {
                    pending[count++] = state.next();
                    pending[count++] = state.other();
                } else if (anchor.holds(before, after)) {
                    pending[count++] = state.next();
                }
            }
        }
        return singles;
    }
}
