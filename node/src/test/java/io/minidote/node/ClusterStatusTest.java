package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.ask;
import static io.minidote.node.Nodes.elements;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.link.MemoryNetwork;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// What administration and the status say of a cluster.
@Tag("slow")
class ClusterStatusTest extends ClusterScenario {

    @Test
    void cutsAreRefusedUnlessConfigured() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b")) {
            var plain = nodes.configuration("a").with(Setting.TEST_FAULTS, false);
            try (var node = Node.open(plain, new MemoryNetwork())) {
                assertThat(ask(node, "cut", "b"))
                        .isEqualTo(
                                new Administration.Answer.Refused(
                                        "cut is for tests: this node runs without test.faults = true"));
            }
        }
    }

    @Test
    void administrationSaysHowTheNodeIsAndWhatItCannotDo() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            added(nodes.get("a"), "milk");
            var a = nodes.get("a");
            assertThat(told(a, "status").lines().findFirst().orElseThrow())
                    .matches("a#[0-9a-f]+ serves; cluster [0-9a-f]{16}, up .*");
            assertThat(told(a, "status"))
                    .contains("\nreplica ", "\na#", "\nb#", "\nstability ", "\nlog ");
            assertThat(told(a, "members").lines()).hasSize(3);
            assertThat(ask(a, "fly"))
                    .asString()
                    .contains("there is no administration word 'fly'", "status");
            assertThat(ask(a, "cut", "z")).asString().contains("z is not a peer", "[b]");
            assertThat(ask(a, "digest", "nonsense!")).asString().contains("a clock as Minidote");
            assertThat(a.administration().section("minidote")).containsKey("requests_queued");
            assertThat(a.administration().section("replication"))
                    .containsEntry("members", "2")
                    .containsKeys("member0", "member1", "unstable_updates");
            assertThat(a.administration().section("persistence")).containsKey("log_transactions");
        }
    }

    @Test
    void infoLosesAMemberAsSoonAsTheViewDoes() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var a = nodes.get("a");
            var b = nodes.get("b").status().orElseThrow().self();
            nodes.get("b").administration().run(List.of("leave"), _ -> {});
            await().pollInterval(Duration.ofMillis(1))
                    .atMost(Nodes.LONG)
                    .until(() -> a.view().membership().isForgotten(b));
            assertThat(a.administration().section("replication").values())
                    .filteredOn(line -> line.contains("replica=b#"))
                    .singleElement()
                    .asString()
                    .doesNotContain("state=member");
        }
    }

    @Test
    void aMemberThatIsDownSinceTheStartOfTheNodeIsListedOnce() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            nodes.close("b");
            nodes.close("a");
            var a = nodes.open("a");
            Nodes.awaitServing(a);
            assertThat(told(a, "members").lines().toList())
                    .hasSize(3)
                    .last(STRING)
                    .matches("b#[0-9a-f]+ +member +down .*");
        }
    }

    @Test
    void aWriteThatLostIsListedWhereItWasMade() throws IOException {
        var price = new Key<>(Bytes.of("0"), Bytes.of("price"), StringValue.TYPE);
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var a = nodes.get("a");
            var b = nodes.get("b");
            assertThat(told(a, "lost")).startsWith("no write of this node has lost");
            told(a, "cut", "b");
            assign(a, price, "12.50");
            await().atMost(LONG).until(() -> Instant.now().isAfter(a.view().time().instant()));
            assign(b, price, "13");
            told(a, "heal", "b");
            await().atMost(LONG).until(() -> told(a, "lost").contains("12.50"));
            assertThat(told(a, "lost").lines().toList())
                    .hasSize(2)
                    .last(STRING)
                    .matches("\\S+Z +0/price +string +12.50 +b +\\S+Z");
            assertThat(told(a, "status")).contains("1 writes lost");
            var json = JSON.readTree(told(a, "lost", "--json"));
            assertThat(json.get("count").longValue()).isEqualTo(1);
            assertThat(json.get("latest").get(0).get("value").stringValue()).isEqualTo("12.50");
            assertThat(JSON.readTree(told(a, "status", "--json")).get("lost_writes").longValue())
                    .isEqualTo(1);
            assertThat(b.view().read(price).value()).isEqualTo(Bytes.of("13"));
            assertThat(told(b, "lost")).startsWith("no write of this node has lost");

            var listed = told(a, "lost", "--json");
            for (var start = 0; start < 2; start++) {
                nodes.close("a");
                var again = nodes.open("a");
                Nodes.awaitServing(again);
                assertThat(told(again, "lost", "--json")).isEqualTo(listed);
                assign(again, price, "14");
            }
        }
    }

    private static void assign(
            Node node,
            Key<StringValue, StringValue.Operation, StringValue.Effect> key,
            String value) {
        var assign = new StringValue.Operation.Assign(Bytes.of(value));
        assertThat(Nodes.update(node, VectorClock.EMPTY, new Change<>(key, assign)))
                .isInstanceOf(Response.Updated.class);
    }

    @Test
    void programsReadTheStatusAsJson() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            added(nodes.get("a"), "milk");
            await().atMost(LONG).until(() -> elements(nodes.get("b")).contains("milk"));
            var a = nodes.get("a");
            var status = JSON.readTree(told(a, "status", "--json"));
            assertThat(status.get("serving").booleanValue()).isTrue();
            var id = status.get("replica").stringValue();
            assertThat(status.get("clock").get(id).longValue())
                    .isEqualTo(a.view().clock().get(a.storage().replica()));
            assertThat(status.get("log").get("disk_full").booleanValue()).isFalse();
            var members = status.get("members");
            assertThat(members).hasSize(2);
            assertThat(members.get(0).get("replica").stringValue()).isEqualTo(id);
            assertThat(members.get(0).get("self").booleanValue()).isTrue();
            assertThat(members.get(1).get("name").stringValue()).isEqualTo("b");
            assertThat(members.get(1).get("state").stringValue()).isEqualTo("member");
            assertThat(members.get(1).get("connected").booleanValue()).isTrue();
            assertThat(JSON.readTree(told(a, "members", "--json")).get("members")).hasSize(2);
        }
    }

    @Test
    void theManualTellsWhatEveryValueOfTheStatusMeans() throws IOException {
        var page = Files.readString(SettingsPageTest.page().resolveSibling("status.md"));
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var status = JSON.readTree(told(nodes.get("a"), "status", "--json"));
            assertThat(names(status))
                    .hasSizeGreaterThan(40)
                    .allSatisfy(name -> assertThat(page).contains("`" + name + "`"));
        }
    }

    /// The names of all values but the counters of clocks, which are names of replicas.
    private static Set<String> names(JsonNode node) {
        var names = new TreeSet<String>();
        node.properties()
                .forEach(each -> {
                    if (!each.getKey().contains("#")) {
                        names.add(each.getKey());
                        names.addAll(names(each.getValue()));
                    }
                });
        node.forEach(each -> names.addAll(names(each)));
        return names;
    }

    @Test
    void theStatusCountsTheStatesThatWereGiven() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b").openAll()) {
            var a = nodes.get("a");
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(told(a, "status", "--json"))
                                    .containsPattern(
                                            "\"states\":\\{\"giving_percent\":\\{},\"fetched\":0,\"given\":1,\"fetched_bytes\":0,\"given_bytes\":[1-9]"));
            assertThat(told(a, "status")).containsPattern("\nstates    1 given \\([0-9]+ B\\)");
            assertThat(told(nodes.get("b"), "status"))
                    .containsPattern("\nstates    1 fetched \\([0-9]+ B\\)");
            await().atMost(LONG)
                    .until(() ->
                            "1".equals(a.administration().section("minidote").get("states_given")));
        }
    }

    @Test
    void theStatusShowsTheLagOfEachMember() throws IOException {
        try (var nodes = new Nodes(folder, "a", "b", "c").openAll()) {
            // While a member is silent, a new set would get a mark, which counts as an update.
            added(nodes.get("a"), "first");
            awaitSame(nodes, "first");
            awaitNoLag(nodes.get("a"), "c");
            awaitNoLag(nodes.get("c"), "a");
            told(nodes.get("c"), "cut", "a");
            told(nodes.get("c"), "cut", "b");
            added(nodes.get("a"), "one");
            added(nodes.get("a"), "two");
            added(nodes.get("c"), "three");
            awaitNoLag(nodes.get("a"), "b");
            var c = member(nodes.get("a"), "c");
            assertThat(c.get("lacks_updates").longValue()).isEqualTo(2);
            assertThat(c.get("lag_seconds").doubleValue()).isPositive();
            assertThat(c.get("lag_or_more").booleanValue()).isFalse();
            assertThat(member(nodes.get("c"), "a").get("lacks_updates").longValue()).isEqualTo(1);
            assertThat(member(nodes.get("c"), "a").get("cut_off").booleanValue()).isTrue();
            told(nodes.get("c"), "heal", "all");
            awaitSame(nodes, "first", "one", "three", "two");
        }
    }

    /// A peer serves before it reports. Until then, the admissions of members count as its lag.
    private static void awaitNoLag(Node node, String peer) {
        await().atMost(LONG)
                .untilAsserted(() -> {
                    var member = member(node, peer);
                    assertThat(member.path("lacks_updates").asLong(-1)).isZero();
                    assertThat(member.path("lag_seconds").asDouble(-1)).isZero();
                });
    }
}
