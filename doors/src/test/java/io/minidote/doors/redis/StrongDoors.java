package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The doors of the replicas a, b and c, with strong keys. The leader is a.
final class StrongDoors implements AutoCloseable {

    static final Bytes BUCKET = Bytes.of("0");

    static final String NO_QUORUM =
            "-LOADING NOQUORUM 1 of 3 voters reachable; nothing has happened";

    final Replicas replicas = Replicas.running("a", "b", "c");
    private final ScheduledExecutorService time = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, RedisDoor> doors = new TreeMap<>();
    private final List<RespClient> clients = new ArrayList<>();

    StrongDoors(String... patterns) throws IOException {
        for (var name : List.of("a", "b", "c")) {
            doors.put(
                    name,
                    RedisDoor.open(
                            RedisDoorOptions.at(0),
                            replicas.node(name),
                            Admin.none(),
                            NodeInfo.none()));
        }
        List.of(patterns).forEach(replicas::makeStrong);
        var _ =
                time.scheduleWithFixedDelay(
                        () -> replicas.pass(Duration.ZERO), 2, 2, TimeUnit.MILLISECONDS);
    }

    RespClient client(String name) throws IOException {
        clients.add(new RespClient(doors.get(name).address(), StandardCharsets.ISO_8859_1));
        return clients.getLast();
    }

    void passSeconds(int seconds) {
        for (var i = 0; i < 4 * seconds; i++) {
            replicas.pass(Duration.ofMillis(250));
        }
    }

    /// Sends a pipeline. `; ` separates its commands, and `~` is a space within a word.
    static int send(RespClient client, String commands) throws IOException {
        var requests =
                Stream.of(commands.split("; "))
                        .map(line ->
                                Stream.of(line.split(" "))
                                        .map(word -> word.replace('~', ' '))
                                        .toList())
                        .toList();
        client.say(requests);
        return requests.size();
    }

    static String replies(RespClient client, int count) throws IOException {
        var replies = new ArrayList<String>();
        for (var i = 0; i < count; i++) {
            replies.add(client.answer().replace("\"", ""));
        }
        return String.join("; ", replies);
    }

    static void check(RespClient client, String commands, String replies) throws IOException {
        assertThat(replies(client, send(client, commands))).as(commands).isEqualTo(replies);
    }

    static void until(Callable<Boolean> condition) throws Exception {
        for (var left = 60_000; !condition.call(); left--) {
            assertThat(left).isPositive();
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    @Override
    public void close() throws IOException {
        for (var client : clients) {
            client.close();
        }
        doors.values().forEach(RedisDoor::close);
        time.close();
    }
}
