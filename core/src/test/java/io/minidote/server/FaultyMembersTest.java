package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.codec.FrameCodec;
import io.minidote.codec.PeerCodec;
import io.minidote.membership.Bans;
import io.minidote.membership.RunHistory;
import io.minidote.replica.Faults;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.transaction.Transaction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Three members, of which c is faulty.
class FaultyMembersTest extends RemovalScenario {

    private final Cluster cluster = Cluster.running("a", "b", "c");
    private final Machine a = cluster.machine("a");
    private final Machine b = cluster.machine("b");
    private final Machine c = cluster.machine("c");

    private static Faults faults(Machine machine) {
        return status(machine).faults();
    }

    private static Response expel(Machine at, String name) {
        return at.ask(id -> new Input.Expel(id, name, false));
    }

    /// Changes the bytes of the frames that c sends to some members.
    private void tamper(String receivers, UnaryOperator<String> change) {
        UnaryOperator<List<Frame>> changed =
                frames -> frames.stream().map(frame -> changed(frame, change)).toList();
        cluster.fate =
                message -> {
                    if (!message.from().equals("c") || !receivers.contains(message.to())) {
                        return List.of(message);
                    }
                    var content =
                            switch (message.content()) {
                                case PeerMessage.Updates(var origin, var frames, var end, _, _) ->
                                        new PeerMessage.Updates(origin, changed.apply(frames), end);
                                case PeerMessage.Brief(var origin, var frames, _) ->
                                        new PeerMessage.Brief(origin, changed.apply(frames));
                                case PeerMessage other -> other;
                            };
                    return List.of(
                            new Cluster.Message("c", message.to(), PeerCodec.write(ofC(content))));
                };
    }

