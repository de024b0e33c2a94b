package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.FunctionRestorePolicy;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.SafeEncoder;

/// No library or script keeps a node from serving, or from stopping.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class EndlessScriptsTest {

    private static final String ENDLESS = "while true do end";
    private static final String LIBRARY = "#!lua name=l\n" + ENDLESS;

    private Server server;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        server =
                Server.open(
                        Configuration.load(
                                folder,
                                Optional.empty(),
                                Map.of(),
                                Map.of(
                                        Setting.DATA_DIR.key(),
                                        folder.resolve("data").toString(),
                                        Setting.REDIS_PORT.key(),
                                        "0",
                                        Setting.HTTP_PORT.key(),
                                        "off",
                                        Setting.SCRIPT_TIMEOUT.key(),
                                        "10 ms",
                                        Setting.SHUTDOWN_TIMEOUT.key(),
                                        "2 s")));
        await().atMost(Duration.ofMinutes(1)).until(() -> ask("DBSIZE").equals("0"));
        // As a peer or the disk brings it: the library has not run here.
        ask("MINIDOTE.UPDATE", "minidote:libraries", "register_lww", "l", "assign", LIBRARY);
        ask("MINIDOTE.UPDATE", "minidote:functions", "register_lww", "f", "assign", "l");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String ask(Function<Jedis, Object> request) {
        try (var client = new Jedis("127.0.0.1", server.redis().getPort(), 20_000)) {
            return String.valueOf(SafeEncoder.encodeObject(request.apply(client)));
        } catch (JedisException failed) {
            return String.valueOf(failed.getMessage());
        }
    }

    private String ask(String command, String... words) {
        return ask(client -> client.sendCommand(() -> SafeEncoder.encode(command), words));
    }

    private static CompletableFuture<String> meanwhile(Supplier<String> request) {
        return CompletableFuture.supplyAsync(request, Thread::startVirtualThread);
    }

    @Test
    void librariesAndScriptsOfInteractiveTransactionsHaveATimeLimit() {
        var list = meanwhile(() -> ask("FUNCTION", "LIST"));
        var interactive =
                meanwhile(() ->
                        ask(client -> {
                            client.sendCommand(() -> SafeEncoder.encode("MINIDOTE.BEGIN"));
                            return client.eval(ENDLESS);
                        }));
        assertThat(ask("FUNCTION", "LOAD", "REPLACE", LIBRARY))
                .isEqualTo("ERR Error registering functions: ERR FUNCTION LOAD timeout");
        assertThat(list.join()).isEqualTo("[[library_name, l, engine, LUA, functions, []]]");
        assertThat(interactive.join()).contains("script.timeout");
        assertThat(
                        ask(client ->
                                client.functionRestore(
                                        client.functionDump(), FunctionRestorePolicy.FLUSH)))
                .contains("FUNCTION LOAD timeout");
        assertThat(ask("FUNCTION", "STATS")).contains("libraries_count, 1");
    }

    @Test
    void aCallEndsByFunctionKillOrWithTheNode() {
        var killed = meanwhile(() -> ask("FCALL", "f", "0"));
        await().atMost(Duration.ofMinutes(1)).until(() -> ask("FUNCTION", "KILL").equals("OK"));
        assertThat(killed.join()).contains("Script killed by user");
        assertThat(ask("SET", "k", "v")).isEqualTo("OK");

        var _ =
                meanwhile(() ->
                        ask(client -> {
                            var both = client.multi();
                            both.eval(ENDLESS);
                            both.fcall("f", List.of(), List.of());
                            return both.exec();
                        }));
        await().atMost(Duration.ofMinutes(1)).until(() -> ask("SET", "k", "v").startsWith("BUSY "));
        server.close();
        server.awaitEnd();
    }
}
