package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.ScriptHash;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.LastWriterWinsRegister.Operation;
import io.minidote.eviction.EvictedKeys;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.execution.Parts;
import io.minidote.membership.Bans;
import io.minidote.membership.LevelHold;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Change;
import io.minidote.replica.Faults;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.server.time.StoredCorrection;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.MoveFact;
import io.minidote.state.ReservedBuckets;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The frames that an edge with altered software sends, and those of honest edges beside it.
class EdgeGateTest extends EdgeScenario {

    private static final Key<LastWriterWinsRegister, Operation, Operation> USER =
            register(ReservedBuckets.USERS, Bytes.of("probe"));

    private static final Bytes SCRIPT = Bytes.of("return 1");

    private static final Key<LastWriterWinsRegister, Operation, Operation> LOADED =
            register(ReservedBuckets.SCRIPTS, ScriptHash.of(SCRIPT));

    private static final Transaction NEW_USER = change(USER, assign("on ~* +@all"));

    private static Key<LastWriterWinsRegister, Operation, Operation> register(
            Bytes bucket, Bytes key) {
        return new Key<>(bucket, key, LastWriterWinsRegister.TYPE);
    }

    private static Operation assign(String text) {
        return new Operation.Assign(Bytes.of(text));
    }

    private static Transaction change(
            Key<LastWriterWinsRegister, Operation, Operation> key, Operation operation) {
        return new Transaction.Changes(List.of(new Effect<>(0, key, operation)));
    }

    /// The next frames of a machine, which its own software has not made.
    static List<Frame> frames(Machine origin, Transaction... transactions) {
        origin.step(new Input.Capture());
        var head = origin.saved.heads().getOrDefault(origin.id, Head.START);
        var frames = new ArrayList<Frame>();
        for (var transaction : transactions) {
            var after = origin.view.clock().with(origin.id, head.counter());
            var first = new Dot(origin.id, head.counter() + 1);
            var tagged = new Tagged<>(first, 1, after, after, head.time().next(), transaction);
            frames.add(FrameCodec.write(tagged, head));
            head = Head.of(tagged);
        }
        return frames;
    }

    static void hand(Machine from, Machine to, List<Frame> frames) {
        var updates = new PeerMessage.Updates(frames.getFirst().first().replica(), frames, false);
        to.step(new Input.Received(new Envelope(from.id, members(from).cluster(), updates)));
    }

    private static boolean has(Machine at, List<Frame> frames) {
        var last = frames.getLast();
        return at.view.clock().get(last.first().replica()) >= last.last();
    }

    private static List<String> refusals(Machine at) {
        return at.notes.stream().filter(note -> note.startsWith("refusing the update")).toList();
    }

    private void announce(Release release, Machine... machines) {
        for (var machine : machines) {
            cluster.releases.put(machine.id.name(), release);
            links.restart(machine);
        }
        pass(6_000);
    }

    private static Transaction moveFact(MoveFact.Phase phase, ReplicaId by) {
        var fact = new MoveFact(1, "", phase, new Dot(by, 1), List.of());
        var add = new GrowOnlySet.Operation.Add(List.of(fact.write()));
        return new Transaction.Changes(List.of(new Effect<>(0, Move.KEY, add)));
    }

    @Test
    void hubAppliesNoAdministrationOfAnEdge() {
        var eviction =
                EvictedKeys.announce("x", EvictionPolicy.NOEVICTION, List.of(Location.of(USER)));
        var all =
                List.of(
                        NEW_USER,
                        change(USER, new Operation.Reset()),
                        change(register(Bytes.of("minidote:libraries"), SCRIPT), assign("")),
                        change(register(Bytes.of("minidote:unknown"), SCRIPT), assign("")),
                        change(LOADED, new Operation.Reset()),
                        change(LOADED, assign("return 2")),
                        change(
                                register(ReservedBuckets.USERS, ReservedBuckets.SIGNING_KEYS.key()),
                                assign("on")),
                        LevelHold.of(a.view.read(LevelHold.KEY)).hold(8),
                        Bans.expulsion("b"),
                        Transaction.adding(Upgrade.key(b.id), "takes 9 100"),
                        StoredCorrection.assignment("a", Duration.ofDays(-1)),
                        Parts.store(b.id, 0, SCRIPT),
                        moveFact(MoveFact.Phase.HELD, x.id),
                        moveFact(MoveFact.Phase.CONFIRMED, b.id),
                        new Transaction.Changes(List.of(), Optional.empty(), List.of(eviction)),
                        new Transaction.Reissued(
                                new ReplicaId("x", 99),
                                1,
                                Head.START.time(),
                                NEW_USER.effects(),
                                Optional.empty()),
                        new Transaction.Joined(new ReplicaId("z", 1), VectorClock.EMPTY),
                        new Transaction.Forgotten(b.id),
                        new Transaction.Destroyed(b.id),
                        new Transaction.Retired(b.id, 0),
                        new Transaction.Founded(7));
        var before = a.view.clock();
        for (var transaction : all) {
            hand(x, a, frames(x, transaction));

            assertThat(a.view.clock()).as("%s", transaction).isEqualTo(before);
            assertThat(status(a).faults().held())
                    .extracting(Faults.Held::cause)
                    .containsExactly(Faults.Held.Cause.ADMINISTRATION);
        }
        assertThat(refusals(a))
                .singleElement()
                .asString()
                .contains("changes 'probe' in 'minidote:users'", "minidote expel x");
    }

    @Test
    void edgeStatesFactsAboutItself() {
        var frames =
                frames(
                        x,
                        StoredCorrection.assignment("x", Duration.ofDays(-1)),
                        moveFact(MoveFact.Phase.CONFIRMED, x.id),
                        new Transaction.Forgotten(x.id));
        hand(x, a, frames);

        assertThat(has(a, frames)).isTrue();
    }

