package io.minidote.migration.load;

import io.minidote.doors.redis.rdb.Item;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Tells the user about long work on data, and counts the items of an import.
public final class Progress {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PrintWriter out;
    private final PrintWriter err;
    private final long began = System.currentTimeMillis();
    private final Set<String> omitted = new HashSet<>();
    private final List<Progress> parts = new ArrayList<>();
    private String prefix = "";
    private long shown = System.nanoTime();
    private long keys;
    private long expired;
    private long commands;

    /// The expected keys and commands; 0 while no share is shown.
    private long total;

    /// The bytes that were read, and their total or 0; null if the source is no sequence of bytes.
    private @Nullable LongSupplier position;

    private long size;

    public Progress(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    /// The progress of one source among several. Its lines begin with `name`.
    public Progress part(String name) {
        var part = new Progress(out, err);
        part.prefix = name;
        parts.add(part);
        return part;
    }

    /// Begins to count.
    public void expect(long items) {
        total = items;
        position = null;
        keys = 0;
        expired = 0;
        commands = 0;
    }

    /// Shows the progress by bytes, until the next [#expect].
    ///
    /// @param all 0 if it is unknown
    public void follow(LongSupplier read, long all) {
        position = read;
        size = all;
    }

    public void count(Item item) {
        if (!(item instanceof Item.Data data)) {
            commands++;
        } else if (!data.continues()) {
            keys++;
            expired += data.expires() != Item.NEVER && data.expires() <= began ? 1 : 0;
        }
        if (total > 0 && (item.continues() || (keys + commands) % 64 == 0) && isDue()) {
            var share = percent(keys + commands - 1, total) + " % of the keys";
            if (position != null) {
                share = amount(position.getAsLong(), size) + (size == 0 ? ", " + share : "");
            }
            note("read %s: %s", counts(), share);
        }
    }

    /// Reports the bytes that are done.
    ///
    /// @param work the participle in the message, such as `saved`
    /// @param all 0 if it is unknown
    public void bytes(String work, long done, long all) {
        note("%s %s", work, amount(done, all));
    }

    private static String amount(long done, long all) {
        return all == 0
                ? String.format(Locale.ROOT, "%,d MiB", done >> 20)
                : String.format(
                        Locale.ROOT,
                        "%,d of %,d MiB (%d %%)",
                        done >> 20,
                        all >> 20,
                        percent(done, all));
    }

    /// Work that reports progress has not ended.
    private static long percent(long done, long all) {
        return Math.min(99, 100 * done / all);
    }

    /// True once a second.
    public boolean isDue() {
        var now = System.nanoTime();
        if (now - shown < INTERVAL_NANOS) {
            return false;
        }
        shown = now;
        return true;
    }

    public long keys() {
        return keys;
    }

    public long commands() {
        return commands;
    }

    public String counts() {
        return String.format(
                Locale.ROOT,
                "%,d keys (%,d past their expiry) and %,d commands",
                sum(part -> part.keys),
                sum(part -> part.expired),
                sum(part -> part.commands));
    }

    private long sum(ToLongFunction<Progress> count) {
        return count.applyAsLong(this) + parts.stream().mapToLong(count).sum();
    }

    /// Reports each kind of detail once.
    public void omit(String detail) {
        if (omitted.size() < 100 && omitted.add(detail)) {
            note("left out: %s", detail);
        }
    }

    public void note(String format, Object... values) {
        err.println(prefix + String.format(Locale.ROOT, format, values));
    }

    public void say(String format, Object... values) {
        out.println(prefix + String.format(Locale.ROOT, format, values));
    }
}
