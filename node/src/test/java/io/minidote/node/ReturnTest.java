package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.SET;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.ask;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlyMap;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Upgrade;
import io.minidote.move.MoveStep;
import io.minidote.reissue.ReissueProgress;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import io.minidote.state.ExpiryHold;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.storage.DataDirectory;
import io.minidote.transaction.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.json.JsonMapper;

/// A node that was forgotten and is there again.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ReturnTest {

    @TempDir private Path folder;

    @Test
    void whatOnlyTheForgottenOneHadComesBackWithIt() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            added(nodes.get("a"), "milk");
            await().atMost(LONG).until(() -> elements(nodes.get("c")).contains("milk"));
            var before = nodes.get("c").storage().replica();
            forgetWithoutHearing(nodes);

            var again = nodes.open("c");
            await().atMost(LONG).until(() -> !again.storage().replica().equals(before));
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(elements(nodes.get("a")))
                                    .containsExactly("from c 1", "from c 2"));
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(setAside(again))
                                    .isEqualTo(
                                            "[{\"of\":\"%s\",\"done_again\":3,\"put_aside\":0,\"pruned\":0,\"finished\":true}]"
                                                    .formatted(before)));
            assertThat(notes(nodes, before))
                    .contains("3 changes were replayed, 0 are listed for you, and 0");
        }
    }

    /// The archive has the runs of the restarted member, although no unsent update has a life.
    @Test
    void aRemovalOfWhatARestartedMemberHadAddedIsReissued() throws IOException {
        var map = new Key<>(SET.bucket(), Bytes.of("map"), GrowOnlyMap.TYPE);
        var tags = new Field<>(Bytes.of("tags"), AddWinsSet.TYPE);
        var both = List.of(Bytes.of("x"), Bytes.of("y"));
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            nodes.close("a");
            var a = nodes.open("a");
            Nodes.awaitServing(a);
            Nodes.update(
                    a,
                    VectorClock.EMPTY,
                    new Change<>(map, tags.change(new AddWinsSet.Operation.Add(both))));
            var c = nodes.get("c");
            await().atMost(LONG).until(() -> c.view().read(map).exists());
            cutOff(nodes);
            Nodes.update(
                    c,
                    VectorClock.EMPTY,
                    new Change<>(
                            map, tags.change(new AddWinsSet.Operation.Remove(both.subList(0, 1)))));
            forget(nodes);

            nodes.open("c");

            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(a.view().read(map).get(tags).value())
                                    .containsExactly(Bytes.of("y")));
        }
    }

    @Test
    void updatesOfAnEarlierReplicaOnTheSameDataAreReissued() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            added(nodes.get("a"), "milk");
            await().atMost(LONG).until(() -> elements(nodes.get("c")).contains("milk"));
            forgetWithoutHearing(nodes);
            try (var data = DataDirectory.open(nodes.data("c"), "c", 1)) {
                data.renew(7);
            }

            var again = nodes.open("c");
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(elements(nodes.get("a")))
                                    .containsExactly("from c 1", "from c 2"));
            assertThat(again.storage().setAside()).containsExactly(new ReplicaId("c", 7));
        }
    }

    @Test
    void nothingIsDoneAgainTwiceThoughTheNodeIsStoppedMeanwhile() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            added(nodes.get("c"), "milk");
            await().atMost(LONG).until(() -> elements(nodes.get("a")).contains("milk"));
            var before = nodes.get("c").storage().replica();
            forgetWithoutHearing(nodes);
            for (var i = 0; i < 3; i++) {
                nodes.open("c");
                nodes.close("c");
            }
            var again = nodes.open("c");
            // its old data have the elements too, until a member tells it that it is forgotten
            await().atMost(LONG).until(() -> !again.storage().replica().equals(before));
            await().atMost(LONG)
                    .until(() -> elements(again).containsAll(List.of("from c 1", "from c 2")));
            var finished =
                    await().atMost(LONG)
                            .until(
                                    () -> again.started().reissuer.progress(),
                                    progress ->
                                            progress.stream().allMatch(ReissueProgress::finished));
            assertThat(finished) // none if it was finished before
                    .isSubsetOf(new ReissueProgress(before, 3, 0, 0, true));
            Nodes.awaitServing(again);
            added(again, "new from c");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("new from c"));
            assertThat(doneAgain(again)).isEqualTo(3);
        }
    }

    @Test
    void theRepetitionContinuesWhenAFullDiskHasRoomAgain() throws IOException {
        var storage = new FaultyStorage("c");
        try (var nodes = new Nodes(folder, "a", "b", "c")) {
            List.of(nodes.open("a"), nodes.open("b"), nodes.open("c", storage))
                    .forEach(Nodes::awaitServing);
            forgetWithoutHearing(nodes);
            storage.isAsideFull = true;
            nodes.open("c", storage);
            assertThat(storage.refusedAside).succeedsWithin(LONG);

            storage.isAsideFull = false;

            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(elements(nodes.get("a")))
                                    .containsExactly("from c 1", "from c 2"));
        }
    }

    /// Every tenth update is an assignment that loses, and so has a note.
    @Test
    void manyUpdatesComeBackOnceAndInOrderDespiteRestarts() throws IOException {
        var sales = 10_000;
        var total = new Location(SET.bucket(), Bytes.of("total")).string();
        var latest = new Location(SET.bucket(), Bytes.of("latest")).string();
        var owner = new Location(SET.bucket(), Bytes.of("owner")).string();
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            var a = nodes.get("a");
            var c = nodes.get("c");
            var before = c.storage().replica();
            cutOff(nodes);
            for (var sale = 1; sale <= sales; sale++) {
                var intent =
                        Change.all(
                                sale % 10 == 1
                                        ? List.of(assign(owner, "older"))
                                        : List.of(
                                                new Change<>(
                                                        total,
                                                        new StringValue.Operation.Increment(1)),
                                                assign(latest, "sale " + sale)));
                if (sale % 100 == 0) {
                    Nodes.run(c, VectorClock.EMPTY, intent);
                } else {
                    c.update(VectorClock.EMPTY, Instant.now().plus(LONG), intent, _ -> {});
                }
            }
            await().pollDelay(Duration.ofMillis(50)).until(() -> true);
            Nodes.update(a, VectorClock.EMPTY, assign(owner, "newer"));
            forget(nodes);

            for (var done : List.of(1, sales / 2)) {
                var again = nodes.open("c");
                await().atMost(LONG)
                        .pollInterval(Duration.ofMillis(1))
                        .until(() ->
                                !again.storage().replica().equals(before)
                                        && again.view().read(total).value().integer().orElse(0)
                                                >= done
                                        && !again.view().membership().reissued().isEmpty());
                nodes.close("c");
            }
            var again = nodes.open("c");

            await().atMost(LONG).ignoreExceptions().until(() -> !notes(nodes, before).isEmpty());
            await().atMost(LONG).until(() -> a.view().clock().covers(again.view().clock()));
            assertThat(a.view().read(total).value()).isEqualTo(Bytes.of(sales / 10 * 9L));
            assertThat(a.view().read(latest).value()).isEqualTo(Bytes.of("sale " + sales));
            assertThat(a.view().read(owner).value()).isEqualTo(Bytes.of("newer"));
            assertThat(notes(nodes, before).lines().filter(line -> line.contains("has lost")))
                    .hasSize(sales / 10);
            assertThat(notes(nodes, before)).containsOnlyOnce("created.txt");
            assertThat(aside(nodes, before).resolve("created.txt"))
                    .hasContent("bucket/owner\nbucket/total\nbucket/latest");
        }
    }

    @Test
    void commandsOfAnOperatorAndBatchesOfAnImportAreListedAndSecretsAreNotPrinted()
            throws IOException {
        var position = new LastWriterWinsRegister.Operation.Assign(Bytes.of("17"));
        var user = new Key<>(Bytes.of("minidote:users"), Bytes.of("ann"), StringValue.TYPE);
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            var c = nodes.get("c");
            var before = c.storage().replica();
            cutOff(nodes);
            for (var bucket : List.of(ExpiryHold.KEY.bucket(), Move.POSITIONS)) {
                var key = new Key<>(bucket, Bytes.of("position"), LastWriterWinsRegister.TYPE);
                Nodes.update(
                        c,
                        VectorClock.EMPTY,
                        Nodes.add("imported"),
                        assign(user, "secret"),
                        new Change<>(key, position));
            }
            added(c, "written");
            Nodes.run(c, VectorClock.EMPTY, MoveStep.readOnly(true));
            var seen = c.view().clock();
            forget(nodes);

            var again = nodes.open("c");

            await().atMost(LONG).ignoreExceptions().until(() -> !notes(nodes, before).isEmpty());
            assertThat(elements(again)).containsExactly("written");
            assertThat(notes(nodes, before))
                    .contains("it belongs to an import or a move", "minidote:users/ann")
                    .containsOnlyOnce("it is a command of an operator")
                    .contains("1 changes were replayed, 7 are listed")
                    .doesNotContain("secret");
            // The clock of a client ends with a listed update.
            assertThat(Nodes.update(again, seen, Nodes.add("later")))
                    .isInstanceOf(Response.Updated.class);
            assertThat(
                            Nodes.update(
                                    again,
                                    seen.with(before, seen.get(before) + 100),
                                    Nodes.add("no")))
                    .isInstanceOf(Response.Refused.class);
        }
    }

    /// The log of c is pruned, so the clocks and times of its updates need its snapshot.
    @Test
    void aTransactionIsRepeatedOrListedWholeAndALoserIsNoted() throws IOException {
        var visits = new Key<>(SET.bucket(), Bytes.of("visits"), StringValue.TYPE);
        var owner = new Key<>(SET.bucket(), Bytes.of("owner"), StringValue.TYPE);
        var ballast = new Key<>(SET.bucket(), Bytes.of("ballast"), StringValue.TYPE);
        var visit = new Change<>(visits, new StringValue.Operation.Increment(1));
        try (var nodes =
                new Nodes(folder, "a", "b", "c")
                        .with(Setting.SNAPSHOT_LOG_BYTES, 1L << 20)
                        .with(Setting.LOG_RETENTION_BYTES, 1L << 20)
                        .openAll()) {
            var a = nodes.get("a");
            var c = nodes.get("c");
            var before = c.storage().replica();
            for (var i = 0; i < 5000 && c.loop().log().wholeFrom(before) == 1; i++) {
                var clock =
                        ((Response.Updated)
                                        Nodes.update(
                                                c,
                                                VectorClock.EMPTY,
                                                assign(ballast, "x".repeat(200_000))))
                                .clock();
                Nodes.update(a, clock, visit);
            }
            Nodes.update(a, c.view().clock(), Nodes.add("milk"), Nodes.add("tea"), visit);
            await().atMost(LONG).until(() -> elements(c).contains("milk"));
            cutOff(nodes);
            Nodes.update(a, VectorClock.EMPTY, visit, assign(owner, "older"));
            await().atMost(LONG)
                    .pollDelay(Duration.ofMillis(50))
                    .until(() -> a.view().read(owner).exists());
            Nodes.update(
                    c, VectorClock.EMPTY, Nodes.add("listed"), remove("milk"), assign(visits, "0"));
            Nodes.update(
                    c,
                    VectorClock.EMPTY,
                    Nodes.add("coffee"),
                    remove("tea"),
                    assign(owner, "newer"));
            forget(nodes);
            for (var i = 0; i < 2; i++) {
                nodes.open("c");
                nodes.close("c");
            }
            var again = nodes.open("c");

            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(elements(a)).containsExactly("coffee", "milk"));
            await().atMost(LONG)
                    .until(() ->
                            again.started().reissuer.progress().stream()
                                    .allMatch(ReissueProgress::finished));
            assertThat(a.view().read(owner).value()).isEqualTo(Bytes.of("newer"));
            assertThat(notes(nodes, before))
                    .containsOnlyOnce("was not repeated:")
                    .containsOnlyOnce("milk")
                    .containsOnlyOnce("it would also remove changes that it had not seen")
                    .containsOnlyOnce("it has replaced the concurrent value 'older'")
                    .contains("3 changes were replayed, 3 are listed for you, and 0")
                    .doesNotContain("coffee");
        }
    }

    /// The life of one key is in the archived snapshot, that of the other in the log after it.
    @Test
    void aRepeatedIncrementKeepsTheTimeToLiveOfADeletedKey() throws IOException {
        var until = Instant.now().plusSeconds(3600).toEpochMilli();
        var saved = new Location(SET.bucket(), Bytes.of("saved"));
        var logged = new Location(SET.bucket(), Bytes.of("logged"));
        var one = new StringValue.Operation.Increment(1);
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            var a = nodes.get("a");
            var c = nodes.get("c");
            var before = c.storage().replica();
            for (var key : List.of(saved, logged)) {
                Nodes.update(
                        a,
                        VectorClock.EMPTY,
                        new Change<>(key.string(), one),
                        new Change<>(key.expiry(), new Expiry.Operation.ExpireAt(until)));
                await().atMost(LONG).until(() -> c.view().read(key.string()).exists());
                if (key.equals(saved)) {
                    told(c, "save", "--wait");
                }
            }
            cutOff(nodes);
            for (var key : List.of(saved, logged)) {
                Nodes.update(c, VectorClock.EMPTY, new Change<>(key.string(), one));
                Nodes.update(
                        a,
                        VectorClock.EMPTY,
                        new Change<>(key.string(), new StringValue.Operation.Reset()));
            }
            forget(nodes);
            await().atMost(LONG)
                    .until(() ->
                            Stream.of(saved, logged)
                                    .noneMatch(
                                            key -> a.view().objects().get(key.expiry()).exists()));
            nodes.open("c");

            await().atMost(LONG).until(() -> a.view().read(logged.string()).exists());
            assertThat(a.view().read(saved.expiry()).value()).isEqualTo(until);
            assertThat(a.view().read(logged.expiry()).value()).isEqualTo(until);
            await().atMost(LONG)
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(notes(nodes, before))
                                    .contains("it expires at " + Instant.ofEpochMilli(until)));
        }
    }

    private static Change<?, ?, ?> assign(
            Key<StringValue, StringValue.Operation, StringValue.Effect> key, String value) {
        return new Change<>(key, new StringValue.Operation.Assign(Bytes.of(value)));
    }

    /// b has c's updates, continues without it, and admits its successor, so that nothing is lost
    /// there. a and d never received them, continue without b and c, and remain in the end.
    @Test
    void whatCameInTimeIsLookedForAgainWhereTheNodeIsForgottenOnceMore() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c", "d").openAll()) {
            var before = nodes.get("c").storage().replica();
            for (var far : List.of("a", "d")) {
                told(nodes.get(far), "cut", "b");
                told(nodes.get(far), "cut", "c");
            }
            added(nodes.get("c"), "milk");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("milk"));
            nodes.close("c");
            forgetByForce(nodes.get("b"), "a", "d", "c");
            var again = nodes.open("c");
            await().atMost(LONG)
                    .until(() ->
                            again.started()
                                    .reissuer
                                    .progress()
                                    .contains(new ReissueProgress(before, 0, 0, 0, true)));
            forgetByForce(nodes.get("a"), "b", "c");
            assertThat(elements(nodes.get("a"))).isEmpty();
            told(nodes.get("a"), "heal", "all", "--timeout", "0s");
            told(nodes.get("d"), "heal", "all", "--timeout", "0s");
            await().atMost(LONG)
                    .untilAsserted(
                            () -> assertThat(elements(nodes.get("a"))).containsExactly("milk"));
        }
    }

    private static void forgetByForce(Node asked, String... names) {
        for (var name : names) {
            await().atMost(LONG)
                    .until(() ->
                            ask(asked, "forget", name, "--force")
                                    instanceof Administration.Answer.Told);
        }
    }

    @Test
    void whatWasPrunedBeforeAnybodyHadItIsToldOf() throws IOException {
        try (var nodes =
                new Nodes(folder, "a", "b", "c")
                        .with(Setting.SNAPSHOT_LOG_BYTES, 1L << 20)
                        .with(Setting.LOG_RETENTION_BYTES, 1L << 20)
                        .openAll()) {
            var before = nodes.get("c").storage().replica();
            cutOff(nodes);
            var log = nodes.get("c").loop().log();
            for (var i = 0; i < 5000 && log.wholeFrom(before) == 1; i++) {
                added(nodes.get("c"), "x".repeat(200_000));
            }
            var lost = log.wholeFrom(before) - 1;
            forget(nodes);

            var again = nodes.open("c");
            await().atMost(LONG)
                    .until(() ->
                            again.started().reissuer.progress().stream()
                                    .anyMatch(ReissueProgress::finished));
            var progress = again.started().reissuer.progress().getFirst();
            assertThat(progress.pruned()).isEqualTo(lost).isPositive();
            assertThat(notes(nodes, before))
                    .contains(
                            "%s:1 to %s:%d were pruned from its log, and nobody has them"
                                    .formatted(before, before, lost))
                    .contains("and %d were pruned before another replica had them".formatted(lost));
            assertThat(told(again, "status")).contains(", PRUNED BEFORE ANYBODY HAD THEM: " + lost);
            assertThat(setAside(again)).contains("\"pruned\":" + lost);
        }
    }

    @Test
    void aNodeThatHasLeftJoinsAsANewReplica() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var before = nodes.get("b").storage().replica();
            added(nodes.get("b"), "milk");
            told(nodes.get("b"), "leave");
            assertThat(nodes.get("b").ended()).succeedsWithin(LONG);
            nodes.close("b");
            var again = nodes.open("b");
            Nodes.awaitServing(again);
            assertThat(again.storage().replica()).isNotEqualTo(before);
            assertThat(elements(again)).containsExactly("milk");
        }
    }

    /// Lets c make three updates in isolation, stop, and be forgotten.
    private static void forgetWithoutHearing(Nodes nodes) {
        var c = nodes.get("c");
        cutOff(nodes);
        added(c, "from c 1");
        Nodes.update(c, VectorClock.EMPTY, remove("milk"));
        added(c, "from c 2");
        forget(nodes);
    }

    /// How many transactions there are in the node's log with which it has done something again.
    private static long doneAgain(Node node) throws IOException {
        return node.loop().log().read(node.storage().replica(), 1, 1 << 20).stream()
                .map(FrameCodec::readAlone)
                .filter(read ->
                        read instanceof Decoded.Value<Tagged<Transaction>>(var tagged)
                                && tagged.payload() instanceof Transaction.Reissued reissue
                                && !reissue.effects().isEmpty())
                .count();
    }

    private static Change<?, ?, ?> remove(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Remove(List.of(Bytes.of(element))));
    }

    private static void cutOff(Nodes nodes) {
        told(nodes.get("c"), "cut", "a");
        told(nodes.get("c"), "cut", "b");
    }

    /// Stops c and has it forgotten.
    private static void forget(Nodes nodes) {
        nodes.close("c");
        await().atMost(LONG)
                .until(() ->
                        ask(nodes.get("a"), "forget", "c") instanceof Administration.Answer.Told);
    }

    private static String notes(Nodes nodes, ReplicaId of) throws IOException {
        return Files.readString(aside(nodes, of).resolve("done-again.txt"));
    }

    private static Path aside(Nodes nodes, ReplicaId of) {
        return nodes.data("c").resolve("aside").resolve("c-%016x".formatted(of.incarnation()));
    }

    private static String setAside(Node node) {
        return JsonMapper.shared()
                .readTree(told(node, "status", "--json"))
                .get("set_aside")
                .toString();
    }

    @Test
    void aCopyInPartsComesBack() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            var c = nodes.get("c");
            await().atMost(LONG).until(() -> c.view().level() == Upgrade.LEVEL);
            cutOff(nodes);
            var answer = new CompletableFuture<Response>();
            c.update(
                    VectorClock.EMPTY,
                    Instant.now().plus(LONG),
                    writing -> {
                        writing.copies(1 << 30);
                        return Change.all(List.of(Nodes.add("copied"))).on(writing);
                    },
                    answer::complete);
            c.flush();
            assertThat(((Response.Updated) answer.join()).clock().total()).isGreaterThan(1 << 16);
            forget(nodes);

            nodes.open("c");

            await().atMost(LONG).until(() -> elements(nodes.get("a")).contains("copied"));
        }
    }
}
