package io.minidote.cli;

import static io.minidote.cli.ShardsInTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.minidote.cli.server.Server;
import io.minidote.link.TlsFiles;
import io.minidote.link.tls.Tls;
import io.minidote.local.FreePorts;
import io.minidote.node.Configuration;
import io.minidote.programs.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files of `minidote-certificates`, as strict clients and a running node see them.
@Tag("slow")
class CertificateScriptTest {

    @TempDir private Path folder;

    private Shell shell;

    @BeforeEach
    void makeCertificates() throws Exception {
        Program.OPENSSL.require();
        shell = new Shell(folder);
        shell.run("minidote-certificates --days 5 . db.example 10.0.0.1 fd00::1 '[fd00::2]'");
    }

    private void verify(String... checks) throws Exception {
        for (var check : checks) {
            shell.run("openssl verify -x509_strict -trusted ca.pem " + check + " node.pem");
        }
    }

    @Test
    void strictClientsAcceptAllHostsAlsoAfterOneWasAdded() throws Exception {
        verify("-purpose sslserver -verify_ip ::1", "-purpose sslclient -verify_ip fd00::2");
        var before = shell.run("mv ca.key elsewhere; cat ca.pem node.key");
        shell.run("minidote-certificates --add --ca-key elsewhere . new.example");
        verify(
                "-verify_hostname new.example -verify_ip fd00::1",
                "-verify_hostname db.example -verify_ip 10.0.0.1");
        assertThat(shell.run("cat ca.pem node.key")).isEqualTo(before);
    }

    /// An old authority may lack a key usage.
    @Test
    void renewalRepairsAnAuthorityAndWorksWithTheOldFiles() throws Exception {
        shell.run(
                """
                set -e
                openssl req -x509 -key ca.key -subj '/CN=minidote authority' -out ca.pem
                mkdir old; cp *.pem old
                minidote-certificates --renew .
                openssl verify -trusted old/ca.pem node.pem
                openssl verify -trusted ca.pem old/node.pem
                """);
        var later = Instant.now().plus(Duration.ofDays(820));
        verify("-verify_hostname db.example -attime " + later.getEpochSecond());
    }

    /// Safari refuses longer ones.
    @Test
    void aNodesCertificateLastsAtMost825Days() throws Exception {
        shell.run(
                """
                set -e
                minidote-certificates --nodes a short
                openssl x509 -in short/a/node.pem -noout -checkend $((825 * 86400)) && exit 1
                openssl x509 -in short/ca.pem -noout -checkend $((3600 * 86400))
                minidote-certificates --renew --days 826 short && exit 1
                true
                """);
    }

    @Test
    void mistakesAreNamedAndChangeNothing() throws Exception {
        var before = shell.run("cat node.pem >>ca.pem; ls; cat *");
        assertThat(shell.run(2, "minidote-certificates new db:6379")).contains("without a port");
        assertThat(shell.run(1, "minidote-certificates new 10.0.0.256")).contains("10.0.0.256");
        assertThat(shell.run(1, "minidote-certificates --renew .")).contains("other authorities");
        assertThat(shell.run(1, "minidote-certificates --add --ca-key none . db"))
                .contains("--ca-key FILE");
        assertThat(shell.run(1, "minidote-certificates --add --ca-key node.key . db"))
                .contains("is not the key");
        assertThat(shell.run("ls; cat *")).isEqualTo(before);
    }

