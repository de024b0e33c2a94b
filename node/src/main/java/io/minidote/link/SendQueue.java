package io.minidote.link;

import io.minidote.base.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The queue of messages to one peer: first in, first out within each [Priority], and bounded in
/// bytes. Bulk data can't keep other messages out: an eighth more is reserved for them.
///
/// Producers never block; one thread takes.
public final class SendQueue {

    /// Counted for each message besides its bytes, so that empty messages have a limit too.
    public static final int OVERHEAD = 64;

    private final long capacity;
    private final ConsumerLock lock = new ConsumerLock();

    /// @param number counts the messages of all lanes
    private record Waiting(long number, Bytes message) {
        long cost() {
            return (long) message.length() + OVERHEAD;
        }
    }

    /// Empty and final once closed.
    private final Map<Priority, ArrayDeque<Waiting>> lanes = new EnumMap<>(Priority.class);

    /// The same lanes, in the order of their priorities.
    private final List<ArrayDeque<Waiting>> inOrder = new ArrayList<>();

    private long bytes;
    private long offered;
    private long refused;
    private long takenData;

    /// The number of the message after the first refusal that has not been reported; -1 if none.
    private long gap = -1;

    /// The last lane in which the consumer waits for a message, while it waits.
    private @Nullable Priority awaited;

    private boolean closed;

    public SendQueue(long capacity) {
        this.capacity = capacity;
        for (var priority : Priority.values()) {
            lanes.put(priority, new ArrayDeque<>());
        }
        inOrder.addAll(lanes.values());
    }

    private ArrayDeque<Waiting> lane(Priority priority) {
        return Objects.requireNonNull(lanes.get(priority));
    }

    /// Offers bulk data.
    public boolean offer(Bytes message) {
        return offer(message, Priority.BULK);
    }

    /// False, and counted, when there is no room.
    public boolean offer(Bytes message, Priority priority) {
        var cost = (long) message.length() + OVERHEAD;
        var reserve = priority == Priority.BULK ? 0 : capacity / 8;
        try (var _ = lock.hold()) {
            if (closed || bytes + cost - reserve > capacity) {
                refused++;
                gap = gap < 0 ? offered : gap;
                return false;
            }
            lane(priority).add(new Waiting(offered++, message));
            bytes += cost;
            if (awaited != null && priority.compareTo(awaited) <= 0) {
                lock.wake();
            }
            return true;
        }
    }

    /// Takes the next messages without waiting: as many as have `limit` bytes together, overhead
    /// included, or a single larger one, or none. They come from one lane, unless all fit.
    public List<Bytes> take(int limit) {
        try (var _ = lock.hold()) {
            if (bytes <= limit) {
                return takeAll(limit);
            }
            var first = inOrder.stream().filter(lane -> !lane.isEmpty()).findFirst();
            return take(first.orElseThrow(), limit);
        }
    }

    /// Takes all messages in the order of their offers, if they have no more than `limit` bytes
    /// together; else none.
    public List<Bytes> takeAll(int limit) {
        try (var _ = lock.hold()) {
            var taken = new ArrayList<Bytes>();
            while (bytes > 0 && bytes <= limit) {
                var oldest = inOrder.getFirst();
                for (var lane : inOrder) {
                    oldest = firstNumber(lane) < firstNumber(oldest) ? lane : oldest;
                }
                taken.add(remove(oldest));
            }
            return taken;
        }
    }

    /// As [#take(int)], from one lane.
    public List<Bytes> take(Priority priority, int limit) {
        try (var _ = lock.hold()) {
            return take(lane(priority), limit);
        }
    }

    private List<Bytes> take(ArrayDeque<Waiting> lane, int limit) {
        var taken = new ArrayList<Bytes>();
        var room = (long) limit;
        while (!lane.isEmpty() && (lane.getFirst().cost() <= room || taken.isEmpty())) {
            room -= lane.getFirst().cost();
            taken.add(remove(lane));
        }
        return taken;
    }

    private Bytes remove(ArrayDeque<Waiting> lane) {
        var first = lane.removeFirst();
        bytes -= first.cost();
        takenData += lane == inOrder.getFirst() ? 0 : 1;
        return first.message();
    }

    private static long firstNumber(ArrayDeque<Waiting> lane) {
        return lane.isEmpty() ? Long.MAX_VALUE : lane.getFirst().number();
    }

    /// The length of the first message of a lane; -1 if it is empty.
    public int firstLength(Priority priority) {
        try (var _ = lock.hold()) {
            var first = lane(priority).peekFirst();
            return first == null ? -1 : first.message().length();
        }
    }

    /// True once after a refusal, when all messages before it have been taken. If the sender were
    /// told earlier, it would repeat messages that still wait here.
    public boolean reachedGap() {
        try (var _ = lock.hold()) {
            if (gap < 0 || inOrder.stream().anyMatch(lane -> firstNumber(lane) < gap)) {
                return false;
            }
            gap = -1;
            return true;
        }
    }

    /// Returns when there is something to take, after a nudge, once closed, or when time is up.
    public void await(long nanos) throws InterruptedException {
        await(nanos, Priority.BULK);
    }

    /// The same for a consumer that takes nothing from the lanes after `last`.
    public void await(long nanos, Priority last) throws InterruptedException {
        try (var _ = lock.hold()) {
            try {
                awaited = last;
                var isEmpty =
                        bytes == 0
                                || Stream.of(Priority.values())
                                        .filter(priority -> priority.compareTo(last) <= 0)
                                        .allMatch(priority -> lane(priority).isEmpty());
                lock.await(isEmpty && !closed ? nanos : 0);
            } finally {
                awaited = null;
            }
        }
    }

    /// Returns after a nudge, once closed, or when the time is over, even if the queue is empty.
    public void pause(long nanos) throws InterruptedException {
        try (var _ = lock.hold()) {
            lock.await(closed ? 0 : nanos);
        }
    }

    /// Ends the wait of the thread that takes, or its next one.
    public void nudge() {
        try (var _ = lock.hold()) {
            lock.wake();
        }
    }

    /// Forgets what waits.
    ///
    /// @return how many messages that were
    public int clear() {
        try (var _ = lock.hold()) {
            var forgotten = inOrder.stream().mapToInt(ArrayDeque::size).sum();
            inOrder.forEach(ArrayDeque::clear);
            bytes = 0;
            return forgotten;
        }
    }

    /// Forgets what waits and takes nothing more.
    public void close() {
        try (var _ = lock.hold()) {
            closed = true;
            inOrder.forEach(ArrayDeque::clear);
            bytes = 0;
            lock.wake();
        }
    }

    public boolean closed() {
        try (var _ = lock.hold()) {
            return closed;
        }
    }

    public long bytes() {
        try (var _ = lock.hold()) {
            return bytes;
        }
    }

    /// The number of taken messages that were not urgent.
    public long takenData() {
        try (var _ = lock.hold()) {
            return takenData;
        }
    }

    public long refused() {
        try (var _ = lock.hold()) {
            return refused;
        }
    }
}
