package io.minidote.doors.redis.statistics;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The counters of the door.
public final class Counters {

    private static final Logger LOG = LoggerFactory.getLogger(Counters.class);

    public final AtomicInteger clients = new AtomicInteger();
    public final AtomicInteger waiting = new AtomicInteger();
    public final LongAdder accepted = new LongAdder();
    public final LongAdder rejected = new LongAdder();
    public final LongAdder malformed = new LongAdder();
    public final AtomicLong foreign = new AtomicLong();
    public final LongAdder answersTooLong = new LongAdder();
    public final LongAdder closedForOutput = new LongAdder();
    public final LongAdder closedForInput = new LongAdder();
    public final LongAdder commands = new LongAdder();
    public final LongAdder bytesIn = new LongAdder();
    public final LongAdder bytesOut = new LongAdder();

    /// Resets all counters except that of connected clients.
    public void reset() {
        foreign.set(0);
        Stream.of(
                        accepted,
                        rejected,
                        malformed,
                        answersTooLong,
                        closedForOutput,
                        closedForInput,
                        commands,
                        bytesIn,
                        bytesOut)
                .forEach(LongAdder::reset);
    }

    /// Counts a client that sends HTTP. Logs the first, second, fourth, eighth one and so on.
    public void foreign(String client) {
        var times = foreign.incrementAndGet();
        if (Long.bitCount(times) == 1) {
            LOG.warn(
                    "closing {}: it sent POST or Host:, as a web page that attacks this port would"
                            + " (connections closed for this so far: {})",
                    client,
                    times);
        }
    }
}
