package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.minidote.cli.server.Server;
import io.minidote.client.PasswordFile;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.http.DoorSecurity;
import io.minidote.link.tls.Tls;
import io.minidote.local.FreePorts;
import io.minidote.local.NodePlace;
import io.minidote.node.Configuration;
import io.minidote.node.PasswordLine;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// Files with passwords, certificates and keys, as editors and shells save them.
@Tag("slow")
class SecretFilesTest {

    private static final String PASSWORD = "pässwörd €";
    private static final String MARK = "\uFEFF";

    private static Secrets secrets;

    @TempDir private Path folder;

    @BeforeAll
    static void makeCertificates(@TempDir Path shared) throws Exception {
        secrets = Secrets.make(shared, "a");
    }

    private Path save(String name, String text, String charset) throws IOException {
        return Files.writeString(folder.resolve(name), text, Charset.forName(charset));
    }

    private Optional<Path> savePem(String name, String mark, String lineEnd, String charset)
            throws IOException {
        var text = Files.readString(secrets.file("a", name));
        return Optional.of(save(name, mark + text.replace("\n", lineEnd), charset));
    }

    @Test
    void markAndLineEndsChangeNothing() throws IOException {
        var charset = "UTF-8";
        for (var mark : List.of("", MARK)) {
            for (var end : List.of("", "\n", "\r\n", "\r")) {
                var file = save("password", mark + PASSWORD + end, charset);
                assertThat(PasswordLine.read(file)).isEqualTo(PASSWORD);
                var certificate = savePem("node.pem", mark, end, charset);
                var ca = savePem("ca.pem", mark, end, charset);
                Tls.toNodes("", ca, certificate, savePem("node.key", mark, end, charset));
                assertThat(Tls.isSignedForPeers(certificate.get(), ca.get())).isTrue();
            }
        }
    }

    @Test
    void aNodeAndItsCommandsUseFilesOfWindows() throws IOException {
        var password = save("password", MARK + PASSWORD + "\r\n", "UTF-8").toString();
        var settings = new TreeMap<>(secrets.settings("a"));
        for (var name : List.of("node.pem", "node.key", "ca.pem")) {
            savePem(name, MARK, "\r\n", "UTF-8");
        }
        settings.replaceAll((_, file) -> folder.resolve(Path.of(file).getFileName()).toString());
        settings.putAll(Map.of("node.name", "a", "redis.port", "0", "http.port", "off"));
        settings.put("data.dir", folder.resolve("data").toString());
        settings.put("peer.port", "" + FreePorts.find(1).getFirst());
        try (var server =
                        Server.open(
                                Configuration.load(folder, Optional.empty(), Map.of(), settings));
                var client =
                        RespConnection.open(
                                NodePlace.HOST,
                                server.redis().getPort(),
                                ShardsInTest.PATIENCE,
                                Optional.of(secrets.tls("a")),
                                true)) {
            assertThat(client.call("AUTH", PASSWORD)).isEqualTo(new Reply.Text("OK"));
            var at = "" + server.redis().getPort();
            var ca = folder.resolve("ca.pem").toString();
            var said = Said.by("members", "--at", at, "--tls-ca", ca, "--password-file", password);
            assertThat(said.exitCode()).as(said.err()).isZero();
        }
    }

    @Test
    void aFileWithoutAUsablePasswordIsNamedWithTheCause() throws IOException {
        var causes =
                Map.of(
                        "pässword".getBytes(StandardCharsets.ISO_8859_1),
                        "save the file as UTF-8",
                        (MARK + PASSWORD).getBytes(StandardCharsets.UTF_16LE),
                        "as UTF-16 and binary files have",
                        "пароль\n".getBytes(StandardCharsets.UTF_16LE),
                        "save the file as UTF-8",
                        (MARK + "\r\n").getBytes(StandardCharsets.UTF_8),
                        "its first line is empty",
                        "x".repeat(5_000).getBytes(StandardCharsets.UTF_8),
                        "more than 4096 characters");
        for (var each : causes.entrySet()) {
            var file = Files.write(folder.resolve("password"), each.getKey()).toString();
            var settings = Map.of("redis.password-file", file);
            var configuration = Configuration.load(folder, Optional.empty(), Map.of(), settings);
            assertThatThrownBy(() -> DoorSecurity.of(configuration))
                    .hasMessageContainingAll("redis.password-file", file, each.getValue());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3cret ", "\ts3cret", " s3cret ", "s3cret\u00a0", "s3cret\u200b"})
    void spaceAroundAPasswordCountsAndIsReportedOnce(String password) throws IOException {
        var atNode = save("node", password + "\r\n", "UTF-8");
        var atCommand = save("command", password, "UTF-8");
        var settings = Map.of("redis.password-file", atNode.toString());
        var logger = (Logger) LoggerFactory.getLogger(PasswordLine.class);
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        logger.addAppender(log);
        try {
            DoorSecurity.of(Configuration.load(folder, Optional.empty(), Map.of(), settings))
                    .close();
            assertThat(PasswordLine.read(atNode)).isEqualTo(password);
            assertThat(PasswordFile.demand("--password-file", atCommand)).isEqualTo(password);
            PasswordLine.read(save("right", "s3 cret\r\n \n", "UTF-8"));
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .allMatch(line -> line.contains("white space") && !line.contains("s3cret"))
                .satisfiesExactly(
                        line -> assertThat(line).contains(atNode.toString()),
                        line -> assertThat(line).contains(atCommand.toString()));
    }
}
