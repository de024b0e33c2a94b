package io.minidote.cli;

import io.minidote.client.CommandFailed;
import io.minidote.client.Target;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine;

/// Sends a request of an operator that takes long, and shows its progress meanwhile.
final class LongRequest {
    private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

    private LongRequest() {}

    /// Prints the reply, and returns it.
    ///
    /// @param progress asks the node; each new result is printed
    static String run(
            CommandLine line,
            Target target,
            List<String> words,
            Supplier<Optional<String>> progress)
            throws InterruptedException {
        var watching =
                Thread.ofVirtual().name("progress").start(() -> watch(line.getErr(), progress));
        try {
            var told = target.administer(words);
            line.getOut().println(told);
            return told;
        } finally {
            watching.interrupt();
            watching.join();
        }
    }

    private static void watch(PrintWriter err, Supplier<Optional<String>> progress) {
        var last = Optional.<String>empty();
        try {
            while (true) {
                Thread.sleep(LOOK_AGAIN);
                var now = progress.get();
                if (!now.equals(last)) {
                    now.ifPresent(err::println);
                }
                last = now;
            }
        } catch (InterruptedException _) {
            // The request has its reply.
        } catch (CommandFailed _) {
            // The thread that waits for the reply reports the error.
        }
    }
}
