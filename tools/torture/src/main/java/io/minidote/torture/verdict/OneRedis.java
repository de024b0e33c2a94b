package io.minidote.torture.verdict;

import io.minidote.torture.environment.HubGroup;
import io.minidote.torture.fault.FaultRecord;
import io.minidote.torture.verdict.GroupFailures.Period;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Judges the replies to `INCR` and `GET` of one counter for each near group (P17).
///
/// No number is given twice, and each command sees every increment that was acknowledged before it
/// began. Only the injected faults end that promise ([GroupFailures]); the nodes' own opinion of
/// their group is not asked.
public final class OneRedis {

    static final String NAME = "P17 one Redis";

    /// The hubs have one primary and each other's writes within this time after a repair.
    public static final Duration SETTLING = Duration.ofSeconds(10);

    public enum Verb {
        INCR,
        GET
    }

    private record Call(String hub, Verb verb, Duration from, Duration to, long number) {
        String text() {
            return "%s at %s gave %d at %.3f s"
                    .formatted(verb, hub, number, to.toMillis() / 1_000.0);
        }
    }

    private final List<HubGroup> groups;
    private final List<Call> calls = new ArrayList<>();

    public OneRedis(List<HubGroup> groups) {
        this.groups = List.copyOf(groups);
    }

    /// Adds a command that was answered with a number.
    public synchronized void add(String hub, Verb verb, Duration from, Duration to, long number) {
        calls.add(new Call(hub, verb, from, to, number));
    }

    public synchronized Verdict judge(List<FaultRecord> struck) {
        calls.sort(Comparator.comparing(Call::from));
        var looks = 0L;
        var survivable = 0L;
        var all = 0L;
        var findings = new ArrayList<String>();
        for (var group : groups) {
            var failures = new GroupFailures(group, struck, this::firstReply);
            survivable += failures.survivable();
            all += failures.size();
            var stretches =
                    calls.stream()
                            .filter(call -> group.hubs().contains(call.hub()))
                            .filter(call -> failures.isPromised(new Period(call.from(), call.to())))
                            .collect(
                                    Collectors.groupingBy(
                                            call -> failures.endsBefore(call.from()),
                                            TreeMap::new,
                                            Collectors.toList()));
            for (var stretch : stretches.values()) {
                looks += stretch.size() - 1;
                findings.addAll(violations(stretch));
            }
        }
        return new Verdict(
                NAME,
                "near hubs give no number twice, and no old one (promised through %d of %d failures)"
                        .formatted(survivable, all),
                looks,
                findings);
    }

    private Optional<Duration> firstReply(String hub, Duration since) {
        return calls.stream()
                .filter(call -> call.hub().equals(hub) && call.from().compareTo(since) >= 0)
                .findFirst()
                .map(Call::to);
    }

    /// @param stretch calls under an unbroken promise, in the order of their beginnings
    private static List<String> violations(List<Call> stretch) {
        var findings = new ArrayList<String>();
        var given = new HashMap<Long, Call>();
        var running = new PriorityQueue<>(Comparator.comparing(Call::to));
        Call highest = null;
        for (var call : stretch) {
            while (!running.isEmpty() && running.element().to().compareTo(call.from()) <= 0) {
                var done = running.remove();
                highest = highest == null || done.number() > highest.number() ? done : highest;
            }
            if (call.verb() == Verb.INCR) {
                running.add(call);
                var twin = given.putIfAbsent(call.number(), call);
                if (twin != null) {
                    findings.add("%s, and %s".formatted(twin.text(), call.text()));
                    continue;
                }
            }
            if (highest != null && call.number() < highest.number()) {
                findings.add("%s, but then %s".formatted(highest.text(), call.text()));
            }
        }
        return findings;
    }
}
