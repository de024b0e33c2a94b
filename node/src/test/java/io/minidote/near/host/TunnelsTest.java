package io.minidote.near.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.near.NearMessage;
import io.minidote.near.NearRole.Route;
import io.minidote.near.Tunnel;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tunnels from `a` to `b`, directly or through `c`.
class TunnelsTest {

    private static final long RUN = 7;

    private record Sent(String from, String to, NearMessage message) {}

    private static final class End implements Tunnel.Listener {
        final Tunnel tunnel;
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        final List<Integer> kinds = new ArrayList<>();
        int rooms;
        int closes;

        End(Tunnel tunnel) {
            this.tunnel = tunnel;
        }

        @Override
        public void received(int kind, Bytes piece) {
            kinds.add(kind);
            bytes.writeBytes(piece.toArray());
        }

        @Override
        public void hasRoom() {
            rooms++;
        }

        @Override
        public void closed() {
            closes++;
        }

        void send(String text) {
            tunnel.send(1, Bytes.of(text));
        }

        String text() {
            return Bytes.copyOf(bytes.toByteArray()).text();
        }
    }

    private final Deque<Sent> underWay = new ArrayDeque<>();

    /// The nodes whose links take no message, and those that no node reaches.
    private final Set<String> full = new HashSet<>();

    private final Set<String> disconnected = new HashSet<>();
    private final List<End> accepted = new ArrayList<>();
    private final Tunnels a = tunnels("a");
    private final Tunnels b = tunnels("b");
    private final Map<String, Tunnels> nodes = Map.of("a", a, "b", b, "c", tunnels("c"));

    private Tunnels tunnels(String self) {
        Function<Tunnel, Tunnel.Listener> door =
                tunnel -> {
                    accepted.add(new End(tunnel));
                    return accepted.getLast();
                };
        return new Tunnels(
                self,
                (peer, message) ->
                        !full.contains(self) && underWay.add(new Sent(self, peer, message)),
                peer -> !disconnected.contains(peer),
                run -> Optional.of(door).filter(_ -> run == RUN));
    }

    private void deliver() {
        while (!underWay.isEmpty()) {
            var sent = underWay.remove();
            var to = nodes.get(sent.to());
            if (sent.message() instanceof NearMessage.Forwarded forwarded) {
                to.received(sent.from(), forwarded);
            } else {
                to.received(sent.from(), sent.from(), (NearMessage.OfTunnel) sent.message());
            }
        }
    }

    /// Opens a tunnel, whose other end has then got `1`.
    private End open(String via) {
        var home = a.open(new Route("b", via, RUN), End::new);
        home.send("1");
        deliver();
        return home;
    }

    private End host() {
        return accepted.getLast();
    }

