package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.history.judge.Linearizability;
import io.minidote.sim.workload.Decision;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Writes of strong keys are linearizable, and continue while a majority of the voters is left.
/// Otherwise every member advises a restart.
///
/// Looked at: the answers to all [Decision]s. Those about a lock or a counter must have an order.
/// No element of the queue is answered twice or lost, and a pop finds the pushes of its session.
/// Each view shows the counter and its causal copy alike.
final class P14Linearizable extends Checker {
    private static final int MOST_PLACES = 1_000_000;

    /// @param value empty without an answer
    private record Step(Decision decision, Optional<String> value) {}

    private final List<Event.Decided> decisions = new ArrayList<>();
    private VectorClock shown = VectorClock.EMPTY;
    private final Set<String> eras = new TreeSet<>();
    private final Set<Decision.Answer> popped = new HashSet<>();

    /// Each pushed element, with a clock that has it.
    private final Map<Bytes, VectorClock> pushed = new TreeMap<>();

    P14Linearizable() {
        super("P14 linearizable");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Decided decided -> {
                decisions.add(decided);
                decided.answer().ifPresent(answer -> answered(decided, answer));
            }
            case Event.Published(var at, var view) ->
                    eras.forEach(era ->
                            require(
                                    view.read(Decision.counter(era))
                                            .value()
                                            .equals(view.read(Decision.copy(era)).value()),
                                    "%s shows a part of a strong transaction at %s",
                                    at,
                                    view.clock()));

            case Event.GroupStuck(var group, var isExcused, var silent) -> {
                check(excused(isExcused), "%s has a majority, and decides nothing", group);
                check(silent.isEmpty(), "%s decides nothing, and %s give no advice", group, silent);
            }
            case Event.Ended(var outcomes) -> {
                outcomes.forEach(outcome -> keepsDecisions(outcome.view()));
                for (var era : eras) {
                    hasOrder(era, List.of(Decision.Kind.ACQUIRE, Decision.Kind.RELEASE));
                    hasOrder(era, List.of(Decision.Kind.INCREMENT, Decision.Kind.READ_NEWEST));
                }
                outcomes.forEach(outcome -> keepsElements(outcome.view()));
            }
            default -> {}
        }
    }

    private void answered(Event.Decided decided, Decision.Answer answer) {
        eras.add(answer.era());
        shown = shown.join(decided.published().clock());
        var kind = decided.decision().kind();
        if (kind == Decision.Kind.PUSH) {
            pushed.put(Bytes.of(decided.decision().token()), decided.published().clock());
        } else if (kind == Decision.Kind.POP && answer.value().isEmpty()) {
            var taken = decided.published().read(Decision.TAKEN);
            pushed.forEach((element, clock) ->
                    check(
                            !decided.session().covers(clock) || taken.contains(element),
                            "a pop found nothing, but its session had seen %s",
                            element));
        } else if (kind == Decision.Kind.POP) {
            check(popped.add(answer), "%s was popped twice", answer.value());
        }
    }

    private void keepsDecisions(View view) {
        view.strong()
                .group()
                .ifPresent(group ->
                        check(
                                view.clock().get(group) >= shown.get(group),
                                "%s ends at %s, but clients have seen %s",
                                group,
                                view.clock(),
                                shown));
    }

    private void keepsElements(View view) {
        var left = view.read(Decision.QUEUE).value();
        var taken = view.read(Decision.TAKEN);
        pushed.forEach((element, clock) ->
                check(
                        !view.clock().covers(clock)
                                || left.contains(element) != taken.contains(element),
                        "%s must be either queued or taken at %s",
                        element,
                        view.clock()));
    }

    private void hasOrder(String era, List<Decision.Kind> kinds) {
        var calls =
                decisions.stream()
                        .filter(each -> kinds.contains(each.decision().kind()))
                        .filter(each ->
                                each.answer().map(Decision.Answer::era).orElse(era).equals(era))
                        .map(each ->
                                new Linearizability.Call<>(
                                        new Step(
                                                each.decision(),
                                                each.answer().map(Decision.Answer::value)),
                                        each.begin(),
                                        each.answer().isPresent()
                                                ? each.end()
                                                : Linearizability.UNANSWERED))
                        .toList();
        var finding = Linearizability.check(calls, "", P14Linearizable::next, MOST_PLACES);
        check(
                finding.result() == Linearizability.Result.HOLDS,
                "%d calls of the era %s have no order: %s",
                calls.size(),
                era,
                finding);
    }

    /// @param value the holder of the lock, or the count; empty for none
    private static Optional<String> next(String value, Step step) {
        if (!step.value().orElse(value).equals(value)) {
            return Optional.empty();
        }
        var token = step.decision().token();
        return Optional.of(
                switch (step.decision().kind()) {
                    case ACQUIRE -> value.isEmpty() ? token : value;
                    case RELEASE -> value.equals(token) ? "" : value;
                    case INCREMENT -> Long.toString(Long.parseLong("0" + value) + 1);
                    case READ_NEWEST, PUSH, POP -> value;
                });
    }
}
