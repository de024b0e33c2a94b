package io.minidote.torture.verdict;

import java.util.ArrayList;
import java.util.List;

/// Judges the values of a counter that one client increments and reads at changing nodes.
public final class MovingCounter {
    static final String FAILOVER = "P15 failover";
    static final String COPIES = "P16 copies";

    private final List<String> stale = new ArrayList<>();
    private final List<String> lost = new ArrayList<>();
    private long acknowledged;
    private long reads;
    private long losses;

    public void acknowledged(long value) {
        acknowledged = Math.max(acknowledged, value);
    }

    public boolean isCoveredBy(long value) {
        return value >= acknowledged;
    }

    /// The first read at another node.
    public void read(String where, long value) {
        reads++;
        if (!isCoveredBy(value)) {
            stale.add(finding(where, value));
        }
    }

    /// The reads after the loss of a node with `write.copies = 2`.
    ///
    /// @param last the value after the remaining nodes have had time to exchange their updates
    public void readAfterLoss(String where, long first, long last) {
        losses++;
        if (isCoveredBy(last)) {
            read(where, first);
        } else {
            lost.add(finding(where, last));
        }
    }

    /// The client could not continue.
    public void failed(String why) {
        stale.add(why);
    }

    private String finding(String where, long value) {
        return "the counter is %d %s, but %d was acknowledged"
                .formatted(value, where, acknowledged);
    }

    public List<Verdict> verdicts() {
        return List.of(
                new Verdict(
                        FAILOVER,
                        "a client without a clock reads its writes at the next node",
                        reads,
                        stale),
                new Verdict(
                        COPIES,
                        "writes with two copies outlive a node that is cut off and lost",
                        losses,
                        lost));
    }
}
