package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Elements;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Change;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A node that starts alone with a clock that is ahead destroys nothing at other nodes.
class UnconfirmedClockTest {

    private static final Location AT = new Location(Bytes.of("b"), Bytes.of("k"));
    private static final Duration DAY = Duration.ofDays(1);
    private static final Bytes FIELD = Bytes.of("n");

    @SuppressWarnings("ImmutableEnumChecker") // keys and these functions are immutable
    enum Kind {
        HASH(AT.map(), n -> field("f" + n, new StringValue.Operation.Assign(Bytes.of("v")))),
        SET(AT.object(AddWinsSet.TYPE), UnconfirmedClockTest::add),
        COUNTER(AT.string(), n -> new Change<>(AT.string(), increment(n))),
        LIST(
                AT.object(Sequence.TYPE),
                n ->
                        new Change<>(
                                AT.object(Sequence.TYPE),
                                new Sequence.Operation.Insert(
                                        0, Elements.of(List.of(Bytes.of("e" + n)))))),
        SORTED_SET(
                AT.object(ScoredSet.TYPE),
                n ->
                        new Change<>(
                                AT.object(ScoredSet.TYPE),
                                new ScoredSet.Operation.Increase(FIELD, n))),
        EXPIRING_FIELD(AT.map(), n -> field("n", increment(n)));

        final Key<?, ?, ?> key;
        final IntFunction<Change<?, ?, ?>> write;

        Kind(Key<?, ?, ?> key, IntFunction<Change<?, ?, ?>> write) {
            this.key = key;
            this.write = write;
        }

        Change<?, ?, ?> expireAt(long millis) {
            Expiry.Operation life = new Expiry.Operation.ExpireAt(millis);
            var ofField = new Field<>(FIELD, Expiry.TYPE).change(life);
            return this == EXPIRING_FIELD
                    ? new Change<>(AT.map(), new RecursiveResetMap.Operation.Update(ofField))
                    : new Change<>(AT.expiry(), life);
        }
    }

    private Cluster cluster = Cluster.running("a", "b", "c");
    private EdgeLinks links = new EdgeLinks(cluster);

    private static StringValue.Operation increment(int n) {
        return new StringValue.Operation.Increment(n);
    }

    private static Change<?, ?, ?> field(String name, StringValue.Operation operation) {
        var change = new Field<>(Bytes.of(name), StringValue.TYPE).change(operation);
        return new Change<>(AT.map(), new RecursiveResetMap.Operation.Update(change));
    }

    private static Change<?, ?, ?> add(int n) {
        return new Change<>(
                AT.object(AddWinsSet.TYPE),
                new AddWinsSet.Operation.Add(List.of(Bytes.of("e" + n))));
    }

    private void create(Kind kind, Duration life) {
        var a = cluster.machine("a");
        a.update(kind.write.apply(1), kind.expireAt(cluster.now.plus(life).toEpochMilli()));
        a.update(kind.write.apply(2));
        links.pass(2_000);
    }

    private Machine startAlone(String name, Duration ahead) {
        cluster.isolate(name);
        var machine = cluster.machine(name);
        machine.ahead = ahead;
        machine.restart();
        links.pass(1_000);
        return machine;
    }

    private void heal(Machine machine) {
        cluster.heal(machine.id.name());
        links.pass(3_000);
        replaceIfDue(machine);
    }

    /// Does the work of the node for a replica that starts over.
    private void replaceIfDue(Machine old) {
        if (!old.startOver) {
            return;
        }
        var name = old.id.name();
        var cut = cluster.machine("a").view.clock().get(old.id);
        cluster.wipe(name, 99);
        cluster.machine(name).ahead = old.ahead;
        links.introduce(name);
        links.pass(15_000);
        var successor = new Successor(cluster.machine(name));
        successor.read(old, cut);
        assertThat(successor.reissueAll(RemovalScenario.unshared(old, cut)))
                .isInstanceOf(Response.Updated.class);
        assertThat(successor.listed).isEmpty();
        links.pass(2_000);
    }

    /// The value and the deadlines, on which all nodes must agree.
    private String shown(Kind kind) {
        var values =
                cluster.machines.values().stream()
                        .map(it -> it.value(kind.key) + " until " + it.value(AT.expiry()))
                        .distinct()
                        .toList();
        assertThat(values).hasSize(1);
        return values.getFirst();
    }

    /// Runs a scenario with a right clock and with one that is two days ahead, in two clusters.
    private void endsAsWithARightClock(LongFunction<String> scenario) {
        var names = cluster.machines.keySet().toArray(String[]::new);
        var right = scenario.apply(0);
        cluster = Cluster.running(names);
        links = new EdgeLinks(cluster);
        assertThat(scenario.apply(2)).isEqualTo(right);
    }

