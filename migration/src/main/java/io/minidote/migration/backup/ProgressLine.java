package io.minidote.migration.backup;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// Reports the progress of long work, once a second.
final class ProgressLine {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PrintWriter out;
    private final String work;
    private final long total;
    private long last = System.nanoTime();

    /// @param work the participle in the message, such as `saved`
    ProgressLine(PrintWriter out, String work, long total) {
        this.out = out;
        this.work = work;
        this.total = total;
    }

    void at(long done) {
        var now = System.nanoTime();
        if (now - last >= INTERVAL_NANOS) {
            last = now;
            out.println(
                    String.format(
                            Locale.ROOT,
                            "%s %,d of %,d keys (%d %%)",
                            work,
                            done,
                            total,
                            total == 0 ? 100 : Math.min(100, 100 * done / total)));
        }
    }
}
