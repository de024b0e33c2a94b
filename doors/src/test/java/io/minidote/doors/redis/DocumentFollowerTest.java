package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.rdb.CommandReader;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RdbInput;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A follower gets JSON documents as commands. No server here has the module, so a second node runs
/// them.
@Tag("slow")
class DocumentFollowerTest extends OneDoor {

    /// `#` is a digit.
    private static final List<String> WRITES =
            List.of(
                    "JSON.SET d $.o.m## #",
                    "JSON.DEL d $.o.m##",
                    "JSON.SET d $.o['ä-#'] [#]",
                    "JSON.NUMINCRBY d $.l[#].n #",
                    "JSON.ARRAPPEND d $.l # {\"n\":#}",
                    "JSON.ARRINSERT d $.l 1# {\"n\":#}",
                    "JSON.ARRPOP d $.l #",
                    "JSON.STRAPPEND d $.s \"#\"");

    private static String repeated(String child) {
        return IntStream.range(0, 500).mapToObj(child::formatted).collect(Collectors.joining(","));
    }

    @Test
    void aFollowerGetsTheDocumentAndThenOnlyItsChanges() throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var copyDoor = open(Replicas.running("b").node("b"));
                var me = client(door);
                var copy = client(copyDoor);
                var follower = new Socket(door.address().getAddress(), door.address().getPort())) {
            var document = "{\"o\":{%s},\"l\":[%s],\"s\":\"\"}";
            me.ask(
                    "JSON.SET",
                    "d",
                    "$",
                    document.formatted(repeated("\"m%d\":0"), repeated("{\"n\":%d}")));
            me.ask("PEXPIREAT", "d", "4102444800000");
            follower.setSoTimeout(60_000);
            follower.getOutputStream().write(RespClient.request("SYNC"));
            var in = new RdbInput(follower.getInputStream(), Long.MAX_VALUE);
            in.skip(Long.parseLong(CommandReader.line(in).substring(1)));
            var commands = new CommandReader(in, 0, 1 << 20, 1 << 20);
            catchUp(me, commands, copy);
            assertThat(copy.ask("PEXPIRETIME", "d")).isEqualTo(":4102444800000");
            var random = new Random(1);
            for (var i = 0; i < 60; i++) {
                var before = in.position();
                write(me, WRITES.get(i % WRITES.size()), random);
                catchUp(me, commands, copy);
                assertThat(in.position() - before).isLessThan(400);
            }
            me.ask("JSON.SET", "d", "$.s", '"' + "x".repeat(9_000) + '"');
            for (var values : List.of(1_000_000, 2)) {
                var count = values == 2 ? 5_000 : 100_000;
                me.ask(
                        "JSON.SET",
                        "d",
                        "$.q",
                        random.ints(count, 0, values).boxed().toList().toString());
                catchUp(me, commands, copy);
                for (var write :
                        List.of(
                                "JSON.ARRAPPEND d $.q #; JSON.ARRPOP d $.q 0",
                                "JSON.ARRINSERT d $.q 0 #; JSON.ARRPOP d $.q",
                                "JSON.ARRTRIM d $.q ### 4000; JSON.ARRAPPEND d $.q #",
                                "JSON.ARRPOP d $.q ##; JSON.SET d $.q[###] #; JSON.ARRINSERT d $.q 2### #",
                                "JSON.DEL d $.o.m200; JSON.SET d $.o.m200 #",
                                "JSON.STRAPPEND d $.s \"é\\n\"")) {
                    var before = in.position();
                    write(me, write, random);
                    catchUp(me, commands, copy);
                    assertThat(in.position() - before).as(write).isLessThan(600);
                }
            }
            for (var i = 0; i < 30; i++) {
                write(
                        me,
                        "JSON.ARRPOP d $.q ##; JSON.ARRINSERT d $.q ## 0 1; ".repeat(i)
                                + "JSON.ARRTRIM d $.q # -#",
                        random);
                catchUp(me, commands, copy);
            }
            for (var write :
                    List.of(
                            "JSON.DEL d $.o.m300; JSON.SET d $.o.m300 1",
                            "JSON.MERGE d $.o {\"a\\\"b\":1}",
                            "JSON.NUMINCRBY d $.o.* 1",
                            "JSON.ARRTRIM d $.l 100 300",
                            String.join("; ", WRITES),
                            "JSON.SET d $.l {}",
                            "SET d text",
                            "DEL d; JSON.SET d $ [1]",
                            "JSON.DEL d")) {
                write(me, write, random);
                catchUp(me, commands, copy);
            }
        }
    }

    /// Sends commands as one transaction.
    private static void write(RespClient me, String commands, Random random) throws IOException {
        var filled =
                Pattern.compile("#").matcher(commands).replaceAll(_ -> "" + random.nextInt(1, 10));
        me.ask("MULTI");
        for (var command : filled.split("; ", -1)) {
            me.ask(command.split(" ", -1));
        }
        assertThat(me.ask("EXEC")).startsWith("[").doesNotContain("-ERR");
    }

    /// Runs the follower's commands up to the end of a transaction with a new marker.
    private static void catchUp(RespClient me, CommandReader commands, RespClient copy)
            throws IOException {
        var marker = me.ask("INCR", "marker").substring(1);
        while (commands.isInTransaction()
                || !copy.ask("GET", "marker").equals('"' + marker + '"')) {
            if (commands.next() instanceof Item.Call call) {
                assertThat(copy.ask(call.words().toArray(Bytes[]::new))).doesNotStartWith("-");
            }
        }
        assertThat(copy.ask("JSON.GET", "d")).isEqualTo(me.ask("JSON.GET", "d"));
    }
}
