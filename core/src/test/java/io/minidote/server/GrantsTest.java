package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Role;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.PeerCodec;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.LastWriterWinsRegister.Operation;
import io.minidote.limit.Limit;
import io.minidote.membership.Grants;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Change;
import io.minidote.replica.Faults;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.scope.EdgeScope;
import io.minidote.scope.FirstGrants;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import io.minidote.state.ReservedBuckets;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Edges with grants. The edge x has joined before any grant, with all data.
class GrantsTest extends EdgeScenario {

    private static final EdgeScope SHOP = scope("write s:* read p:* channel s:*");

    private static EdgeScope scope(String words) {
        return EdgeScope.parse(List.of(words.split(" ")));
    }

    private static Key<LastWriterWinsRegister, Operation, Operation> key(String name) {
        return new Key<>(Bytes.of("0"), Bytes.of(name), LastWriterWinsRegister.TYPE);
    }

    private static Response assign(Machine at, String name, String value) {
        return at.update(new Change<>(key(name), new Operation.Assign(Bytes.of(value))));
    }

    private static Transaction change(Key<LastWriterWinsRegister, Operation, Operation> key) {
        return new Transaction.Changes(
                List.of(new Effect<>(0, key, new Operation.Assign(Bytes.of("altered")))));
    }

    private Response grant(Machine at, String name, EdgeScope scope) {
        return ask(at, 500, id -> new Input.Grant(id, name, scope));
    }

    private Machine shop() {
        assertThat(grant(a, "s", SHOP)).isInstanceOf(Response.Inspected.class);
        return links.add("s", "", "a");
    }

    private void requireGrants(String first) {
        cluster.grants = FirstGrants.parse(first);
        List.of(a, b, c).forEach(links::restart);
        pass(6_000);
    }

    private Optional<EdgeScope> stored(String name) {
        return Grants.stored(b.view.read(Grants.key(name)));
    }

    @Test
    void edgeWithoutGrantWaitsAndNamesTheCommand() {
        requireGrants("");
        var s = links.add("s", "", "a");
        pass(3_000);
        assertThat(members(a).contains(s.id)).isFalse();
        assertThat(s.notes).anyMatch(note -> note.contains("minidote grant set s --write 's:*'"));

        grant(b, "s", SHOP);
        pass(3_000);

        assertThat(List.of(a, b, s)).allMatch(it -> members(it).scope(s.id).equals(SHOP));
    }

    @Test
    void scopeSurvivesTheTransferOfAState() {
        var s = shop();
        cluster.wipe("d", 9);
        List.of("a", "b", "c").forEach(hub -> cluster.introduce("d", hub));
        pass(7_000);

        assertThat(members(cluster.machine("d")).scope(s.id)).isEqualTo(SHOP);
    }

    @Test
    void grantFromTheSettingsIsStoredAtTheJoinAndEndsWithALeave() {
        requireGrants("s write s:* read p:* channel s:*");
        var s = links.add("s", "", "a");
        assertThat(stored("s")).contains(SHOP);

        assertThat(ask(s, 8_000, id -> new Input.Leave(id, cluster.now.plusSeconds(60))))
                .isInstanceOf(Response.Left.class);
        var again = links.add("s", "", "a");
        pass(3_000);

        assertThat(stored("s")).isEmpty();
        assertThat(members(a).contains(again.id)).isFalse();
    }

    @Test
    void expulsionRemovesTheGrant() {
        shop();
        ask(a, 1_000, id -> new Input.Expel(id, "s", false));

        assertThat(stored("s")).isEmpty();
    }

    @Test
    void edgeThatIsOlderThanGrantsReturnsWithAllData() {
        requireGrants("");
        goOffline(x);
        a.forget("x");
        pass(5_000);
        var successor = links.add("x", "", "a");

        assertThat(members(a).remains(successor.id)).isTrue();
        assertThat(members(a).scope(successor.id)).isEqualTo(EdgeScope.ALL);
    }

    @Test
    void edgeWithAnotherGrantHandsInItsWritesAndStartsOver() {
        goOffline(x);
        assign(x, "outside the new scope", "kept");
        grant(a, "x", SHOP);
        links.connect("x", "a");
        pass(10_000);

        assertThat(x.startOver).isTrue();
        assertThat(b.value(key("outside the new scope"))).hasToString("kept");
        assertThat(members(b).isForgotten(x.id)).isTrue();
        var successor = links.add("x", "", "a");
        pass(5_000);
        assertThat(members(b).scope(successor.id)).isEqualTo(SHOP);
        assertThat(successor.startOver).isFalse();
    }

    @Test
    void replicaWithTwoScopesHasNone() {
        var edge = new ReplicaId("e", 1);
        var joined = Membership.NONE.founded(1, a.id).joined(edge, a.id);
        var one = joined.withRole(edge, Role.edge("").with(SHOP));
        var other = joined.withRole(edge, Role.edge(""));

        assertThat(one.merge(other).scope(edge)).isEqualTo(EdgeScope.NONE);
        assertThat(other.merge(one)).isEqualTo(one.merge(other));
    }

    @Test
    void onlyHubsGrant() {
        assertThat(grant(x, "x", SHOP))
                .isEqualTo(new Response.Refused(ReservedBuckets.ONLY_AT_HUBS));
    }

    @Test
    void edgeRefusesWritesOutsideItsScope() {
        var s = shop();

        assertThat(assign(s, "s:1", "own")).isInstanceOf(Response.Updated.class);
        for (var name : List.of("p:1", "t:1")) {
            assertThat(assign(s, name, "no"))
                    .isInstanceOf(Response.Refused.class)
                    .asString()
                    .contains("'" + name + "'", "write s:*, read p:*");
        }
        pass(500);
        assertThat(b.value(key("s:1"))).hasToString("own");
    }

