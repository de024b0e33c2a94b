package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.options.ScriptOptions;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RedisPayload;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("slow")
class ScriptsTest {

    private static final String LOCK =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

    @Test
    void loadedScriptsExistAtEveryReplica() throws Exception {
        var replicas = Replicas.running("a", "b");
        try (var first = open(replicas.node("a"));
                var second = open(replicas.node("b"));
                var a = new RespClient(first.address());
                var b = new RespClient(second.address())) {
            var sha = a.ask("SCRIPT", "LOAD", "return ARGV[1]").replace("\"", "");
            assertThat(b.ask("EVALSHA", sha, "0", "hi")).isEqualTo("\"hi\"");
            assertThat(b.ask("SCRIPT", "FLUSH")).isEqualTo("+OK");
            assertThat(b.ask("EVALSHA", sha, "0", "hi")).startsWith("-NOSCRIPT ");
        }
    }

    @Test
    void aLibraryWithFlawsThatAReleaseHasAcceptedStillLoads() throws Exception {
        var code =
                Bytes.of(
                        "#!lua name=k name=l\nredis.register_function{function_name = 'f',"
                                + " callback = function() return 1 end, flags = 'no-writes', description = {}}");
        var items = new ByteWriter();
        ItemCodec.write(Item.library(code), items);
        try (var door = open(Replicas.running("a").node("a"));
                var client = new RespClient(door.address())) {
            assertThat(client.ask(words("FUNCTION LOAD", code))).startsWith("-ERR");
            assertThat(
                            client.ask(
                                    words(
                                            "FUNCTION RESTORE",
                                            RedisPayload.writeLibraries(List.of(code)))))
                    .isEqualTo("+OK");
            assertThat(client.ask("FCALL", "f", "0")).isEqualTo(":1");
            assertThat(client.ask("FUNCTION", "LIST")).contains("\"f\"");
            client.ask("FUNCTION", "FLUSH");
            assertThat(client.ask(words("MINIDOTE.INGEST APPLY  next -1", items.toBytes())))
                    .isEqualTo("[]");
            assertThat(client.ask("FCALL", "f", "0")).isEqualTo(":1");
        }
    }

    /// Redis drops such a flag without a word.
    @Test
    void aFlagUnderANameIsRefused() throws Exception {
        try (var door = open(Replicas.running("a").node("a"));
                var client = new RespClient(door.address())) {
            for (var flags : List.of("{['no-writes'] = true}", "{'allow-oom', a = 'no-writes'}")) {
                var code =
                        "#!lua name=l\nredis.register_function{function_name = 'f', callback = function() end, flags = %s}"
                                .formatted(flags);
                assertThat(client.ask("FUNCTION", "LOAD", code)).contains("-ERR", "must be a list");
            }
        }
    }

    @Test
    void aNumberAsADescriptionIsWrittenAsInLua() throws Exception {
        try (var door = open(Replicas.running("a").node("a"));
                var client = new RespClient(door.address())) {
            client.ask(
                    "FUNCTION",
                    "LOAD",
                    "#!lua name=l\nredis.register_function{function_name = 'f', callback = function() end, description = 5}");
            assertThat(client.ask("FUNCTION", "LIST")).contains("\"5\"");
        }
    }

    private static Bytes[] words(String first, Bytes last) {
        return Stream.concat(Stream.of(first.split(" ")).map(Bytes::of), Stream.of(last))
                .toArray(Bytes[]::new);
    }

