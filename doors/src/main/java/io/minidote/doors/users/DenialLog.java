package io.minidote.doors.users;

import io.minidote.base.Excerpt;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// The recent denials and failed logins at this node, newest first. From any thread.
public final class DenialLog {

    /// As many as Redis keeps.
    private static final int MOST = 128;

    private static final int LONGEST_NAME = 4 << 10;

    /// The same again within this time is counted, not added.
    private static final Duration SAME = Duration.ofSeconds(60);

    /// Something that was denied.
    ///
    /// @param reason `auth`, `command`, `key` or `channel`
    /// @param context `toplevel`, `multi` or `lua`
    /// @param client a line of CLIENT LIST
    /// @param first the time of the first denial, where `at` is that of the latest
    public record Entry(
            long count,
            String reason,
            String context,
            String object,
            String user,
            Instant at,
            String client,
            long id,
            Instant first) {

        private boolean isLike(Entry other) {
            return reason.equals(other.reason)
                    && context.equals(other.context)
                    && object.equals(other.object)
                    && user.equals(other.user)
                    && Duration.between(at, other.at).compareTo(SAME) < 0;
        }
    }

    private final Deque<Entry> entries = new ArrayDeque<>();
    private long nextId;

    public synchronized void add(
            String reason, String context, String object, String user, String client) {
        var now = Instant.now();
        var next =
                new Entry(
                        1,
                        reason,
                        context,
                        shortened(object),
                        shortened(user),
                        now,
                        client,
                        nextId,
                        now);
        for (var entry : entries) {
            if (entry.isLike(next)) {
                entries.remove(entry);
                entries.addFirst(
                        new Entry(
                                entry.count() + 1,
                                reason,
                                context,
                                entry.object(),
                                entry.user(),
                                now,
                                client,
                                entry.id(),
                                entry.first()));
                return;
            }
        }
        entries.addFirst(next);
        nextId++;
        if (entries.size() > MOST) {
            entries.removeLast();
        }
    }

    public void addFailedLogin(String user, String client) {
        add("auth", "toplevel", "AUTH", user, client);
    }

    private static String shortened(String name) {
        return name.length() <= LONGEST_NAME ? name : Excerpt.of(name);
    }

    public synchronized List<Entry> newest(long most) {
        return entries.stream().limit(most).toList();
    }

    public synchronized void clear() {
        entries.clear();
    }
}
