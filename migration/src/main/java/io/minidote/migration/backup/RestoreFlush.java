package io.minidote.migration.backup;

import io.minidote.client.InfoFields;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.SlotOwner;
import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.NeededRoom;
import io.minidote.migration.load.Room;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// `restore --flush`: checks that a cluster can take a backup, and empties the keys of all buckets.
record RestoreFlush(
        RespConnection connection, SlotOwner shard, Capacity limits, BackupContents backup) {

    /// Changes nothing.
    ///
    /// @throws CommandFailed if a part of the restore would fail
    void check(NeededRoom size) throws IOException, InterruptedException {
        var unfit = backup.unfit(limits.transaction(), shard);
        if (!unfit.isEmpty()) {
            throw BackupFile.refused(unfit.examples().getFirst());
        }
        checkQuorum();
        var reachable = checkRoom(size);
        checkRight("MINIDOTE.EXPORT", "NEXT");
        forEachPresent(entries -> {
            for (var entry : entries) {
                checkCounter(entry, reachable);
                checkRight("MINIDOTE.CLEAR", entry.bucket(), entry.key(), "0");
            }
        });
        backup.patterns.check(connection);
        if (backup.hasConcurrentValues()) {
            checkRight("MINIDOTE.BEGIN");
            checkRight("MINIDOTE.COMMIT");
        }
        if (!limits.mayEverything()) {
            BackupFile.read(
                    backup.file,
                    entry -> {
                        if (entry.isKey() && shard.owns(entry.name().slot())) {
                            checkRight("MINIDOTE.IMPORT", entry.bucket(), entry.key(), "0", "");
                        }
                    });
        }
    }

    /// @throws CommandFailed if the node does not tell
    static Capacity askCapacity(RespConnection connection) throws IOException {
        var reply = connection.call(Capacity.REQUEST);
        if (reply instanceof Reply.Failure(var error)) {
            throw BackupFile.refused(error);
        }
        return Capacity.of(reply);
    }

    /// Checks the node and all members that it can reach.
    ///
    /// @return the ids of their replicas
    private Set<String> checkRoom(NeededRoom size) throws IOException, InterruptedException {
        var own = Room.of("this node" + shard.place(), InfoFields.ask(connection, "default"));
        var replicas = new HashSet<>(List.of(own.replica()));
        checkRoom(size, own);
        for (var member : Room.ofMembers(connection)) {
            if (member.memory() == Room.UNKNOWN) {
                throw BackupFile.refused(
                        "%s does not tell how much data it can hold; is it serving?"
                                .formatted(member.node()));
            }
            checkRoom(size, member);
            replicas.add(member.replica());
        }
        return replicas;
    }

    private static void checkRoom(NeededRoom size, Room room) {
        var excess = size.excess(room);
        if (excess.isPresent()) {
            throw BackupFile.refused(excess.get());
        }
    }

    /// Strong keys can be deleted only with a quorum. The reply also waits until the node has all
    /// of them.
    private void checkQuorum() throws IOException {
        if (connection.call("MINIDOTE.AFTER", "NOW") instanceof Reply.Failure(var error)
                && error.contains("NOQUORUM")) {
            throw BackupFile.refused("its strong keys need a quorum: " + error);
        }
    }

    /// Sends a request without an effect. The node checks the user's right before the arguments.
    private void checkRight(String... words) throws IOException {
        if (!limits.mayEverything()
                && connection.call(words) instanceof Reply.Failure(var error)
                && !error.startsWith("ERR ")) {
            throw BackupFile.refused(error);
        }
    }

    /// A `counter_b` can't fall below the rights of the replicas that are out of reach.
    ///
    /// @param reachable the ids of the node and the members that it can reach
    private void checkCounter(BackupFile.Entry present, Set<String> reachable) throws IOException {
        if (present.data().isEmpty()) {
            return;
        }
        var absent = new TreeMap<>(InfoFields.ofList(present.data()).fields());
        absent.keySet().removeAll(reachable);
        var least =
                absent.values().stream()
                        .map(BigInteger::new)
                        .reduce(BigInteger.ZERO, BigInteger::add);
        // This also builds the list for the deletion, while a failure is still harmless.
        var wanted = backup.boundedValue(present.name()).orElse(BigInteger.ZERO);
        if (least.compareTo(wanted) > 0) {
            throw BackupFile.refused(
                    "the counter_b %s must return to %s, but replicas that can't be reached hold rights of it: %s"
                            .formatted(present.name(), wanted, absent));
        }
    }

    /// A key whose `counter_b` is in the backup is left to its import, which needs fewer rights.
    void delete(RestorePipeline pipeline) throws IOException {
        forEachPresent(entries -> {
            for (var entry : entries) {
                if (entry.data().isEmpty() || backup.boundedValue(entry.name()).isEmpty()) {
                    pipeline.send(
                            entry.name(),
                            List.of("MINIDOTE.CLEAR", entry.bucket(), entry.key()),
                            true);
                }
            }
            pipeline.finish();
        });
    }

    private interface Visitor {
        void visit(List<BackupFile.Entry> entries) throws IOException;
    }

    private void forEachPresent(Visitor visitor) throws IOException {
        connection.call("MINIDOTE.EXPORT", "BEGIN", "KEYS").orFail();
        for (var entries = next(); !entries.isEmpty(); entries = next()) {
            visitor.visit(entries);
        }
        connection.call("MINIDOTE.EXPORT", "END").orFail();
    }

    private List<BackupFile.Entry> next() throws IOException {
        return BackupCommand.entries(connection.call("MINIDOTE.EXPORT", "NEXT"));
    }
}