    @Test
    void edgeLoadsScriptsAndCreatesSigningKeys() {
        var keys = ReservedBuckets.SIGNING_KEYS.object(GrowOnlySet.TYPE);
        x.update(new Change<>(LOADED, new Operation.Assign(SCRIPT)));
        x.update(new Change<>(keys, new GrowOnlySet.Operation.Add(List.of(SCRIPT))));
        pass(500);

        assertThat(b.value(LOADED)).isEqualTo(SCRIPT);
        assertThat(b.view.read(keys).value()).containsExactly(SCRIPT);
    }

    @Test
    void edgeRefusesByTheSameRule() {
        for (var key : List.of(USER, LOADED)) {
            assertThat(x.update(increment(1), new Change<>(key, assign("on"))))
                    .isEqualTo(new Response.Refused(ReservedBuckets.ONLY_AT_HUBS));
        }
    }

    @Test
    void administrationInPartsIsRefused() {
        var bytes = FrameCodec.writePayloadWithin(1_000, NEW_USER).orElseThrow();
        var frames = frames(x, Parts.store(x.id, 0, bytes), new Transaction.Assembled(1));
        hand(x, a, frames);

        assertThat(has(a, frames.subList(0, 1))).isTrue();
        assertThat(a.view.read(USER).exists()).isFalse();
        assertThat(refusals(a)).hasSize(1);
    }

    @Test
    void frameThatArrivesBeforeTheJoinOfItsOriginIsJudgedAtItsDelivery() {
        var first = links.add("s1", "shop", "a");
        cluster.cut("a", "b");
        cluster.cut("a", "c");
        cluster.cut("a", "s1");
        var late = links.add("s2", "shop", "b");
        assertThat(members(a).contains(late.id)).isFalse();
        var frames = new ArrayList<Frame>();
        late.log.stream().filter(it -> it.first().replica().equals(late.id)).forEach(frames::add);
        frames.addAll(frames(late, NEW_USER));
        hand(first, a, frames);
        assertThat(refusals(a)).isEmpty();

        cluster.heal("a", "b");
        pass(3_000);

        assertThat(refusals(a)).hasSize(1);
        assertThat(a.view.read(USER).exists()).isFalse();
    }

    @Test
    void frameFromAHubIsNotJudgedAgain() {
        var frames = frames(x, NEW_USER);
        hand(x, a, frames);
        hand(b, a, frames);

        assertThat(has(a, frames)).isTrue();
        assertThat(status(a).faults().held()).isEmpty();
    }

    @Test
    void neighbourOfAnAlteredEdgeLosesNothing() {
        var honest = links.add("s1", "shop", "a");
        var altered = links.add("s2", "shop", "a");
        links.disconnect("s2");
        altered.update(increment(1));
        pass(500);
        var frames = frames(altered, NEW_USER);
        hand(altered, honest, frames);
        hand(honest, a, frames);
        honest.update(increment(2));
        pass(3_000);
        assertThat(c.value(COUNTER)).hasToString("3");

        ask(a, 8_000, id -> new Input.Expel(id, "s2", false));

        assertThat(members(a).retired()).containsOnlyKeys(altered.id);
        assertThat(List.of(a, honest))
                .allMatch(it -> !it.view.read(USER).exists() && !it.startOver)
                .allMatch(it -> status(it).faults().held().isEmpty());
    }

    @Test
    void edgeHandsInTheAdministrationOfALostHub() {
        cluster.cut("a", "b");
        cluster.cut("a", "c");
        a.update(new Change<>(USER, assign("on")));
        pass(500);
        links.connect("x", "b");
        pass(15_000);

        assertThat(b.value(USER)).hasToString("on");
    }

    @Test
    void unsentAdministrationOfThePreviousReleaseArrives() {
        announce(Release.LEVEL_SEVEN, a, b, c, x);
        goOffline(x);
        x.log.addAll(frames(x, NEW_USER));
        x.synced++;
        announce(Release.ANNOUNCED, a, b, c, x);
        x.update(increment(1));
        links.connect("x", "a");
        pass(8_000);

        assertThat(b.view.level()).isEqualTo(Upgrade.LEVEL);
        assertThat(b.view.read(USER).exists()).isTrue();
        assertThat(b.value(COUNTER)).hasToString("1");

        hand(x, a, frames(x, NEW_USER));
        assertThat(refusals(a)).hasSize(1);
    }

    @Test
    void successorListsTheAdministrationOfThePreviousRelease() {
        goOffline(x);
        var cut = x.view.clock().get(x.id);
        x.log.addAll(frames(x, NEW_USER));
        x.synced++;
        x.restart();
        x.update(increment(1));
        a.forget("x");
        pass(5_000);
        var successor = new Successor(links.add("x", "", "a"));
        successor.reissueAll(RemovalScenario.unshared(x, cut));
        pass(500);

        assertThat(successor.listed).extracting(Tagged::payload).containsExactly(NEW_USER);
        assertThat(b.value(COUNTER)).hasToString("1");
    }

    @Test
    void levelAndLimitOfAnEdgeBindNoHub() {
        announce(Release.ANNOUNCED, a, b, c, x);
        var before = x.view.read(Upgrade.key(x.id));
        var frames = frames(x, Upgrade.announcement(x.id, before, 99, 99, 100));
        hand(x, a, frames);

        var upgrade = status(a).upgrade();
        assertThat(upgrade.requiredBy(x.id)).isEqualTo(99);
        assertThat(upgrade.requiredToJoin()).isEqualTo(Upgrade.LEVEL);
        assertThat(upgrade.smallest(0).orElseThrow().getValue()).isGreaterThan(100);
    }
}
