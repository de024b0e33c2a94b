package io.minidote.torture.verdict;

import io.minidote.torture.fault.FaultKind;
import io.minidote.torture.fault.FaultRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Judges the numbers that one client draws with `INCR` at changing near hubs (P17).
///
/// Each must exceed the one before, unless the injected faults have ended the promise. The nodes'
/// own opinion of their group is not asked.
public final class OneRedis {

    static final String NAME = "P17 one Redis";

    /// The hubs have one primary and each other's writes within this time after a repair.
    private static final Duration SETTLING = Duration.ofSeconds(10);

    /// These faults cut a node off, or may let a wait reach its limit.
    private static final Set<FaultKind> ENDING =
            Set.of(FaultKind.LONE_KILL, FaultKind.RETURN, FaultKind.SLOW_DISK, FaultKind.FULL_DISK);

    private record Draw(String node, Duration from, Duration to, long number) {}

    private final List<Draw> draws = new ArrayList<>();

    /// Adds an acknowledged increment, which began after the previous one had ended.
    public synchronized void add(String node, Duration from, Duration to, long number) {
        draws.add(new Draw(node, from, to, number));
    }

    public synchronized Verdict judge(List<FaultRecord> struck) {
        var looks = 0L;
        var findings = new ArrayList<String>();
        for (var i = 1; i < draws.size(); i++) {
            var before = draws.get(i - 1);
            var draw = draws.get(i);
            if (isPromised(struck, before.from().minus(SETTLING), draw.to())) {
                looks++;
                if (draw.number() <= before.number()) {
                    findings.add(
                            "%s gave %d at %.1f s, after %s had given %d"
                                    .formatted(
                                            draw.node(),
                                            draw.number(),
                                            draw.to().toMillis() / 1_000.0,
                                            before.node(),
                                            before.number()));
                }
            }
        }
        return new Verdict(
                NAME,
                "INCR at changing near hubs rises, also through one failure",
                looks,
                findings);
    }

    /// Whether a period has at most one failure, of one process.
    private static boolean isPromised(List<FaultRecord> struck, Duration from, Duration to) {
        var faults =
                struck.stream()
                        .filter(one -> one.happened() && one.overlaps(from, to))
                        .map(FaultRecord::fault)
                        .filter(fault -> fault.kind().track() != FaultKind.Track.CLOCKS)
                        .toList();
        return faults.size() <= 1
                && faults.stream()
                        .allMatch(fault ->
                                fault.nodes().size() == 1
                                        && fault.kind().track() != FaultKind.Track.LINKS
                                        && !ENDING.contains(fault.kind()));
    }
}
