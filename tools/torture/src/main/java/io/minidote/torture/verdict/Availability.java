package io.minidote.torture.verdict;

import io.minidote.torture.client.Asked;
import io.minidote.torture.environment.NodeNames;
import io.minidote.torture.fault.BrokenLinks;
import io.minidote.torture.fault.FaultKind;
import io.minidote.torture.fault.FaultRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Checks that every node replied when it was able to (P8).
///
/// A node must reply to every request, except during a fault of its own process or disk, and until
/// its first reply after such a fault. Faults of links, clocks and other nodes are no exception,
/// even if they cut the node off from all others.
///
/// The limit is the timeout of the client.
public final class Availability {

    /// After a fault of its disk or process, a node may refuse requests for this time, even if it
    /// has replied to some already.
    private static final Duration SETTLING = Duration.ofSeconds(5);

    private final NodeNames cast;
    private final List<FaultRecord> struck;
    private long looks;
    private long alone;
    private final List<String> findings = new ArrayList<>();

    private Availability(NodeNames cast, List<FaultRecord> struck) {
        this.cast = cast;
        this.struck = struck;
    }

    public static Verdict judge(NodeNames cast, List<FaultRecord> struck, List<Asked> asked) {
        var judge = new Availability(cast, struck);
        for (var node : cast.steady()) {
            judge.judge(
                    node,
                    asked.stream()
                            .filter(one -> one.node().equals(node))
                            .sorted(Comparator.comparing(Asked::to))
                            .toList());
        }
        return new Verdict(
                "P8 available",
                "a running node completes its requests (%,d times while cut off from all others)"
                        .formatted(judge.alone),
                judge.looks,
                judge.findings);
    }

    /// @param asked the requests to this node, in the order of their replies
    private void judge(String node, List<Asked> asked) {
        var own =
                struck.stream()
                        .filter(one -> one.fault().kind().track() == FaultKind.Track.PROCESSES)
                        .filter(one -> one.fault().nodes().contains(node))
                        .toList();
        var lastAnswer = Duration.ZERO;
        for (var one : asked) {
            var owes = owes(one, lastAnswer, own);
            if (one.answered()) {
                lastAnswer = one.to();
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

    private static boolean owes(Asked asked, Duration lastAnswer, List<FaultRecord> own) {
        return own.stream()
                .noneMatch(fault ->
                        fault.overlaps(asked.from().minus(SETTLING), asked.to())
                                || fault.to().compareTo(asked.from()) <= 0
                                        && lastAnswer.compareTo(fault.to()) <= 0);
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
