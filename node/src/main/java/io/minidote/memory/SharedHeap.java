package io.minidote.memory;

import io.minidote.budget.Heap;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Tells whether a heap that belongs to an embedding program has room. For any thread.
///
/// No collector reports how much of the old heap is garbage, and a guest may not request a
/// collection. So room is proved by a _trial_, which allocates it behind soft references. Every
/// collector frees all garbage first, and clears such references before it throws an
/// [OutOfMemoryError]. A trial that loses its first chunk has therefore measured the free heap.
///
/// A heap that looks tight keeps a part of its trial as a _reserve_. The loss of the reserve is the
/// signal for the next trial, and leaves the program room to continue. The last collections before
/// a refusal are full ones.
final class SharedHeap implements Heap {

    /// The heap as the JVM shows it.
    interface Meter {
        long max();

        /// With all garbage.
        long used();

        /// Without the objects that are newer than the latest collection.
        long content();

        SoftReference<byte[]> allocate(int bytes);
    }

    /// @param isTight whether the heap may be nearly full
    /// @param isFull whether the latest trial has failed
    /// @param free the bytes that this trial has found
    /// @param trial its number
    record Room(boolean isTight, boolean isFull, long free, long trial) {
        static final Room AMPLE = new Room(false, false, Long.MAX_VALUE, 0);
        static final Room PROVED = new Room(true, false, Long.MAX_VALUE, 0);
    }

    /// No collector treats an array of this size specially.
    private static final int CHUNK = 64 << 10;

    private static final long MIB = 1 << 20;

    /// A failed trial costs collections of the whole heap. The rest after it is this many times as
    /// long.
    private static final int REST_TO_WORK = 9;

    /// The rests grow up to this while the heap stays full.
    private static final long LONG_REST = Duration.ofSeconds(5).toNanos();

    private final Meter meter;
    private final LongSupplier clock;
    private final long max;
    private final long reserveBytes;

    /// Data may grow while this much is free.
    private final long wanted;

    /// Never read by `get`: that would keep a chunk alive through a concurrent collection.
    private final List<SoftReference<byte[]>> reserve = new ArrayList<>();

    private Room room = Room.AMPLE;
    private long trials;
    private long fullSince;

    /// The result of the latest trial that has lost its chunks. It counts until [#restEnd].
    private long found;

    private long restEnd;

    /// @param clock as [System#nanoTime]
    SharedHeap(Meter meter, LongSupplier clock) {
        this.meter = meter;
        this.clock = clock;
        max = meter.max();
        reserveBytes = Math.min(max / 12, 256 * MIB);
        wanted = reserveBytes + reserveBytes / 2;
        restEnd = clock.getAsLong();
    }

    @Override
    public long largest() {
        return max;
    }

    @Override
    public long used() {
        return meter.used();
    }

    @Override
    public boolean collects() {
        return false;
    }

    @Override
    public void collect() {
        // The collections are the embedding program's.
    }

    /// The free bytes without which even necessary work is refused.
    long margin() {
        return Math.min(reserveBytes / 2, 16 * MIB);
    }

    /// The present room. It takes a trial if the reserve is missing.
    ///
    /// @param isNeeded whether work waits for room. Without that, a full heap is left alone
    synchronized Room look(boolean isNeeded) {
        var used = meter.used();
        if (room.isFull()) {
            if (isPlenty(max - used - max / 8, wanted) || isNeeded && !rests()) {
                renewReserve();
            }
        } else if (!isTight(used, room.isTight() ? max / 2 : max / 8 * 5)) {
            release(reserve);
            room = Room.AMPLE;
        } else if (reserve.isEmpty() || isLost(reserve)) {
            if (!rests() || found < wanted || !isPlenty(max - used, 0)) {
                renewReserve();
            }
        }
        return room;
    }

    private boolean isTight(long used, long most) {
        return used > most && (used > max - wanted || meter.content() > most);
    }

    /// A collector may be unable to use an eighth of the heap that it reports as free.
    private boolean isPlenty(long free, long bytes) {
        return free - max / 8 >= bytes;
    }

    private boolean rests() {
        return clock.getAsLong() - restEnd < 0;
    }

    private void renewReserve() {
        release(reserve);
        var free = attempt(wanted, reserve);
        if (free < wanted && !room.isFull()) {
            // A concurrent collector that falls behind also clears soft references. By now it has
            // freed the garbage.
            free = attempt(wanted, reserve);
        }
        if (free >= wanted) {
            var kept = (int) Math.min(reserve.size(), reserveBytes / CHUNK);
            release(reserve.subList(kept, reserve.size()));
            room = Room.PROVED;
            return;
        }
        var now = clock.getAsLong();
        fullSince = room.isFull() ? fullSince : now;
        restEnd += Math.min((now - fullSince) / 4, LONG_REST);
        room = new Room(true, true, free, ++trials);
    }

    /// Whether `bytes` more fit beside the [#margin].
    @Override
    public synchronized boolean hasRoom(long bytes) {
        var needed = bytes + margin();
        if (!look(false).isFull() && (needed <= reserveBytes || isPlenty(unused(), bytes))) {
            return true;
        }
        if (needed > max || rests() && needed > found) {
            return false;
        }
        var chunks = new ArrayList<SoftReference<byte[]>>();
        var free = attempt(needed, chunks);
        release(chunks);
        return free >= needed;
    }

    /// Whether `bytes` more fit for certain. It takes no trial of that size.
    synchronized boolean hasRoomAtOnce(long bytes) {
        return !look(true).isFull() && (bytes <= reserveBytes || isPlenty(unused(), bytes));
    }

    private long unused() {
        return max - wanted - Math.min(meter.used(), meter.content());
    }

    /// Takes a trial.
    ///
    /// @param chunks receives the chunks, unless they are lost
    /// @return the free bytes, as far as they were tried
    private long attempt(long bytes, List<SoftReference<byte[]>> chunks) {
        var began = clock.getAsLong();
        var held = isLost(reserve) ? 0 : (long) reserve.size() * CHUNK;
        var taken = 0L;
        try {
            while (!isLost(chunks)) {
                if (taken >= bytes) {
                    return taken;
                }
                chunks.add(meter.allocate(CHUNK));
                taken += CHUNK;
            }
        } catch (OutOfMemoryError _) {
            taken = 0;
            held = 0;
        }
        release(chunks);
        // A collector may also clear soft references while there is room.
        found = Math.max(held + taken - CHUNK, max - meter.used() - max / 8);
        var now = clock.getAsLong();
        restEnd = now + REST_TO_WORK * (now - began);
        return found;
    }

    private static boolean isLost(List<SoftReference<byte[]>> chunks) {
        return !chunks.isEmpty() && chunks.getFirst().refersTo(null);
    }

    private static void release(List<SoftReference<byte[]>> chunks) {
        while (!chunks.isEmpty()) {
            chunks.removeLast().clear();
        }
    }
}
