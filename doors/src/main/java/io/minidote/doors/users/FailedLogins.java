package io.minidote.doors.users;

import io.minidote.base.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts failed logins by address: the more there were lately, the later the next is answered.
/// They are logged once a minute, however many there are. From any thread.
final class FailedLogins {

    private static final Logger LOG = LoggerFactory.getLogger(Users.class);

    private static final long SHORTEST_MILLIS = 50;
    private static final long LONGEST_MILLIS = 2_000;
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private static final int MOST_ADDRESSES = 10_000;

    /// How many addresses and users a log line names.
    private static final int NAMED = 5;

    private record Recent(int failures, long at) {}

    private final LongSupplier nanos;

    private final Map<String, Recent> byAddress = Logins.recent(MOST_ADDRESSES);

    /// Since the last log line.
    private final Map<String, Integer> untold = new TreeMap<>();

    private int failures;
    private long toldAt;

    FailedLogins() {
        this(System::nanoTime);
    }

    FailedLogins(LongSupplier nanos) {
        this.nanos = nanos;
        toldAt = nanos.getAsLong() - MINUTE;
    }

    /// The consequence of a failed login.
    ///
    /// @param delay how long its answer is to wait
    /// @param isFirstUntold whether [#tell] is to be called in a minute
    record Failure(Duration delay, boolean isFirstUntold) {}

    synchronized Failure add(Bytes user, String address) {
        var now = nanos.getAsLong();
        var before = byAddress.get(address);
        var count = before == null || now - before.at() > MINUTE ? 1 : before.failures() + 1;
        byAddress.put(address, new Recent(count, now));
        var name = "%s from %s".formatted(user, address);
        if (untold.size() < NAMED || untold.containsKey(name)) {
            untold.merge(name, 1, Integer::sum);
        }
        failures++;
        if (now - toldAt >= MINUTE) {
            tell();
        }
        return new Failure(
                Duration.ofMillis(
                        Math.min(LONGEST_MILLIS, SHORTEST_MILLIS << Math.min(count - 1, 10))),
                failures == 1);
    }

    /// Logs the failures that have not been logged.
    synchronized void tell() {
        if (failures > 0) {
            toldAt = nanos.getAsLong();
            LOG.warn(
                    "{}: {}; ACL LOG shows the latest",
                    failures == 1 ? "1 failed login" : failures + " failed logins",
                    untold.entrySet().stream()
                            .map(each ->
                                    each.getValue() == 1
                                            ? each.getKey()
                                            : each.getKey() + " (" + each.getValue() + " times)")
                            .collect(Collectors.joining(", ")));
            untold.clear();
            failures = 0;
        }
    }

    /// A client there knows its password.
    synchronized void forget(String address) {
        if (!byAddress.isEmpty()) {
            byAddress.remove(address);
        }
    }
}
