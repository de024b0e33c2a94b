package io.minidote.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.engine.Cluster.Machine;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.ValueLimit;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Documents in a cluster, beside the other features of keys.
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
    void aDocumentIsRefusedUntilEveryMemberIsUpgraded() {
        var mixed = new Cluster("a", "b");
        run(mixed, Release.LEVEL_TWO, "a", "b");
        run(mixed, Release.ANNOUNCED, "a");
        assertThat(mixed.machine("a").update(set(JsonPlace.ROOT, "1")).toString())
                .contains("Refused", "every member", "b#2");
        run(mixed, Release.ANNOUNCED, "b");
        assertThat(mixed.machine("a").update(set(JsonPlace.ROOT, "1")))
                .isInstanceOf(Response.Updated.class);
    }

    private static void run(Cluster cluster, Release release, String... names) {
        for (var name : names) {
            cluster.releases.put(name, release);
            cluster.machine(name).restart();
        }
        cluster.settle();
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
}