    @ParameterizedTest
    @EnumSource
    void writeToAKeyThatOnlyLooksExpiredKeepsItsContentAndLife(Kind kind) {
        endsAsWithARightClock(days -> {
            create(kind, DAY);
            var c = startAlone("c", Duration.ofDays(days));
            c.update(kind.write.apply(4));
            c.update(kind.write.apply(8));
            heal(c);
            return shown(kind);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartsBeforeTheLinkReturnsChangeNothing(boolean isCorrected) {
        endsAsWithARightClock(days -> {
            create(Kind.HASH, DAY);
            var c = startAlone("c", Duration.ofDays(days));
            c.update(Kind.HASH.write.apply(4));
            startAlone("c", Duration.ofDays(isCorrected ? 0 : days));
            heal(c);
            return shown(Kind.HASH);
        });
    }

    @Test
    void onePeerIsEnoughToContradictTheClock() {
        cluster = Cluster.running("a", "c");
        links = new EdgeLinks(cluster);
        writeToAKeyThatOnlyLooksExpiredKeepsItsContentAndLife(Kind.COUNTER);
    }

    @Test
    void removalsAndExtensionsAtOtherNodesStay() {
        endsAsWithARightClock(days -> {
            create(Kind.SET, DAY);
            var c = startAlone("c", Duration.ofDays(days));
            var removal = new AddWinsSet.Operation.Remove(List.of(Bytes.of("e1")));
            cluster.machine("a")
                    .update(
                            new Change<>(AT.object(AddWinsSet.TYPE), removal),
                            Kind.SET.expireAt(cluster.now.plus(DAY).toEpochMilli()));
            c.update(add(4));
            heal(c);
            return shown(Kind.SET);
        });
    }

    @Test
    void assignmentsAndDeletionsOfTheNodeStillReplaceTheContent() {
        endsAsWithARightClock(days -> {
            create(Kind.SET, DAY);
            var c = startAlone("c", Duration.ofDays(days));
            c.update(add(4));
            c.update(new Change<>(AT.object(AddWinsSet.TYPE), new AddWinsSet.Operation.Reset()));
            heal(c);
            return cluster.machine("a").value(Kind.SET.key).toString();
        });
    }

    @Test
    void edgeWithAWrongClockDestroysNothing() {
        var edge = links.add("x", "", "a");
        create(Kind.COUNTER, DAY);
        links.disconnect("x");
        edge.ahead = DAY.multipliedBy(2);
        links.restart(edge);
        links.pass(1_000);
        edge.update(Kind.COUNTER.write.apply(4));
        assertThat(edge.value(AT.string())).isEqualTo(Bytes.of("4"));
        links.connect("x", "a");
        links.pass(5_000);
        replaceIfDue(edge);
        assertThat(shown(Kind.COUNTER)).startsWith("7 until");
    }

    @Test
    void lastHubKeepsItsData() {
        links.add("x", "", "a");
        create(Kind.COUNTER, DAY);
        links.disconnect("x");
        var c = startAlone("c", DAY.multipliedBy(2));
        c.update(Kind.COUNTER.write.apply(4));
        links.pass(10_000);
        RemovalScenario.forceOut(c, "a", "b");
        c.ahead = Duration.ZERO;
        links.pass(10_000);
        assertThat(c.startOver).isFalse();
        assertThat(c.value(AT.string())).isEqualTo(Bytes.of("4"));
    }

    @Test
    void nodeWhoseOnlyPeerHasLostItsDiskKeepsItsData() {
        cluster = Cluster.running("a", "c");
        links = new EdgeLinks(cluster);
        create(Kind.COUNTER, DAY);
        var c = startAlone("c", DAY.multipliedBy(2));
        c.update(Kind.COUNTER.write.apply(4));
        cluster.wipe("a", 99);
        c.ahead = Duration.ZERO;
        heal(c);
        links.pass(15_000);
        assertThat(c.startOver).isFalse();
        assertThat(shown(Kind.COUNTER)).startsWith("4 until");
    }

    @Test
    void keyThatHasReallyExpiredBeginsAnewAndTheReplicaStays() {
        create(Kind.COUNTER, Duration.ofSeconds(5));
        var c = startAlone("c", Duration.ZERO);
        links.pass(5_000);
        c.update(Kind.COUNTER.write.apply(4));
        heal(c);
        assertThat(c.startOver).isFalse();
        assertThat(shown(Kind.COUNTER)).isEqualTo("4 until " + Expiry.NEVER);
    }
}