    private static Frame changed(Frame frame, UnaryOperator<String> change) {
        var text = change.apply(new String(frame.bytes().toArray(), StandardCharsets.ISO_8859_1));
        return new Frame(
                frame.first(),
                frame.dots(),
                Bytes.owning(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    private Envelope ofC(PeerMessage message) {
        return new Envelope(C, membership(a).cluster(), message);
    }

    // --- two histories

    @Test
    void twoPayloadsShowAndOutlastSnapshotsAndTransfers() {
        tamper("b", text -> text.replace("milk", "silk"));
        c.update(add("milk"));
        cluster.pass(1_000);
        cluster.pass(1_000);
        var fork = new Faults.Fork(new Dot(C, c.view.clock().get(C)), b.id);
        assertThat(faults(a).forks()).containsExactly(fork);
        assertThat(faults(b).forks()).extracting(Faults.Fork::peer).containsExactly(a.id, C);

        cluster.pruneAll();
        cluster.settle();
        assertThat(faults(a).forks()).containsExactly(fork);

        cluster.cut("a", "b");
        cluster.wipe("a", 9);
        cluster.settle();
        cluster.heal("a", "b");
        cluster.settle();
        assertThat(faults(cluster.machine("a")).forks())
                .extracting(Faults.Fork::peer)
                .containsExactly(b.id);

        cluster.wipe("b", 10);
        cluster.settle();
        cluster.machines.values().forEach(each -> assertThat(faults(each).forks()).isEmpty());
    }

    @Test
    void anUpdateThatARelayHasChangedShows() {
        cluster.cut("a", "b");
        tamper("b", text -> text.replace("milk", "silk"));
        a.update(add("milk"));
        cluster.settle();
        assertThat(faults(b).forks())
                .extracting(fork -> fork.upTo().replica())
                .containsExactly(a.id);
    }

    // --- bad updates

    @Test
    void anUpdateThatThrowsHoldsItsOriginUntilThatIsExpelled() {
        a.step(new Input.Poison(SET.key()));
        b.step(new Input.Poison(SET.key()));
        assertHeldUntilExpelled("can't be applied");
    }

    @Test
    void soDoesOneThatCannotBeDecoded() {
        tamper("ab", text -> text.replace("milk", ""));
        assertHeldUntilExpelled("can't be decoded");
    }

    private void assertHeldUntilExpelled(String why) {
        var bad = new Dot(C, c.view.clock().get(C) + 1);
        c.update(increment(100), add("milk"));
        c.update(increment(10));
        cluster.settle();
        c.prune();
        a.update(increment(1));
        cluster.settle();
        assertThat(b.value(COUNTER)).isEqualTo(1L);
        assertThat(faults(b).held()).extracting(Faults.Held::update).containsExactly(bad);
        assertThat(faults(b).held().getFirst().why()).startsWith(why);
        assertThat(expel(a, "c")).isEqualTo(new Response.Forgotten(C));
        assertGoesOnWithout(cluster, C);
        assertThat(faults(b).held()).isEmpty();
        assertThat(b.value(COUNTER)).isEqualTo(1L);
    }

    @Test
    void dependentsWaitUntilARestartAppliesTheUpdate() {
        b.step(new Input.Poison(SET.key()));
        c.update(add("milk"));
        cluster.settle();
        a.update(increment(1));
        b.update(increment(10));
        cluster.settle();
        assertThat(b.value(COUNTER)).isEqualTo(10L);
        assertThat(a.value(COUNTER)).isEqualTo(11L);
        b.restart();
        cluster.settle();
        assertThat(b.view.clock()).isEqualTo(a.view.clock());
        assertThat(faults(b).held()).isEmpty();
    }

    // --- false reports

    private void assertContradicted(PeerMessage lie, int times) {
        for (var i = 0; i < times; i++) {
            b.step(new Input.Received(ofC(lie)));
            cluster.pass(500);
        }
        cluster.settle();
        assertThat(b.startOver).isFalse();
        assertThat(b.update(increment(1))).isInstanceOf(Response.Updated.class);
        assertThat(faults(b).disputes()).extracting(Faults.Dispute::peer).containsExactly(C);
        assertThat(faults(b).disputes().getFirst().contradictedBy()).containsExactly(a.id);
    }

    @Test
    void aFalseForgettingIsContradictedAlsoRightAfterAStart() {
        var lie = new PeerMessage.YouAreForgotten(b.id, new TreeSet<>(List.of(C)));
        b.restart();
        assertContradicted(lie, 1);
        assertContradicted(lie, 20);
    }

    @Test
    void falseRunsAreContradicted() {
        b.restart();
        b.step(new Input.CheckIdentity(Duration.ofSeconds(3)));
        cluster.settle();
        b.update(increment(1));
        cluster.settle();
        b.step(new Input.Disconnected("c"));
        assertContradicted(
                new PeerMessage.RunsKnown(
                        b.id, 1, new RunHistory(List.of(new RunHistory.Run(7, 0))).text()),
                20);
    }

    @Test
    void aRemovalThatOnlyItsVictimGetsIsContradicted() {
        c.step(new Input.Capture());
        var head = c.saved.heads().getOrDefault(C, Head.START);
        var clock = c.view.clock();
        for (var removal :
                List.<Transaction>of(
                        new Transaction.Forgotten(b.id),
                        new Transaction.Retired(b.id, 99),
                        new Transaction.Retired(a.id, 0))) {
            var tagged =
                    new Tagged<>(
                            new Dot(C, head.counter() + 1),
                            1,
                            clock,
                            clock,
                            c.view.time(),
                            removal);
            assertContradicted(
                    new PeerMessage.Updates(C, List.of(FrameCodec.write(tagged, head)), false), 10);
        }
    }

    // --- expulsions

    @Test
    void anExpelledNameStaysOutUntilTheSettingsAdmitIt() {
        c.update(increment(1));
        cluster.settle();
        expel(a, "c");
        c.update(increment(10));
        assertGoesOnWithout(cluster, C);
        assertThat(c.startOver).isFalse();
        a.prune();
        b.restart();
        cluster.wipe("c", 9);
        cluster.settle();
        assertThat(membership(b).members()).containsExactly(a.id, b.id);
        assertThat(faults(b).banned()).containsExactly("c");

        List.of(a, b).forEach(each -> each.step(new Input.Ban(new Bans(List.of(), List.of("c")))));
        cluster.settle();
        assertThat(cluster.machine("c").value(COUNTER)).isEqualTo(1L);
        assertThat(refusal(expel(a, "c"))).contains("peer.admitted");
    }

    @Test
    void aSuccessorThatJoinedBeforeTheBanArrivedIsForgotten() {
        cluster.isolate("a");
        expel(a, "c");
        cluster.wipe("c", 9);
        cluster.settle();
        var successor = cluster.machine("c").id;
        assertThat(membership(b).remaining()).contains(successor);
        cluster.heal("a");
        assertGoesOnWithout(cluster, C, successor);
    }

    @Test
    void aMemberThatTheSettingsBanCannotExpelOthers() {
        List.of(a, b).forEach(each -> each.step(new Input.Ban(new Bans(List.of("c"), List.of()))));
        assertThat(expel(c, "a")).isInstanceOf(Response.Forgotten.class);
        cluster.settle();
        assertThat(membership(b).remaining()).hasSize(3);
        expel(b, "c");
        assertGoesOnWithout(cluster, C);
    }

    @Test
    void anExpulsionNeedsAnotherMemberAndAMajority() {
        assertThat(refusal(expel(a, "a"))).contains("ask another member");
        assertThat(refusal(expel(a, "d"))).contains("'d' is no present or former member");
        cluster.cutOff("a");
        assertThat(refusal(expel(a, "c"))).contains("--force");
        assertThat(a.ask(id -> new Input.Expel(id, "c", true)))
                .isEqualTo(new Response.Forgotten(C));
    }
}
