package io.minidote.doors.redis.control;

import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.protocol.Answer;
import java.util.Optional;
import java.util.function.BiConsumer;

/// The role in ROLE and INFO, by which a Sentinel client checks the server that it was sent to.
final class ReplicationRole {
    private ReplicationRole() {}

    /// The member whose replica this node claims to be, because it refuses writes. For cluster
    /// clients each node is a master.
    private static Optional<String> master(DoorContext door) {
        return door.options().cluster() ? Optional.empty() : door.nodeInfo().writableMember();
    }

    static Answer answer(DoorContext door) {
        var offset = Answer.number(door.replica().view().clock().total());
        return master(door)
                .<Answer>map(master ->
                        Answer.many(
                                Answer.bulk("slave"),
                                Answer.bulk(host(master)),
                                Answer.number(Integer.parseInt(port(master))),
                                Answer.bulk("connected"),
                                offset))
                .orElseGet(() -> Answer.many(Answer.bulk("master"), offset, Answer.NOTHING));
    }

    /// The setting `replicaof` of Redis: empty for a master.
    static String replicaOf(DoorContext door) {
        return master(door).map(address -> host(address) + " " + port(address)).orElse("");
    }

    static void describe(DoorContext door, BiConsumer<String, String> lines) {
        var master = master(door);
        lines.accept("role", master.isPresent() ? "slave" : "master");
        master.ifPresent(address -> {
            lines.accept("master_host", host(address));
            lines.accept("master_port", port(address));
            lines.accept("master_link_status", "up");
            lines.accept("slave_read_only", "1");
        });
    }

    static String host(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    static String port(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }
}