    @Test
    void hubAppliesNothingOutsideTheScope() {
        var s = shop();
        var limit = new Limit(new Location(Bytes.of("0"), Bytes.of("p:limit")), 5, 1_000);
        var signing = new GrowOnlySet.Operation.Add(List.of(Bytes.of("key")));
        var news = new Announcement(Bytes.of("news"), Bytes.EMPTY);
        var all =
                List.of(
                        change(key("t:1")),
                        change(key("p:1")),
                        change(
                                new Key<>(
                                        Bytes.of("1"),
                                        Bytes.of("s:1"),
                                        LastWriterWinsRegister.TYPE)),
                        change(
                                new Limit.Window(limit, 0)
                                        .location()
                                        .object(LastWriterWinsRegister.TYPE)),
                        new Transaction.Changes(
                                List.of(
                                        new Effect<>(
                                                0,
                                                ReservedBuckets.SIGNING_KEYS.object(
                                                        GrowOnlySet.TYPE),
                                                signing))),
                        new Transaction.Changes(List.of(), Optional.empty(), List.of(news)),
                        new Transaction.Reissued(
                                x.id, 99, s.view.time(), List.of(), Optional.empty()),
                        Grants.granting("s", EdgeScope.ALL),
                        Grants.removal("x"));
        var before = a.view.clock();
        for (var transaction : all) {
            EdgeGateTest.hand(s, a, EdgeGateTest.frames(s, transaction));

            assertThat(a.view.clock()).as("%s", transaction).isEqualTo(before);
            assertThat(status(a).faults().held()).extracting(Faults.Held::update).hasSize(1);
        }
        assertThat(a.notes)
                .filteredOn(note -> note.startsWith("refusing the update"))
                .singleElement()
                .asString()
                .contains("changes 't:1' in '0', outside its scope (write s:*", "minidote expel s");
    }

    @Test
    void edgeReportsForNoForeignMember() {
        var s = shop();
        goOffline(x);
        assign(a, "t:1", "x lacks this");
        var clock = a.view.clock();
        var forged = new TreeMap<ReplicaId, Stability.Report>();
        for (var member : List.of(x.id, s.id)) {
            forged.put(member, new Stability.Report(clock, clock, a.view.time()));
        }
        var message = new PeerMessage.Relayed(forged);
        a.step(new Input.Received(new Envelope(s.id, members(a).cluster(), message)));
        pass(3_000);

        assertThat(status(a).stable().covers(clock)).isFalse();
    }

    @Test
    void onlyAnEdgeWithAllDataTellsAForgottenHubOfItsRemoval() {
        var s = shop();
        List.of("a", "b").forEach(hub -> cluster.cut(hub, "c"));
        pass(12_000);
        a.forgetByForce("c");
        pass(3_000);
        var question = new PeerMessage.Accepts(Upgrade.LEVEL, 1 << 20);
        for (var edge : List.of(s, x)) {
            assertThat(members(edge).isForgotten(c.id)).isTrue();
            edge.wanted.clear();

            edge.step(new Input.Received(new Envelope(c.id, members(a).cluster(), question)));

            assertThat(edge.wanted.toString().contains("Removal[")).isEqualTo(edge == x);
        }
    }

    @Test
    void hubAnswersNoMessageOfHubsFromAnEdge() {
        var pause = new PeerMessage.AskToPause(1);
        for (var sender : List.of(shop(), x, b)) {
            a.wanted.clear();

            a.step(new Input.Received(new Envelope(sender.id, members(a).cluster(), pause)));

            assertThat(a.wanted.toString().contains("MayPause")).isEqualTo(sender == b);
        }
    }

    /// Each byte of a message with an own write takes the values that lead to a foreign key or
    /// bucket, and some others. The sender's name stays, because the link checks it.
    @Test
    void mutatedMessagesChangeNoForeignKey() {
        var s = shop();
        var foreign = List.of("p:1", "t:1");
        foreign.forEach(name -> assign(a, name, "kept"));
        pass(500);
        var tried = 0;
        // The clocks come last: after a false one, the hub may take no further frame.
        for (var at = nextWrite(s).length - 1; at >= 0; at--) {
            for (var value : new byte[] {'p', 't', '1', 0, 1, 2, 3, 6, -1}) {
                var bytes = nextWrite(s);
                bytes[at % bytes.length] = value;
                if (PeerCodec.read(Bytes.owning(bytes)) instanceof Decoded.Value<Envelope>(var read)
                        && read.from().name().equals("s")) {
                    a.step(new Input.Received(read));
                    tried++;
                    assertThat(foreign).allMatch(it -> a.value(key(it)).toString().equals("kept"));
                    assertThat(a.view.objects().buckets()).doesNotContain(Bytes.of("1"));
                }
            }
        }
        assertThat(tried).isGreaterThan(200);
        assertThat(a.view.read(key("s:1")).exists()).as("some messages are taken").isTrue();
        assertThat(a.notes).anyMatch(note -> note.contains("outside its scope"));
    }

    /// A message with the frame of an edge that the hub a would take next.
    private byte[] nextWrite(Machine edge) {
        a.step(new Input.Capture());
        var head = a.saved.heads().getOrDefault(edge.id, Head.START);
        var first = new Dot(edge.id, head.counter() + 1);
        var after = a.view.clock();
        var time = a.view.time().max(head.time()).next();
        var frame =
                FrameCodec.write(
                        new Tagged<>(first, 1, after, after, time, change(key("s:1"))), head);
        var updates = new PeerMessage.Updates(edge.id, List.of(frame), false);
        return PeerCodec.write(new Envelope(edge.id, members(a).cluster(), updates)).toArray();
    }
}
