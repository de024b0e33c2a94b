package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// One node with small limits for all tests of a class, and sources that end with their test.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
abstract class ImportFixture {

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final IdentityHashMap<CompletableFuture<Said>, Thread> importers =
            new IdentityHashMap<>();
    private NodeInTest server;
    Peer node;
    Path folder;

    @BeforeAll
    void startNode(@TempDir Path home) throws IOException {
        server =
                NodeInTest.serving(
                        home.resolve("a"),
                        Map.of("limit.value", "256 KiB", "expiry.delay", "10 ms"));
        node = Peer.at(server.port());
    }

    @BeforeEach
    void emptyNode(@TempDir Path own) throws IOException {
        folder = own;
        node.run("FLUSHALL; FUNCTION FLUSH");
    }

    @AfterEach
    void stopSources() throws Exception {
        node.run("MINIDOTE.INGEST END");
        importers.values().forEach(Thread::interrupt);
        importers.keySet().forEach(CompletableFuture::join);
        importers.clear();
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @AfterAll
    void stopNode() {
        node.close();
        server.close();
    }

    <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    Peer source(Program program, String... options) throws IOException {
        return closing(Peer.at(closing(Peer.source(program, folder, options)).address().getPort()));
    }

    /// Runs `minidote import --follow` in a thread of its own.
    CompletableFuture<Said> startFollowing(int port, Peer source, String... options) {
        var words =
                Stream.concat(
                                Stream.of("import", "--at", "" + port, "--follow", source.url()),
                                Stream.of(options))
                        .toArray(String[]::new);
        var said = new CompletableFuture<Said>();
        importers.put(
                said, Thread.ofPlatform().daemon().start(() -> said.complete(Said.by(words))));
        return said;
    }

    /// Starts an importer, and waits until it has caught up.
    CompletableFuture<Said> follow(Peer source, String... options) throws IOException {
        var follower = startFollowing(node.port(), source, options);
        catchUp(source, follower);
        return follower;
    }

    void catchUp(Peer source, CompletableFuture<Said> follower) throws IOException {
        catchUp(source, node, follower);
    }

    static void catchUp(Peer source, Peer target, CompletableFuture<Said> follower)
            throws IOException {
        var mark = source.run("SET mark " + System.nanoTime() + "; GET mark");
        Peer.until(() ->
                follower.isDone()
                        || (target.run("GET mark").equals(mark)
                                && target.run("MINIDOTE.INGEST STATE")
                                        .toString()
                                        .contains("COMMANDS")));
        assertThat(follower).isNotDone();
    }

    /// Changes the copy behind the back of a running import, by batches that keep its position.
    ///
    /// @param commands with semicolons between them
    static void alter(Peer node, int database, String commands) {
        var items = new ByteWriter();
        for (var command : commands.split(";", -1)) {
            var words = Stream.of(command.strip().split(" ")).map(Bytes::of).toList();
            ItemCodec.write(new Item.Call(database, words), items);
        }
        var data = new String(items.toArray(), StandardCharsets.ISO_8859_1);
        Peer.until(() -> {
            var position = node.run("MINIDOTE.INGEST STATE").many().getFirst().text();
            return node.connection()
                    .call("MINIDOTE.INGEST", "APPLY", position, position, "-1", data)
                    .equals(new Reply.Many(List.of()));
        });
    }

    /// Ends an importer in the middle of its work, as a signal does.
    void interrupt(Peer source, CompletableFuture<Said> follower) throws IOException {
        assertThat(follower).isNotDone();
        node.run("CLIENT KILL TYPE normal");
        source.run("INCR wake");
        Objects.requireNonNull(importers.get(follower)).interrupt();
        assertThat(follower.join().exitCode()).isNotZero();
    }

    /// Switches without a limit that a slow machine could reach.
    static Said switchOver(Peer source, Peer target, Object... options) {
        return target.imports(
                Stream.concat(
                                Stream.of("--switch", source.url(), "--max-pause", "20s"),
                                Stream.of(options))
                        .toArray());
    }

    /// Writes an append-only file.
    Path commands(String... lines) throws IOException {
        var text = new StringBuilder();
        for (var line : lines) {
            var words = List.of(line.split(" ", -1));
            text.append("*").append(words.size()).append("\r\n");
            words.forEach(word -> text.append("$" + word.length() + "\r\n" + word + "\r\n"));
        }
        return Files.writeString(folder.resolve("commands.aof"), text);
    }

    static void succeeds(Said said) {
        assertThat(said.exitCode()).as("%s", said).isZero();
    }

    static void fails(Said said, ExitCode exitCode, String... messages) {
        assertThat(said.err()).contains(messages);
        assertThat(said.exitCode()).as("%s", said).isEqualTo(exitCode.number());
    }

    /// Writes each type in its small and its large encoding.
    static void fill(Peer source, Program program) throws IOException {
        source.run(
                """
                SET text hello; SET number -70000 EX 1000; SET "\\x00\\xff" ""; SETRANGE long 200000 x; SETBIT bits 77 1;
                RPUSH list a 1 -5000 9999999999; SADD integers 1 -2 70000; SADD set a b; HSET hash a 1 b x; EXPIRE hash 2000;
                ZADD scores 1.5 a -inf b inf c; PFADD hll a b c; XGROUP CREATE empty g $ MKSTREAM; GEOADD places 13.4 52.5 berlin;
                FUNCTION LOAD "#!lua name=one\\nredis.register_function('one', function() return 1 end)";
                SELECT 2; SET text other; SELECT 0\
                """);
        source.repeat(
                600,
                "RPUSH long-list #~; SADD large-set #~; ZADD many-scores #.25 #~; HSET large-hash f# #~; PFADD hll-dense a# b# c# d# e#; XADD stream #-1 f# ~"
                        .replace("~", "x".repeat(130)));
        source.run(
                """
                EXPIRE long-list 3000; XGROUP CREATE stream g 0; XGROUP CREATE stream late $; XREADGROUP GROUP g ann COUNT 5 STREAMS stream >;
                XACK stream g 2-1; XCLAIM stream g bob 0 3-1; XDEL stream 4-1 600-1\
                """);
        if (program != Program.REDIS_SERVER) {
            source.run(
                    """
                    HSET expiring a 1 b 2 c 3; HEXPIRE expiring 1000 FIELDS 2 a c; COPY large-hash expiring-large;
                    HEXPIRE expiring-large 1000 FIELDS 1 f7; HEXPIRE expiring-large 2000 FIELDS 1 f599\
                    """);
        }
    }

    /// Changes the keys of [#fill], by commands that a source rewrites or that use several keys.
    static void change(Peer source, Program program) throws IOException {
        source.run(
                """
                INCR number; INCRBYFLOAT float 1.5; APPEND text !; GETEX text EX 500; SPOP large-set 3; BLMOVE list other LEFT RIGHT 1;
                LTRIM long-list 5 -5; ZPOPMIN many-scores; ZRANGESTORE top many-scores 0 9; SORT integers STORE sorted; PFADD hll d; PFCOUNT hll;
                PFMERGE hll-both hll hll-dense; RENAME set renamed; MOVE bits 1; SWAPDB 1 2; PUBLISH channel message;
                MULTI; INCR number; SELECT 1; INCR number; SELECT 0; HINCRBYFLOAT hash a 0.5; EXEC;
                EVAL "redis.call('INCR', 'number') return redis.call('SPOP', 'integers')" 0;
                XREADGROUP GROUP g carl COUNT 2 STREAMS stream >; XREADGROUP GROUP g dora COUNT 1 NOACK STREAMS stream >;
                XAUTOCLAIM stream g eve 0 0 COUNT 3; XADD stream MAXLEN ~ 400 * a b\
                """);
        if (program != Program.REDIS_SERVER) {
            source.run(
                    "HINCRBYFLOAT expiring a 0.5; HGETEX expiring EX 700 FIELDS 1 b; HPERSIST expiring FIELDS 1 c; HSETEX expiring EX 900 FIELDS 1 d 4");
        }
    }
}
