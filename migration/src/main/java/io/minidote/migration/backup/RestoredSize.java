package io.minidote.migration.backup;

import static io.minidote.migration.backup.RestoreCommand.refused;

import io.minidote.client.RespConnection;
import io.minidote.client.SlotOwner;
import io.minidote.doors.redis.backup.ImportSize;
import io.minidote.doors.redis.backup.Part;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The memory and disk space that each node needs for the data of a backup.
public final class RestoredSize {

    /// Members report their limits every two seconds.
    private static final Duration PATIENCE = Duration.ofSeconds(6);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

    /// The limits of a node in bytes: `memory.max`, and the largest snapshot that fits on its disk.
    /// A value is empty if it is unknown or unlimited.
    private record Room(String node, String replica, Optional<Long> memory, Optional<Long> disk) {}

    private final ImportSize memory = new ImportSize();
    private long disk;

    /// @return false if a node would refuse the data
    boolean add(BackupFile.Entry entry, Part part) {
        disk += entry.key().length() + entry.data().length();
        return memory.add(
                BackupFile.bytes(entry.bucket()),
                BackupFile.bytes(entry.key()),
                entry.expires(),
                part);
    }

    /// The approximate `used_memory` of a node with only this data.
    public long memory() {
        return memory.bytes();
    }

    /// Checks, before any data is deleted, that the node and all members that it can reach have
    /// room for the backup once they are empty.
    ///
    /// @return the ids of their replicas
    /// @throws CommandFailed if a node lacks room, or has not reported its limits
    Set<String> check(RespConnection connection, SlotOwner shard)
            throws IOException, InterruptedException {
        var self = info(connection, "replication").getOrDefault("replica", "");
        var replicas = new HashSet<>(List.of(self));
        check(
                new Room(
                        "this node" + shard.place(),
                        self,
                        value(info(connection, "memory"), "maxmemory"),
                        value(info(connection, "persistence"), "snapshot_max_bytes")));
        for (var member : members(connection)) {
            if (member.memory().isEmpty()) {
                throw refused(
                        "%s does not tell how much data it can hold; does it run an earlier release?"
                                .formatted(member.node()));
            }
            check(member);
            replicas.add(member.replica());
        }
        return replicas;
    }

    private void check(Room room) {
        var most = room.memory();
        if (most.isPresent() && memory.bytes() > most.get()) {
            throw refused(
                    "it takes %,d bytes of memory, and memory.max allows %,d at %s"
                            .formatted(memory.bytes(), most.get(), room.node()));
        }
        var free = room.disk();
        if (free.isPresent() && disk > free.get()) {
            throw refused(
                    "it takes %,d bytes on disk, and beside its log and the next snapshot %s has room for %,d"
                            .formatted(disk, room.node(), free.get()));
        }
    }

    /// The other reachable members. Waits a short time for members that have not reported their
    /// limits.
    private static List<Room> members(RespConnection connection)
            throws IOException, InterruptedException {
        var until = System.nanoTime() + PATIENCE.toNanos();
        var members = reachable(connection);
        while (members.stream().anyMatch(member -> member.memory().isEmpty())
                && System.nanoTime() < until) {
            Thread.sleep(LOOK_AGAIN);
            members = reachable(connection);
        }
        return members;
    }

    private static List<Room> reachable(RespConnection connection) throws IOException {
        var rooms = new ArrayList<Room>();
        info(connection, "replication")
                .forEach((name, value) -> {
                    var member =
                            name.matches("member\\d+")
                                    ? fields(value, ",", "=")
                                    : Map.<String, String>of();
                    if ("true".equals(member.get("connected"))
                            && !"true".equals(member.get("cut_off"))
                            && List.of("member", "joining")
                                    .contains(member.getOrDefault("state", ""))) {
                        rooms.add(
                                new Room(
                                        member.getOrDefault("name", ""),
                                        member.getOrDefault("replica", ""),
                                        value(member, "memory_max_bytes"),
                                        value(member, "snapshot_max_bytes")));
                    }
                });
        return rooms;
    }

    private static Map<String, String> info(RespConnection connection, String section)
            throws IOException {
        return fields(connection.call("INFO", section).orFail().text(), "\\R", ":");
    }

    static Map<String, String> fields(String text, String between, String equals) {
        var fields = new HashMap<String, String>();
        for (var field : text.split(between, -1)) {
            var end = field.indexOf(equals);
            if (end > 0) {
                fields.put(field.substring(0, end), field.substring(end + 1));
            }
        }
        return fields;
    }

    private static Optional<Long> value(Map<String, String> fields, String name) {
        return Optional.ofNullable(fields.get(name)).map(Long::valueOf);
    }
}