    @Test
    void metricsShowTheDiskAndFollowARenewal() throws Exception {
        Program.CURL.require();
        var settings = new TreeMap<>(Map.of("redis.port", "0", "http.port", "0"));
        settings.put("peer.port", String.valueOf(FreePorts.find(1).getFirst()));
        Map.of(
                        "data.dir", "data",
                        "redis.tls.certificate", "node.pem",
                        "redis.tls.key", "node.key",
                        "peer.tls.certificate", "node.pem",
                        "peer.tls.key", "node.key",
                        "peer.tls.ca", "ca.pem")
                .forEach((key, file) -> settings.put(key, folder.resolve(file).toString()));
        try (var server =
                Server.open(Configuration.load(folder, Optional.empty(), Map.of(), settings))) {
            var metrics = metrics(server);
            var size = (double) Files.getFileStore(folder).getTotalSpace();
            assertThat(metrics.get("minidote_disk_size_bytes")).isCloseTo(size, within(size / 10));
            assertThat(metrics.get("minidote_disk_free_bytes")).isStrictlyBetween(0.0, size);
            assertThat(metrics.get("minidote_snapshot_max_bytes")).isStrictlyBetween(0.0, size / 2);
            checkDaysLeft(metrics, 5);
            shell.run("minidote-certificates --renew --days 90 .");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> checkDaysLeft(metrics(server), 90));
        }
    }

    @Test
    void theStatusNamesACertificateBeforeAndAfterItExpires() throws Exception {
        var file =
                Files.writeString(
                        folder.resolve("minidote.toml"),
                        """
                        paths.relative-to = "config"
                        data.dir = "data"
                        http.port = "off"
                        redis.port = %d
                        peer.port = %d
                        redis.tls.certificate = "node.pem"
                        redis.tls.key = "node.key"
                        """
                                .formatted(FreePorts.find(2).toArray()));
        try (var _ = Server.open(Configuration.load(file))) {
            Supplier<String> status = () -> Said.by("status", "--config", file.toString()).out();
            eventually(() ->
                    assertThat(status.get())
                            .contains(" serves;", "redis.tls.certificate expires at 2"));

            // A node reads no expired certificate of its own, so the chain gets one.
            shell.run("openssl x509 -in ca.pem -signkey ca.key -days 0 >>node.pem");
            eventually(() ->
                    assertThat(status.get())
                            .contains(
                                    "has an expired certificate",
                                    "redis.tls.certificate EXPIRED at 2")
                            .doesNotContain(" serves"));
            assertThat(Said.by("status", "--json", "--config", file.toString()).out())
                    .containsPattern("\"expired\": ?true");

            shell.run("minidote-certificates --renew .");
            eventually(() ->
                    assertThat(status.get()).contains(" serves;").doesNotContain("redis.tls"));
        }
    }

    private static void checkDaysLeft(Map<String, Double> metrics, int days) {
        var name = "minidote_certificate_expiry_timestamp_seconds{setting=\"%s\"}";
        var now = Instant.now().getEpochSecond();
        Map.of("redis.tls.certificate", days, "peer.tls.certificate", days, "peer.tls.ca", 3650)
                .forEach((setting, left) ->
                        assertThat(metrics.get(name.formatted(setting)))
                                .as(setting)
                                .isCloseTo(now + left * 86_400.0, within(3_600.0)));
    }

    private Map<String, Double> metrics(Server server) throws Exception {
        var url = server.http().replace("HTTP at ", "") + "/metrics";
        var metrics = new TreeMap<String, Double>();
        shell.run("curl -sS --cacert ca.pem " + url)
                .lines()
                .filter(line -> line.matches("minidote_(disk|snapshot|certificate)_.*"))
                .map(line -> line.split(" ", 2))
                .forEach(words -> metrics.put(words[0], Double.valueOf(words[1])));
        return metrics;
    }

    @Test
    void eachNodeGetsACertificateForItsName() throws Exception {
        shell.run("minidote-certificates --nodes a@10.0.0.1,b own db.example");
        var key = shell.run("cat own/a/node.key");
        shell.run("minidote-certificates --add --nodes c own; minidote-certificates --renew own");
        assertThat(shell.run("cat own/a/node.key"))
                .isEqualTo(key)
                .isNotEqualTo(shell.run("cat own/b/node.key"));
        shell.run(
                "openssl verify -x509_strict -trusted own/c/ca.pem -verify_ip 10.0.0.1 own/a/node.pem");
        assertThat(shell.run("openssl x509 -noout -text -in own/b/node.pem"))
                .contains("db.example")
                .doesNotContain("10.0.0.1");
        var ofC = folder.resolve("own/c");
        var files =
                new TlsFiles(
                        ofC.resolve("node.pem"), ofC.resolve("node.key"), ofC.resolve("ca.pem"));
        new Tls("c", files).read();
        assertThatThrownBy(new Tls("a", files)::read)
                .hasMessageContaining("it is for the node 'c'");

        assertThat(shell.run(1, "minidote-certificates --add --nodes d ."))
                .contains("shared certificate");
        assertThat(shell.run(2, "minidote-certificates --nodes a,a new")).contains("twice");
        assertThat(shell.run(2, "minidote-certificates --nodes ../a new"))
                .contains("expected names");
        assertThat(folder.resolve("new")).doesNotExist();
    }
}
