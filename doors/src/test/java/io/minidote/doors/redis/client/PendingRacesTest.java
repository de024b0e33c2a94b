package io.minidote.doors.redis.client;

import io.minidote.base.Invariant;
import io.minidote.doors.redis.backpressure.Wakeup;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.races.Interleavings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Answers are brought to a connection by other threads than its own, in every order.
/// `-Dminidote.races.rounds=100` tries more of them.
@Tag("slow")
class PendingRacesTest {

    @Test
    void everyAnswerThatIsBroughtIsWrittenInItsTurn() {
        Interleavings.each(() -> {
            var tasks = new LinkedBlockingQueue<Runnable>();
            var pending = new ArrayDeque<Pending>();
            var written = new ArrayList<Answer>();
            var wake =
                    new Wakeup(
                            tasks::add,
                            () -> {
                                while (!pending.isEmpty() && pending.peek().ready()) {
                                    written.add(pending.remove().answer());
                                }
                            });
            var first = new Pending.Waiting<Answer>(2, answer -> answer, wake);
            var second = new Pending.Waiting<Answer>(2, answer -> answer, wake);
            pending.add(first);
            pending.add(second);
            var one = new Thread(() -> first.accept(Answer.OK));
            var another = new Thread(() -> second.accept(Answer.PONG));
            one.start();
            another.start();
            while (written.size() < 2) {
                tasks.take().run();
            }
            one.join();
            another.join();
            Invariant.check(written.equals(List.of(Answer.OK, Answer.PONG)), "%s", written);
        });
    }
}
