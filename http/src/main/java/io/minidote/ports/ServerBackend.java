package io.minidote.ports;

import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.statistics.DoorStatistics;
import io.minidote.doors.users.Users;
import io.minidote.http.DoorSecurity;
import io.minidote.http.HttpBackend;
import io.minidote.node.Node;
import io.minidote.replica.ReplicaAccess;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// A node with a Redis door, whose users also apply to HTTP.
public record ServerBackend(Node database, RedisDoor door, DoorSecurity security)
        implements HttpBackend {

    @Override
    public ReplicaAccess replica() {
        return database;
    }

    @Override
    public Optional<Node> node() {
        return Optional.of(database).filter(Node::isStarted);
    }

    @Override
    public Optional<DoorStatistics> redis() {
        return Optional.of(door.statistics());
    }

    @Override
    public Map<String, Instant> certificateEnds() {
        return security.certificateEnds();
    }

    @Override
    public Optional<RedisDoor> redisDoor() {
        return Optional.of(door);
    }

    @Override
    public Users users() {
        return door.users();
    }
}
