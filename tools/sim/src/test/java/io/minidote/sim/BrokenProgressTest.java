package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.DrawnFeaturesTest.with;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replicas that are safe but make no progress: the final phases of almost every seed notice.
@Tag("slow")
class BrokenProgressTest {

    private static final BrokenReplicas.Search AVAILABLE =
            checker("P8 available").in(with()).within(20);

    /// Refuses updates when it has received no message for 150 ms.
    private static final class RefusesInSilence extends Broken {
        private final Response refusal;
        private Instant now = Instant.MIN;
        private Instant heard = Instant.MIN;

        RefusesInSilence(Subject real, Response refusal) {
            super(real);
            this.refusal = refusal;
        }

        @Override
        public List<Action> step(List<Input> inputs) {
            var passed = new ArrayList<Input>();
            var actions = new ArrayList<Action>();
            for (var input : inputs) {
                now = input instanceof Input.Tick tick ? tick.now() : now;
                heard = input instanceof Input.Received ? now : heard;
                if (input instanceof Input.Update update && now.isAfter(heard.plusMillis(150))) {
                    actions.add(new Action.Reply(update.id(), refusal));
                } else {
                    passed.add(input);
                }
            }
            actions.addAll(0, super.step(passed));
            return actions;
        }
    }

    @Test
    void aNodeThatHearsNothingIsBusy() {
        AVAILABLE.notices(refusingInSilence(new Response.Busy("limit.queue", "it is full")));
    }

    @Test
    void aNodeThatHearsNothingHasNoRoom() {
        AVAILABLE.notices(refusingInSilence(new Response.NoRoom()));
    }

    @Test
    void aNodeThatHearsNothingIsOutOfMemory() {
        AVAILABLE.notices(refusingInSilence(new Response.OutOfMemory(2, 1)));
    }

    @Test
    void aNodeThatHearsNothingCatchesUp() {
        AVAILABLE.notices(refusingInSilence(new Response.Loading("catching up")));
    }

    private static Subject.Maker refusingInSilence(Response refusal) {
        return breaking(real -> new RefusesInSilence(real, refusal));
    }

    @Test
    void aRequestWaitsForItsClockBeyondItsDeadline() {
        AVAILABLE.notices(
                changing(input ->
                        input instanceof Input.Update(var id, var clock, var deadline, var intent)
                                ? new Input.Update(id, clock, deadline.plusSeconds(9), intent)
                                : input));
    }

    @Test
    void aNodeThatStartsAloneAwaitsItsMembers() {
        AVAILABLE
                .in(with(Feature.IDENTITY_CHECKS))
                .from(5)
                .notices(
                        changing(input ->
                                input instanceof Input.CheckIdentity
                                        ? new Input.CheckIdentity(Duration.ofHours(1))
                                        : input));
    }

    /// All clocks are equal in the end, so only the wait for a quiet cluster can notice.
    @Test
    void aRequestIsNeverAnswered() {
        checker("P5 deliver").within(3).notices(dropping(input -> input instanceof Input.Inspect));
    }

    @Test
    void aGroupWithAMajorityAnswersNoRead() {
        checker("P14 linearizable")
                .in(with(Feature.STRONG_KEYS))
                .within(10)
                .notices(
                        changing(input ->
                                input instanceof Input.Strong calls
                                                && calls.deadline().equals(Instant.EPOCH)
                                        ? new Input.Await(
                                                calls.id(), VectorClock.EMPTY, Instant.MAX)
                                        : input));
    }

    private static Subject.Maker dropping(Predicate<Input> isDropped) {
        return changing(input -> isDropped.test(input) ? new Input.Unwatch(-1) : input);
    }

    private static Subject.Maker changing(UnaryOperator<Input> change) {
        return breaking(real ->
                new Broken(real) {
                    @Override
                    Input input(Input input) {
                        return change.apply(input);
                    }
                });
    }
}
