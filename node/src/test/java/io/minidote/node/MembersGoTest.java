package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.ask;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.codec.ClockText;
import io.minidote.crdt.AddWinsSet;
import io.minidote.replica.Change;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.replica.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Members that leave and are forgotten, by the words of an operator.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class MembersGoTest {

    private static final JsonMapper JSON = JsonMapper.shared();

    @TempDir private Path folder;

    @Test
    void aLeavingNodeHandsOverItsDataAndStops() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            var c = nodes.get("c");
            var id = c.storage().replica().toString();
            added(c, "from c");
            assertThat(told(c, "leave")).startsWith(id + " has left");
            assertThat(c.ended()).succeedsWithin(LONG);
            assertThat(elements(nodes.get("a"))).containsExactly("from c");
            for (var name : new String[] {"a", "b"}) {
                await().atMost(LONG)
                        .untilAsserted(() -> {
                            var status = status(nodes.get(name));
                            assertThat(state(status, "c")).isEqualTo("retired");
                            assertThat(status.get("unstable_updates").longValue()).isZero();
                            assertThat(told(nodes.get(name), "members"))
                                    .containsPattern("(?m)^c +left ");
                        });
            }
            added(nodes.get("a"), "later");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("later"));
        }
    }

    @Test
    void aNodeThatCannotLeaveInTimeStaysAndAcceptsUpdates() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            told(nodes.get("a"), "cut", "b");
            added(nodes.get("a"), "from a");
            assertThat(ask(nodes.get("a"), "leave", "--timeout", "300ms"))
                    .asString()
                    .contains("stays");
            added(nodes.get("a"), "again from a");
            told(nodes.get("a"), "heal", "b");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("again from a"));
        }
    }

    @Test
    void aLeavingNodeAcceptsReadsButNoUpdates() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var a = nodes.get("a");
            told(a, "cut", "b");
            added(a, "from a");
            a.administration().run(List.of("leave", "--timeout", "1h"), _ -> {});
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(Nodes.update(a, a.view().clock(), Nodes.add("too late")))
                                    .isInstanceOf(Response.Refused.class)
                                    .asString()
                                    .contains("leaving"));
            assertThat(elements(a)).contains("from a");
            assertThat(a.serving()).isInstanceOf(Serving.Yes.class);
            told(a, "heal", "b");
            assertThat(a.ended()).succeedsWithin(LONG);
            assertThat(elements(nodes.get("b"))).contains("from a");
        }
    }

    @Test
    void aNodeShowsNoClockWithTheAnnouncementOfItsLeave() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var a = nodes.get("a");
            var self = a.storage().replica();
            added(a, "from a");
            told(a, "leave");
            assertThat(nodes.get("b").view().membership().isForgotten(self)).isTrue();
            assertThat(a.view().clock().get(self))
                    .isLessThan(nodes.get("b").view().clock().get(self));
            assertThat(a.serving()).isInstanceOf(Serving.NotYet.class);
        }
    }

    @Test
    void foundBringsNoDeletedElementBackFromAnArchive() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            added(nodes.get("a"), "from a");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("from a"));
            var remove = new AddWinsSet.Operation.Remove(List.of(Bytes.of("deleted")));
            var clock = added(nodes.get("b"), "deleted");
            Nodes.update(nodes.get("b"), clock, new Change<>(Nodes.SET, remove));
            var before = nodes.get("b").storage().replica();
            told(nodes.get("b"), "leave");
            nodes.close("a");
            nodes.close("b");

            var empty = nodes.with(Setting.FOUND, true).open("b");
            await().atMost(LONG).until(() -> !empty.storage().replica().equals(before));
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(told(empty, "status")).contains("in aside/"));
            // The setting would take effect with the next greeting.
            await().during(Duration.ofSeconds(2))
                    .atMost(LONG)
                    .until(() -> empty.view().clock().isEmpty());
            var archive = Path.of(empty.storage().notesOn(before).path(""));
            assertThat(ask(empty, "found"))
                    .isInstanceOf(Administration.Answer.Refused.class)
                    .asString()
                    .contains("bring deleted keys back", archive.toString());
            nodes.close("b");

            Files.move(archive, folder.resolve("archive"));
            Files.move(nodes.data("b"), folder.resolve("empty"));
            Files.move(folder.resolve("archive"), nodes.data("b"));
            Nodes.awaitServing(nodes.with(Setting.NEW_REPLICA, true).open("b"));
            assertThat(elements(nodes.get("b"))).containsExactly("from a");
        }
    }

    @Test
    void foundContinuesWithDataBesideAnArchiveAndCreatesAClusterByForce() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            added(nodes.get("a"), "from a");
            added(nodes.get("b"), "from b");
            told(nodes.get("b"), "rebuild");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).size() == 2);
            assertThat(nodes.get("b").storage().setAside()).hasSize(1);
            told(nodes.get("a"), "leave");
            nodes.close("a");
            nodes.close("b");

            var empty = nodes.open("a");
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(told(empty, "status")).contains("in aside/"));
            assertThat(ask(empty, "found")).isInstanceOf(Administration.Answer.Refused.class);
            told(empty, "found", "--force");
            await().atMost(LONG).until(() -> elements(empty).contains("from a"));
            assertThat(elements(empty)).containsExactly("from a");
            nodes.close("a");

            var restored = nodes.with(Setting.NEW_REPLICA, true).open("b");
            told(restored, "found");
            Nodes.awaitServing(restored);
            assertThat(elements(restored)).containsExactlyInAnyOrder("from a", "from b");
        }
    }

    @Test
    void theStatusCountsRetiredReplicasAndShowsTen() throws IOException {
        var names = IntStream.range(10, 22).mapToObj(i -> "n" + i).toArray(String[]::new);
        var others = List.of(names).subList(1, names.length);
        try (var nodes = new Nodes(folder, names).openAll()) {
            var first = nodes.get(names[0]);
            await().atMost(LONG).until(() -> first.view().membership().members().size() == 12);
            others.forEach(nodes::close);
            for (var name : others) {
                await().atMost(LONG)
                        .until(() ->
                                ask(first, "forget", name, "--force")
                                        instanceof Administration.Answer.Told);
            }
            await().atMost(LONG).until(() -> status(first).get("retired_replicas").asInt() == 11);

            assertThat(status(first).get("members").findValuesAsString("state"))
                    .containsOnly("member", "retired")
                    .hasSize(1 + 10);
            assertThat(told(first, "status")).containsPattern("\nretired +11 ");
        }
    }

    @Test
    void aDeadMemberIsForgottenWhenNoMemberHearsIt() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            var a = nodes.get("a");
            var id = nodes.get("c").storage().replica().toString();
            assertThat(ask(a, "forget", "c"))
                    .isInstanceOf(Administration.Answer.Refused.class)
                    .asString()
                    .contains(id);
            added(nodes.get("c"), "from c");
            await().atMost(LONG).until(() -> elements(a).contains("from c"));
            nodes.close("c");
            await().atMost(LONG)
                    .until(() -> ask(a, "forget", "c") instanceof Administration.Answer.Told);
            for (var name : new String[] {"a", "b"}) {
                await().atMost(LONG)
                        .untilAsserted(() -> {
                            var status = status(nodes.get(name));
                            assertThat(state(status, "c")).isEqualTo("retired");
                            assertThat(status.get("stability_waits_for")).isEmpty();
                            assertThat(status.get("unstable_updates").longValue()).isZero();
                        });
                assertThat(elements(nodes.get(name))).containsExactly("from c");
            }
            assertThat(told(a, "status")).contains("\nretired   1 ");
            assertThat(status(a).get("clock").propertyNames()).isNotEmpty().doesNotContain(id);
            assertThat(status(a).get("stable").propertyNames()).isNotEmpty().doesNotContain(id);
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(a.administration().section("replication").get("clock"))
                                    .doesNotContain(id));
            assertDigestsWithout(a, id);
        }
    }

    @Test
    void nonsenseIsRefusedWithWhatWouldBeRight() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var a = nodes.get("a");
            var id = a.storage().replica().toString();
            assertThat(ask(a, "forget")).asString().contains("the name or the id of one member");
            assertThat(ask(a, "forget", "nobody")).asString().contains("'nobody' is no member", id);
            assertThat(ask(a, "forget", "a")).asString().contains("it can leave");
            assertThat(ask(a, "leave", "soon")).asString().contains("--timeout", "'soon'");
            assertThat(ask(a, "leave", "--timeout", "soon")).asString().contains("30 s");
        }
    }

    @Test
    void theLastMemberCannotLeave() throws IOException {
        try (var nodes = new Nodes(folder, "a").openAll()) {
            assertThat(ask(nodes.get("a"), "leave")).asString().contains("the last member");
            added(nodes.get("a"), "still here");
        }
    }

    /// The digest names two clocks without a retired replica, and takes clocks with and without.
    private static void assertDigestsWithout(Node node, String retired) {
        var view = node.view();
        assertThat(view.clock().toString()).contains(retired);
        var digest = told(node, "digest", ClockText.print(view.clock()));
        assertThat(told(node, "digest", clock(digest, 1))).isEqualTo(digest);
        for (var line = 0; line < 2; line++) {
            assertThat(ClockText.parse(clock(digest, line)).toString()).doesNotContain(retired);
        }
    }

    private static String clock(String digest, int line) {
        return digest.lines().toList().get(line).split(" ")[1];
    }

    private static JsonNode status(Node node) {
        return JSON.readTree(told(node, "status", "--json"));
    }

    private static String state(JsonNode status, String name) {
        for (var member : status.get("members")) {
            if (member.get("name").stringValue().equals(name)) {
                return member.get("state").stringValue();
            }
        }
        throw new AssertionError(name + " is not among the members");
    }
}
