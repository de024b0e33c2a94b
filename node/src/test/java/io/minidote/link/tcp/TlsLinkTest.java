package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.link.Certificates;
import io.minidote.link.LineOptions;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Recorder;
import io.minidote.link.TlsFiles;
import io.minidote.link.tls.Credentials;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The contract of a link also holds under TLS, also towards hostile peers with a certificate; and
/// a caller without one gets no further than a handshake.
@Tag("slow")
public class TlsLinkTest extends JGroupsLinkTest {

    @TempDir private static Path folder;

    private static Certificates cluster;
    private static TlsFiles ours;
    private static TlsFiles foreign;

    @BeforeAll
    static void certify() throws Exception {
        cluster = Certificates.in(folder, "cluster");
        ours = cluster.issue("node");
        foreign = Certificates.in(folder, "elsewhere").issue("node");
    }

    @Override
    LinkOptions secured(LinkOptions options) {
        return options.tls().isPresent() ? options : options.secured(ours);
    }

    @Override
    Socket call(String host, int port) throws Exception {
        var sockets = Credentials.read(ours).context().getSocketFactory();
        var socket = (SSLSocket) sockets.createSocket(host, port);
        socket.startHandshake();
        return socket;
    }

    @Override
    ServerSocket listen(PeerAddress at) throws Exception {
        var sockets = Credentials.read(ours).context().getServerSocketFactory();
        var listening =
                (SSLServerSocket)
                        sockets.createServerSocket(at.port(), 50, InetAddress.getByName(at.host()));
        listening.setNeedClientAuth(true);
        return listening;
    }

    @Test
    void aCertificateOfAnotherAuthorityIsRefusedAndBothAreToldWhy() throws Exception {
        var atA = new Recorder();
        var a = start("a", atA);
        var atB = new Recorder();
        var b =
                start(
                        options("b", "a").joining(List.of(address("a").place())).secured(foreign),
                        atB);

        within(() ->
                assertThat(b.status().refusals().values())
                        .containsExactly(
                                "its certificate was not signed by any of peer.tls.ca: if the authority is new, one of the two nodes lacks the new ca.pem and node.pem"));
        within(() -> assertThat(a.status().strangers()).isPositive());
        assertThat(atA.hints()).isEmpty();
        assertThat(atB.hints()).isEmpty();
        assertThat(a.status().peers()).isEmpty();
    }

    /// The other side accepts our certificate, and we refuse its.
    @Test
    void aPeerWhoseCertificateIsRefusedIsToldSo() throws Exception {
        var a = start("a", new Recorder());
        var credulous = copy(foreign, "credulous");
        Files.writeString(credulous.ca(), both());
        var b = start(options("b", "a").secured(credulous), new Recorder());

        within(() ->
                assertThat(b.status().refusals().get(address("a").place().toString()))
                        .startsWith("it does not accept our certificate or our TLS"));
        within(() -> assertThat(a.status().strangers()).isPositive());
        assertThat(a.status().peers()).isEmpty();
    }

    @Test
    void aCallerWithoutACertificateIsRefused() throws Exception {
        var atA = new Recorder();
        var a = start("a", atA);
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(cluster.store());
        var nobody = SSLContext.getInstance("TLS");
        nobody.init(null, trust.getTrustManagers(), null);

        try (var socket =
                nobody.getSocketFactory().createSocket(address("a").host(), address("a").port())) {
            socket.getOutputStream().write(framed(hello("b", "a")));
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        } catch (IOException refused) {
            // Also an answer.
        }

        within(() -> assertThat(a.status().strangers()).isEqualTo(1));
        assertThat(a.status().peers()).isEmpty();
    }

