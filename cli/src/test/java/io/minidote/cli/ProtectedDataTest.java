package io.minidote.cli;

import static io.minidote.cli.ImportFixture.fails;
import static io.minidote.cli.ImportFixture.succeeds;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.cli.server.Server;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.local.ClusterCertificate;
import io.minidote.migration.backup.BackupFile;
import io.minidote.node.Configuration;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Data that needed a login still needs one after it was copied to another database.
@Timeout(180)
@Tag("slow")
class ProtectedDataTest {

    @TempDir Path folder;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private String login;
    private Path file;

    @BeforeEach
    void name() throws IOException {
        login = "--password-file=" + Files.writeString(folder.resolve("password"), "secret");
        file = folder.resolve("backup");
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    private Peer node(String name) throws IOException {
        return closing(Peer.at(closing(NodeInTest.serving(folder.resolve(name), Map.of())).port()));
    }

    private ShardsInTest withPassword() throws IOException {
        var settings = Map.of("shard.name", "", "shard.map", "", "redis.password", "secret");
        var database = closing(ShardsInTest.serving(folder.resolve("closed"), 1, 1, settings));
        try (var client = Peer.at(database.port(0, 0))) {
            client.run("AUTH secret");
            client.run("SET token t");
        }
        return database;
    }

    private static Said at(int port, Object... words) {
        return Said.by(
                Stream.concat(Stream.of(words), Stream.of("--at", port))
                        .map(String::valueOf)
                        .toArray(String[]::new));
    }

    private static Reply readWithoutLogin(int port) throws IOException {
        try (var stranger = Peer.at(port)) {
            return stranger.connection().call("GET", "token");
        }
    }

    @Test
    void theUsersComeAlongToANewNode() throws IOException {
        var old = node("old");
        old.run("SET token t; ACL SETUSER admin on >secret ~* &* +@all");
        try (var other = Peer.at(old.port())) { // concurrent values need further connections
            old.run("MINIDOTE.BEGIN");
            other.run("MINIDOTE.UPDATE shop register_mv both assign a");
            old.run("MINIDOTE.UPDATE shop register_mv both assign b; MINIDOTE.COMMIT");
        }
        old.run("ACL SETUSER default off -@all");
        succeeds(at(old.port(), "backup", file, "--user=admin", login));
        var next = node("new");

        fails(at(next.port(), "restore", file, "--no-users"), ExitCode.FAILED, "--allow-open");
        succeeds(at(next.port(), "restore", file));

        assertThat(readWithoutLogin(next.port())).matches(it -> it.failsWith("NOAUTH"));
        var admin = closing(Peer.at(next.port()));
        admin.run("AUTH admin secret");
        assertThat(admin.run("GET token").text()).isEqualTo("t");
        assertThat(admin.run("MINIDOTE.READ shop register_mv both").many().getFirst().texts())
                .containsExactly("a", "b");
        assertThat(admin.run("ACL USERS").texts()).containsExactly("admin", "default");
    }

    @Test
    void dataBehindClientCertificatesIsNotCopiedToAnOpenNode() throws Exception {
        var tls = Files.createDirectory(folder.resolve("tls"));
        ClusterCertificate.make(tls);
        var settings =
                Map.of(
                        "data.dir", folder.resolve("old").toString(),
                        "redis.port", "0",
                        "redis.tls.certificate", tls.resolve("node.pem").toString(),
                        "redis.tls.key", tls.resolve("node.key").toString(),
                        "redis.tls.ca", tls.resolve("ca.pem").toString());
        var old =
                closing(
                        Server.open(
                                Configuration.load(folder, Optional.empty(), Map.of(), settings)));
        old.node().served().get();
        Function<String, Said> atOld =
                command ->
                        at(
                                old.redis().getPort(),
                                command,
                                file,
                                "--tls-ca=" + tls.resolve("ca.pem"),
                                "--tls-certificate=" + tls.resolve("node.pem"),
                                "--tls-key=" + tls.resolve("node.key"));
        succeeds(atOld.apply("backup"));

        var open = node("open").port();
        fails(at(open, "restore", file), ExitCode.FAILED, "needs a certificate");
        succeeds(at(open, "restore", file, "--allow-open"));
        succeeds(at(withPassword().port(0, 0), "restore", file, login));
        succeeds(atOld.apply("restore"));
    }

    @Test
    void aBackupThatRecordsNoProtectionNeedsAProtectedNode() throws IOException {
        try (var backup = new BackupFile.Writer(file, "0")) {
            backup.complete();
        }
        var open = node("open").port();
        fails(at(open, "restore", file), ExitCode.FAILED, "does not record");
        succeeds(at(open, "restore", file, "--allow-open"));
        succeeds(at(withPassword().port(0, 0), "restore", file, login));
    }

    @Test
    void theUsersPrecedeTheData() throws IOException {
        var old = node("old");
        old.run("SET token t; ACL SETUSER default >secret");
        succeeds(at(old.port(), "backup", file, login));
        var next = node("new");
        var network = closing(new Forwarder(next.port()));
        network.refusal = request -> request.contains("MINIDOTE.IMPORT") ? "ERR broken" : null;

        assertThat(at(network.port(), "restore", file).exitCode()).isNotZero();

        assertThat(readWithoutLogin(next.port())).matches(it -> it.failsWith("NOAUTH"));
        succeeds(at(next.port(), "restore", file, login));
    }

    @Test
    void aRestoreLeavesOwnUsersAndNeedsTheirProtection() throws IOException {
        var old = node("old");
        old.run("SET token t; ACL SETUSER gone on nopass; ACL SETUSER default >secret");
        succeeds(at(old.port(), "backup", file, login));
        old.run("ACL DELUSER gone");
        succeeds(at(old.port(), "restore", file, login));
        assertThat(old.run("ACL USERS").texts()).containsExactly("default");

        var next = node("new");
        next.run("ACL SETUSER own");
        fails(at(next.port(), "restore", file), ExitCode.FAILED, "login", "--users");
        assertThat(next.run("DBSIZE").number()).isZero();
    }

    @Test
    void aRestoreBringsNoDeletedUserBackBehindAPasswordInTheSettings() throws IOException {
        var port = withPassword().port(0, 0);
        var admin = closing(Peer.at(port));
        admin.run("AUTH secret; SET token t; ACL SETUSER gone on >pw ~* +@all");
        succeeds(at(port, "backup", file, login));
        admin.run("ACL DELUSER gone");
        succeeds(at(port, "restore", file, login));
        assertThat(admin.run("ACL USERS").texts()).containsExactly("default");
    }

    @Test
    void aPasswordInTheSettingsIsMissedAtAnOpenNode() throws IOException {
        var old = withPassword().port(0, 0);
        succeeds(at(old, "backup", "--users", file, login));
        var next = node("new");
        for (var option : new String[] {"--flush", "--users"}) {
            fails(at(next.port(), "restore", option, file), ExitCode.FAILED, "redis.password");
        }
        assertThat(next.run("DBSIZE").number()).isZero();
        succeeds(at(old, "restore", file, login));
        succeeds(at(next.port(), "restore", "--allow-open", file));
    }

    @Test
    void aBackupWithoutTheRightToTheUsersRemembersTheLogin() throws IOException {
        var old = node("old");
        old.run("SET token t; ACL SETUSER saver on >secret ~* +@all -acl");
        old.run("ACL SETUSER default resetkeys ~public:*");
        succeeds(at(old.port(), "backup", file, "--user=saver", login));
        fails(at(node("new").port(), "restore", file), ExitCode.FAILED, "--allow-open");
    }

    @Test
    void shardsWhoseUsersDifferGiveNoUserMoreRights() throws IOException {
        var shards = closing(ShardsInTest.serving(folder.resolve("old"), 2, 1, Map.of()));
        shards.call(0, 0, "ACL", "SETUSER", "app", "on", "nopass", "~*", "+get").orFail();
        succeeds(at(shards.port(0, 0), "backup", "--users", file));
        var next = node("new");

        fails(at(next.port(), "restore", file), ExitCode.FAILED, "differ", "--users");
        fails(
                Moves.imports(shards.port(0, 0), next.port(), "--switch", "--max-pause", "8s"),
                ExitCode.FAILED,
                "differ",
                "app");
        assertThat(shards.call(0, 0, "SET", "b", "1").text()).isEqualTo("OK");
    }

    @Test
    void theProtectionOfAnyShardCounts() throws IOException {
        var shards = closing(ShardsInTest.serving(folder.resolve("old"), 2, 1, Map.of()));
        shards.call(1, 0, "ACL", "SETUSER", "default", ">secret").orFail();
        succeeds(at(shards.port(0, 0), "backup", "--users", file, login));
        fails(at(node("new").port(), "restore", "--users", file), ExitCode.FAILED, "login");
    }

    @Test
    void anImportAndItsSwitchNeedTheProtectionOfTheSource() throws Exception {
        var source =
                closing(Peer.at(closing(Peer.source(Program.VALKEY, folder)).address().getPort()));
        source.run("SET token t; ACL SETUSER mover on >secret ~* &* +@all");
        var url = source.url().replace("//", "//mover:secret@");
        var node = node("new");
        var follower = Thread.startVirtualThread(() -> node.imports("--follow", url));
        Peer.until(() -> node.run("EXISTS token").number() == 1);
        source.run("ACL SETUSER default >other");

        fails(node.imports("--switch", url, "--max-pause=20s"), ExitCode.FAILED, "--allow-open");
        fails(node("empty").imports(url), ExitCode.FAILED, "--allow-open");

        node.run("ACL SETUSER default >secret");
        var switched = node.imports("--switch", url, "--max-pause=20s", login);
        succeeds(switched);
        assertThat(switched.err()).contains("lacks these users of the source: mover");
        follower.join();
    }

    @Test
    void theSwitchBackNeedsAProtectedFollower() throws IOException {
        var node = withPassword().port(0, 0);
        var server = closing(Peer.source(Program.VALKEY, folder, "--masterauth", "secret"));
        var redis = closing(Peer.at(server.address().getPort()));
        redis.run("REPLICAOF 127.0.0.1 " + node);
        Peer.until(() -> redis.run("INFO replication").text().contains("link_status:up"));

        fails(at(node, "export", "--switch", redis.url(), login), ExitCode.FAILED, "--allow-open");
        succeeds(at(node, "export", "--switch", redis.url(), login, "--allow-open"));
    }
}
