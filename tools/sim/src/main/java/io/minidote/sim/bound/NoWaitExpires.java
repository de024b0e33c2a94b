package io.minidote.sim.bound;

import io.minidote.clock.ReplicaId;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import java.util.Map;
import java.util.TreeMap;

/// While nodes only restart, each wait of P15 ends before its limit. A wait may expire only after
/// updates were dropped or lost, and a drain also if its receivers were away.
public final class NoWaitExpires extends Checker {
    /// A fault has effects for this long: a member counts as silent after 300 ms, and a request is
    /// repeated after 150 ms.
    private static final long AFTERMATH_MICROS = 450_000;

    /// The start of each running replica.
    private final Map<ReplicaId, Long> started = new TreeMap<>();

    /// The latest time at which each replica has dropped updates: without room in its log, or
    /// before a state transfer ended.
    private final Map<ReplicaId, Long> dropped = new TreeMap<>();

    private long now;

    public NoWaitExpires() {
        super("no wait expires");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Stepped stepped -> now = stepped.micros();
            case Event.Started start -> started.put(start.at(), now);
            case Event.Stopped(var at) -> started.remove(at);
            case Event.LackedRoom(var at) -> dropped.put(at, now);
            case Event.Adopted(var at, _) -> dropped.put(at, now);

            case Event.Waited wait -> check(true, "the %s has ended before its limit", wait.kind());
            case Event.WaitExpired wait ->
                    check(
                            excused(explain(wait)),
                            "the %s of %s has expired although all links and nodes were healthy: %s",
                            wait.kind(),
                            wait.at(),
                            wait.why());
            default -> {}
        }
    }

    private boolean explain(Event.WaitExpired wait) {
        var since = wait.began() - AFTERMATH_MICROS;
        if (wait.linksHealthySince() >= since) {
            return true;
        }
        return wait.kind().equals("drain")
                ? lackedReceivers(wait)
                        || dropped.entrySet().stream()
                                .anyMatch(it ->
                                        !it.getKey().equals(wait.at()) && it.getValue() >= since)
                : dropped.getOrDefault(wait.at(), Long.MIN_VALUE) >= since;
    }

    /// Whether no other replica runs, or one has had only a part of the drain's time.
    private boolean lackedReceivers(Event.WaitExpired drain) {
        return started.size() == 1 || started.values().stream().anyMatch(at -> at > drain.began());
    }
}