    @Test
    void aScriptIsVisibleAsAWhole() throws Exception {
        var replicas = Replicas.running("a", "b");
        try (var first = open(replicas.node("a"));
                var second = open(replicas.node("b"));
                var a = new RespClient(first.address());
                var b = new RespClient(second.address())) {
            a.ask("EVAL", "redis.call('SET', 'x', 1) redis.call('INCRBY', 'y', 2)", "0");
            a.ask("EVAL", LOCK, "1", "x", "1");
            assertThat(b.ask("MGET", "x", "y")).isEqualTo("[nil, \"2\"]");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local s = 'x' while true do s = s .. s end",
                "local t = {} for i = 1, 1000000 do t = {t} end return t",
                "local t = {} for i = 1, 1000000 do t[i] = {} end return t",
                "local t = {} t[1] = t t[2] = t return t",
                "local s, t = ('x'):rep(100000), {} for i = 1, 1000 do t[i] = s end return t",
            })
    void aScriptThatNeedsTooMuchMemoryLeavesNothing(String script) throws Exception {
        var replicas = Replicas.running("a");
        var options =
                RedisDoorOptions.at(0)
                        .with(it -> it.scripts = new ScriptOptions(Duration.ofSeconds(5), 4 << 20));
        try (var door = RedisDoor.open(options, replicas.node("a"), Admin.none(), NodeInfo.none());
                var client = new RespClient(door.address());
                var other = new RespClient(door.address())) {
            assertThat(client.ask("EVAL", "redis.call('SET', 'k', 1) " + script, "0"))
                    .isEqualTo("-ERR not enough memory");
            assertThat(other.ask("GET", "k")).isEqualTo("nil");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return redis.error_reply('NOT now')",
                "return {err = 'NOT now'}",
                "return redis.pcall('NONE') and redis.error_reply('NOT now')",
            })
    void whatAScriptHasDoneStaysThoughItReturnsAnError(String script) throws Exception {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var client = new RespClient(door.address())) {
            assertThat(client.ask("EVAL", "redis.call('SET', 'k', 1) " + script, "0"))
                    .isEqualTo("-NOT now");
            assertThat(client.ask("GET", "k")).isEqualTo("\"1\"");
            client.ask("MULTI");
            client.ask("EVAL", "redis.call('SET', 'k', 2) " + script, "0");
            client.ask("GET", "k");
            assertThat(client.ask("EXEC")).isEqualTo("[-NOT now, \"2\"]");
            client.ask(
                    "FUNCTION",
                    "LOAD",
                    "#!lua name=l\nredis.register_function('f', function()"
                            + " redis.call('SET', 'k', 3) "
                            + script
                            + " end)");
            assertThat(client.ask("FCALL", "f", "0")).isEqualTo("-NOT now");
            assertThat(client.ask("GET", "k")).isEqualTo("\"3\"");
        }
    }

    @Test
    void errorsOfScriptsAreCountedAndNotToldToAClientThatWantsNoAnswers() throws Exception {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var client = new RespClient(door.address())) {
            client.say("CLIENT", "REPLY", "OFF");
            client.say("EVAL", "return redis.error_reply('NOT now')", "0");
            client.say("EVAL", "return redis.call('NONE')", "0");
            assertThat(client.ask("CLIENT", "REPLY", "ON")).isEqualTo("+OK");
            assertThat(client.ask("INFO", "errorstats"))
                    .contains("errorstat_NOT:count=1", "errorstat_ERR:count=1");
            assertThat(client.ask("INFO", "commandstats"))
                    .containsPattern("cmdstat_eval:calls=2,.*?,failed_calls=2");
        }
    }

    @Test
    void aScriptMayBeLongButNotDeep() throws Exception {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var client = new RespClient(door.address())) {
            assertThat(client.ask("EVAL", "return 1 --" + "x".repeat(1 << 20), "0"))
                    .isEqualTo(":1");
            assertThat(client.ask("EVAL", "return " + "(".repeat(1 << 20), "0"))
                    .isEqualTo(
                            "-ERR Error compiling script (new function): user_script:1: chunk has"
                                    + " too many syntax levels");
        }
    }

    @Test
    void aGroupMayHaveThousandsOfConsumers() throws Exception {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var client = new RespClient(door.address())) {
            client.ask("XGROUP", "CREATE", "s", "g", "0", "MKSTREAM");
            client.ask(
                    "EVAL",
                    "for i = 1, 5000 do redis.call('XGROUP', 'CREATECONSUMER', 's', 'g', i) end",
                    "0");
            client.ask("XADD", "s", "1-1", "f", "v");
            assertThat(client.ask("XREADGROUP", "GROUP", "g", "4999", "STREAMS", "s", ">"))
                    .isEqualTo("[[\"s\", [[\"1-1\", [\"f\", \"v\"]]]]]");
            assertThat(
                            client.ask(
                                    "EVAL",
                                    "return #redis.call('XINFO', 'CONSUMERS', 's', 'g')",
                                    "0"))
                    .isEqualTo(":5000");
        }
    }

    @Test
    void aPauseOfWritesHoldsOnlyScriptsThatMayWrite() throws Exception {
        try (var door = open(Replicas.running("a").node("a"));
                var client = new RespClient(door.address());
                var writer = new RespClient(door.address())) {
            client.ask(
                    "FUNCTION",
                    "LOAD",
                    "#!lua name=l\nredis.register_function{function_name = 'f',"
                            + " callback = function() return 1 end, flags = {'no-writes'}}");
            client.ask("CLIENT", "PAUSE", "600000", "WRITE");
            writer.say("EVAL", "return 2", "0");
            var reading = "#!lua flags=\"no-writes\"\nreturn 1";
            var sha = client.ask("SCRIPT", "LOAD", reading).replace("\"", "");
            assertThat(
                            List.of(
                                    client.ask("EVAL_RO", "return 1", "0"),
                                    client.ask("EVAL", reading, "0"),
                                    client.ask("EVALSHA", sha, "0"),
                                    client.ask("EVALSHA_RO", sha, "0"),
                                    client.ask("FCALL", "f", "0"),
                                    client.ask("FCALL_RO", "f", "0")))
                    .containsOnly(":1");
            client.ask("MULTI");
            client.ask("EVAL_RO", "return 1", "0");
            assertThat(client.ask("EXEC")).isEqualTo("[:1]");
            OneDoor.awaitClients(client, 2, 1);
            client.ask("CLIENT", "UNPAUSE");
            assertThat(writer.answer()).isEqualTo(":2");
        }
    }

    @Test
    void namesOfFunctionsHaveNoCaseAndThoseOfLibrariesMayHaveQuotes() throws Exception {
        var library = "#!lua name=%s\nredis.register_function('%s', function() return 1 end)";
        try (var door = open(Replicas.running("a").node("a"));
                var client = new RespClient(door.address())) {
            assertThat(client.ask("FUNCTION", "LOAD", library.formatted("\"a\"", "hi")))
                    .isEqualTo("\"a\"");
            assertThat(client.ask("FCALL", "HI", "0")).isEqualTo(":1");
            assertThat(client.ask("FUNCTION", "LOAD", library.formatted("'b'", "Hi")))
                    .isEqualTo("-ERR Function Hi already exists");
            assertThat(client.ask("FUNCTION", "LOAD", library.formatted("'b", "f")))
                    .isEqualTo("-ERR Invalid library metadata");
            assertThat(client.ask("FUNCTION", "LOAD", "REPLACE", library.formatted("a", "Hi")))
                    .isEqualTo("\"a\"");
            assertThat(client.ask("FCALL", "hi", "0")).isEqualTo(":1");
        }
    }

    private static RedisDoor open(DoorNode node) throws java.io.IOException {
        return RedisDoor.open(RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
    }
}
