package io.minidote.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Appends the processor time and the elapsed time of each test class to a file, on Linux.
///
/// The processor time includes child processes that have ended, but no detached ones.
public final class ProcessorTime implements BeforeAllCallback, AfterAllCallback {

    private static final Path STAT = Path.of("/proc/self/stat");
    private static final String FILE = System.getProperty("minidote.test-times", "");

    private double used;
    private long began;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        if (counts(context)) {
            used = seconds();
            began = System.nanoTime();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (counts(context)) {
            var line =
                    String.format(
                            Locale.ROOT,
                            "%6.1f s processor %6.1f s elapsed  %s%n",
                            seconds() - used,
                            (System.nanoTime() - began) / 1e9,
                            context.getRequiredTestClass().getName());
            Files.writeString(
                    Path.of(FILE), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    private static boolean counts(ExtensionContext context) {
        return !FILE.isEmpty() && Files.exists(STAT) && context.getEnclosingTestClasses().isEmpty();
    }

    /// The fields 14 to 17 are hundredths of a second. The name in field 2 may contain spaces.
    private static double seconds() throws IOException {
        var stat = Files.readString(STAT);
        var fromThird = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return IntStream.rangeClosed(14, 17).mapToLong(i -> Long.parseLong(fromThird[i - 3])).sum()
                / 100.0;
    }
}
