package io.minidote.doors.redis.statistics;

import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// The latest slow commands.
public final class SlowLog {

    /// Maximum number of words shown in an entry.
    private static final int WORDS = 32;

    private static final int LETTERS = 128;

    /// Maximum value of `slowlog-max-len`.
    public static final int LONGEST = 10_000;

    /// @param at seconds since 1970
    /// @param words the shortened request
    public record Entry(
            long number, long at, long micros, List<String> words, String client, String name) {}

    private final Deque<Entry> entries = new ArrayDeque<>();
    private long next;
    private volatile long slowerThan = 10_000;
    private int most = 128;

    /// `slowlog-log-slower-than` in microseconds; a negative value disables the log.
    public long slowerThan() {
        return slowerThan;
    }

    public void setSlowerThan(long micros) {
        slowerThan = micros;
    }

    /// `slowlog-max-len`: the maximum number of entries.
    public synchronized int most() {
        return most;
    }

    public synchronized void setMost(int most) {
        this.most = most;
        forget();
    }

    /// Whether a call of this duration is slow.
    public boolean isFor(long micros) {
        var least = slowerThan;
        return least >= 0 && micros >= least;
    }

    /// Records a call if it was slow.
    void note(long micros, Request request, ClientInfo client) {
        if (isFor(micros)) {
            add(micros, shown(request), client.remote(), client.name);
        }
    }

    private synchronized void add(long micros, List<String> words, String client, String name) {
        entries.addFirst(
                new Entry(next++, Instant.now().getEpochSecond(), micros, words, client, name));
        forget();
    }

    private void forget() {
        while (entries.size() > most) {
            entries.removeLast();
        }
    }

    /// The part of a request that the log keeps.
    private static List<String> shown(Request request) {
        var isSecret = request.command().has(Trait.SECRET);
        var shown = new ArrayList<String>();
        for (var i = 0; i < request.size(); i++) {
            if (i == WORDS - 1 && request.size() > WORDS) {
                shown.add("... (%d more arguments)".formatted(request.size() - i));
                break;
            }
            if (i > 0 && isSecret) {
                shown.add("(redacted)");
                continue;
            }
            var word = request.word(i);
            shown.add(
                    word.length() <= LETTERS
                            ? word.text()
                            : "%s... (%d more bytes)"
                                    .formatted(
                                            word.slice(0, LETTERS).text(),
                                            word.length() - LETTERS));
        }
        return shown;
    }

    /// The latest entries, newest first.
    public synchronized List<Entry> entries(int most) {
        return entries.stream().limit(most).toList();
    }

    public synchronized int size() {
        return entries.size();
    }

    public synchronized void clear() {
        entries.clear();
    }
}
