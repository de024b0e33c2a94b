package io.minidote.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.races.Interleavings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Any thread offers to a send queue, and one takes: many threads for a while to one that is nearly
/// always full or empty, and a few operations of two or three threads in every order.
/// `-Dminidote.races.rounds=100` goes on for longer.
@Timeout(300)
@Tag("slow")
class SendQueueRacesTest {

    private static final int ROUNDS = Integer.getInteger("minidote.races.rounds", 1);
    private static final int THREADS = 4;
    private static final int EACH = 2_000;
    private static final long CAPACITY = 5 * (SendQueue.OVERHEAD + 8);

    /// No wait lasts so long: a lost wake-up shows as a test that does not end.
    private static final long AN_HOUR = TimeUnit.HOURS.toNanos(1);

    @Test
    void whatIsTakenInComesOutOnceInItsThreadsOrderAndNeverExceedsTheCapacity() throws Exception {
        for (var round = 0; round < ROUNDS; round++) {
            var sendQueue = new SendQueue(CAPACITY);
            try (var threads = Executors.newFixedThreadPool(THREADS)) {
                var done = new ArrayList<Future<?>>();
                for (var thread = 0; thread < THREADS; thread++) {
                    var mine = thread;
                    done.add(threads.submit(() -> offerAll(sendQueue, mine)));
                }
                var next = new int[THREADS];
                for (var left = THREADS * EACH; left > 0; ) {
                    sendQueue.await(AN_HOUR);
                    for (var message : sendQueue.take(3 * SendQueue.OVERHEAD)) {
                        var thread = message.at(0);
                        var serial = message.at(1) << 8 | message.at(2) & 0xFF;
                        assertThat(serial).isEqualTo(next[thread]++);
                        left--;
                    }
                    assertThat(sendQueue.bytes()).isBetween(0L, CAPACITY);
                }
                for (var each : done) {
                    each.get();
                }
                assertThat(sendQueue.bytes()).isZero();
            }
        }
    }

    private static void offerAll(SendQueue sendQueue, int thread) {
        for (var serial = 0; serial < EACH; serial++) {
            var message =
                    Bytes.owning(new byte[] {(byte) thread, (byte) (serial >> 8), (byte) serial});
            while (!sendQueue.offer(message)) {
                Thread.onSpinWait();
            }
        }
    }

    /// A send queue that three short messages fill.
    public static final class Messages {
        private final SendQueue sendQueue = new SendQueue(3 * (SendQueue.OVERHEAD + 2));

        @Operation
        public boolean offer(@Param(gen = IntGen.class, conf = "1:3") int length) {
            return sendQueue.offer(Bytes.owning(new byte[length]));
        }

        @Operation(nonParallelGroup = "the one who takes")
        public List<Bytes> take() {
            return sendQueue.take(2 * SendQueue.OVERHEAD + 3);
        }

        @Operation
        public void close() {
            sendQueue.close();
        }

        @Operation
        public boolean closed() {
            return sendQueue.closed();
        }

        @Operation
        public long bytes() {
            return sendQueue.bytes();
        }

        @Operation
        public long refused() {
            return sendQueue.refused();
        }
    }

    @Test
    void concurrentCallsAreLinearizable() {
        Interleavings.linearizable(Messages.class, SendQueue.class, ConsumerLock.class);
    }

    @Test
    void theSenderWakesForAllMessages() {
        Interleavings.each(() -> {
            var sendQueue = new SendQueue(CAPACITY);
            var one = new Thread(() -> sendQueue.offer(Bytes.EMPTY));
            var another = new Thread(() -> sendQueue.offer(Bytes.EMPTY));
            one.start();
            another.start();
            for (var taken = 0; taken < 2; ) {
                sendQueue.await(AN_HOUR);
                taken += sendQueue.take(2 * SendQueue.OVERHEAD).size();
            }
            one.join();
            another.join();
            Invariant.check(sendQueue.bytes() == 0, "%s bytes are left", sendQueue.bytes());
        });
    }

    @Test
    void aNudgeEndsOneWait() {
        Interleavings.each(() -> {
            var sendQueue = new SendQueue(CAPACITY);
            var nudges = new Thread(sendQueue::nudge);
            var offers = new Thread(() -> sendQueue.offer(Bytes.EMPTY));
            nudges.start();
            offers.start();
            sendQueue.pause(AN_HOUR);
            sendQueue.await(AN_HOUR);
            nudges.join();
            offers.join();
            var left = sendQueue.take(SendQueue.OVERHEAD);
            Invariant.check(left.size() == 1, "%s came out, and one went in", left);
        });
    }

    @Test
    void theSenderWakesAtTheEndAndNothingIsLeft() {
        Interleavings.each(() -> {
            var sendQueue = new SendQueue(CAPACITY);
            var offers = new Thread(() -> sendQueue.offer(Bytes.of("the last")));
            var ends = new Thread(sendQueue::close);
            offers.start();
            ends.start();
            while (!sendQueue.closed()) {
                sendQueue.await(AN_HOUR);
                sendQueue.take(1_000);
            }
            sendQueue.pause(AN_HOUR);
            offers.join();
            ends.join();
            Invariant.check(sendQueue.bytes() == 0, "%s bytes are left", sendQueue.bytes());
            Invariant.check(sendQueue.take(1_000).isEmpty(), "messages are left");
            Invariant.check(!sendQueue.offer(Bytes.EMPTY), "a message is taken after the end");
        });
    }
}
