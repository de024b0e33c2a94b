package io.minidote.torture.verdict;

import io.minidote.torture.client.Asked;
import io.minidote.torture.environment.HubGroup;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.fault.BrokenLinks;
import io.minidote.torture.fault.FaultKind;
import io.minidote.torture.fault.FaultRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Checks that every node replied when it was able to (P8).
///
/// A node must reply to every request, except during a fault of its own process or disk, and until
/// it has answered a request from after that fault. Faults of links, clocks and other nodes are no
/// exception, even if they cut the node off from all others.
///
/// A full node may also answer `LOADING` from the beginning of a merge in place until it serves
/// again.
///
/// Near hubs depend on their primary. After a fault of a member, or of a link between members, they
/// may close a connection, but not let it time out. They share the troubles of each other's disks.
///
/// The limit is the timeout of the client.
public final class Availability {

    /// After a fault of its disk or process, a node may refuse requests for this time, even if it
    /// has replied to some already.
    private static final Duration SETTLING = Duration.ofSeconds(5);

    /// The longest pause for a merge in place and the catch-up after it.
    private static final Duration MERGING = Duration.ofSeconds(60);

    private static final Set<FaultKind> OF_DISKS = Set.of(FaultKind.SLOW_DISK, FaultKind.FULL_DISK);

    private final NodeNames cast;
    private final List<FaultRecord> struck;
    private final List<HubGroup> groups;
    private long looks;
    private long alone;
    private final List<String> findings = new ArrayList<>();

    private Availability(NodeNames cast, List<FaultRecord> struck, List<HubGroup> groups) {
        this.groups = groups;
        this.cast = cast;
        this.struck = struck;
    }

    /// @param areFull whether the nodes lack memory for a second state
    /// @param groups the hub processes that act as one Redis
    public static Verdict judge(
            NodeNames cast,
            List<FaultRecord> struck,
            List<Asked> asked,
            boolean areFull,
            List<HubGroup> groups) {
        var judge = new Availability(cast, struck, groups);
        for (var node : cast.steady()) {
            var requests =
                    asked.stream()
                            .filter(one -> one.node().equals(node))
                            .sorted(Comparator.comparing(Asked::to))
                            .toList();
            judge.judge(node, areFull ? withoutMerges(requests) : requests);
        }
        return new Verdict(
                "P8 available",
                "a running node completes its requests (%,d times while cut off from all others)"
                        .formatted(judge.alone),
                judge.looks,
                judge.findings);
    }

    private static List<Asked> withoutMerges(List<Asked> asked) {
        var rest = new ArrayList<Asked>();
        Duration began = null;
        for (var one : asked) {
            if (began == null && one.trouble().contains(" in place")) {
                began = one.to();
            } else if (began != null && one.answered() && one.from().compareTo(began) > 0) {
                began = null;
            }
            if (began == null
                    || !one.trouble().contains("LOADING")
                    || one.to().compareTo(began.plus(MERGING)) > 0) {
                rest.add(one);
            }
        }
        return rest;
    }

    /// @param asked the requests to this node, in the order of their replies
    private void judge(String node, List<Asked> asked) {
        var own =
                struck.stream()
                        .filter(one -> one.fault().kind().track() == FaultKind.Track.PROCESSES)
                        .filter(one -> one.fault().nodes().contains(node))
                        .toList();
        var latestServed = Duration.ZERO;
        for (var one : asked) {
            var owes = owes(one, latestServed, own) && !isExcusedByPrimary(one);
            if (one.answered() && one.from().compareTo(latestServed) > 0) {
                latestServed = one.from();
            }
            if (!owes) {
                continue;
            }
            looks++;
            var cutOff = isCutOff(one);
            if (cutOff) {
                alone++;
            }
            if (!one.answered()) {
                findings.add(
                        "%s%s, asked at %.1f s: %s"
                                .formatted(
                                        node,
                                        cutOff ? ", cut off from all others" : "",
                                        one.from().toMillis() / 1_000.0,
                                        one.trouble()));
            }
        }
    }

    private static boolean owes(Asked asked, Duration latestServed, List<FaultRecord> own) {
        return own.stream()
                .noneMatch(fault ->
                        fault.overlaps(asked.from().minus(SETTLING), asked.to())
                                || fault.to().compareTo(asked.from()) <= 0
                                        && latestServed.compareTo(fault.to()) <= 0);
    }

    private boolean isExcusedByPrimary(Asked asked) {
        if (asked.answered()) {
            return false;
        }
        var members =
                groups.stream()
                        .filter(group -> group.hubs().contains(asked.node()))
                        .flatMap(group -> group.withSpare().stream())
                        .toList();
        var isClosed =
                asked.trouble().startsWith("no answer") && !asked.trouble().contains("timed out");
        return struck.stream()
                .filter(one -> one.overlaps(asked.from().minus(SETTLING), asked.to()))
                .map(FaultRecord::fault)
                .filter(fault -> Harm.of(fault, members) != Harm.NONE)
                .anyMatch(fault -> isClosed || OF_DISKS.contains(fault.kind()));
    }

    private boolean isCutOff(Asked asked) {
        return struck.stream()
                .filter(FaultRecord::happened)
                .filter(one ->
                        one.from().compareTo(asked.from()) <= 0
                                && asked.to().compareTo(one.to()) <= 0)
                .anyMatch(one ->
                        one.fault() instanceof BrokenLinks links
                                && links.disturbance().isolates(asked.node(), cast.everybody()));
    }
}
