package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.Syntax;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.ValueLimit;
import io.minidote.server.Cluster.Machine;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Documents in a cluster, beside the other features of keys.
@Tag("slow")
class JsonDocumentsTest {

    private static final Key<JsonDocument, JsonOperation, JsonEffect> KEY =
            new Key<>(Bytes.of("0"), Bytes.of("k"), JsonDocument.TYPE);

    private final Cluster cluster = Cluster.running("a", "b", "c");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");

    private static JsonPlace member(String name) {
        return JsonPlace.ROOT.member(Bytes.of(name));
    }

    private static Change<?, ?, ?> set(JsonPlace place, String json) {
        return new Change<>(KEY, new JsonOperation.Assign(place, json(json)));
    }

    private static JsonText json(String text) {
        return JsonText.of(text.replace('\'', '"'));
    }

    private static Change<?, ?, ?> increment() {
        return new Change<>(KEY, new JsonOperation.Calculate(member("n"), Arithmetic.ADD, 1L));
    }

    private static String members(int bytes) {
        return IntStream.range(0, bytes / 25)
                .mapToObj("'member%05d':'%<8d'"::formatted)
                .collect(Collectors.joining(",", "{", "}"));
    }

    private void begin(String json) {
        a.update(set(JsonPlace.ROOT, json));
        cluster.settle();
        cluster.isolate("a");
    }

    private void mend() {
        cluster.cut.clear();
        cluster.settle();
    }

