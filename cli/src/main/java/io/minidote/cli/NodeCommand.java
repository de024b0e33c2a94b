package io.minidote.cli;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Target;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// A command that sends a request of an operator to a running node.
abstract class NodeCommand implements Callable<Integer> {
    private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

    @Spec CommandSpec spec;
    @Mixin Target target = new Target();

    /// Prints the reply, and returns the exit code.
    final int tell(List<String> words) {
        spec.commandLine().getOut().println(target.administer(words));
        return ExitCode.OK.number();
    }

    /// Prints the reply to a request that takes long, and returns it.
    ///
    /// @param progress asks the node meanwhile; each new result is printed
    final String await(List<String> words, Supplier<Optional<String>> progress)
            throws InterruptedException {
        var line = spec.commandLine();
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
