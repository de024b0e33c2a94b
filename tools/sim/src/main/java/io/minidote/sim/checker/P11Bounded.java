package io.minidote.sim.checker;

import io.minidote.clock.ReplicaId;
import io.minidote.replica.Response;
import io.minidote.state.Move;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Every queue, buffer, window and log has a limit with a name, and the member that blocks pruning
/// is named.
///
/// Looked at: how much a replica says it holds, what its node holds for it, and after every pruning
/// how long the log is.
final class P11Bounded extends Checker {

    /// That a member lacks nothing any more is known a step before stability moves.
    private static final int PATIENCE = 5;

    /// How often in a row each has named no member.
    private final Map<ReplicaId, Integer> unnamed = new HashMap<>();

    /// The unanswered writes at each replica. During the hold of a move the status counts them as
    /// waiting, and the node bounds them by `limit.queue-bytes`.
    private final Map<ReplicaId, Integer> writes = new HashMap<>();

    /// Their greatest number in the present hold. A status waits for the log, so it may arrive
    /// after the answers to the writes that it has counted.
    private final Map<ReplicaId, Integer> mostHeld = new HashMap<>();

    private final Map<ReplicaId, Move> moves = new HashMap<>();

    /// Whether a hold lasts in the latest view of each replica, or may have ended with it.
    private final Map<ReplicaId, Boolean> holding = new HashMap<>();

    /// The limit of each replica that evicts nothing.
    private final Map<ReplicaId, Long> memory = new HashMap<>();

    private final Set<ReplicaId> probed = new HashSet<>();

    /// A hub also serves edges whose admission it has not delivered.
    private boolean hasEdges;

    P11Bounded() {
        super("P11 bounded");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.Asked(var at, var request) when request.mayBeHeld() ->
                    mostHeld.merge(at, writes.merge(at, 1, Integer::sum), Math::max);
            case Event.Answered(var at, var request, _, _) when request.mayBeHeld() ->
                    writes.merge(at, -1, Integer::sum);
            case Event.Stopped(var at) -> writes.remove(at);
            case Event.Published(var at, var view) -> published(at, view.move());
            case Event.Probed probe -> look(probe);
            case Event.MemoryLimited(var at, _) -> memory.remove(at);
            case Event.Measured measured -> look(measured);
            case Event.Pruned(var at, var bytes, var most, var heldBack, var retention) -> {
                within(at, "log.retention.bytes: for others", heldBack, retention);
                within(at, "the log, with what no snapshot has", bytes, most);
            }
            default -> {}
        }
    }

    private void published(ReplicaId at, Move move) {
        var holds = !move.equals(moves.put(at, move)) || !move.takesWrites();
        holding.put(at, holds);
        if (!holds) {
            mostHeld.put(at, writes.getOrDefault(at, 0));
        }
    }

    /// The first probe of a replica adds data, so a full replica must refuse it.
    private void look(Event.Probed probe) {
        var max = memory.get(probe.at());
        if (probed.add(probe.at())
                && max != null
                && probe.answer().orElse(null) instanceof Response.Updated) {
            within(
                    probe.at(),
                    "memory.max, and the probes of others,",
                    probe.weight(),
                    max + P8Available.ROOM);
        }
    }

    private void look(Event.Measured measured) {
        var at = measured.at();
        var status = measured.status();
        var limits = measured.settings().limits();
        if (!measured.settings().eviction().isOn()) {
            memory.put(at, measured.settings().memory().max());
        }
        long held = holding.getOrDefault(at, false) ? mostHeld.getOrDefault(at, 0) : 0;
        within(at, "limit.waiting", status.waitingBytes(), limits.waitingBytes());
        within(
                at,
                "limit.waiting-requests",
                status.waitingRequests() - held,
                measured.settings().waitingRequests());
        within(
                at,
                "limit.open-transactions",
                status.openTransactions(),
                measured.settings().openTransactions());
        within(at, "dedup.window.count", status.remembered(), measured.settings().dedup().count());
        within(at, "limit.watches", status.watches(), measured.settings().watches().watches());
        hasEdges |= status.membership().hasEdges();
        var roles = hasEdges ? 2 : 1; // each has the limit
        within(at, "limit.transfers", measured.transfers(), (long) roles * limits.transfers());
        for (var peer : status.peers()) {
            within(
                    at,
                    "limit.window, and one transaction more,",
                    peer.unacknowledged(),
                    limits.windowBytes() + limits.transactionBytes());
        }
        if (measured.blocked()
                && status.strong().behind() == 0
                && status.members().stream().allMatch(member -> member.behind() == 0)) {
            var times = unnamed.merge(at, 1, Integer::sum);
            check(
                    times < PATIENCE,
                    "%s keeps its log for others, and names nobody who lacks anything: %s",
                    at,
                    status.members());
        } else {
            unnamed.remove(at);
        }
    }

    private void within(Object at, String limit, long value, long most) {
        check(value <= most, "%s holds %d, but %s allows %d", at, value, limit, most);
    }
}
