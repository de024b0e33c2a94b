package io.minidote.link.tcp;

import static io.minidote.link.LinkContract.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Role;
import io.minidote.link.Certificates;
import io.minidote.link.LineOptions;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Recorder;
import io.minidote.link.TlsFiles;
import io.minidote.link.tcp.LinkFrame.Way;
import io.minidote.link.tls.Credentials;
import io.minidote.programs.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A certificate binds the name, the role and the site of an edge.
@Tag("slow")
class EdgeTlsTest {

    private static final Role SHOP = Role.edge("shop");

    @TempDir private static Path folder;

    private static Certificates cluster;
    private static TlsFiles ofHub;
    private static TlsFiles ofEdge;

    private final PeerAddress hub = new PeerAddress("a", "127.0.0.1", Ports.free());
    private final PeerAddress edge = new PeerAddress("e", "127.0.0.1", Ports.free());
    private final List<Link> links = new ArrayList<>();

    @BeforeAll
    static void certify() throws Exception {
        cluster = Certificates.in(folder, "cluster");
        ofHub = issue("hub", "a", "-0d");
        ofEdge = issue("edge", "e:edge:shop", "-0d");
    }

    private static TlsFiles issue(String file, String node, String beginning) throws Exception {
        var name = "san=uri:urn:minidote:node:" + node;
        return cluster.issue(file, "EC", List.of("-ext", name, "-startdate", beginning));
    }

    @AfterEach
    void closeAll() {
        links.forEach(Link::close);
    }

    @Test
    void anEdgeWithItsCertificateExchangesMessages() throws Exception {
        var atHub = new Recorder();
        var atEdge = new Recorder();
        var a = start(LinkOptions.of(hub, List.of()).secured(ofHub), atHub);
        var e = start(LinkOptions.of(edge, SHOP, List.of(hub)).secured(ofEdge), atEdge);
        within(() -> assertThat(atHub.hints()).containsExactly("+e"));
        within(() -> assertThat(atEdge.hints()).containsExactly("+a"));

        e.send("a", Bytes.of("sale"));
        a.send("e", Bytes.of("price"));

        within(() -> assertThat(atHub.received()).containsExactly(Bytes.of("sale")));
        within(() -> assertThat(atEdge.received()).containsExactly(Bytes.of("price")));
        assertThat(a.unnamedCertificates()).isEmpty();
    }

    /// Each authority of `minidote-certificates` has the same name.
    @Test
    void anEdgeThatHasMissedANewAuthorityNamesItsFile() throws Exception {
        var renewed = Certificates.in(folder.resolve("new"), "cluster");
        var ofNewHub = renewed.issue("hub", "EC", List.of("-ext", "san=uri:urn:minidote:node:a"));
        start(LinkOptions.of(hub, List.of()).secured(ofNewHub), new Recorder());
        var e = start(LinkOptions.of(edge, SHOP, List.of(hub)).secured(ofEdge), new Recorder());

        within(() ->
                assertThat(e.status().refusals().values())
                        .singleElement()
                        .asString()
                        .contains("lacks the new ca.pem"));
    }

    @Test
    void aHelloThatContradictsTheCertificateIsRefused() throws Exception {
        var a = start(LinkOptions.of(hub, List.of()).secured(ofHub), new Recorder());

        for (var role : List.of(Role.HUB, Role.edge(""), Role.edge("ship"))) {
            try (var call = call(ofEdge)) {
                assertThat(call.refusal(1, role, Way.OUT))
                        .isEqualTo(
                                "e says that it is %s, but shows the certificate of an edge at the site shop",
                                role);
            }
        }
        assertThat(a.status().peers()).isEmpty();
    }

    @Test
    void anEdgeDoesNotStartWithTheCertificateOfAnotherRole() {
        var options = LinkOptions.of(edge, Role.edge(""), List.of(hub)).secured(ofEdge);

        assertThatThrownBy(() -> start(options, new Recorder()))
                .hasMessageEndingWith(
                        "it is for an edge at the site shop, but node.role and node.site make this node an edge");
    }

    @Test
    void theWayBackMustShowTheSameCertificate() throws Exception {
        start(LinkOptions.of(hub, List.of()).secured(ofHub), new Recorder());
        var another = issue("another", "e:edge:shop", "-0d");

        try (var out = call(ofEdge);
                var foreign = call(another);
                var back = call(ofEdge)) {
            assertThat(out.hello(1, SHOP, Way.OUT)).isInstanceOf(LinkFrame.Welcome.class);
            assertThat(foreign.refusal(1, SHOP, Way.BACK)).contains("same process and certificate");
            assertThat(back.hello(1, SHOP, Way.BACK)).isInstanceOf(LinkFrame.Welcome.class);
        }
    }

    /// For a clock that is behind, all new certificates begin in the future.
    @Test
    void anEdgeStartsWithAnyDateAndAcceptsACertificateUntilItsEnd() throws Exception {
        var future = issue("future", "a:edge", "+30d");
        var ended = issue("ended", "a:edge", "-200d");

        shakeHands(future, ofEdge);
        assertThatThrownBy(() -> shakeHands(ended, ofEdge)).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> shakeHands(future, ofHub)).isInstanceOf(SSLException.class);
    }

    /// Only TCP is closed, because the close of a TLS socket may wait for the other side.
    private static void shakeHands(TlsFiles server, TlsFiles client) throws Exception {
        var loopback = InetAddress.getLoopbackAddress();
        var servers = Credentials.read(server).context().getSocketFactory();
        var clients = Credentials.read(client).context().getSocketFactory();
        try (var listening = new ServerSocket(0, 1, loopback);
                var near = new Socket(loopback, listening.getLocalPort());
                var far = listening.accept()) {
            var called = (SSLSocket) servers.createSocket(far, null, false);
            var calling = (SSLSocket) clients.createSocket(near, null, near.getPort(), false);
            Thread.ofVirtual().start(called::getSession);
            calling.startHandshake();
        }
    }

    private HandMadeCall call(TlsFiles files) throws Exception {
        var sockets = Credentials.read(files).context().getSocketFactory();
        return new HandMadeCall(sockets.createSocket(hub.host(), hub.port()));
    }

    private Link start(LinkOptions options, Recorder told) throws Exception {
        var link = new JGroupsLink(options, LineOptions.USUAL);
        links.add(link);
        link.start(told);
        return link;
    }
}
