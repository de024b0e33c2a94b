package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.client.Target;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// `minidote admin` beside a node that takes longer for each answer than the command usually waits.
@Tag("slow")
class AdminCommandTest {

    private static final Duration PATIENCE = Duration.ofMillis(50);
    private static final Duration WORK = Duration.ofMillis(500);

    private ServerSocket port;
    private Thread server;

    @BeforeEach
    void start() throws IOException {
        port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        server = Thread.ofVirtual().start(this::serve);
    }

    @AfterEach
    void stop() throws Exception {
        port.close();
        server.join();
    }

    private void serve() {
        while (!port.isClosed()) {
            try (var client = port.accept()) {
                answer(client);
            } catch (IOException | InterruptedException _) {
                // the client or the test has ended
            }
        }
    }

    /// Answers each request with its own words.
    private static void answer(Socket client) throws IOException, InterruptedException {
        var in = client.getInputStream();
        while (true) {
            var words = new ArrayList<String>();
            for (var left = length(in); left > 0; left--) {
                var word = in.readNBytes(length(in));
                words.add(new String(word, StandardCharsets.UTF_8));
                in.skipNBytes(2);
            }
            if (words.isEmpty()) {
                return;
            }
            if (!words.equals(List.of("PING"))) {
                Thread.sleep(WORK);
            }
            var line = "+%s\r\n".formatted(String.join(" ", words));
            client.getOutputStream().write(line.getBytes(StandardCharsets.UTF_8));
        }
    }

    /// The number in a line such as `*3` or `$5`; 0 at the end.
    private static int length(InputStream in) throws IOException {
        var number = 0;
        for (var next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            number = Character.isDigit(next) ? 10 * number + next - '0' : number;
        }
        return number;
    }

    private String at() {
        return "--at=" + port.getLocalPort();
    }

    private Said admin(String... words) {
        var out = new StringWriter();
        var line =
                new CommandLine(impatient())
                        .setOut(new PrintWriter(out, true))
                        .setExecutionExceptionHandler((failed, _, _) -> ExitCode.FAILED.number());
        return new Said(line.execute(words), out.toString(), "");
    }

    @Test
    void workThatLastsIsAwaited() {
        for (var word : List.of("heal", "leave", "digest")) {
            assertThat(admin(at(), word).out()).isEqualTo("MINIDOTE.ADMIN " + word + "\n");
        }
        assertThat(admin(at(), "status").exitCode()).isEqualTo(ExitCode.FAILED.number());
    }

    @Test
    void optionsAfterTheWordsAreForTheNode() {
        assertThat(Said.by("admin", at(), "heal", "n2", "--timeout", "1min").out())
                .isEqualTo("MINIDOTE.ADMIN heal n2 --timeout 1min\n");
        assertThat(Said.by("admin", "status", "--json", at()).out())
                .isEqualTo("MINIDOTE.ADMIN status --json\n");
    }

    private static AdminCommand impatient() {
        var command = new AdminCommand();
        command.target = new Target(PATIENCE);
        return command;
    }
}
