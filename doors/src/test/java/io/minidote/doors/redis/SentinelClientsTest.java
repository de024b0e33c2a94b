package io.minidote.doors.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.replica.ReplicaAccess;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Isolated("sets the transport")
@Timeout(120)
class SentinelClientsTest {
    private static final String TRANSPORT = "minidote.transport";
    private static final String WHERE = "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster";

    private final CompletableFuture<Void> hangs = new CompletableFuture<>();
    private final CompletableFuture<Void> recovered = new CompletableFuture<>();

    private final NodeInfo node =
            new NodeInfo() {
                @Override
                public SequencedMap<String, String> section(String name) {
                    return new TreeMap<>();
                }

                @Override
                public SortedMap<String, String> settings() {
                    return new TreeMap<>();
                }

                @Override
                public boolean shouldClientsLeave() {
                    return hangs.isDone() && !recovered.isDone();
                }

                @Override
                public Optional<String> substitute() {
                    return Optional.of("other:6380");
                }
            };

    /// A replica whose disk stops the event loop that writes to it.
    private ReplicaAccess hanging(ReplicaAccess replica) {
        return (ReplicaAccess)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ReplicaAccess.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("flushHere")) {
                                hangs.complete(null);
                                recovered.join();
                            }
                            return method.invoke(replica, arguments);
                        });
    }

    /// Sends commands, and returns all replies until the connection ends.
    private static String talk(RedisDoor door, String... commands) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), door.address().getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write((String.join("\r\n", commands) + "\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nio"})
    void clientsLeaveANodeWhoseOnlyEventLoopHangs(String transport) throws IOException {
        System.setProperty(TRANSPORT, transport);
        var replicas = new Replicas("a");
        try (var door =
                RedisDoor.open(
                        OneDoor.OPTIONS.with(it -> it.threads = 1),
                        hanging(replicas.node("a")),
                        Admin.none(),
                        node)) {
            var port = Integer.toString(door.address().getPort());
            try {
                assertThat(talk(door, WHERE, "QUIT")).contains(port);
                assertThat(talk(door, "BLPOP k 0")).as("closed without a reply").isEmpty();

                assertThat(talk(door, WHERE, "QUIT")).startsWith("*-1");
                assertThat(talk(door, "SENTINEL MASTERS", "QUIT")).contains("s_down");
                assertThat(talk(door, "CLIENT SETINFO lib-name Lettuce", WHERE, "QUIT"))
                        .contains("other", "6380");
            } finally {
                recovered.complete(null);
            }
            assertThat(talk(door, WHERE, "QUIT")).contains(port);
        } finally {
            System.clearProperty(TRANSPORT);
        }
    }
}
