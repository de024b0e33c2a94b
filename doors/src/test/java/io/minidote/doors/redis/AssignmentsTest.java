package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.Replacements;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.state.Digest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A replacement of a whole value is an assignment, for all types and commands. The cases of a test
/// have a key each, and share one partition, which cuts a off from b and c.
///
/// In a command, `$k` is the key, `$v` is a number that tells the sites apart, and `$s` is a key
/// with a value from the same site.
@Tag("slow")
@Timeout(120)
class AssignmentsTest {

    /// @param add adds `$v` to `$k`
    /// @param read shows the whole value of `$k`
    private record Type(String add, String read) {}

    private record Way(Type type, String commands) {}

    private static final Type STRING = new Type("SET $k $v", "GET $k");
    private static final Type NUMBER = new Type("INCRBY $k $v", "GET $k");
    private static final Type HASH = new Type("HSET $k f$v $v", "HGETALL $k");
    private static final Type SET = new Type("SADD $k $v", "SMEMBERS $k");
    private static final Type SCORES = new Type("ZINCRBY $k $v m$v", "ZRANGE $k 0 -1 WITHSCORES");
    private static final Type PLACES = new Type("GEOADD $k $v $v m$v", "ZRANGE $k 0 -1");
    private static final Type LIST = new Type("RPUSH $k $v", "LRANGE $k 0 -1");
    private static final Type STREAM = new Type("XADD $k 9-$v f $v", "XRANGE $k - +");
    private static final Type ESTIMATE = new Type("PFADD $k $v", "PFCOUNT $k");
    private static final Type JSON = new Type("JSON.SET $k $ [$v]", "JSON.GET $k");
    private static final Type COUNTER =
            new Type(
                    "MINIDOTE.UPDATE 0 counter_pn $k increment $v",
                    "MINIDOTE.READ 0 counter_pn $k");

    private static final List<Type> TYPES =
            List.of(STRING, NUMBER, HASH, SET, SCORES, LIST, STREAM, ESTIMATE, JSON, COUNTER);

    private static final List<Way> STORES =
            List.of(
                    new Way(STRING, "SET $k $v"),
                    new Way(STRING, "BITOP OR $k $s"),
                    new Way(JSON, "JSON.SET $k $ [$v]"),
                    new Way(JSON, "JSON.MSET $k $ [$v]"),
                    new Way(SET, "SUNIONSTORE $k $s"),
                    new Way(SET, "SINTERSTORE $k $s"),
                    new Way(SET, "SDIFFSTORE $k $s none"),
                    new Way(SCORES, "ZUNIONSTORE $k 1 $s"),
                    new Way(SCORES, "ZINTERSTORE $k 1 $s"),
                    new Way(SCORES, "ZDIFFSTORE $k 1 $s"),
                    new Way(SCORES, "ZRANGESTORE $k $s 0 -1"),
                    new Way(PLACES, "GEOSEARCHSTORE $k $s FROMLONLAT 0 0 BYRADIUS 9000 km"),
                    new Way(PLACES, "GEORADIUS $s 0 0 9000 km STORE $k"),
                    new Way(LIST, "SORT $s STORE $k"));

    private static final List<String> COPIES =
            List.of(
                    "RENAME $s $k",
                    "COPY $s $k REPLACE",
                    "RESTORE $k 0 $dump REPLACE",
                    "DEL $k; COPY $s $k DB 1; SELECT 1; MOVE $k 0; SELECT 0",
                    "MULTI; RENAME $s $k; EXEC",
                    "MINIDOTE.BEGIN; COPY $s $k REPLACE; MINIDOTE.COMMIT");

    private static final String KEEPING = "HSETEX $k KEEPTTL FIELDS 1 f $v";

    private final Replicas replicas = Replicas.running("a", "b", "c");
    private final List<RedisDoor> doors = new ArrayList<>();
    private final List<RespClient> clients = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();
    private RespClient a;
    private RespClient b;

    /// Whether the sites get each other's updates only as whole states.
    private boolean isTransferred;

    @BeforeEach
    void open() throws IOException {
        replicas.stopTime();
        for (var name : List.of("a", "b", "c")) {
            doors.add(
                    RedisDoor.open(
                            RedisDoorOptions.at(0),
                            replicas.node(name),
                            Admin.none(),
                            NodeInfo.none()));
            clients.add(new RespClient(doors.getLast().address(), StandardCharsets.ISO_8859_1));
        }
        a = clients.get(0);
        b = clients.get(1);
        pass(1_500);
    }

    @AfterEach
    void close() throws IOException {
        for (var client : clients) {
            client.close();
        }
        doors.forEach(RedisDoor::close);
        softly.assertAll();
    }

    private static List<Way> ways() {
        return Stream.concat(
                        STORES.stream(),
                        TYPES.stream()
                                .flatMap(type -> COPIES.stream().map(it -> new Way(type, it))))
                .toList();
    }

