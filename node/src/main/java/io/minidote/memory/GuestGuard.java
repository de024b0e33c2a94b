package io.minidote.memory;

import io.minidote.eviction.Eviction;
import io.minidote.memory.SharedHeap.Room;

/// Keeps one embedded node within the [SharedHeap]. For any thread.
///
/// While the heap is full, the data may not grow, and a cache shrinks. Updates never wait, because
/// the node can't make the program free its memory.
public final class GuestGuard {

    /// Every node may have this much data.
    private static final long LEAST_DATA = 1 << 20;

    private final SharedHeap heap;
    private final Eviction eviction;

    private volatile Room room = Room.AMPLE;
    private long weight;
    private long limit = Long.MAX_VALUE;

    /// The weight up to which the updates of peers are applied.
    private long peerLimit = Long.MAX_VALUE;

    private volatile boolean holdsBackPeers;
    private volatile boolean needsRoom;

    GuestGuard(SharedHeap heap, Eviction eviction) {
        this.heap = heap;
        this.eviction = eviction;
    }

    synchronized void reportData(long weight) {
        this.weight = weight;
        review(holdsBackPeers);
    }

    private synchronized void review(boolean isNeeded) {
        var latest = heap.look(isNeeded);
        if (!latest.isFull()) {
            limit = Long.MAX_VALUE;
            peerLimit = Long.MAX_VALUE;
        } else if (latest.trial() != room.trial()) {
            lowerLimits(latest.free());
        }
        if (latest.trial() != room.trial()) {
            eviction.setRoom(limit);
        }
        holdsBackPeers &= weight > peerLimit;
        needsRoom = latest.isFull() || needsRoom && latest.isTight();
        room = latest;
    }

    /// Removed data may be replaced, as far as the heap still has room for it.
    private void lowerLimits(long free) {
        var isCritical = free < heap.margin();
        var mustShrink = eviction.isOn() && (!room.isFull() || isCritical || eviction.isLogFull());
        var most = mustShrink ? weight - weight / 4 : room.isFull() ? weight + free / 4 : weight;
        limit = Math.max(LEAST_DATA, Math.min(limit, most));
        peerLimit = isCritical ? -1 : weight + free / 4;
    }

    /// Whether a client's update may be queued behind `queued` bytes of others. A full heap is
    /// tried again first.
    boolean admitsClient(long queued) {
        if (room.isFull()) {
            review(true);
        }
        return queued < MemoryGuard.LARGE || heap.hasRoomAtOnce(queued);
    }

    /// The same for an update of a peer.
    boolean admitsPeer(long queued) {
        if (room.isFull()) {
            synchronized (this) {
                holdsBackPeers = weight > peerLimit;
            }
        }
        return !holdsBackPeers
                && (queued < MemoryGuard.LARGE || heap.hasRoomAtOnce(MemoryGuard.COPIES * queued));
    }

    boolean holdsBackPeers() {
        return holdsBackPeers;
    }

    /// Whether the heap has been full, and is still tight.
    boolean needsRoom() {
        return needsRoom;
    }

    /// Whether the heap may be nearly full.
    public boolean isTight() {
        return room.isTight();
    }

    public boolean isFull() {
        return room.isFull();
    }

    /// Whether the heap has room for `bytes` more.
    public boolean hasRoom(long bytes) {
        return heap.hasRoom(bytes);
    }

    /// Reports whether a log in the heap can't be shortened. Then only removals are accepted.
    public void reportLogFull(boolean isFull) {
        eviction.setLogFull(isFull);
    }
}
