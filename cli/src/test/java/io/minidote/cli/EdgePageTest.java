package io.minidote.cli;

import static io.minidote.cli.InstallingPageTest.eventually;
import static io.minidote.cli.InstallingPageTest.firstOfFreePorts;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Types the commands of docs/edge.md, with one hub. Only addresses change: each machine is a
/// folder, with ports of its own on loopback.
@Timeout(600)
@Tag("slow")
class EdgePageTest {

    @TempDir private Path folder;

    private int hubPort;
    private int edgePort;
    private String functions = "";

    @AfterEach
    void stop() throws Exception {
        type("shopt -s nullglob; for each in machines/*/*/service; do $each stop & done; wait");
    }

    @Test
    void aSaleMadeOfflineIsSeenAtTheHub() throws Exception {
        Program.OPENSSL.require();
        Program.REDIS_CLI.require();
        hubPort = firstOfFreePorts();
        edgePort = firstOfFreePorts();
        type(
                """
                minidote init --nodes a@127.0.0.1:%d shop
                scp -rp shop/a 10.0.0.1:
                ssh 10.0.0.1 a/service start
                """
                        .formatted(hubPort));

        var enrolment = blocks("## Add an edge").getFirst();
        type(enrolment);
        var status = enrolment.lines().toList().getLast();
        eventually(() ->
                assertThat(type(status)).contains(" serves;", "\nuplink    a; last contact "));

        var sale = blocks("## Sell offline");
        var first = sale.getFirst().lines().toList();
        functions = first.get(0) + "\n" + first.get(1) + "\n";
        assertThat(type(first.get(2))).isEqualTo("OK");
        eventually(() -> assertThat(type(first.get(3))).isEqualTo("10"));
        assertThat(
                        type(
                                "cp shop/password right; cp shop/shop17/password shop; hub <<<PING; mv right shop/password"))
                .contains("WRONGPASS");

        type("ssh 10.0.0.1 a/service stop");
        var offline = sale.get(1).lines().toList();
        assertThat(type(offline.get(0))).isEqualTo("8\n0");
        // A last report of the hub may arrive after the end of the link. It counts for 3 s.
        eventually(() ->
                assertThat(type(offline.get(1)))
                        .matches(
                                "online:false\r\ncontact_seconds_ago:[0-9.]+\r\nunsent_updates:1"));
        type("ssh till shop17/service restart; ssh 10.0.0.1 a/service start");
        eventually(() -> assertThat(type(sale.get(2))).isEqualTo("8"));

        type("ssh till shop17/service stop");
        var expel = blocks("## If an edge is stolen").getFirst();
        eventually(() -> assertThat(type(expel + " || true")).contains("shop17 is expelled"));
    }

    private static List<String> blocks(String heading) throws IOException {
        return InstallingPageTest.blocks("edge", heading);
    }

    private String type(String commands) throws Exception {
        var text =
                (functions + commands)
                        .replace("--edges shop17", "--edges shop17@127.0.0.1:" + edgePort)
                        .replace("-h 10.0.0.1 -p 6379", "-p " + (hubPort + 1))
                        .replace("-p 6379", "-p " + (edgePort + 1));
        assertThat(text.replaceAll("ssh \\S+|(?m)\\S+:$", ""))
                .as("no command leaves loopback")
                .doesNotContain("10.0.0.");
        return InstallingPageTest.run(folder, text);
    }
}