    /// One way for each type, and the assignments of strings and documents.
    private static List<Way> kinds() {
        return Stream.concat(
                        Stream.of(STORES.get(0), STORES.get(2)),
                        TYPES.stream().map(type -> new Way(type, COPIES.getFirst())))
                .toList();
    }

    private void pass(long millis) {
        for (var left = millis; left > 0; left -= 100) {
            replicas.pass(Duration.ofMillis(Math.min(100, left)));
        }
    }

    private void heal() {
        if (isTransferred) {
            replicas.nodes().forEach(DoorNode::prune);
        }
        replicas.reconnect();
        pass(4_000);
        assertThat(replicas.node("a").fetchedStates() > 0).isEqualTo(isTransferred);
        var view = replicas.node("a").view();
        for (var node : replicas.nodes()) {
            assertThat(Digest.of(node.view(), view.clock()))
                    .isEqualTo(Digest.of(view, view.clock()));
        }
    }

    /// @return the last answer
    private static String run(RespClient at, String commands, String key, int value)
            throws IOException {
        var answer = "";
        var source = key + ":" + value;
        for (var command : commands.split("; ", -1)) {
            var words = new ArrayList<String>();
            for (var word : command.split(" ", -1)) {
                words.add(
                        word.equals("$dump")
                                ? at.askBytes("DUMP", source)
                                : word.replace("$k", key)
                                        .replace("$s", source)
                                        .replace("$v", Integer.toString(value)));
            }
            answer = at.ask(words.toArray(String[]::new));
            assertThat(answer).as(command).doesNotStartWith("-");
        }
        return answer;
    }

    private static void replace(RespClient at, Way way, String key, int value) throws IOException {
        var _ = run(at, way.type.add, key + ":" + value, value);
        var _ = run(at, way.commands, key, value);
    }

    private static String read(RespClient at, Type type, String key) throws IOException {
        return at.ask("TYPE", key) + at.ask(type.read.replace("$k", key).split(" "));
    }

    private void allShow(Type type, String key, String expected, Object what) throws IOException {
        for (var client : clients) {
            softly.assertThat(read(client, type, key)).as("%s", what).isEqualTo(expected);
        }
    }

    private long lost(String node, String key) {
        return replicas.node(node).lost().stream()
                .filter(write -> write.key().key().text().equals(key))
                .count();
    }

