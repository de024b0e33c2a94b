package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import io.minidote.link.Recorder;
import io.minidote.link.Standing;
import io.minidote.programs.Ports;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class JGroupsLinkTest extends DiscoveryContract {

    /// Connects as one of us would, to speak by hand.
    Socket call(String host, int port) throws Exception {
        return new Socket(host, port);
    }

    /// Listens as one of us would, to answer by hand.
    ServerSocket listen(PeerAddress at) throws Exception {
        return new ServerSocket(at.port(), 50, InetAddress.getByName(at.host()));
    }

    @Test
    void garbageIsTurnedAwayWhileOthersTalk() throws Exception {
        var atB = new Recorder();
        address("b");
        var a = start("a", new Recorder(), "b");
        var b = start("b", atB, "a");
        within(() -> assertThat(atB.hints()).containsExactly("+a"));
        var noise = new byte[100_000];
        new Random(7).nextBytes(noise);
        noise[0] = 0;
        noise[1] = 0;
        noise[2] = 0;
        var hostile =
                List.of(
                        "GET / HTTP/1.1\r\nHost: b\r\n\r\n".getBytes(StandardCharsets.US_ASCII),
                        new byte[] {0x7F, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF, 1, 2, 3},
                        new byte[] {(byte) 0x80, 0, 0, 0, 1, 2, 3},
                        new byte[] {(byte) 0xFF, (byte) 0xFF, (byte) 0xFF, (byte) 0xFB},
                        new byte[64],
                        new byte[] {0, 0, 1, 1},
                        new byte[0],
                        noise);

        var sent = new ArrayList<Bytes>();
        for (var bytes : hostile) {
            numbered(100).forEach(message -> say(a, sent, message));
            speakTo("b", bytes);
        }

        within(() -> assertThat(b.status().strangers()).isEqualTo(hostile.size()));
        within(() -> assertThat(atB.received()).isEqualTo(sent));
        assertThat(atB.hints()).containsExactly("+a");
    }

    @Test
    void promptMessagesKeepTheirPlaceAmongQueuedOnes() throws Exception {
        var atA = new Recorder();
        var atB = new Recorder();
        address("b");
        var a = start(patient(options("a", "b")), atA);
        start(patient(options("b", "a")), atB);
        within(() -> assertThat(atA.hints()).containsExactly("+b"));
        var random = new Random(7);
        var messages = numbered(2_000);
        for (var message : messages) {
            LockSupport.parkNanos(random.nextInt(4) == 0 ? 100_000 : 0);
            assertThat(
                            random.nextInt(4) == 0
                                    ? a.send("b", message)
                                    : a.sendPromptly("b", message, Priority.BULK))
                    .isTrue();
        }
        within(() -> assertThat(atB.received()).isEqualTo(messages));
    }

    /// The receiver of the peer blocks, so most bytes have to stay in the queue.
    @Test
    void promptMessagesDontFillTheSocketOfAPeerThatDoesNotRead() throws Exception {
        var atA = new Recorder();
        var frozen = new Recorder();
        address("b");
        var a = start(patient(options("a", "b")), atA);
        start(patient(options("b", "a")), frozen);
        within(() -> assertThat(atA.hints()).containsExactly("+b"));
        assertThat(a.send("b", filled(1))).isTrue();
        within(() -> assertThat(frozen.received()).hasSize(1));
        var before = a.status().peers().get("b").sentBytes();
        synchronized (frozen) {
            for (var i = 0; i < 100; i++) {
                LockSupport.parkNanos(100_000);
                var _ = a.sendPromptly("b", filled(4 << 10), Priority.BULK);
            }
            assertThat(a.status().peers().get("b").sentBytes() - before).isLessThan(64 << 10);
        }
    }

    @Test
    void aPeerIsConnectingDuringTheFirstAttemptAndWhileItIsHeard() throws Exception {
        var atB = new Recorder();
        Link b;
        try (var _ = listen(address("a"))) {
            var patient = Duration.ofMinutes(1);
            b = start(options("b", "a").paced(Duration.ofMillis(50), patient, patient), atB);
            assertThat(b.connecting()).containsExactly("a");
        }
        within(() -> assertThat(b.connecting()).isEmpty());
        try (var socket = call(address("b").host(), address("b").port())) {
            socket.getOutputStream().write(framed(hello("a", "b")));
            within(() -> assertThat(b.connecting()).containsExactly("a"));
        }
        within(() -> assertThat(b.connecting()).isEmpty());
        assertThat(atB.hints()).isEmpty();
    }

    @Test
    void aPeerThatHasAnsweredIsConnectingBetweenTwoAttempts() throws Exception {
        try (var a =
                new ServerSocket(
                        address("a").port(), 50, InetAddress.getByName(address("a").host()))) {
            var b = start("b", new Recorder(), "a");
            a.setSoTimeout(20_000);
            within(() -> assertThat(b.connecting()).isEmpty());
            speakTo("b", framed(hello("a", "b")));
            for (var attempt = 0; attempt < 4; attempt++) {
                a.accept().close();
                assertThat(b.connecting()).containsExactly("a");
            }
        }
    }

    @Test
    void helloMustBeOfOurVersionFromAnotherAndForUs() throws Exception {
        var atB = new Recorder();
        var b = start("b", atB, "a");

        for (var hello :
                List.of(
                        new LinkFrame.Foreign(7),
                        hello("a", "c"),
                        hello("b", "b"),
                        new LinkFrame.Welcome(hello("a", "b").from()),
                        new LinkFrame.Beat(true))) {
            speakTo("b", framed(hello));
        }
        var changed = framed(hello("a", "b"));
        changed[changed.length - 1] ^= 1;
        speakTo("b", changed);

        within(() -> assertThat(b.status().strangers()).isEqualTo(6));
        assertThat(atB.hints()).isEmpty();
        assertThat(atB.received()).isEmpty();
    }

    @Test
    void aFrameThatWasChangedOnTheWayIsNotReceived() throws Exception {
        var atB = new Recorder();
        var b = start("b", atB, "a");
        var good = framed(new LinkFrame.Messages(List.of(Bytes.of("good"))));
        var changed = framed(new LinkFrame.Messages(List.of(Bytes.of("bad"))));
        changed[changed.length - 1] ^= 1;

        speakTo("b", opening("a", "b"), good, changed, good);

        within(() -> assertThat(b.status().strangers()).isEqualTo(1));
        assertThat(atB.received()).containsExactly(Bytes.of("good"));
    }

    @Test
    void aMessageInPartsIsKeptOnlyUpToTheCap() throws Exception {
        var atB = new Recorder();
        var b = start("b", atB, "a");
        var part = framed(new LinkFrame.Piece(Priority.BULK, filled(LinkFrame.MAX_PIECE), false));
        var frames = new ArrayList<byte[]>();
        frames.add(opening("a", "b"));
        for (var bytes = 0; bytes <= MAX_MESSAGE; bytes += LinkFrame.MAX_PIECE) {
            frames.add(part);
        }

        speakTo("b", frames.toArray(byte[][]::new));

        within(() -> assertThat(b.status().strangers()).isEqualTo(1));
        assertThat(atB.received()).isEmpty();
    }

    @Test
    void anIncompleteMessageAndTheEndOfAConnectionAreReported() throws Exception {
        var atA = new Recorder();
        var atB = new Recorder();
        address("b");
        var a = start("a", atA, "b");
        var b = start("b", atB, "a");

        a.send("b", filled(MAX_MESSAGE));
        within(() -> assertThat(atB.received().size()).isOne());
        assertThat(atB.arrivals()).isPositive();
        assertThat(atA.losses()).isEmpty();
        b.close();

        within(() -> assertThat(atA.losses()).contains("b"));
    }

    /// Release 0.7 does not ask for kept messages, and 0.3 lacks the mark in its hello.
    @Test
    void aCallerBeforeThePreviousReleaseIsRefusedWithTheRemedy() throws Exception {
        var atB = new Recorder();
        start("b", atB, "a");
        var message = framed(new LinkFrame.Messages(List.of(Bytes.of("old"))));
        speakTo("b", framed(hello("a", "b")), framed(new LinkFrame.Beat(false)), message);
        for (var from : List.of(extended("a"), new Introduction(42, 0, address("a"), ""))) {
            try (var old = call(address("b").host(), address("b").port())) {
                old.setSoTimeout(20_000);
                old.getOutputStream().write(framed(new LinkFrame.Hello(from, "b")));
                assertThat(read(old))
                        .isEqualTo(
                                new LinkFrame.Refusal(
                                        LinkFrame.VERSION,
                                        "a runs 0.7 or earlier: stop it, and start it with this release"));
            }
        }
        assertThat(atB.received()).isEmpty();

        var upgraded = start("a", new Recorder(), "b");
        upgraded.send("b", Bytes.of("new"));
        within(() -> assertThat(atB.received()).containsExactly(Bytes.of("new")));
    }

    /// Release 0.7 answers pings, and ignores the request for kept messages.
    @Test
    void aCalledNodeBeforeThePreviousReleaseGetsNoData() throws Exception {
        try (var old = listen(address("b"))) {
            var a = start(patient(options("a", "b")), new Recorder());
            a.send("b", filled(100_000));
            try (var caller = old.accept()) {
                read(caller);
                var out = caller.getOutputStream();
                out.write(framed(new LinkFrame.Welcome(extended("b"))));
                while (!(read(caller) instanceof LinkFrame.Ping)) {
                    continue;
                }
                out.write(framed(new LinkFrame.Receipt(false)));
                assertThat(caller.getInputStream().readAllBytes()).hasSizeLessThan(1_000);
            }
            try (var caller = old.accept()) {
                read(caller);
                caller.getOutputStream().write(framed(new LinkFrame.Welcome(extended("b"))));
                within(() ->
                        assertThat(a.status().refusals().values())
                                .containsExactly(
                                        "b runs 0.7 or earlier: stop it, and start it with this release"));
            }
        }
    }

    @Test
    void aNumberedPieceMustContinueItsMessage() throws Exception {
        var atB = new Recorder();
        var b = start("b", atB, "a");
        var hello = opening("a", "b");
        var first = framed(new LinkFrame.Piece(Priority.BULK, 7, 0, Bytes.of("go"), false));

        speakTo("b", hello, first, lastPiece(7, 3));
        speakTo("b", hello, first, lastPiece(8, 2));
        speakTo("b", hello, lastPiece(7, 2));
        speakTo("b", hello, first);
        speakTo("b", hello, lastPiece(7, 2));

        within(() -> assertThat(b.status().strangers()).isEqualTo(3));
        within(() -> assertThat(atB.received()).containsExactly(Bytes.of("good")));
    }

    private static byte[] lastPiece(long number, int offset) {
        return framed(new LinkFrame.Piece(Priority.BULK, number, offset, Bytes.of("od"), true));
    }

    private Introduction extended(String name) {
        return new Introduction(Introduction.extended(1), 0, address(name), "");
    }

    @Test
    void compressedFramesMustBeAgreedAndHaveTheirDeclaredLength() throws Exception {
        var atB = new Recorder();
        var b = start("b", atB, "a");
        var hello = opening("a", "b");
        var asks = framed(new LinkFrame.Ping(true));
        var good = new LinkFrame.Messages(List.of(Bytes.of("good"))).encode(0);
        var packed = packed(good);

        speakTo("b", hello, asks, framed(packed));
        within(() -> assertThat(atB.received()).containsExactly(Bytes.of("good")));
        speakTo("b", hello, framed(packed));
        var wrong =
                List.of(
                        new LinkFrame.Packed(good.length - 1, packed.bytes()),
                        new LinkFrame.Packed(good.length + 1, packed.bytes()),
                        new LinkFrame.Packed(good.length, Bytes.of("no stream of zstd")),
                        new LinkFrame.Packed(
                                LinkFrame.MAX_BYTES, packed(new byte[16 << 20]).bytes()),
                        packed(packed.encode(0)));
        for (var frame : wrong) {
            speakTo("b", hello, asks, framed(frame));
        }

        within(() -> assertThat(b.status().strangers()).isEqualTo(1 + wrong.size()));
        assertThat(atB.received()).hasSize(1);
    }

    private static LinkFrame.Packed packed(byte[] frame) throws IOException {
        try (var packer = new Zstd.Packer()) {
            return packer.pack(frame);
        }
    }

    @Test
    void aSilentCallerIsDisconnected() throws Exception {
        var b = start("b", new Recorder(), "a");
        var at = address("b");

        try (var silent = new Socket(at.host(), at.port())) {
            silent.setSoTimeout(20_000);
            // Four bytes say that the connection is being closed; then it is.
            assertThat(silent.getInputStream().readAllBytes().length).isLessThanOrEqualTo(4);
        }

        within(() -> assertThat(b.status().strangers()).isEqualTo(1));
    }

    @Test
    void aCrowdOfStrangersKeepsNoPeerOut() throws Exception {
        var atA = new Recorder();
        var atB = new Recorder();
        var at = address("b");
        address("a");
        var crowd = new ArrayList<Socket>();
        try {
            var b = start("b", atB, "a");
            for (var i = 0; i < 300; i++) {
                crowd.add(new Socket(at.host(), at.port()));
            }
            var a = start("a", atA, "b");
            a.send("b", Bytes.of("hello"));

            within(() -> assertThat(atB.received()).containsExactly(Bytes.of("hello")));
            within(() -> assertThat(atA.hints()).containsExactly("+b"));
            within(() -> assertThat(b.status().strangers()).isEqualTo(300));
        } finally {
            for (var stranger : crowd) {
                stranger.close();
            }
        }
    }

    @Test
    void anotherServerAtAPeersAddressCostsNoMemory() throws Exception {
        var at = address("b");
        try (var web = listen(at)) {
            var a = start("a", new Recorder(), "b");
            for (var i = 0; i < 3; i++) {
                try (var caller = web.accept()) {
                    caller.getOutputStream()
                            .write(
                                    "HTTP/1.1 400 Bad Request\r\n\r\n"
                                            .getBytes(StandardCharsets.US_ASCII));
                    caller.getOutputStream().flush();
                }
            }
            assertThat(a.status().peers().get("b").connected()).isFalse();
        }

        var atB = new Recorder();
        start("b", atB, "a");
        within(() -> assertThat(atB.hints()).containsExactly("+a"));
    }

    @Test
    void aPeerThatFallsSilentIsReportedAndComesBack() throws Exception {
        var atB = new Recorder();
        var b = start("b", atB, "a");
        var at = address("b");
        // We play `a`: listen, so that b's beats have somewhere to go, and speak until we stop.
        try (var listening = listen(address("a"));
                var speaking = call(at.host(), at.port());
                var hearing = listening.accept()) {
            var out = new DataOutputStream(speaking.getOutputStream());
            out.write(opening("a", "b"));
            assertThat(hearing.getInputStream().readNBytes(4)).hasSize(4);
            hearing.getOutputStream().write(framed(new LinkFrame.Welcome(hello("a", "").from())));
            out.write(framed(new LinkFrame.Beat(false)));
            out.write(framed(new LinkFrame.Messages(List.of(Bytes.of("I cannot hear you")))));
            within(() -> assertThat(atB.received()).hasSize(1));
            assertThat(atB.hints()).isEmpty();
            out.write(framed(new LinkFrame.Beat(true)));
            within(() -> assertThat(atB.hints()).containsExactly("+a"));
            do {
                out.write(framed(new LinkFrame.Beat(true)));
            } while (b.send("a", filled(MAX_MESSAGE)));

            // Silence.
            within(() -> assertThat(atB.hints()).containsExactly("+a", "-a"));
            assertThat(b.status().peers().get("a").queuedBytes())
                    .as("what is queued for a peer that has gone")
                    .isZero();
            out.write(framed(new LinkFrame.Beat(true)));

            within(() -> assertThat(atB.hints()).startsWith("+a", "-a", "+a"));
        }
        assertThat(b.status().strangers()).isZero();
    }

    @Test
    void attemptsPauseWhileAProxyHangsUp() throws Exception {
        try (var proxy = listen(address("b"))) {
            proxy.setSoTimeout(60_000);
            start("a", new Recorder(), "b");
            var began = System.nanoTime();
            for (var i = 0; i < 6; i++) {
                try (var call = proxy.accept()) {
                    var _ = read(call);
                }
            }
            // The pauses take 1,250 ms, and a slow machine only adds to that.
            assertThat(Duration.ofNanos(System.nanoTime() - began))
                    .isGreaterThan(Duration.ofMillis(700));
        }
    }

    @Test
    void aTakenPortIsNamed() throws Exception {
        var at = address("a");
        try (var _ = new ServerSocket(at.port(), 1, InetAddress.getByName(at.host()))) {
            assertThatThrownBy(() -> start("a", new Recorder(), "b"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(
                            "a cannot listen for its peers at 127.0.0.1:" + at.port());
        }
    }

    @Test
    void aRemoteCallerWithALoopbackAddressIsToldWhatToSet() throws Exception {
        var afar = addressBesideLoopback();
        assumeTrue(afar.isPresent(), "this machine has no address but loopback");
        var b = new PeerAddress("b", "0.0.0.0", Ports.free());
        start(LinkOptions.of(b, List.of()), new Recorder());
        try (var caller = call(afar.get().getHostAddress(), b.port())) {
            caller.setSoTimeout(20_000);
            caller.getOutputStream().write(framed(hello("a", "b")));
            assertThat(read(caller))
                    .isEqualTo(
                            new LinkFrame.Refusal(
                                    LinkFrame.VERSION,
                                    ("%s comes from %s, where other nodes can't reach it: set peer.host or "
                                                    + "peer.advertise to an address that they can reach")
                                            .formatted(address("a"), afar.get().getHostAddress())));
        }
    }

    private static Optional<InetAddress> addressBesideLoopback() throws IOException {
        return NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst();
    }

    @Test
    void aCallerOfAnotherVersionIsToldBothVersions() throws Exception {
        start("b", new Recorder());
        var at = address("b");
        try (var newer = call(at.host(), at.port())) {
            newer.setSoTimeout(20_000);
            newer.getOutputStream().write(framed(new LinkFrame.Foreign(7)));
            assertThat(read(newer))
                    .isEqualTo(
                            new LinkFrame.Refusal(
                                    LinkFrame.VERSION,
                                    "it speaks version 7 of the peer protocol, b version 3"));
        }
    }

    @Test
    void theRefusalOfAnotherVersionIsUnderstood() throws Exception {
        var at = address("b");
        try (var newer = listen(at)) {
            var a = start("a", new Recorder(), "b");
            try (var caller = newer.accept()) {
                read(caller);
                caller.getOutputStream()
                        .write(framed(new LinkFrame.Refusal(7, "too old, or too new")));
                within(() ->
                        assertThat(a.status().refusals())
                                .containsExactly(
                                        entry(at.place().toString(), "too old, or too new")));
            }
        }
    }

    /// It takes in what comes a kilobyte at a time, one each second, and says all the while that it
    /// hears us.
    @Test
    void aSlowPeerCostsItsQueueAndDelaysNoOther() throws Exception {
        var atA = new Recorder();
        var atB = new Recorder();
        var at = address("c");
        try (var slow = listen(at);
                var reading = Executors.newSingleThreadScheduledExecutor()) {
            var a = start("a", atA, "b", "c");
            start("b", atB, "a");
            try (var hearing = slow.accept();
                    var speaking = call(address("a").host(), address("a").port())) {
                read(hearing);
                hearing.getOutputStream()
                        .write(framed(new LinkFrame.Welcome(hello("c", "").from())));
                speaking.getOutputStream().write(framed(hello("c", "a")));
                var beating =
                        reading.scheduleAtFixedRate(
                                () -> beat(speaking), 0, 200, TimeUnit.MILLISECONDS);
                var trickle =
                        reading.scheduleAtFixedRate(
                                () -> readSome(hearing), 0, 1, TimeUnit.SECONDS);
                within(() -> assertThat(atA.hints()).contains("+c"));

                within(() -> assertThat(a.send("c", filled(MAX_MESSAGE))).isFalse());
                for (var message : numbered(20_000)) {
                    if (!a.send("b", message)) {
                        within(() -> assertThat(a.send("b", message)).isTrue());
                    }
                }

                within(() -> assertThat(atB.received()).isEqualTo(numbered(20_000)));
                assertThat(a.status().peers().get("c").queuedBytes())
                        .isLessThanOrEqualTo(QUEUE_BYTES);
                assertThat(a.status().peers().get("c").dropped()).isPositive();
                assertThat(atA.hints()).doesNotContain("-b");
                beating.cancel(true);
                trickle.cancel(true);
            }
        }
    }

    /// Reading a message takes longer than the two seconds after which a silent peer is gone. A
    /// small message can take that long, because its reader may take a turn of the replica.
    @ParameterizedTest
    @ValueSource(ints = {10, MAX_MESSAGE})
    void aPeerIsNotSilentWhileItsMessageIsRead(int length) throws Exception {
        var atA = new Recorder();
        var atB = new Recorder();
        var slow =
                new Link.Receiver() {
                    @Override
                    public void connected(String peer) {
                        atB.connected(peer);
                    }

                    @Override
                    public void disconnected(String peer) {
                        atB.disconnected(peer);
                    }

                    @Override
                    public void received(String peer, Bytes message) {
                        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(3));
                        atB.received(peer, message);
                    }

                    @Override
                    public Standing standing() {
                        return Standing.NONE;
                    }

                    @Override
                    public void learnt(List<PeerAddress> addresses) {}
                };
        address("b");
        var a = start("a", atA, "b");
        start("b", slow, "a");
        within(() -> assertThat(atA.hints()).containsExactly("+b"));

        assertThat(a.send("b", filled(length))).isTrue();

        within(() -> assertThat(atB.received()).hasSize(1));
        assertThat(atA.hints()).containsExactly("+b");
        assertThat(atB.hints()).containsExactly("+a");
    }

    @Test
    void aFloodingPeerDelaysNoOther() throws Exception {
        var atB = new Recorder();
        var b = start("b", new AllBut("f", atB), "a", "f");
        var a = start("a", new Recorder(), "b");
        var at = address("b");
        var flood = framed(new LinkFrame.Messages(List.of(filled(100_000))));
        try (var flooding = call(at.host(), at.port())) {
            flooding.getOutputStream().write(opening("f", "b"));
            var flooder =
                    Thread.ofVirtual()
                            .start(() -> {
                                try {
                                    while (true) {
                                        flooding.getOutputStream().write(flood);
                                    }
                                } catch (IOException hungUp) {
                                    return;
                                }
                            });
            within(() -> assertThat(b.status().peers().get("f").received()).isGreaterThan(100));

            for (var message : numbered(5_000)) {
                if (!a.send("b", message)) {
                    within(() -> assertThat(a.send("b", message)).isTrue());
                }
            }

            within(() -> assertThat(atB.received("a")).isEqualTo(numbered(5_000)));
            flooding.close();
            flooder.join();
        }
    }

    /// Writes nothing down of what one peer says.
    private record AllBut(String peer, Recorder others) implements Link.Receiver {
        @Override
        public void connected(String who) {
            others.connected(who);
        }

        @Override
        public void disconnected(String who) {
            others.disconnected(who);
        }

        @Override
        public void received(String who, Bytes message) {
            if (!who.equals(peer)) {
                others.received(who, message);
            }
        }

        @Override
        public Standing standing() {
            return others.standing();
        }

        @Override
        public void learnt(List<PeerAddress> addresses) {
            others.learnt(addresses);
        }
    }

    private static void beat(Socket to) {
        try {
            to.getOutputStream().write(framed(new LinkFrame.Beat(true)));
        } catch (IOException over) {
            throw new UncheckedIOException(over);
        }
    }

    private static void readSome(Socket from) {
        try {
            from.getInputStream().readNBytes(1 << 10);
        } catch (IOException over) {
            throw new UncheckedIOException(over);
        }
    }

    /// The next received frame.
    private static LinkFrame read(Socket from) throws IOException {
        var in = new DataInputStream(from.getInputStream());
        var bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return switch (LinkFrame.decode(bytes)) {
            case Decoded.Value<LinkFrame>(var frame) -> frame;
            case Decoded.Malformed<LinkFrame> malformed ->
                    throw new AssertionError(malformed.toString());
        };
    }

    private static void say(Link link, List<Bytes> said, Bytes message) {
        assertThat(link.send("b", message)).isTrue();
        said.add(message);
    }

    /// Connects as a stranger, writes what it can, and hangs up.
    private void speakTo(String name, byte[]... frames) throws Exception {
        var at = address(name);
        try (var socket = call(at.host(), at.port())) {
            for (var frame : frames) {
                socket.getOutputStream().write(frame);
            }
            socket.shutdownOutput();
            socket.setSoTimeout(20_000);
            socket.getInputStream().readAllBytes();
        } catch (IOException turnedAway) {
            // Also an answer: the connection was reset while we wrote.
            assertThat(turnedAway).isNotInstanceOf(ConnectException.class);
        }
    }

    final LinkFrame.Hello hello(String from, String to) {
        return new LinkFrame.Hello(extended(from), to);
    }

    /// The frames that precede all messages.
    final byte[] opening(String from, String to) {
        var hello = framed(hello(from, to));
        var ask = framed(LinkFrame.askForKept());
        return ByteBuffer.allocate(hello.length + ask.length).put(hello).put(ask).array();
    }

    /// The frame behind its length, as it goes over the wire.
    static byte[] framed(LinkFrame frame) {
        var bytes = frame.encode(0);
        return ByteBuffer.allocate(4 + bytes.length).putInt(bytes.length).put(bytes).array();
    }
}
