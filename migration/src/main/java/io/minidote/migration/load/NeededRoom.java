package io.minidote.migration.load;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.backup.LoadSize;
import io.minidote.doors.redis.backup.Portion;
import io.minidote.doors.redis.rdb.Item;
import java.util.Locale;
import java.util.Optional;

/// The memory and disk space that each node of one shard needs for some data.
public final class NeededRoom {

    private final LoadSize memory = new LoadSize();
    private long disk;

    /// Adds an entry of a backup.
    ///
    /// @param bytes of the encoded portion
    /// @return false if a node would refuse the data
    public boolean add(Bytes bucket, Bytes key, long expires, Portion portion, long bytes) {
        disk += key.length() + bytes;
        return memory.add(bucket, key, expires, portion);
    }

    /// Adds an item of an import. Its size on disk is unknown.
    public void add(Item item) {
        memory.add(item, System.currentTimeMillis());
    }

    /// The approximate `used_memory` of a node with only this data.
    public long memory() {
        return memory.bytes();
    }

    /// The reason why an empty node can't hold the data.
    public Optional<String> excess(Room room) {
        if (!room.holds(memory())) {
            return need(
                    memory(), "of memory, and memory.max allows %,d at %s", room.memory(), room);
        }
        return disk > room.disk()
                ? need(
                        disk,
                        "on disk, and beside its log and the next snapshot %3$s has room for %2$,d",
                        room.disk(),
                        room)
                : Optional.empty();
    }

    private static Optional<String> need(long bytes, String limit, long most, Room room) {
        return Optional.of(
                String.format(
                        Locale.ROOT,
                        "the keys need about %,d bytes " + limit,
                        bytes,
                        most,
                        room.node()));
    }
}
