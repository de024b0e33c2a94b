package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scoped edges at one site.
class NeighbouringEdgesTest extends ScopeScenario {

    @Test
    void neighboursAddNoCostToAnUplink() {
        var alone = shop();
        var tills = new ArrayList<Machine>();
        for (var name : List.of("s1", "s2", "s3", "s4")) {
            tills.add(edge(name, "kiel", tills.size() % 2 == 0 ? "a" : "b", SHOP));
        }
        pass(30_000);
        // The hubs then send their skips at different times.
        for (var till : tills) {
            links.connect(till.id.name(), "a");
            pass(6_000);
        }
        messages.clear();

        for (var i = 0; i < 1_000; i++) {
            (i % 2 == 0 ? a : b).update(count("foreign" + i % 10, 1));
            pass(100);
        }

        assertThat(tills)
                .allSatisfy(till ->
                        assertThat(bytesOfUplink(till)).isLessThan(bytesOfUplink(alone) * 3 / 2));
        pass(60_000);
        assertThat(status(a).stable()).isEqualTo(a.view.clock());
    }

    private long bytesOfUplink(Machine edge) {
        var ends = List.of("a", edge.id.name());
        return messages.stream()
                .filter(it -> ends.contains(it.from()) && ends.contains(it.to()))
                .mapToLong(it -> it.bytes().length())
                .sum();
    }

    @Test
    void neighbourServesAnOfflineEdgeAndHandsInItsFrames() {
        var first = edge("s1", "kiel", "a", SHOP);
        var second = edge("s2", "kiel", "b", SHOP);
        links.disconnect("s2");
        writeForeign(a);
        pass(1_000);
        assertThat(second.value(counter("product:tea"))).isEqualTo(1L);

        links.disconnect("s1");
        second.update(count("shop:sales", 7));
        pass(1_000);
        cluster.cut("s1", "s2");
        links.connect("s1", "a");
        pass(15_000);

        assertThat(b.value(counter("shop:sales"))).isEqualTo(7L);
        assertThat(a.log)
                .containsAll(
                        second.log.stream()
                                .filter(it -> it.first().replica().equals(second.id))
                                .toList());
        assertThat(status(first).faults().forks()).isEmpty();
    }

    @Test
    void edgeWithAnUplinkNeedsNoStateOfANeighbourThatHasMergedOne() {
        var first = edge("s1", "kiel", "a", SHOP);
        var second = edge("s2", "kiel", "b", SHOP);
        links.disconnect("s1");
        cluster.cut("s1", "s2");
        writeForeign(a);
        pass(1_000);
        a.update(count("foreign", 1));
        a.prune();
        links.introduce("a");
        links.connect("s1", "a");
        pass(5_000);
        assertThat(states(first)).isEqualTo(2);
        assertThat(second.view.clock().covers(first.view.clock())).isFalse();

        cluster.heal("s1", "s2");
        pass(3_000);
        first.update(count("shop:sales", 1));
        pass(1_000);

        assertThat(second.value(counter("shop:sales"))).isEqualTo(1L);
        assertThat(states(second)).isOne();
    }

    @Test
    void edgeFetchesTheStateOfItsNeighbourIfItsUplinkLacksTheEvents() {
        var first = edge("s1", "kiel", "a", SHOP);
        var second = edge("s2", "kiel", "b", SHOP);
        links.disconnect("s1");
        cluster.cut("s1", "s2");
        cluster.cut("a", "b");
        writeForeign(a);
        pass(1_000);
        a.prune();
        links.introduce("a");
        links.connect("s1", "a");
        pass(5_000);
        assertThat(states(first)).isEqualTo(2);

        cluster.heal("s1", "s2");
        pass(10_000);

        assertThat(second.value(counter("product:tea"))).isEqualTo(1L);
        assertThat(states(second)).isEqualTo(2);
    }

    /// The till s1 has died offline, and only s2 has its last sale.
    private Machine neighbourOfADeadTill() {
        var dead = edge("s1", "kiel", "a", SHOP);
        var neighbour = edge("s2", "kiel", "b", SHOP);
        links.disconnect("s1");
        links.disconnect("s2");
        dead.update(count("shop:sales", 7));
        pass(1_000);
        cluster.cut("s1", "s2");
        pass(15_000);
        return neighbour;
    }

    private Machine replacedTill() {
        cluster.wipe("s1", 99);
        links.connect("s1", "a");
        return cluster.machine("s1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void replacedTillJoinsAfterItsNeighbourHasHandedInItsSales(String hub) {
        var neighbour = neighbourOfADeadTill();
        var replaced = replacedTill();
        pass(200_000);
        assertThat(status(replaced).toString())
                .contains("s2 may have writes of s1", "let s2 call a hub", "forget --force s1");
        links.connect("s2", hub);
        pass(35_000);

        assertThat(List.of(a, b, neighbour, replaced))
                .allSatisfy(it -> assertThat(it.value(counter("shop:sales"))).isEqualTo(7L));
        assertThat(replaced.replica.serves()).isTrue();
        assertThat(neighbour.startOver).isFalse();
    }

    @Test
    void replacedTillJoinsWhenTheOperatorGivesUpTheSales() {
        neighbourOfADeadTill();
        var replaced = replacedTill();
        pass(20_000);
        assertThat(replaced.replica.serves()).isFalse();

        assertThat(a.forgetByForce("s1")).isInstanceOf(Response.Forgotten.class);
        pass(10_000);

        assertThat(replaced.replica.serves()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void deadTillIsNotForgottenBeforeItsNeighbourHasCalled(String hub) {
        neighbourOfADeadTill();
        assertThat(a.forget("s1")).asString().contains("s2 may have writes of s1");

        links.connect("s2", hub);
        pass(15_000);

        assertThat(a.forget("s1")).isInstanceOf(Response.Forgotten.class);
        assertThat(a.value(counter("shop:sales"))).isEqualTo(7L);
    }

    @Test
    void edgesOfOneSiteWithOtherScopesExchangeNothing() {
        var first = edge("s1", "kiel", "a", SHOP);
        var second = edge("s2", "kiel", "b", "write b/" + MARKER + "*");
        var whole = edge("s3", "kiel", "b", "all");
        second.update(count(MARKER, 1));
        whole.update(count(MARKER, 1));
        pass(3_000);

        assertThat(a.value(counter(MARKER))).isEqualTo(2L);
        assertHasNoMarker(first);
    }
}