    private void assertEverywhere(String json) {
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.read(KEY).value().text().replace('"', '\'')).isEqualTo(json);
        }
    }

    private static List<String> lost(Machine machine) {
        var status = ((Response.Inspected) machine.ask(Input.Inspect::new)).status();
        return status.lost().latest().stream()
                .map(write -> write.field().text() + " " + write.value() + " " + write.by().name())
                .toList();
    }

    @Test
    void lostAssignmentsAreListedWithTheirPlaces() {
        begin("{'o':{'l':[0,1]},'same':0,'shape':{}}");
        var element = member("o").member(Bytes.of("l")).element(1);
        a.update(
                set(element, "{'x':1}"),
                set(member("same"), "5"),
                set(member("shape").member(Bytes.of("x")), "2"),
                set(member("kept"), "3"));
        cluster.tickAll(10);
        b.update(set(element, "7"), set(member("same"), "5"), set(member("shape"), "[]"));
        mend();
        assertEverywhere("{'o':{'l':[0,7]},'same':5,'shape':[],'kept':3}");
        assertThat(lost(a)).containsExactly("$.o.l[1] {\"x\":1} b", "$.shape.x 2 b");
        assertThat(lost(b)).isEmpty();
    }

    @Test
    void aLostDocumentIsListedAfterAStateTransferToo() {
        begin("{}");
        a.update(set(JsonPlace.ROOT, "{'a':1}"));
        cluster.tickAll(10);
        b.update(set(JsonPlace.ROOT, "{'b':2}"));
        cluster.settle();
        cluster.pruneAll();
        mend();
        assertEverywhere("{'b':2}");
        assertThat(lost(a)).containsExactly(" {\"a\":1} b");
    }

    @Test
    void aWinningDeletionDropsAConcurrentAssignmentAndListsIt() {
        begin("{'n':0}");
        a.update(set(member("m"), "1"));
        b.update(
                new Change<>(
                        new Key<>(KEY.bucket(), KEY.key(), Deletions.TYPE),
                        Deletions.Operation.DELETE));
        mend();
        assertEverywhere("");
        assertThat(lost(a)).containsExactly(" {\"n\":0,\"m\":1} b");
    }

    @Test
    void anAssignmentKeepsTheTimeToLiveAndAnExpiredDocumentLeavesNothing() {
        begin("{'n':0}");
        var expiry = new Key<>(KEY.bucket(), KEY.key(), Expiry.TYPE);
        var end = cluster.now.plusSeconds(600).toEpochMilli();
        a.update(new Change<>(expiry, new Expiry.Operation.ExpireAt(end)));
        a.update(set(JsonPlace.ROOT, "{'n':5}"));
        b.update(increment());
        mend();
        assertEverywhere("{'n':6}");
        cluster.tickAll(600_000);
        assertThat(b.update(increment())).isInstanceOf(Response.Refused.class);
        cluster.settle();
        assertThat(b.view.objects().get(KEY)).isEqualTo(JsonDocument.EMPTY);
    }

    @Test
    void aDocumentGrowsOnlyUpToTheLimitOfValues() {
        begin("{'s':'" + "x".repeat(80) + "','l':[]}");
        var more = json("'0123456789'");
        for (var operation :
                List.of(
                        new JsonOperation.Assign(JsonPlace.ROOT, json("'" + "x".repeat(99) + "'")),
                        new JsonOperation.Assign(member("m"), more),
                        new JsonOperation.Create(member("m"), more),
                        new JsonOperation.Merge(JsonPlace.ROOT, json("{'more':1234}")),
                        new JsonOperation.Append(member("s"), more),
                        new JsonOperation.Insert(member("l"), 0, List.of(more)))) {
            assertThat(limited(operation).toString()).contains("limit.value allows, 100 bytes");
        }
        assertThat(
                        limited(
                                new JsonOperation.Merge(
                                        JsonPlace.ROOT, json("{'s':null,'m':123456789}"))))
                .isInstanceOf(Response.Updated.class);
    }

    @Test
    void aLoadMayFillTheLimitWithText() {
        begin("[]");
        var last =
                new JsonOperation.Insert(
                        JsonPlace.ROOT, 0, List.of(json("'" + "v".repeat(996) + "'")));
        var insert = Change.all(List.of(new Change<>(KEY, last)), new ValueLimit(1_000));
        assertThat(a.update(VectorClock.EMPTY, insert)).isInstanceOf(Response.Refused.class);
        Intent withMargin =
                writing -> {
                    writing.conditions().allowMargin();
                    return insert.on(writing);
                };
        assertThat(a.update(VectorClock.EMPTY, withMargin)).isInstanceOf(Response.Refused.class);
        Intent load =
                writing -> {
                    writing.conditions().markAsLoad();
                    return insert.on(writing);
                };
        assertThat(a.update(VectorClock.EMPTY, load)).isInstanceOf(Response.Updated.class);
        assertThat(a.update(VectorClock.EMPTY, load)).isInstanceOf(Response.Refused.class);
    }

    private Response limited(JsonOperation operation) {
        var change = new Change<>(KEY, operation);
        return a.update(VectorClock.EMPTY, Change.all(List.of(change), new ValueLimit(100)));
    }

    @Test
    void aChangeOfOneMemberOfAMegabyteSendsFewBytes() {
        begin(members(1_000_000));
        mend();
        a.update(set(member("member20000"), "'another value'"));
        assertThat(a.log.getLast().bytes().length()).isLessThan(120);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000, 5_000, 20_000, 1_000_000})
    void aStableDocumentWeighsLittleMoreThanItsText(int bytes) {
        begin(members(bytes));
        a.update(set(member("member00001"), "'changed!'"));
        mend();
        var string = new Key<>(KEY.bucket(), Bytes.of("s"), StringValue.TYPE);
        var document = b.view.objects().weight();
        var text = b.view.read(KEY).value();
        a.update(
                new Change<>(KEY, JsonOperation.RESET),
                new Change<>(string, new StringValue.Operation.Assign(text)));
        cluster.settle();
        assertThat((double) document / b.view.objects().weight()).isLessThan(1.3);
    }

    @Test
    void anIncrementKeepsFewBytesWhileAMemberIsAway() {
        begin("{'n':0}");
        var before = b.view.objects().weight();
        for (var i = 0; i < 1_000; i++) {
            b.update(increment());
        }
        assertThat(b.view.objects().weight() - before).isLessThan(24 * 1_000);
        mend();
        assertEverywhere("{'n':1000}");
        assertThat(b.view.objects().weight() - before).isLessThan(64);
    }

    private static Change<?, ?, ?>[] changes(String operations) {
        return Stream.of(operations.replace('\'', '"').split("; "))
                .map(line -> {
                    var words = Stream.of(line.split(" ")).map(Bytes::of).toList();
                    var syntax =
                            KEY.type().operations().stream()
                                    .filter(each -> each.name().equals(words.getFirst().text()))
                                    .findAny()
                                    .orElseThrow();
                    var parsed = syntax.parse().apply(words.subList(1, words.size()));
                    return new Change<>(
                            KEY, ((Syntax.Parsed.Operation<JsonOperation>) parsed).operation());
                })
                .toArray(Change[]::new);
    }

    /// The transaction of b is the newer one. It reaches a as effects, as a state, and before the
    /// commit of an interactive transaction.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {}          | set $ {'u':'bob','x':1} | set $.u 'ann'          | $.u 'bob'
                    {}          | set_if_absent $.o {'u':1} | set $.o {}; set $.o.u 2 | $.o {'u':1}
                    {}          | set_if_absent $.o {'u':1} | merge $ {'o':{'u':2}} | $.o.u 1
                    {}          | set $ {'u':'ann'}       | set $.u 'ann'          |
                    {'l':[]}    | append $.l 1 [2]        | reset                  | $.l[0] 1; $.l[1] [2]
                    {'l':[]}    | append $.l 1            | reset; set $ {'l':[0]} |
                    {'l':[]}    | append $.l 1            | set $.l {}             | $.l[0] 1
                    [0,{'n':1}] | increment $[1].n 2      | reset; set $ [0,{}]    | $[1].n increment by 2
                    [0,1]       | set $[1] 5              | delete $[1]            | $[1] 5
                    [0,1,2]     | multiply $[1] 2         | trim $ 2 2             | $[1] multiply by 2
                    {'o':{}}    | merge $.o {'p':{'q':1}} | delete $.o             | $.o.p {'q':1}
                    {'s':''}    | append_text $.s 'x'     | set $.s 1              | $.s append 'x'
                    {'b':true}  | toggle $.b              | clear $                | $.b toggle to false
                    {'n':1}     | increment $.n 1         | set $.n 7              |
                    [1]         | increment $[0] 9        | set $[0] 9223372036854775800 | $[0] increment by 9
                    1           | increment $ 1           | reset                  | ` increment by 1`
                    """)
    void anUpdateThatDoesNotShowIsListed(String start, String atA, String atB, String listed) {
        for (var way : List.of("effects", "state", "interactive")) {
            var known = lost(a).size();
            begin(start);
            var opened =
                    (Response.Opened)
                            a.ask(id ->
                                    new Input.Open(
                                            id, VectorClock.EMPTY, cluster.now.plusSeconds(600)));
            Runnable commit =
                    () ->
                            assertThat(
                                            a.ask(id ->
                                                    new Input.Commit(
                                                            id,
                                                            opened.transaction(),
                                                            Change.all(List.of(changes(atA))))))
                                    .isInstanceOf(Response.Updated.class);
            if (way.equals("interactive")) {
                a.update(changes(atB));
                commit.run();
            } else {
                commit.run();
                cluster.tickAll(10);
                b.update(changes(atB));
            }
            if (way.equals("state")) {
                cluster.settle();
                b.prune();
                cluster.machine("c").prune();
            }
            mend();
            var winner = way.equals("effects") ? " b$" : " (a|b|unknown)$";
            assertThat(
                            lost(a).stream()
                                    .skip(known)
                                    .map(line -> line.replaceFirst(winner, "").replace('"', '\'')))
                    .as(way)
                    .containsExactly(listed == null ? new String[0] : listed.split("; "));
        }
        assertThat(lost(b)).isEmpty();
    }

    @Test
    void anIncrementThatAConcurrentOneMakesOverflowIsListed() {
        begin("{'n':9223372036854775806}");
        a.update(increment());
        b.update(increment());
        mend();
        assertThat(lost(a)).isEmpty();
        assertThat(lost(b)).containsExactly("$.n increment by 1 a");
    }

    @Test
    void aGreatIntegerKeepsItsDigits() {
        a.update(changes("set $ {'n':9223372036854775808,'m':1}; increment $.m 1"));
        a.update(increment());
        assertThat(a.view.read(KEY).value())
                .isEqualTo(json("{'n':9223372036854775809,'m':2}").bytes());
    }

    /// Allocated bytes stand for time.
    @Test
    void anAppendDoesNotCopyALongString() {
        var text = "x".repeat(4_000_000);
        var more = "é\\n".repeat(50);
        begin("{'s':'" + text + "'}");
        mend();
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var before = threads.getCurrentThreadAllocatedBytes();
        for (var i = 0; i < 30; i++) {
            a.update(changes("append_text $.s '" + more + "'"));
            cluster.settle();
        }
        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 30)
                .isLessThan(text.length());
        assertThat(b.view.read(KEY).isUnstable()).isFalse();
        assertThat(member("s").in(b.view.read(KEY).root()).stringLength())
                .isEqualTo(text.length() + 30 * 150);
        b.prune();
        b.restart();
        assertEverywhere("{'s':'" + text + more.repeat(30) + "'}");
    }
}