    private void assertNoTunnels() {
        assertThat(nodes.values()).allMatch(node -> node.size() == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void piecesKeepTheirOrderAndKindInBothDirections(String via) {
        var home = open(via);
        home.tunnel.send(2, Bytes.EMPTY);
        home.send("2");
        host().send("reply");
        deliver();

        assertThat(host().text()).isEqualTo("12");
        assertThat(host().kinds).containsExactly(1, 2, 1);
        assertThat(home.text()).isEqualTo("reply");
        assertThat(a.over(via)).hasSize(1);
        assertThat(b.forwarded()).hasSize(via.equals("c") ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void aSenderWaitsUntilItsWindowIsConsumed(String via) {
        var home = open(via);
        var large = new byte[3 * OpenTunnel.WINDOW + 5];
        new Random(1).nextBytes(large);
        home.tunnel.send(1, Bytes.copyOf(large));
        home.tunnel.finish();
        deliver();
        assertThat(host().bytes.size())
                .isBetween(OpenTunnel.WINDOW - OpenTunnel.PIECE, OpenTunnel.WINDOW);
        assertThat(home.tunnel.hasRoom()).isFalse();

        for (var consumed = 0; host().closes == 0; ) {
            var arrived = host().bytes.size() - consumed;
            assertThat(arrived).isBetween(1, OpenTunnel.WINDOW);
            host().tunnel.consumed(arrived);
            consumed += arrived;
            deliver();
        }

        assertThat(host().bytes.toByteArray()).hasSize(1 + large.length).endsWith(large);
        assertThat(home.rooms).isOne();
        assertNoTunnels();
    }

    @Test
    void aFullWindowDelaysNoOtherTunnel() {
        open("b").tunnel.send(1, Bytes.copyOf(new byte[2 * OpenTunnel.WINDOW]));
        open("b");
        assertThat(host().text()).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void aLostPieceClosesBothEnds(String via) {
        var home = open(via);
        home.send("2");
        underWay.clear();
        home.send("3");
        home.send("4");
        deliver();

        assertThat(host().text()).isEqualTo("1");
        assertThat(List.of(home.closes, host().closes)).containsOnly(1);
        assertNoTunnels();
    }

    @Test
    void aLostLastPieceIsNoticedWhenTheTunnelIsIdle() {
        var home = open("b");
        home.send("2");
        underWay.clear();
        a.all().forEach(OpenTunnel::checkIfIdle);
        assertThat(underWay).isEmpty();

        a.all().forEach(OpenTunnel::checkIfIdle);
        deliver();
        assertThat(home.closes).isOne();
    }

    @Test
    void aRepeatedPieceIsNotDeliveredTwice() {
        open("b").send("2");
        underWay.add(underWay.element());
        deliver();
        assertThat(host().text()).isEqualTo("12");
    }

    @Test
    void aCheckFindsThatTheOtherEndIsGone() {
        var home = open("b");
        a.all().forEach(OpenTunnel::check);
        deliver();
        assertThat(host().kinds).containsExactly(1);

        host().tunnel.close();
        underWay.clear();
        a.all().forEach(OpenTunnel::check);
        deliver();
        assertThat(home.closes).isOne();
    }

    @Test
    void aFullQueueOfTheLinkLosesNothing() {
        full.add("a");
        var home = open("b");
        home.send("2");
        assertThat(accepted).isEmpty();
        assertThat(home.tunnel.hasRoom()).isFalse();

        full.clear();
        a.all().forEach(OpenTunnel::flush);
        deliver();
        assertThat(host().text()).isEqualTo("12");
        assertThat(home.rooms).isOne();
    }

    @Test
    void aCloseDropsOnlyTheQueuedBytes() {
        var home = open("b");
        home.send("2");
        full.add("a");
        home.send("3");
        full.clear();
        home.tunnel.close();
        home.send("4");
        deliver();

        assertThat(host().text()).isEqualTo("12");
        assertThat(List.of(home.closes, host().closes)).containsExactly(0, 1);
        assertNoTunnels();
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void aTunnelForAnEarlierRunIsRefused(String via) {
        var home = a.open(new Route("b", via, RUN - 1), End::new);
        home.send("1");
        deliver();

        assertThat(accepted).isEmpty();
        assertThat(home.closes).isOne();
        assertNoTunnels();
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void aTunnelToADisconnectedMemberCloses(String via) {
        disconnected.add("b");
        assertThat(open(via).closes).isOne();
        assertThat(accepted).isEmpty();
        assertNoTunnels();
    }

    @Test
    void aForwardingMemberAnswersForALostOne() {
        var home = open("c");
        disconnected.add("b");
        a.forwarded().forEach(OpenTunnel::check);
        deliver();
        assertThat(home.closes).isOne();
    }

    @Test
    void anotherMemberCannotUseATunnel() {
        open("b");
        var id = b.all().findAny().orElseThrow().id;
        b.received("c", "c", new NearMessage.Piece(id, 1, 0, 1, Bytes.of("2")));
        b.received("c", "c", new NearMessage.Close(id));

        assertThat(host().text()).isEqualTo("1");
        assertThat(host().closes).isZero();
    }
}
