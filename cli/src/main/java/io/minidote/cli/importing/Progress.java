package io.minidote.cli.importing;

import io.minidote.doors.redis.rdb.Item;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Counts the items of an import, and tells the user about them.
public final class Progress {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PrintWriter out;
    private final PrintWriter err;
    private final long began = System.currentTimeMillis();
    private final Set<String> modules = new HashSet<>();
    private long shown = System.nanoTime();
    private long keys;
    private long expired;
    private long commands;

    /// The expected keys and commands; 0 while no share is shown.
    private long total;

    public Progress(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    /// Begins to count.
    void expect(long items) {
        total = items;
        keys = 0;
        expired = 0;
        commands = 0;
    }

    void count(Item item) {
        if (!(item instanceof Item.Data data)) {
            commands++;
        } else if (!data.continues()) {
            keys++;
            expired += data.expires() != Item.NEVER && data.expires() <= began ? 1 : 0;
        }
        if (total > 0 && (item.continues() || (keys + commands) % 64 == 0) && isDue()) {
            note("read %s: %d %%", counts(), Math.min(100, 100 * (keys + commands) / total));
        }
    }

    /// True once a second.
    boolean isDue() {
        var now = System.nanoTime();
        if (now - shown < INTERVAL_NANOS) {
            return false;
        }
        shown = now;
        return true;
    }

    long keys() {
        return keys;
    }

    long commands() {
        return commands;
    }

    String counts() {
        return String.format(
                Locale.ROOT,
                "%,d keys (%,d past their expiry) and %,d commands",
                keys,
                expired,
                commands);
    }

    void module(String name) {
        if (modules.size() < 100 && modules.add(name)) {
            note("left out: data that a module keeps beside the values (%s)", name);
        }
    }

    void note(String format, Object... values) {
        err.println(String.format(Locale.ROOT, format, values));
    }

    void say(String format, Object... values) {
        out.println(String.format(Locale.ROOT, format, values));
    }
}
