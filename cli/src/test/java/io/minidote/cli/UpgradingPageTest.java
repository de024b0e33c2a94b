package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.local.FreePorts;
import io.minidote.programs.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Types the commands of docs/upgrading.md for the archive, from the last release and back. Only
/// `/opt` and `/usr/local/bin` change. The node is its cluster's only member, and so also the last
/// one to be upgraded.
@Timeout(900)
@Tag("slow")
class UpgradingPageTest {

    @TempDir private Path folder;

    private List<Integer> ports = List.of();

    @AfterEach
    void stop() throws Exception {
        run("[ ! -e a/service ] || a/service stop");
    }

    @Test
    void theLastReleaseIsUpgradedRolledBackAndUpgradedForGood() throws Exception {
        Program.OPENSSL.require();
        Program.REDIS_CLI.require();
        install(Released.requireJar().getParent().getParent());
        ask("RPUSH steps installed");

        assertThat(type("## Check and back up", 0)).contains("serves");
        assertThat(folder.resolve("before-upgrade.backup")).isNotEmptyFile();

        type("### The archive", 0);
        assertThat(ask("MINIDOTE.ADMIN status")).contains("held at format level", "release-level");
        await().atMost(Peer.PATIENCE)
                .until(() -> Files.notExists(folder.resolve("a/data/hold-level")));
        ask("RPUSH steps upgraded");

        type("### The archive", 1);
        assertThat(ask("MINIDOTE.ADMIN status")).contains("serves", "this level is held");
        ask("RPUSH steps back");

        // The data has kept the hold.
        run("ln -sf $PWD/opt/minidote-NEW/bin/* bin; a/service restart");
        assertThat(ask("MINIDOTE.ADMIN status --json"))
                .contains("\"held\":true", "\"complete\":false");

        type("## Release the level", 0);
        assertThat(ask("MINIDOTE.ADMIN status --json"))
                .contains("\"held\":false", "\"complete\":true");
        assertThat(ask("LRANGE steps 0 -1").lines())
                .containsExactly("installed", "upgraded", "back");
    }

    /// The archive has a link in place of its files: packing them would take longer than all else.
    private void install(Path earlier) throws Exception {
        ports = FreePorts.find(3);
        run(
                """
                mkdir opt bin packed
                ln -s '%s' opt/minidote-OLD; ln -s $PWD/opt/minidote-OLD/bin/* bin
                ln -s '%s/bin' packed; tar czf minidote-NEW.tar.gz packed
                minidote init --nodes a@127.0.0.1:%d:%d:%d shop; mv shop/a .
                a/service start
                """
                        .formatted(
                                earlier,
                                System.getProperty("minidote.installation"),
                                ports.get(0),
                                ports.get(1),
                                ports.get(2)));
    }

    private String type(String heading, int block) throws Exception {
        return run(
                InstallingPageTest.blocks("upgrading", heading)
                        .get(block)
                        .replace(" /opt/", " $PWD/opt/")
                        .replace(" /usr/local/bin", " $PWD/bin"));
    }

    private String ask(String request) throws Exception {
        return run(
                "REDISCLI_AUTH=$(<a/password) redis-cli -e --tls --cacert a/ca.pem -h 127.0.0.1 -p %d %s"
                        .formatted(ports.get(1), request));
    }

    private String run(String commands) throws Exception {
        assertThat(commands).doesNotContain(" /opt", " /usr/local");
        return InstallingPageTest.run(folder, "PATH=$PWD/bin:$PATH\n" + commands);
    }
}
