package io.minidote.link.tcp;

import static io.minidote.link.LinkContract.numbered;
import static io.minidote.link.LinkContract.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.broadcast.Role;
import io.minidote.link.LineOptions;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Recorder;
import io.minidote.link.tcp.LinkFrame.Way;
import io.minidote.link.tcp.PeerPassword.Challenges;
import io.minidote.link.tcp.PeerPassword.Side;
import io.minidote.programs.Ports;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Links whose peers prove a password, and their exception for release 0.8.
@Tag("slow")
class PasswordLinkTest {

    private static final String PASSWORD = "s3cret";
    private static final int PROCESS = 7;

    private final PeerAddress a = new PeerAddress("a", "127.0.0.1", Ports.free());
    private final PeerAddress e = new PeerAddress("e", "127.0.0.1", Ports.free());
    private final Introduction ofE = new Introduction(Introduction.extended(PROCESS), 0, e, "");
    private final Recorder atA = new Recorder();
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (var each : open) {
            each.close();
        }
    }

    private Link start(LinkOptions options, Recorder told) throws IOException {
        var link = new JGroupsLink(options, LineOptions.USUAL, Optional.of(() -> PASSWORD));
        open.add(link);
        link.start(told);
        return link;
    }

    private HandMadeCall on(Socket socket) {
        open.add(socket);
        return new HandMadeCall(socket);
    }

    private HandMadeCall callA() throws IOException {
        return on(new Socket(a.host(), a.port()));
    }

    private ServerSocket listenAsE() throws IOException {
        var server = new ServerSocket(e.port(), 5, InetAddress.getByName(e.host()));
        open.add(server);
        server.setSoTimeout(20_000);
        return server;
    }

    @Test
    void anEdgeProvesThePasswordOnBothConnections() throws IOException {
        atA.upgrade();
        var hub = start(LinkOptions.of(a, List.of()), atA);
        var atE = new Recorder();
        var edge = start(LinkOptions.of(e, Role.edge(""), List.of(a)), atE);
        within(() -> assertThat(atE.hints()).contains("+a"));
        within(() -> assertThat(atA.hints()).contains("+e"));

        var message = numbered(1).getFirst();
        edge.send("a", message);
        hub.send("e", message);

        within(() -> assertThat(atA.received()).containsExactly(message));
        within(() -> assertThat(atE.received()).containsExactly(message));
    }

    @Test
    void aProofIsValidForOneConnectionAndOneHello() throws IOException {
        atA.upgrade();
        start(LinkOptions.of(a, List.of()), atA);
        var password = new PeerPassword(() -> PASSWORD);
        var own = new LinkFrame.Challenge(PeerPassword.challenge());
        var hello = new LinkFrame.Hello(ofE, "a");
        var calls = List.of(callA(), callA(), callA());
        var proofs = new ArrayList<LinkFrame.Proof>();
        for (var call : calls) {
            call.write(own);
            var posed = ((LinkFrame.Challenge) call.read()).random();
            proofs.add(password.proof(Side.CALLER, new Challenges(own.random(), posed), hello));
        }

        calls.get(0).write(proofs.get(2));
        calls.get(0).write(hello);
        assertThat(calls.get(0).read()).isInstanceOf(LinkFrame.Refusal.class);
        calls.get(1).write(proofs.get(1));
        calls.get(1).write(new LinkFrame.Hello(ofE, ""));
        assertThat(calls.get(1).read()).isInstanceOf(LinkFrame.Refusal.class);
        calls.get(2).write(proofs.get(2));
        calls.get(2).write(hello);
        assertThat(calls.get(2).read()).isInstanceOf(LinkFrame.Proof.class);
        assertThat(calls.get(2).read()).isInstanceOf(LinkFrame.Welcome.class);
    }

    @Test
    void aCalledNodeMustProveThePasswordToo() throws IOException {
        var server = listenAsE();
        atA.upgrade();
        var link = start(LinkOptions.of(a, List.of(e)), atA);

        var call = on(server.accept());
        call.write(call.read());
        var proof = call.read();
        assertThat(call.read()).isInstanceOf(LinkFrame.Hello.class);
        call.write(proof);
        call.write(new LinkFrame.Welcome(ofE));

        within(() -> assertThat(link.status().toString()).contains("another password"));
    }

    @Test
    void aMemberNeedsNoProofUntilTheClusterIsUpgraded() throws IOException {
        atA.stand(1, "a");
        start(LinkOptions.of(a, List.of()), atA);
        assertThat(callA().refusal(PROCESS, Role.HUB, Way.DIRECT)).contains("prove its password");

        atA.stand(1, "a", "e");
        var member = callA();
        member.write(new LinkFrame.Hello(ofE, "a"));
        assertThat(member.read()).isInstanceOf(LinkFrame.Welcome.class);

        atA.upgrade();
        assertThat(callA().refusal(PROCESS, Role.HUB, Way.DIRECT)).contains("prove its password");
        assertThatThrownBy(member::read).isInstanceOf(EOFException.class);
    }

    @Test
    void anEmptyNodeAdmitsOnlyTheEarlierProcessThatItHasCalled() throws IOException {
        var server = listenAsE();
        start(LinkOptions.of(a, List.of(e)), atA);
        assertThat(callA().refusal(PROCESS, Role.HUB, Way.DIRECT)).contains("prove its password");

        var probe = on(server.accept());
        assertThat(probe.read()).isInstanceOf(LinkFrame.Challenge.class);
        probe.write(
                new LinkFrame.Refusal(3, "it speaks version 5 of the peer protocol, e version 3"));
        var call = on(server.accept());
        assertThat(call.read()).isInstanceOf(LinkFrame.Hello.class);
        call.write(new LinkFrame.Welcome(ofE));
        var _ = call.read();

        assertThat(callA().refusal(PROCESS + 1, Role.HUB, Way.DIRECT))
                .contains("prove its password");
        var back = callA();
        back.write(new LinkFrame.Hello(ofE, "a"));
        assertThat(back.read()).isInstanceOf(LinkFrame.Welcome.class);
    }
}
