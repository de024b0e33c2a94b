package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.client.RespConnection;
import io.minidote.local.PortBlock;
import io.minidote.programs.Child;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// `minidote cluster` with slow links, and what its nodes report about them.
@Tag("slow")
class DistantClusterTest {

    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir private Path folder;

    @Test
    void aSlowLinkShowsItsRoundTripCompressionAndBacklog() throws Exception {
        try (var block = PortBlock.claim()) {
            int redis = block.ports().getFirst();
            var said = Files.createFile(folder.resolve("said"));
            var process =
                    Child.minidote(
                                    "cluster",
                                    "--nodes=3",
                                    "--sites=2",
                                    "--near=off",
                                    "--round-trip=250ms",
                                    "--bandwidth=0.5mbit",
                                    "--redis-port=" + redis,
                                    "--peer-port=" + (redis + 3),
                                    "--http-port=" + (redis + 6),
                                    "--data-dir=" + folder.resolve("data"))
                            .start(said);
            try {
                await().atMost(SOON)
                        .until(() ->
                                !process.isAlive() || Files.readString(said).contains("Ctrl-C"));
                assertThat(said)
                        .content()
                        .contains(
                                "Site a has n1, n2.",
                                "sites have a round trip of 250 ms and carry 500 kbit/s");
                write(redis);
                await().atMost(SOON)
                        .pollInterval(Duration.ofMillis(500))
                        .untilAsserted(() -> isReported(redis));
                try (var in =
                        URI.create("http://127.0.0.1:%d/metrics".formatted(redis + 6))
                                .toURL()
                                .openStream()) {
                    assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                            .containsPattern(
                                    "minidote_link_round_trip_seconds\\{member=\"n3\"} \\d")
                            .containsPattern(
                                    "minidote_link_catch_up_seconds\\{member=\"n3\"} [1-9]")
                            .containsPattern(
                                    "minidote_site_sent_bytes_total\\{peer_site=\"b\"} [1-9]")
                            .contains("minidote_origin_source{origin=\"n2\",source=\"n2\"} 1");
                }
            } finally {
                process.destroy();
                if (!process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                }
            }
        }
    }

    /// 6 MB that compress to half, and so take 48 s.
    private static void write(int port) throws Exception {
        var noise = new byte[3_000_000];
        new Random(1).nextBytes(noise);
        try (var connection = RespConnection.open("127.0.0.1", port, SOON)) {
            connection.call("SET", "large", HexFormat.of().formatHex(noise));
        }
    }

    private static void isReported(int port) {
        var json = Said.by("status", "--json", "--at", "" + port).out();
        var status = new JsonMapper().readTree(json);
        assertThat(status.at("/members/1/round_trip_seconds").asDouble(1))
                .as(json)
                .isLessThan(0.25);
        assertThat(status.at("/sites/0/sent_bytes").asLong(0)).isGreaterThan(3_000_000);
        var sent = status.at("/sites/1/sent_bytes").asLong(0);
        assertThat(sent).isBetween(100_000L, 3_000_000L);
        var distant =
                new JsonMapper()
                        .readTree(Said.by("status", "--json", "--at", "" + (port + 2)).out());
        assertThat(distant.at("/sites/0/received_bytes").asLong(0))
                .isBetween(sent * 2 / 3, sent * 3 / 2);
        var peer = status.at("/members/2");
        assertThat(peer.path("round_trip_seconds").asDouble(0)).as(json).isBetween(0.25, 1.5);
        assertThat(peer.path("catch_up_seconds").asDouble(0)).isBetween(20.0, 70.0);
        assertThat(peer.path("wire_bytes").asDouble(0))
                .isLessThan(0.7 * peer.path("uncompressed_bytes").asDouble(0));
        assertThat(Said.by("status", "--at", "" + port).out())
                .containsPattern(
                        "links .*n3: round trip \\d+ ms, sent .* compressed to .*, SLOW: needs \\d+");
    }

    @Test
    void wrongValuesAreNamedWithValidOnes() {
        assertThat(Said.by("cluster", "--sites=4").err())
                .contains("--sites is 4, but must be 1 to 3 with --nodes 3");
        assertThat(Said.by("cluster", "--sites=2", "--tls", "--round-trip=80ms").err())
                .contains("leave out --tls or --sites");
        assertThat(Said.by("cluster", "--bandwidth", "10mb").err())
                .contains("--bandwidth", "'10mb'", "20 Mbit/s");
        assertThat(Said.by("cluster", "--round-trip", "5s").err())
                .contains("--round-trip is 5000 ms, but must be at most 1 s");
        assertThat(Said.by("cluster", "--near", "soon").err())
                .contains("--near is 'soon', but must be", "off");
    }
}