    /// @param olderAtA whether the isolated site writes first
    private void newerWins(List<Way> older, List<Way> newer, boolean olderAtA) throws IOException {
        var first = olderAtA ? a : b;
        var second = olderAtA ? b : a;
        replicas.isolate("a");
        for (var i = 0; i < older.size(); i++) {
            replace(first, older.get(i), "k" + i, 1);
        }
        pass(100);
        var expected = new ArrayList<String>();
        for (var i = 0; i < newer.size(); i++) {
            replace(second, newer.get(i), "k" + i, 2);
            expected.add(read(second, newer.get(i).type, "k" + i));
        }
        heal();
        for (var i = 0; i < newer.size(); i++) {
            var what = older.get(i) + " and then " + newer.get(i);
            allShow(newer.get(i).type, "k" + i, expected.get(i), what);
            softly.assertThat(lost(olderAtA ? "a" : "b", "k" + i)).as(what).isEqualTo(1);
            softly.assertThat(lost(olderAtA ? "b" : "a", "k" + i)).as(what).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ofTwoReplacementsTheNewerWinsAndTheOtherIsListed(boolean exists) throws IOException {
        var ways = ways();
        for (var i = 0; exists && i < ways.size(); i++) {
            var _ = run(a, ways.get(i).type.add, "k" + i, 3);
        }
        newerWins(ways, ways, exists);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void theSameHoldsAcrossTypes(int cutOffFor) throws IOException {
        replicas.isolate("a");
        pass(cutOffFor);
        var older = new ArrayList<Way>();
        var newer = new ArrayList<Way>();
        for (var one : kinds()) {
            for (var other : kinds()) {
                older.add(one);
                newer.add(other);
            }
        }
        newerWins(older, newer, true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDocumentThatReplacesAnotherWinsWithoutTheLifeOfTheLoser(boolean asState)
            throws IOException {
        isTransferred = asState;
        var older = new ArrayList<>(kinds());
        older.add(new Way(STRING, "SET $k $v EX 500"));
        older.add(new Way(LIST, "EXPIRE $s 500; RENAME $s $k"));
        for (var i = 0; i < older.size(); i++) {
            var _ = run(a, JSON.add, "k" + i, 3);
        }
        var _ = run(a, "JSON.SET expiring $ 3; JSON.SET added $ 3", "", 0);
        replicas.isolate("a");
        var _ = run(a, "EXPIRE expiring 500; RPUSH l 1; RENAME l added; RPUSH added x", "", 0);
        pass(1_000);
        var _ = run(b, "JSON.SET expiring $ 2; JSON.SET added $ 2", "", 0);
        newerWins(older, Collections.nCopies(older.size(), STORES.get(2)), true);
        for (var i = 0; i < older.size(); i++) {
            softly.assertThat(b.ask("TTL", "k" + i)).as("%s", older.get(i)).isEqualTo(":-1");
        }
        softly.assertThat(b.ask("TTL", "expiring")).startsWith(":4");
        var _ = run(a, "RPUSH x x", "", 0);
        allShow(LIST, "added", read(a, LIST, "x"), "an add after the loser");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theCountersInACopiedMapLoseWithIt(boolean asState) throws IOException {
        var update = "MINIDOTE.UPDATE 0 map_rr $k update ";
        var map =
                new Type(
                        String.join(
                                "; ",
                                update + "n counter_pn increment $v",
                                update + "h hyperloglog add $v",
                                update + "m map_rr update n$v counter_pn increment $v",
                                update + "m map_rr update s set_aw add $v"),
                        "MINIDOTE.READ 0 map_rr $k");
        var ways = COPIES.stream().map(it -> new Way(map, it)).toList();
        isTransferred = asState;
        newerWins(ways, ways, true);
        var _ = run(a, update + "n counter_pn increment 5; DEL k1", "k0", 0);
        pass(1_000);
        assertThat(read(b, map, "k0")).contains("7");
        assertThat(b.ask("EXISTS", "k1")).isEqualTo(":0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"map_rr $k update", "map_go $k update m map_rr update"})
    void theEditsOfALongStringInAMapLoseWithItsAssignment(String path) throws IOException {
        var update = "MINIDOTE.UPDATE 0 " + path + " f string ";
        var map = new Type("", "MINIDOTE.READ 0 " + path.substring(0, path.indexOf(" update")));
        var commands =
                "MULTI; %sassign $v%s; %sappend $v; EXEC"
                        .formatted(update, "x".repeat(5_000), update);
        replicas.isolate("a");
        var _ = run(a, commands, "k", 1);
        pass(100);
        var _ = run(b, commands, "k", 2);
        var expected = read(b, map, "k");
        heal();
        allShow(map, "k", expected, path);
    }

    @Test
    void addsAndIncrementsSurviveAtTheSiteThatLoses() throws IOException {
        var ways = ways().stream().filter(it -> it.type != STRING && it.type != JSON).toList();
        replicas.isolate("a");
        for (var i = 0; i < ways.size(); i++) {
            replace(a, ways.get(i), "k" + i, 1);
            var _ = run(a, ways.get(i).type.add, "k" + i, 4);
        }
        pass(100);
        for (var i = 0; i < ways.size(); i++) {
            replace(b, ways.get(i), "k" + i, 2);
        }
        heal();
        for (var i = 0; i < ways.size(); i++) {
            var type = ways.get(i).type;
            var _ = run(a, type.add, "both" + i, 2);
            var _ = run(a, type.add, "both" + i, 4);
            if (type == LIST) {
                softly.assertThat(b.ask("SORT", "k" + i)).isEqualTo(a.ask("SORT", "both" + i));
            } else {
                allShow(type, "k" + i, read(a, type, "both" + i), ways.get(i));
            }
        }
    }

    @Test
    void aReplacementLosesEvenIfItsTransactionIncrementsElements() throws IOException {
        var _ = run(a, "HSET h1 old 1; HSET h2 new 2; ZADD z1 1 old; ZADD z2 2 new", "", 0);
        replicas.isolate("a");
        var _ = run(a, "MULTI; COPY h1 h; HINCRBY h n 5; COPY z1 z; ZINCRBY z 5 n; EXEC", "", 0);
        pass(100);
        var _ = run(b, "COPY h2 h; COPY z2 z; HSET h2 n 5; ZADD z2 5 n", "", 0);
        heal();
        allShow(HASH, "h", read(a, HASH, "h2"), "hash");
        allShow(SCORES, "z", read(a, SCORES, "z2"), "sorted set");
        assertThat(List.of(lost("a", "h"), lost("a", "z"))).containsOnly(1L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5_000})
    void theEditsOfATransactionWinOrLoseWithItsAssignment(int length) throws IOException {
        var padding = "x".repeat(length);
        var edited =
                "MULTI; SET $k $v%s; INCR $k:n; APPEND $k $v; SETRANGE $k $v $v; EXEC"
                        .formatted(padding);
        var extended =
                "MULTI; SET $k $v; SETRANGE $k $v%d $v; APPEND $k $v; EXEC".formatted(length);
        var older = new ArrayList<Way>();
        var newer = new ArrayList<Way>();
        for (var commands : List.of(edited, extended)) {
            var way = new Way(STRING, commands);
            for (var other : List.of(way, STORES.getFirst(), new Way(LIST, COPIES.getFirst()))) {
                older.addAll(List.of(way, other));
                newer.addAll(List.of(other, way));
            }
        }
        newerWins(older, newer, true);
    }

    @Test
    void theUpdatesOfATransactionWinOrLoseWithItsDocument() throws IOException {
        var updated =
                new Way(
                        JSON,
                        "MULTI; JSON.SET $k $ {\"l\":[],\"s\":\"\"}; JSON.ARRAPPEND $k $.l $v; "
                                + "JSON.STRAPPEND $k $.s \"$v\"; JSON.SET $k $.m$v 1; EXEC");
        var copied = new Way(JSON, "MULTI; RENAME $s $k; JSON.ARRAPPEND $k $ $v; EXEC");
        var saved = STORES.get(2);
        newerWins(
                List.of(updated, updated, saved, copied),
                List.of(updated, new Way(JSON, "JSON.SET $k $ {\"l\":[]}"), updated, saved),
                true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSameHoldsForAValueInsideADocument(boolean asState) throws IOException {
        var writes =
                List.of(
                        "JSON.SET $k $.a [0]; JSON.ARRAPPEND $k $.a $v; JSON.ARRINSERT $k $.a 0 $v",
                        "JSON.SET $k $.a \"\"; JSON.STRAPPEND $k $.a \"$v\"",
                        "JSON.SET $k $.a 10; JSON.NUMINCRBY $k $.a $v",
                        "JSON.SET $k $.a {\"n\":1}; JSON.SET $k $.a.m$v 1; JSON.DEL $k $.a.n",
                        "JSON.SET $k $.a {}; JSON.SET $k $.a.l []; JSON.ARRAPPEND $k $.a.l $v",
                        "JSON.MERGE $k $ {\"a\":[],\"z\":0}; JSON.ARRAPPEND $k $.a $v",
                        "JSON.SET $k $.a [$v]");
        var older = new ArrayList<String>();
        var newer = new ArrayList<String>();
        for (var one : writes) {
            older.addAll(Collections.nCopies(writes.size(), one));
            newer.addAll(writes);
        }
        for (var write :
                List.of(
                        "JSON.SET $k $.l[1] [0]; JSON.ARRAPPEND $k $.l[1] $v",
                        "JSON.SET $k $.l[*] 10; JSON.NUMINCRBY $k $.l[*] $v",
                        "JSON.SET $k $.y 10; JSON.SET $k $.x $v; JSON.NUMINCRBY $k $.y $v",
                        "JSON.SET $k $.a {\"l\":[]}; JSON.ARRAPPEND $k $.a.l 1; JSON.DEL $k $.a",
                        "JSON.SET $k $.l[0] 1; JSON.NUMINCRBY $k $.l[0] $v; JSON.SET $k $.l [$v]")) {
            older.add(write);
            newer.add(write);
        }
        var document = "JSON.SET $k $ {\"a\":0,\"l\":[0,0],\"z\":0}";
        for (var i = 0; i < older.size(); i++) {
            var _ = run(a, document, "k" + i, 0);
        }
        isTransferred = asState;
        replicas.isolate("a");
        for (var i = 0; i < older.size(); i++) {
            var _ = run(a, "MULTI; " + older.get(i) + "; EXEC", "k" + i, 1);
        }
        pass(100);
        var transaction = asState ? "MINIDOTE.BEGIN; %s; MINIDOTE.COMMIT" : "MULTI; %s; EXEC";
        for (var i = 0; i < newer.size(); i++) {
            var _ = run(b, transaction.formatted(newer.get(i)), "k" + i, 2);
            var _ = run(b, document + "; " + newer.get(i), "alone" + i, 2);
        }
        heal();
        for (var i = 0; i < newer.size(); i++) {
            var what = older.get(i) + " and then " + newer.get(i);
            allShow(JSON, "k" + i, read(b, JSON, "alone" + i), what);
            softly.assertThat(lost("b", "k" + i)).as(what).isZero();
        }
        softly.assertThat(lost("a", "k0")).isEqualTo(1);
    }

    @Test
    void theUpdatesBesideAnAssignedPathStillMerge() throws IOException {
        var _ = run(a, "JSON.SET k $ {\"a\":0,\"n\":0}", "", 0);
        var commands =
                "MULTI; JSON.SET k $.a 10; JSON.NUMINCRBY k $.* $v; JSON.SET k $.c 0 NX; "
                        + "JSON.NUMINCRBY k $.c $v; EXEC";
        replicas.isolate("a");
        var _ = run(a, commands, "", 1);
        pass(100);
        var _ = run(b, commands, "", 2);
        heal();
        assertThat(a.ask("JSON.GET", "k")).contains("{\"a\":12,\"n\":3,\"c\":3}");
    }

    @Test
    void ofThreeSitesTheNewestWins() throws IOException {
        var kinds = kinds();
        var size = kinds.size();
        var expected = new ArrayList<String>();
        replicas.cut();
        pass(1_000);
        for (var i = 0; i < size * size; i++) {
            replace(b, kinds.get(i / size), "k" + i, 1);
        }
        pass(100);
        for (var i = 0; i < size * size; i++) {
            replace(clients.get(2), kinds.get(i % size), "k" + i, 2);
        }
        pass(100);
        for (var i = 0; i < size * size; i++) {
            var way = kinds.get((i + i / size) % size);
            replace(a, way, "k" + i, 3);
            expected.add(read(a, way.type, "k" + i));
        }
        heal();
        for (var i = 0; i < size * size; i++) {
            var way = kinds.get((i + i / size) % size);
            var what = List.of(kinds.get(i / size), kinds.get(i % size), way);
            allShow(way.type, "k" + i, expected.get(i), what);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void twoSwapsOfDatabasesDoubleNothing(boolean asState) throws IOException {
        var expected = new ArrayList<String>();
        for (var i = 0; i < TYPES.size(); i++) {
            var other = TYPES.get((i + 1) % TYPES.size());
            var _ = run(a, "SELECT 1; " + other.add.replace("UPDATE 0", "UPDATE 1"), "k" + i, 2);
            var _ = run(a, TYPES.get(i).add.replace("UPDATE 0", "UPDATE 1"), "only" + i, 2);
            var _ = run(a, "SELECT 0; " + TYPES.get(i).add, "k" + i, 1);
        }
        isTransferred = asState;
        replicas.isolate("a");
        var _ = run(a, "SWAPDB 0 1", "", 0);
        pass(100);
        var _ = run(b, "SWAPDB 0 1", "", 0);
        for (var i = 0; i < TYPES.size(); i++) {
            expected.add(read(b, TYPES.get((i + 1) % TYPES.size()), "k" + i));
            expected.add(read(b, TYPES.get(i), "only" + i));
        }
        heal();
        for (var i = 0; i < TYPES.size(); i++) {
            allShow(TYPES.get((i + 1) % TYPES.size()), "k" + i, expected.get(2 * i), i);
            allShow(TYPES.get(i), "only" + i, expected.get(2 * i + 1), TYPES.get(i));
        }
    }

    @Test
    void aMergeIntoAnObjectLosesAgainstItsReplacementAndIsListed() throws IOException {
        var _ = run(a, "JSON.SET k $ {\"u\":{}}", "", 0);
        replicas.isolate("a");
        var _ = run(a, "JSON.MERGE k $ {\"u\":5}", "", 0);
        pass(100);
        var _ = run(b, "JSON.MERGE k $ {\"u\":{\"b\":1}}", "", 0);
        heal();
        assertThat(b.ask("JSON.GET", "k", "$.u")).contains("[5]");
        assertThat(lost("b", "k")).isEqualTo(1);
    }

    /// [#heal] compares their digests.
    @Test
    void replicasAgreeOnTheUpdatesThatFollowAReplacement() throws IOException {
        var document = "JSON.SET $k $ {\"l\":[1,2],\"n\":1,\"s\":\"a\",\"o\":{}}; ";
        var writes =
                List.of(
                        document
                                + "JSON.ARRAPPEND $k $.l $v; JSON.SET $k $.l[0] $v; JSON.ARRPOP $k $.l 1",
                        document + "JSON.NUMINCRBY $k $.n $v; JSON.STRAPPEND $k $.s \"$v\"",
                        document + "JSON.SET $k $.o.x $v; JSON.DEL $k $.n; EXPIRE $k 50$v",
                        "SET $k $v; INCR $k; APPEND $k $v; SETBIT $k 1 1",
                        "SET $k $v EX 500; APPEND $k $v; INCR $k",
                        "SET $k $v; SETRANGE $k 5000 $v; SET $k $v KEEPTTL; APPEND $k $v",
                        "RPUSH $s a b c; RENAME $s $k; RPOPLPUSH $k $k; LSET $k 1 $v; LPOP $k",
                        "XADD $s 1-$v f v; RENAME $s $k; XGROUP CREATE $k g 0; XREADGROUP GROUP g c STREAMS $k >",
                        "HSET $s f 1; RENAME $s $k; HINCRBY $k f $v; HEXPIRE $k 500 FIELDS 1 f",
                        "SUNIONSTORE $k none");
        var all =
                Stream.concat(writes.stream(), writes.stream().map(it -> "MULTI; " + it + "; EXEC"))
                        .toList();
        replicas.isolate("a");
        pass(1_000);
        for (var i = 0; i < all.size() * all.size(); i++) {
            var _ = run(a, all.get(i / all.size()), "k" + i, 1);
        }
        pass(100);
        for (var i = 0; i < all.size() * all.size(); i++) {
            var _ = run(b, all.get(i % all.size()), "k" + i, 2);
        }
        heal();
    }

    @Test
    void aCopyKeepsTheDeliveriesOfEntriesWithEqualIds() throws IOException {
        var _ = run(a, "XGROUP CREATE s g 0 MKSTREAM", "", 0);
        replicas.isolate("a");
        var _ = run(a, "XADD s 5-1 f a; XADD s 5-2 f next", "", 0);
        var _ = run(b, "XADD s 5-1 f b", "", 0);
        heal();
        for (var consumer : List.of("ann", "bob", "eve")) {
            var _ = run(a, "XREADGROUP GROUP g $k COUNT 1 STREAMS s >", consumer, 0);
            pass(100);
        }
        var _ = run(a, "COPY s k; XGROUP CREATE like g 0 MKSTREAM", "", 0);
        var _ = run(a, "XADD like 5-1 f a; XADD like 5-2 f b; XADD like 5-3 f next", "", 0);
        for (var consumer : List.of("ann", "bob", "eve")) {
            var _ = run(a, "XREADGROUP GROUP g $k COUNT 1 STREAMS like >", consumer, 0);
        }
        for (var read : List.of("XPENDING $k g", "XREADGROUP GROUP g ann STREAMS $k >")) {
            assertThat(run(a, read, "k", 0)).isEqualTo(run(a, read, "like", 0));
        }
        assertThat(run(a, "XREADGROUP GROUP g eve STREAMS k 0", "", 0)).contains("next");
    }

    @Test
    void aStoreIntoItsSourceGivesTheNewerResultEvenIfThatIsEmpty() throws IOException {
        var _ = run(a, "SADD q x y; SADD x x; SADD y y; SADD p x", "", 0);
        replicas.isolate("a");
        var _ = run(a, "SDIFFSTORE q q x; SUNIONSTORE p p y; SUNIONSTORE o x", "", 0);
        pass(100);
        var _ = run(b, "SDIFFSTORE q q y; SDIFFSTORE p p x; SUNIONSTORE o none", "", 0);
        heal();
        allShow(SET, "q", read(a, SET, "x"), "q");
        allShow(SET, "p", read(a, SET, "none"), "p");
        allShow(SET, "o", read(a, SET, "none"), "o");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResultThatItsTransactionFiltersToNothingWins(boolean asState) throws IOException {
        isTransferred = asState;
        var filtered =
                List.of(
                        "SUNIONSTORE $k s; SREM $k x",
                        "ZUNIONSTORE $k 1 s; ZREMRANGEBYSCORE $k -inf +inf",
                        "COPY l $k; LPOP $k",
                        "COPY h $k; HDEL $k f");
        var _ = run(a, "SADD s x; RPUSH l x; HSET h f x", "", 0);
        replicas.isolate("a");
        for (var i = 0; i < filtered.size(); i++) {
            var _ = run(a, "SUNIONSTORE $k s", "k" + i, 0);
        }
        pass(100);
        for (var i = 0; i < filtered.size(); i++) {
            var _ = run(b, "MULTI; %s; EXEC".formatted(filtered.get(i)), "k" + i, 0);
        }
        heal();
        for (var i = 0; i < filtered.size(); i++) {
            allShow(SET, "k" + i, read(a, SET, "none"), filtered.get(i));
        }
    }

    @Test
    void aResultThatItsTransactionDeletesLeavesNoRecord() throws IOException {
        var _ = run(a, "SADD s x y", "", 0);
        replicas.isolate("a");
        var _ = run(a, "MULTI; SUNIONSTORE k s; SREM k x; SMEMBERS k; DEL k; EXEC", "", 0);
        var _ = run(a, "MULTI; SUNIONSTORE kept s; SREM kept x y; EXEC", "", 0);
        assertThat(hasRecord("k")).isFalse();
        assertThat(hasRecord("kept")).isTrue();
    }

    private boolean hasRecord(String key) {
        var record = new Key<>(Bytes.of("0"), Bytes.of(key), Replacements.TYPE);
        return !replicas.node("a").view().objects().get(record).equals(Replacements.TYPE.empty());
    }

    @Test
    void aReplacementHasItsOwnTimeToLiveOrANewerOne() throws IOException {
        var _ = run(a, "SADD s x; SADD short x; EXPIRE short 100; SADD k1 x; SADD k3 x", "", 0);
        replicas.isolate("a");
        var _ = run(a, "EXPIRE k1 50; COPY s k2; EXPIRE k2 5000", "", 0);
        pass(100);
        var _ = run(b, "SUNIONSTORE k1 s; COPY short k2; SUNIONSTORE k3 s", "", 0);
        pass(100);
        var _ = run(a, "EXPIRE k3 50", "", 0);
        var newer = a.ask("PEXPIRETIME", "k3");
        heal();
        for (var client : clients) {
            assertThat(client.ask("TTL", "k1")).isEqualTo(":-1");
            assertThat(client.ask("PEXPIRETIME", "k2")).isEqualTo(b.ask("PEXPIRETIME", "short"));
            assertThat(client.ask("PEXPIRETIME", "k3")).isEqualTo(newer);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, false", "20000, false", "0, true"})
    void aTimeToLiveEndsNoValueThatIsAssignedAfterIt(int further, boolean asState)
            throws IOException {
        isTransferred = asState;
        var ways = new ArrayList<>(ways());
        TYPES.forEach(type -> ways.add(new Way(type, "DEL $k; " + type.add)));
        TYPES.forEach(type -> ways.add(new Way(type, "MULTI; DEL $k; " + type.add + "; EXEC")));
        ways.add(new Way(NUMBER, "SET $k $v KEEPTTL"));
        for (var i = 0; i < ways.size(); i++) {
            var _ = run(a, ways.get(i).type.add, "k" + i, 3);
        }
        replicas.isolate("a");
        for (var i = 0; i < ways.size(); i++) {
            var _ = run(a, "PEXPIRE $k 800", "k" + i, 1);
        }
        staysAfterTheDeadline(ways, further);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "20000, false", "0, true"})
    void aValueThatIsCreatedAfterTheEndOfAnotherStaysAlone(int further, boolean asState)
            throws IOException {
        isTransferred = asState;
        var ways = new ArrayList<Way>();
        replicas.isolate("a");
        for (var ended : TYPES) {
            for (var type : TYPES) {
                for (var own : List.of("", "; EXPIRE $k 900")) {
                    var _ = run(a, ended.add + "; PEXPIRE $k 800", "k" + ways.size(), 1);
                    ways.add(new Way(type, "MULTI; " + type.add + own + "; EXEC"));
                }
                var _ = run(a, ended.add + "; PEXPIRE $k 800", "k" + ways.size(), 1);
                ways.add(new Way(type, type.add + "; EXPIRE $k 900"));
            }
        }
        staysAfterTheDeadline(ways, further);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "20000, false", "0, true"})
    void theSameHoldsForFields(int further, boolean asState) throws IOException {
        isTransferred = asState;
        var creating = List.of("HSET $k f $v", "HINCRBY $k f $v", "HINCRBYFLOAT $k f $v");
        var ways = new ArrayList<Way>();
        for (var i = 0; i < 20; i++) {
            var _ = run(a, "HSET $k other 1" + (i < 4 ? " f 3" : ""), "k" + i, 3);
        }
        replicas.isolate("a");
        for (var write : Stream.concat(creating.stream(), Stream.of(KEEPING)).toList()) {
            var _ = run(a, "HPEXPIRE $k 800 FIELDS 1 f", "k" + ways.size(), 1);
            ways.add(new Way(HASH, write.equals(KEEPING) ? write : "HDEL $k f; " + write));
        }
        for (var ended : creating) {
            for (var write : Stream.concat(creating.stream(), Stream.of(KEEPING)).toList()) {
                var _ = run(a, ended + "; HPEXPIRE $k 800 FIELDS 1 f", "k" + ways.size(), 1);
                ways.add(new Way(HASH, write));
            }
        }
        staysAfterTheDeadline(ways, further);
    }

    @Test
    void expiredContentAlsoGoesIfTheDonorOfAStateHasDroppedItsLife() throws IOException {
        var ways = new ArrayList<>(kinds());
        ways.add(new Way(HASH, HASH.add));
        ways.add(new Way(NUMBER, "SET $k $v EX 900"));
        var _ = run(a, "SADD known old; PEXPIRE known 800", "", 0);
        pass(300);
        replicas.isolate("a");
        var _ = run(a, "SADD known early; HINCRBY h f 1; HPEXPIRE h 800 FIELDS 1 f", "", 0);
        for (var i = 0; i < ways.size(); i++) {
            var ended = ways.get(i).type == NUMBER ? NUMBER : HASH;
            var _ = run(a, ended.add + "; PEXPIRE $k 800", "k" + i, 1);
        }
        pass(1_000);
        var _ = run(b, "SADD known late; HINCRBY h f 2", "", 0);
        var expected = new ArrayList<String>();
        for (var i = 0; i < ways.size(); i++) {
            replace(b, ways.get(i), "k" + i, 2);
            expected.add(read(b, ways.get(i).type, "k" + i));
        }
        replicas.node("b").prune();
        replicas.node("c").prune();
        replicas.reconnect();
        replicas.withholdStates(true);
        pass(2_000);
        assertThat(replicas.node("a").fetchedStates()).isZero();
        assertThat(b.ask("SISMEMBER", "known", "early")).isEqualTo(":1");
        replicas.withholdStates(false);
        pass(20_000);
        assertThat(replicas.node("a").fetchedStates()).isPositive();
        for (var i = 0; i < ways.size(); i++) {
            allShow(ways.get(i).type, "k" + i, expected.get(i), ways.get(i));
        }
        var _ = run(a, "SADD both early late; HSET field f 2", "", 0);
        allShow(HASH, "h", read(a, HASH, "field"), "a field");
        allShow(SET, "known", read(a, SET, "both"), "an add in time, and a life that b knew");
    }

    @ParameterizedTest
    @CsvSource({"0, false", "20000, false", "0, true"})
    void anEmptyResultRevivesNoExpiredContent(int further, boolean asState) throws IOException {
        isTransferred = asState;
        var stores =
                List.of(
                        "SUNIONSTORE $k none",
                        "ZRANGESTORE $k none 0 -1",
                        "SORT none STORE $k",
                        "BITOP OR $k none",
                        "SADD $k old; SDIFFSTORE $k $k $k");
        var keys = new ArrayList<String>();
        replicas.isolate("a");
        for (var i = 0; i < TYPES.size() * stores.size(); i++) {
            keys.add("k" + i);
            var _ = run(a, TYPES.get(i / stores.size()).add + "; PEXPIRE $k 800", "k" + i, 1);
        }
        pass(1_000);
        for (var i = 0; i < keys.size(); i++) {
            var _ = run(b, stores.get(i % stores.size()), keys.get(i), 2);
        }
        assertThat(b.ask("DBSIZE")).isEqualTo(":0");
        pass(further);
        heal();
        for (var client : clients) {
            softly.assertThat(client.ask("DBSIZE")).isEqualTo(":0");
        }
        pass(15_000);
        for (var node : replicas.nodes()) {
            assertThat(node.view().bucket(Bytes.of("0")).count()).as("records").isZero();
        }
    }

    private void staysAfterTheDeadline(List<Way> ways, int further) throws IOException {
        pass(1_000);
        var expected = new ArrayList<String>();
        for (var i = 0; i < ways.size(); i++) {
            replace(b, ways.get(i), "k" + i, 2);
            expected.add(read(b, ways.get(i).type, "k" + i));
        }
        pass(further);
        heal();
        pass(15_000); // expired content is collected
        for (var i = 0; i < ways.size(); i++) {
            allShow(ways.get(i).type, "k" + i, expected.get(i), i + " " + ways.get(i));
        }
    }

    @Test
    void theSameHoldsForOrdinaryKeysInAStrongTransaction() throws IOException {
        replicas.makeStrong("strong*");
        replicas.isolate("c");
        for (var i = 0; i < TYPES.size(); i++) {
            var _ = run(clients.get(2), TYPES.get(i).add + "; PEXPIRE $k 300", "k" + i, 1);
        }
        pass(1_000);
        var expected = new ArrayList<String>();
        for (var i = 0; i < TYPES.size(); i++) {
            var _ = run(a, "MULTI; SET strong 1 GET; " + TYPES.get(i).add + "; EXEC", "k" + i, 2);
            expected.add(read(a, TYPES.get(i), "k" + i));
        }
        heal();
        pass(15_000); // expired content is collected
        for (var i = 0; i < TYPES.size(); i++) {
            allShow(TYPES.get(i), "k" + i, expected.get(i), TYPES.get(i));
        }
    }

    @Test
    void aStateKeepsContentWhoseLifeWasExtendedInTime() throws IOException {
        var _ = run(a, "SADD k x", "", 0);
        replicas.isolate("a");
        var _ = run(a, "PEXPIRE k 800", "", 0);
        var _ = run(b, "EXPIRE k 500", "", 0);
        pass(1_000);
        var _ = run(b, "MINIDOTE.UPDATE 0 register_lww k assign v", "", 0);
        isTransferred = true;
        heal();
        assertThat(b.ask("MINIDOTE.READ", "0", "set_aw", "k")).contains("x");
    }

    @Test
    void addsAndValuesFromBeforeTheDeadlineStillExpire() throws IOException {
        var _ = run(a, "SADD old x; JSON.SET document $ 1", "", 0);
        replicas.isolate("a");
        var _ = run(a, "PEXPIRE old 800; PEXPIRE document 2000; INCR new; PEXPIRE new 2000", "", 0);
        pass(1_000);
        var _ = run(b, "SADD old y; JSON.SET document $ 2; INCR new", "", 0);
        heal();
        for (var client : clients) {
            assertThat(client.ask("EXISTS", "old", "document", "new")).isEqualTo(":0");
        }
    }
}
