package io.minidote.doors.heap;

import io.minidote.base.Invariant;
import io.minidote.races.Interleavings;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients share one limit, each on the thread of its own event loop, in every order.
/// `-Dminidote.races.rounds=100` tries more of them.
@Tag("slow")
class OutputBudgetRacesTest {

    private static final class Client {
        final AtomicBoolean dropped = new AtomicBoolean();
        final OutputBudget.Share share;

        Client(OutputBudget output) {
            share = output.share(_ -> dropped.set(true));
            share.enter();
        }
    }

    @Test
    void theRemainingClientsTakeNoMoreThanTheLimit() {
        together(
                share -> share.waits(6),
                share -> {
                    share.waits(6);
                    share.taken(2);
                    share.waits(2);
                },
                (output, one, another) -> {
                    Invariant.check(
                            one.dropped.get() != another.dropped.get(),
                            "one dropped: %s, and the other: %s",
                            one.dropped,
                            another.dropped);
                    Invariant.check(output.bytes() == 12, "%s bytes", output.bytes());
                });
    }

    @Test
    void noClientIsDroppedIfAllFit() {
        together(
                share -> {
                    share.waits(4);
                    share.taken(4);
                    share.waits(4);
                },
                share -> {
                    share.waits(6);
                    share.taken(6);
                    share.leave();
                },
                (output, one, another) -> {
                    Invariant.check(
                            !one.dropped.get() && !another.dropped.get(),
                            "one dropped: %s, and the other: %s",
                            one.dropped,
                            another.dropped);
                    Invariant.check(output.bytes() == 4, "%s bytes", output.bytes());
                });
    }

    private interface InTheEnd {
        void check(OutputBudget output, Client one, Client another);
    }

    private static void together(
            Consumer<OutputBudget.Share> first,
            Consumer<OutputBudget.Share> second,
            InTheEnd inTheEnd) {
        Interleavings.each(() -> {
            var output = new OutputBudget(10);
            var one = new Client(output);
            var another = new Client(output);
            var threads =
                    List.of(
                            new Thread(() -> first.accept(one.share)),
                            new Thread(() -> second.accept(another.share)));
            threads.forEach(Thread::start);
            for (var thread : threads) {
                thread.join();
            }
            inTheEnd.check(output, one, another);
        });
    }
}
