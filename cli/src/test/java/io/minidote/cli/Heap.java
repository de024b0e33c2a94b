package io.minidote.cli;

import io.minidote.local.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// The heap of another Java process.
final class Heap {

    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +[0-9]+ +([0-9]+)$");
    private static final String JCMD =
            Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();

    private Heap() {}

    /// The objects that can still be reached. A collection on request would not do: nodes collect
    /// concurrently then, and leave garbage.
    static double liveMebibytes(long pid) throws IOException, InterruptedException {
        var histogram = histogram(pid);
        var total = TOTAL.matcher(histogram);
        if (!total.find()) {
            throw new IOException("there is no total in what jcmd says of a heap: " + histogram);
        }
        return Long.parseLong(total.group(1)) / (double) (1 << 20);
    }

    /// Writes all objects to a file, also the garbage.
    static void dump(long pid, Path file) throws IOException, InterruptedException {
        Shell.run(JCMD, Long.toString(pid), "GC.heap_dump", "-all", file.toString());
    }

    /// A line for each class of these objects, with their number and bytes.
    static String histogram(long pid) throws IOException, InterruptedException {
        return Shell.run(JCMD, Long.toString(pid), "GC.class_histogram");
    }
}
