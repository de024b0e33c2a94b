package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Documents and lists at two members that are cut off from each other. The writes of b are later.
class DocumentConflictsTest extends OneDoor {

    /// The start, the commands at a, those at b, and the result. An apostrophe stands for a quote.
    private static final String DOCUMENTS =
            """
            {'s':''} | MULTI; JSON.STRAPPEND k .s 'c'; JSON.STRAPPEND k .s 'a'; EXEC \
                     | MULTI; JSON.STRAPPEND k .s 'D'; JSON.STRAPPEND k .s 'O'; EXEC | {'s':'caDO'}
            {'s':''} | JSON.STRAPPEND k .s 'c'; JSON.STRAPPEND k .s 'a' \
                     | JSON.STRAPPEND k .s 'D'; JSON.STRAPPEND k .s 'O'; JSON.STRAPPEND k .s '!' | {'s':'caDO!'}
            ['',''] | JSON.STRAPPEND k $[*] 'c'; JSON.STRAPPEND k $[*] 'a' \
                    | JSON.STRAPPEND k $[*] 'D'; JSON.STRAPPEND k $[*] 'O' | ['caDO','caDO']
            [0] | MULTI; JSON.ARRAPPEND k . 1; JSON.ARRAPPEND k . 2; EXEC \
                | MULTI; JSON.ARRAPPEND k . 3; JSON.ARRAPPEND k . 4; EXEC | [0,1,2,3,4]
            [0] | JSON.ARRAPPEND k . 1; JSON.ARRAPPEND k . 2 | JSON.ARRAPPEND k . 3; JSON.ARRAPPEND k . 4 | [0,1,2,3,4]
            {}  | JSON.MERGE k $ {'u':5}       | JSON.MERGE k $ {'u':{'b':1}} | {'u':{'b':1}}
            {}  | JSON.MERGE k $ {'u':{'b':1}} | JSON.MERGE k $ {'u':5}       | {'u':5}
            {}  | JSON.MERGE k $ {'u':[5]}     | JSON.MERGE k $.u {'b':{'c':1}} | {'u':{'b':{'c':1}}}
            {}  | JSON.SET k $.u {'a':1}       | JSON.MERGE k $ {'u':{'b':1}} | {'u':{'a':1,'b':1}}
            {}  | JSON.MERGE k $ {'u':{'a':1}} | JSON.MERGE k $ {'u':{'b':1}} | {'u':{'a':1,'b':1}}
            [1] | MULTI; JSON.NUMINCRBY k [0] 1; JSON.NUMMULTBY k [0] 2; EXEC \
                | MULTI; JSON.NUMINCRBY k [0] 10; JSON.NUMMULTBY k [0] 3; EXEC | [42]
            [false] | JSON.TOGGLE k [0]; JSON.TOGGLE k [0] | JSON.TOGGLE k [0] | [true]
            [0] | JSON.NUMINCRBY k [0] 5; JSON.SET k [0] 0 | JSON.SET k [0] 0  | [0]
            [0] | JSON.NUMINCRBY k [0] 5; JSON.CLEAR k [0] | JSON.SET k [0] 2  | [2]
            {'n':0} | JSON.NUMINCRBY k .n 5; JSON.SET k $ {'n':0} | JSON.SET k $ {'n':1} | {'n':1}
            """;

    private final Replicas replicas = Replicas.running("a", "b");

    @Test
    void documentsMergeAsTheirClientsMeant() throws IOException {
        try (var here = open(replicas.node("a"));
                var there = open(replicas.node("b"));
                var a = client(here);
                var b = client(there)) {
            for (var row : DOCUMENTS.lines().toList()) {
                var cells = row.split(" +\\| +", -1);
                run(a, "DEL k; JSON.SET k $ " + cells[0]);
                concurrently(a, cells[1], b, cells[2]);
                for (var client : new RespClient[] {a, b}) {
                    assertThat(client.ask("JSON.GET", "k").replaceAll("[\\\\\"]", ""))
                            .as(row)
                            .isEqualTo(cells[3].replace("'", ""));
                }
            }
        }
    }

    @Test
    void thePushesOfEachMemberStayTogether() throws IOException {
        try (var here = open(replicas.node("a"));
                var there = open(replicas.node("b"));
                var a = client(here);
                var b = client(there)) {
            for (var push :
                    new String[] {
                        "LPUSH k", "RPUSH k", "LINSERT k AFTER -", "LINSERT k BEFORE -"
                    }) {
                for (var frame : new String[] {"MULTI; #; EXEC", "#"}) {
                    run(a, "DEL k; RPUSH k - -");
                    concurrently(
                            a,
                            frame.replace("#", push + " a; " + push + " a"),
                            b,
                            frame.replace("#", push + " b; " + push + " b"));
                    assertThat(b.ask("LRANGE", "k", "0", "-1").replaceAll("[^ab]", ""))
                            .as(push)
                            .isIn("aabb", "bbaa");
                }
            }
        }
    }

    @Test
    void aDocumentAtAKeyThatItsTransactionHasEmptiedGetsNoOlderTimeToLive() throws IOException {
        try (var here = open(replicas.node("a"));
                var there = open(replicas.node("b"));
                var a = client(here);
                var b = client(there)) {
            for (var older : new String[] {"SET k older EX 9000", "EXPIRE k 9000"}) {
                for (var removal : new String[] {"DEL k", "RENAME k other"}) {
                    run(a, "SET k first");
                    replicas.cut();
                    run(a, older);
                    replicas.pass(Duration.ofMinutes(1));
                    run(b, "MULTI; " + removal + "; JSON.SET k $ 1; EXEC");
                    replicas.heal();
                    for (var client : new RespClient[] {a, b}) {
                        assertThat(client.ask("JSON.GET", "k")).isEqualTo("\"1\"");
                        assertThat(client.ask("TTL", "k"))
                                .as("%s, %s", older, removal)
                                .isEqualTo(":-1");
                    }
                }
            }
        }
    }

    private void concurrently(RespClient a, String atA, RespClient b, String atB)
            throws IOException {
        replicas.pass(Duration.ofMinutes(1));
        replicas.cut();
        run(a, atA);
        replicas.pass(Duration.ofMillis(50));
        run(b, atB);
        replicas.heal();
    }

    private static void run(RespClient client, String commands) throws IOException {
        for (var command : commands.replace('\'', '"').split("; ", -1)) {
            assertThat(client.ask(command.split(" "))).as(command).doesNotStartWith("-");
        }
    }
}