    @Test
    void peersSpeakNothingBelowTls13() throws Exception {
        start("a", new Recorder());
        var at = address("a");
        call(at.host(), at.port()).close();
        var sockets = Credentials.read(ours).context().getSocketFactory();
        try (var socket = (SSLSocket) sockets.createSocket(at.host(), at.port())) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            assertThatThrownBy(socket::startHandshake).isInstanceOf(SSLException.class);
        }
    }

    @Test
    void aNodeWithoutTlsIsRefusedByOneThatHasItAndBothKnowWhy() throws Exception {
        var a = start("a", new Recorder());
        var plain = start(new JGroupsLink(options("b", "a"), LineOptions.USUAL), new Recorder());

        within(() ->
                assertThat(plain.status().refusals().values())
                        .containsExactly(
                                "it speaks TLS, and this node does not: peer.tls.* must be set at all nodes or at none"));
        within(() -> assertThat(a.status().strangers()).isPositive());
        assertThat(a.status().peers()).isEmpty();
    }

    @Test
    void aNodeWithTlsIsRefusedByOneThatHasNoneAndBothKnowWhy() throws Exception {
        var plain = start(new JGroupsLink(options("a"), LineOptions.USUAL), new Recorder());
        var b = start("b", new Recorder(), "a");

        within(() ->
                assertThat(b.status().refusals().get(address("a").place().toString()))
                        .startsWith(
                                "it speaks no TLS as we do, though peer.tls.* must be set at all nodes or at none"));
        within(() -> assertThat(plain.status().strangers()).isPositive());
        assertThat(plain.status().peers()).isEmpty();
    }

    /// More of them than may be connected without a hello, in the middle of a handshake, for ever.
    @Test
    void endlessHandshakesDelayNoOther() throws Exception {
        var atA = new Recorder();
        var at = address("a");
        address("b");
        var beginning = new byte[] {0x16, 3, 1, 2, 0, 1, 0, 1, (byte) 0xFC, 3, 3};
        var crowd = new ArrayList<Socket>();
        try {
            var a = start("a", atA, "b");
            for (var i = 0; i < 100; i++) {
                var stranger = new Socket(at.host(), at.port());
                crowd.add(stranger);
                stranger.getOutputStream().write(beginning);
            }
            var b = start("b", new Recorder(), "a");
            for (var message : numbered(1_000)) {
                assertThat(b.send("a", message)).isTrue();
            }

            within(() -> assertThat(atA.received()).isEqualTo(numbered(1_000)));
            within(() -> assertThat(a.status().strangers()).isEqualTo(100));
        } finally {
            for (var stranger : crowd) {
                stranger.close();
            }
        }
    }

    /// The places of a peer and of a node to be found accept every call, and answer none.
    @Test
    void anUnansweredHandshakeEndsAndIsTriedAgain() throws Exception {
        var atA = new Recorder();
        try (var peer = silentAt(address("c"));
                var found = silentAt(address("d"))) {
            var a = start(options("a", "c").joining(List.of(address("d").place())), atA);
            for (var silent : List.of(peer, found)) {
                for (var round = 0; round < 3; round++) {
                    try (var caller = silent.accept()) {
                        caller.setSoTimeout(20_000);
                        assertThat(caller.getInputStream().readAllBytes()).isNotEmpty();
                    }
                }
            }
            var b = start("b", new Recorder(), "a");
            assertThat(b.send("a", Bytes.of("hello"))).isTrue();

            within(() -> assertThat(atA.received("b")).containsExactly(Bytes.of("hello")));
            assertThat(a.status().peers().get("c").connected()).isFalse();
        }
    }

    private static ServerSocket silentAt(PeerAddress at) throws IOException {
        return new ServerSocket(at.port(), 50, InetAddress.getByName(at.host()));
    }

    @Test
    void whatReplacesTheFilesIsUsedFromThenOn() throws Exception {
        var mine = copy(ours, "mine");
        var atA = new Recorder();
        var a = start(options("a").secured(mine), atA);
        var atB = new Recorder();
        start("b", atB, "a");
        within(() -> assertThat(atA.hints()).containsExactly("+b"));
        var theirs = copy(foreign, "theirs");
        Files.writeString(theirs.ca(), both());
        var c = start(options("c", "a").secured(theirs), new Recorder());
        within(() -> assertThat(c.status().refusals()).isNotEmpty());

        Files.writeString(mine.ca(), both());

        within(() -> assertThat(atA.hints()).containsExactly("+b", "+c"));
        assertThat(atB.hints()).contains("+a").doesNotContain("-a");
        assertThat(a.status().peers()).containsOnlyKeys("b", "c");
    }

    /// Both authorities.
    private static String both() throws IOException {
        return Files.readString(ours.ca()) + Files.readString(foreign.ca());
    }

    private static TlsFiles copy(TlsFiles files, String name) throws IOException {
        var into = Files.createDirectories(folder.resolve(name));
        var copies = new ArrayList<Path>();
        for (var each : List.of(files.certificate(), files.key(), files.ca())) {
            var to = into.resolve(each.getFileName());
            copies.add(Files.copy(each, to, StandardCopyOption.REPLACE_EXISTING));
        }
        return new TlsFiles(copies.get(0), copies.get(1), copies.get(2));
    }

    @Test
    void aCertificateWithANameIsValidForThatNodeAlone() throws Exception {
        var ofC = cluster.issue("c", "EC", List.of("-ext", "san=uri:urn:minidote:node:c"));
        assertThatThrownBy(() -> start(options("b", "a").secured(ofC), new Recorder()))
                .hasMessageContaining("it is for the node 'c', but node.name is 'b'");
        var atA = new Recorder();
        var a = start(options("a", "b", "c"), atA);
        var context = Credentials.read(ofC).context();
        try (var socket =
                context.getSocketFactory().createSocket(address("a").host(), address("a").port())) {
            socket.getOutputStream().write(framed(hello("b", "a")));
            within(() -> assertThat(a.status().strangers()).isPositive());
            var in = new DataInputStream(socket.getInputStream());
            assertThat(LinkFrame.decode(in.readNBytes(in.readInt())).toString())
                    .contains("b shows the certificate of the node 'c'");
        }
        var ofB = address("b");
        try (var listening =
                        context.getServerSocketFactory()
                                .createServerSocket(
                                        ofB.port(), 50, InetAddress.getByName(ofB.host()));
                var socket = listening.accept()) {
            socket.getOutputStream()
                    .write(
                            framed(
                                    new LinkFrame.Welcome(
                                            new Introduction(
                                                    Introduction.extended(1), 0, ofB, ""))));
            within(() ->
                    assertThat(a.status().refusals().get(ofB.place().toString()))
                            .contains("b shows the certificate of the node 'c'"));
        }
        var c = start(options("c", "a").secured(ofC), new Recorder());
        within(() -> assertThat(atA.hints()).contains("+c").doesNotContain("+b"));
        assertThat(a.unnamedCertificates()).containsExactly("a");
        assertThat(c.unnamedCertificates()).containsExactly("a");
    }

    @Test
    void aMemberAtAnotherAddressNeedsItsOwnCertificate() throws Exception {
        var ofP = cluster.issue("p", "EC", List.of("-ext", "san=uri:urn:minidote:node:p"));
        var ofQ = cluster.issue("q", "EC", List.of("-ext", "san=uri:urn:minidote:node:q"));
        var before = List.of(address("p"), address("q"));
        var moved = new PeerAddress("q", address("p").place());
        var atP = member(1, "p", "q");
        var p =
                start(
                        knowing(new PeerAddress("p", address("q").place()), before).secured(ofP),
                        atP);
        var sockets = Credentials.read(ofP).context().getServerSocketFactory();
        try (var impostor =
                sockets.createServerSocket(moved.port(), 50, InetAddress.getByName(moved.host()))) {
            impostor.setSoTimeout(20_000);
            within(() -> {
                answerAs(moved, impostor);
                assertThat(p.status().refusals().values())
                        .anyMatch(why -> why.contains("q shows the certificate of the node 'p'"));
            });
        }
        assertThat(atP.learnt()).doesNotContain(moved);

        start(knowing(moved, before).secured(ofQ), member(1, "p", "q"));

        within(() -> assertThat(atP.hints()).containsExactly("+q"));
    }

    /// Answers the next hello as the node `claimed` would.
    private static void answerAs(PeerAddress claimed, ServerSocket listening) {
        try (var socket = listening.accept()) {
            var in = new DataInputStream(socket.getInputStream());
            var frame = LinkFrame.decode(in.readNBytes(in.readInt()));
            var hello = (LinkFrame.Hello) ((Decoded.Value<LinkFrame>) frame).value();
            var why =
                    "%s expected to find %s here, but this is %s"
                            .formatted(hello.from().name(), hello.to(), claimed.name());
            LinkFrame answer =
                    hello.to().equals(claimed.name())
                            ? new LinkFrame.Welcome(
                                    new Introduction(Introduction.extended(1), 1, claimed, ""))
                            : new LinkFrame.Refusal(LinkFrame.VERSION, why);
            socket.getOutputStream().write(framed(answer));
            var _ = in.readAllBytes();
        } catch (IOException _) {
            // The caller has hung up.
        }
    }

    @Test
    void aBanEndsBothConnectionsUntilItIsLifted() throws Exception {
        var atA = new Recorder();
        var atB = new Recorder();
        atB.stand(0, "a", "b");
        var a = start(options("a", "b"), atA);
        var b = start(options("b", "a"), atB);
        within(() -> assertThat(atB.hints()).contains("+a"));
        atA.ban("b");
        within(() -> assertThat(b.isExpelled()).isTrue());
        assertThat(a.status().peers().get("b").connected()).isFalse();
        assertThat(a.isExpelled()).isFalse();
        atA.ban();
        within(() -> assertThat(atB.hints()).endsWith("-a", "+a"));
        within(() -> assertThat(b.isExpelled()).isFalse());
    }
}
