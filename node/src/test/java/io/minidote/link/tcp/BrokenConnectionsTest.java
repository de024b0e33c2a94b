package io.minidote.link.tcp;

import static io.minidote.link.LineOptions.Compression.OFF;
import static io.minidote.link.LineOptions.Compression.ON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.base.Bytes;
import io.minidote.link.Bandwidth;
import io.minidote.link.Certificates;
import io.minidote.link.LineOptions;
import io.minidote.link.LineStatus;
import io.minidote.link.Link;
import io.minidote.link.LinkOptions;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import io.minidote.link.Recorder;
import io.minidote.link.TlsFiles;
import io.minidote.programs.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every begun message ends, although no connection from `a` to `b` lasts for a whole one.
@Tag("slow")
class BrokenConnectionsTest {

    private static final int BYTES_PER_CONNECTION = 40_000;
    private static final int LARGE = 400_000;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final PeerAddress ofA = new PeerAddress("a", "127.0.0.1", Ports.free());
    private final PeerAddress ofB = new PeerAddress("b", "127.0.0.1", Ports.free());
    private final Recorder atA = new Recorder();
    private final Recorder atB = new Recorder();
    private LineOptions.Compression compression = OFF;
    private Optional<TlsFiles> tls = Optional.empty();
    private BreakingRelay relay;
    private Link a;
    private Link b;

    @AfterEach
    void closeAll() throws Exception {
        for (var each : opened) {
            each.close();
        }
    }

    private void connect(int bytesPerConnection) throws IOException {
        relay = new BreakingRelay(ofB.port(), bytesPerConnection);
        opened.add(relay);
        startB();
        startA();
        within(() -> assertThat(atA.hints()).containsExactly("+b"));
    }

    private PeerAddress relayed() {
        return new PeerAddress("b", ofB.host(), relay.port());
    }

    private void startA() throws IOException {
        a = start(LinkOptions.of(ofA, List.of(relayed())), atA);
    }

    private void startB() throws IOException {
        b = start(LinkOptions.of(ofB, List.of(ofA)).advertising(relayed().place()), atB);
    }

    private Link start(LinkOptions options, Recorder recorder) throws IOException {
        var link =
                new JGroupsLink(
                        tls.map(options::secured).orElse(options),
                        new LineOptions(compression, Bandwidth.UNLIMITED));
        opened.add(link);
        link.start(recorder);
        return link;
    }

    private static void within(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(assertion);
    }

    /// Compression halves it.
    private static Bytes message(int length) {
        var bytes = new byte[length / 2];
        new Random(length).nextBytes(bytes);
        return Bytes.of(HexFormat.of().formatHex(bytes));
    }

    /// A failed comparison of the messages themselves would print them.
    private void awaitExactly(Bytes... messages) {
        within(() -> assertThat(atB.received().size()).isEqualTo(messages.length));
        assertThat(atB.received().containsAll(List.of(messages))).isTrue();
    }

    @Test
    void aLargeMessageArrivesOnceAndCrossesTheLineOnce() throws IOException {
        connect(BYTES_PER_CONNECTION);
        a.send("b", message(LARGE));

        awaitExactly(message(LARGE));
        assertThat(relay.breaks).hasValueGreaterThanOrEqualTo(LARGE / BYTES_PER_CONNECTION);
        assertThat(relay.carried).hasValueLessThan(LARGE * 5L / 4);
        assertThat(atA.interruptions()).isPositive();
        assertThat(line(a, "b").resumedBytes()).isGreaterThan(LARGE);
        awaitNothingKept();
    }

    /// The length of a compressed guess would show whether an earlier message had the same bytes.
    @Test
    void withTlsARightGuessIsAsLongAsAWrongOne(@TempDir Path folder) throws Exception {
        var files = Certificates.in(folder, "cluster").issue("node");
        var limited = new LineOptions(LineOptions.Compression.AUTO, Bandwidth.parse("100mbit"));
        var ofC = new PeerAddress("c", "127.0.0.1", Ports.free());
        var ofD = new PeerAddress("d", "127.0.0.1", Ports.free());
        var atC = new Recorder();
        var atD = new Recorder();
        try (var c = new JGroupsLink(LinkOptions.of(ofC, List.of(ofD)).secured(files), limited);
                var d =
                        new JGroupsLink(
                                LinkOptions.of(ofD, List.of(ofC)).secured(files), limited)) {
            c.start(atC);
            d.start(atD);
            within(() -> assertThat(atC.hints()).contains("+d"));
            c.send("d", message(20_000));
            within(() -> assertThat(atD.received()).hasSize(1));
            c.send("d", message(20_000));
            within(() -> assertThat(atD.received()).hasSize(2));

            within(() -> assertThat(line(c, "d").wireBytes()).isGreaterThan(40_000));
        }
    }

    @Test
    void itArrivesWithTlsAndCompression(@TempDir Path folder) throws Exception {
        tls = Optional.of(Certificates.in(folder, "cluster").issue("node"));
        compression = ON;
        connect(BYTES_PER_CONNECTION);
        a.send("b", message(LARGE));

        awaitExactly(message(LARGE));
        assertThat(relay.breaks).hasValueGreaterThan(3);
        assertThat(relay.carried).hasValueLessThan((long) LARGE);
    }

    @Test
    void itArrivesIfEachConnectionCarriesLessThanTheFirstWindow() throws IOException {
        connect(5_000);
        a.send("b", message(20_000));

        awaitExactly(message(20_000));
    }

    @Test
    void eachLaneContinuesItsOwnMessage() throws IOException {
        connect(BYTES_PER_CONNECTION);
        // A break before the second call would drop its message, which has not begun.
        relay.holdDuring(() -> {
            a.send("b", message(100_000), Priority.CONSENSUS);
            a.send("b", message(150_000), Priority.BULK);
        });

        awaitExactly(message(100_000), message(150_000));
    }

    @Test
    void aRestartedReceiverGetsNoRestOfAMessage() throws IOException {
        stopWithinAMessage();
        b.close();
        startB();

        sendAnother();
    }

    @Test
    void aRestartedSenderContinuesNoMessage() throws IOException {
        stopWithinAMessage();
        a.close();
        startA();

        sendAnother();
    }

    @Test
    void aBanDropsTheKeptBytes() throws IOException {
        stopWithinAMessage();
        atA.ban("b");
        atB.ban("a");

        awaitNothingKept();
    }

    private void stopWithinAMessage() throws IOException {
        connect(BYTES_PER_CONNECTION);
        relay.mostBreaks = 1;
        a.send("b", message(LARGE));
        within(() -> assertThat(atA.losses()).isNotEmpty());
        within(() -> assertThat(atA.hints()).endsWith("-b"));
        assertThat(line(a, "b").keptBytes()).isEqualTo(LARGE);
        assertThat(line(b, "a").keptBytes()).isBetween(1L, (long) BYTES_PER_CONNECTION);
    }

    private void sendAnother() {
        relay.mostBreaks = Integer.MAX_VALUE;
        within(() -> assertThat(atA.hints()).endsWith("+b"));
        awaitNothingKept();
        a.send("b", message(60_000));
        awaitExactly(message(60_000));
        assertThat(b.status().strangers()).isZero();
    }

    private void awaitNothingKept() {
        within(() -> assertThat(line(a, "b").keptBytes() + line(b, "a").keptBytes()).isZero());
    }

    private static LineStatus line(Link link, String peer) {
        return link.status().peers().get(peer).line();
    }
}
