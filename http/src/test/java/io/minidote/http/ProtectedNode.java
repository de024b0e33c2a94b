package io.minidote.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.RedisDoor;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.statistics.DoorStatistics;
import io.minidote.doors.users.Users;
import io.minidote.node.Node;
import io.minidote.replica.ReplicaAccess;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;

/// A node of a cluster with a Redis door that asks for a password.
record ProtectedNode(Node inner, RedisDoor door) implements HttpBackend {

    static final String PASSWORD = "sé:cret";

    static ProtectedNode of(Node node) throws IOException {
        var options =
                RedisDoorOptions.at(0).with(it -> it.password = Optional.of(Bytes.of(PASSWORD)));
        return new ProtectedNode(
                node, RedisDoor.open(options, node, Admin.none(), NodeInfo.none()));
    }

    /// Connects a client that has logged in and sent these commands. Each must answer OK.
    Socket client(String... commands) throws IOException {
        var socket = new Socket(door.address().getAddress(), door.address().getPort());
        socket.setSoTimeout(60_000);
        var lines = "AUTH " + PASSWORD + "\r\n" + String.join("\r\n", commands) + "\r\n";
        socket.getOutputStream().write(lines.getBytes(UTF_8));
        var expected = "+OK\r\n".repeat(commands.length + 1);
        assertThat(socket.getInputStream().readNBytes(expected.length()))
                .asString(UTF_8)
                .isEqualTo(expected);
        return socket;
    }

    @Override
    public ReplicaAccess replica() {
        return inner;
    }

    @Override
    public Optional<Node> node() {
        return Optional.of(inner);
    }

    @Override
    public Optional<DoorStatistics> redis() {
        return Optional.of(door.statistics());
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
