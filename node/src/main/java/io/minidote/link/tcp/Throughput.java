package io.minidote.link.tcp;

/// The recent rate of a counter of bytes. It begins anew with each backlog, because an idle line
/// shows nothing about its speed.
final class Throughput {

    /// The number of notes over which the rate is smoothed.
    private static final int NOTES = 20;

    private long notedAt;
    private long noted;
    private boolean hadBacklog;
    private int notes;
    private volatile double rate;

    Throughput(long now) {
        notedAt = now;
    }

    /// One thread calls it, at regular times.
    void note(long now, long bytes, boolean hasBacklog) {
        var latest = (bytes - noted) * 1e9 / Math.max(1, now - notedAt);
        var before = rate;
        notes = hasBacklog && !hadBacklog ? 1 : Math.min(notes + 1, NOTES);
        rate = before + (latest - before) / notes;
        notedAt = now;
        noted = bytes;
        hadBacklog = hasBacklog;
    }

    long bytesPerSecond() {
        return (long) rate;
    }
}
