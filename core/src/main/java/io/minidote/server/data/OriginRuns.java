package io.minidote.server.data;

import io.minidote.base.Capability;
import io.minidote.broadcast.CausalBroadcast;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.replica.Settings;
import io.minidote.server.knowledge.Known;
import io.minidote.transaction.Transaction;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The runs of each origin, as far as its transactions are taken in here.
///
/// A run is one process, and a process has one history. So two replicas have the same events of an
/// origin up to a counter if that event belongs to the same run at both.
public final class OriginRuns implements CausalBroadcast.History<Transaction> {

    private final Settings settings;
    private final Known knowledge;
    private final Data data;
    private final Map<ReplicaId, RunHistory> cache = new HashMap<>(); // never iterated
    private final EnteredRuns entered = new EnteredRuns();

    OriginRuns(Settings settings, Known knowledge, Data data) {
        this.settings = settings;
        this.knowledge = knowledge;
        this.data = data;
    }

    /// The [mark][RunHistory#markAt] of the run of an event.
    public int markAt(ReplicaId origin, long counter) {
        return counter > data.broadcast.tail(origin).counter()
                ? PeerMessage.NO_RUN
                : of(origin).markAt(counter);
    }

    /// Whether an event that is taken in here is known to belong to another run than `mark`.
    public boolean contradicts(ReplicaId origin, long counter, int mark) {
        return RunHistory.differ(mark, markAt(origin, counter));
    }

    public RunHistory of(ReplicaId origin) {
        var runs = cache.get(origin);
        if (runs == null) {
            runs = read(origin);
            if (data.broadcast.tail(origin).counter() > 0) { // a peer can invent origins
                cache.put(origin, runs);
            }
        }
        return runs;
    }

    private RunHistory read(ReplicaId origin) {
        var runs =
                RunRecords.runs(data.get(RunRecords.key(origin)), data.get(RunHistory.key(origin)));
        for (var waiting : data.broadcast.waitingOf(origin)) {
            runs = RunHistory.announcedBy(waiting).map(runs::and).orElse(runs);
        }
        return runs;
    }

    @Override
    public VectorClock mustHaveSeen(ReplicaId origin) {
        return followsStable(origin) ? knowledge.stable() : VectorClock.EMPTY;
    }

    /// Whether the new events of an origin must have seen the stable ones. The first entry of a
    /// restarted group may lack them, and no member could continue the group without it.
    public boolean followsStable(ReplicaId origin) {
        return !data.strong().origins().contains(origin)
                && Capability.CHAINED_BATCHES.isIn(settings.release().level());
    }

    @Override
    public int nextRuns(ReplicaId self) {
        return nextRuns(self, data.delivered());
    }

    /// The [Tagged#runs] of the next transaction of any origin, if it has these dependencies.
    public int nextRuns(ReplicaId origin, VectorClock after) {
        return Capability.NAMED_RUNS.isIn(data.level())
                ? entered.upTo(origin, after)
                : Tagged.UNNAMED_RUNS;
    }

    /// The previous transaction of its origin has passed this test. So equal marks mean equal runs
    /// at the end of each dependency.
    @Override
    public boolean hasPastOf(Tagged<Transaction> tagged) {
        if (tagged.runs() == Tagged.UNNAMED_RUNS || tagged.isFiltered()) {
            return true;
        }
        var here = entered.upTo(tagged.first().replica(), tagged.after());
        return here == tagged.runs() || here == Tagged.UNNAMED_RUNS;
    }

    /// Sums the marks of the runs that the dependencies of an origin enter. It is used again for
    /// each transaction, so that none allocates.
    private final class EnteredRuns implements ObjLongConsumer<ReplicaId> {

        private @Nullable ReplicaId origin;
        private VectorClock before = VectorClock.EMPTY;
        private boolean hasNews;
        private boolean isKnown;
        private long sum;

        /// @param after the dependencies of the origin's next transaction
        /// @return its [Tagged#runs]; unnamed if it has no new dependency, or a run is not known
        int upTo(ReplicaId origin, VectorClock after) {
            this.origin = origin;
            before = data.head(origin).after();
            hasNews = false;
            isKnown = true;
            sum = 0;
            before.forEachLacking(after, this);
            if (!hasNews || !isKnown) {
                return Tagged.UNNAMED_RUNS;
            }
            return sum == 0 ? Tagged.NO_NEW_RUNS : RunHistory.mark(sum);
        }

        @Override
        public void accept(ReplicaId other, long counter) {
            if (!other.equals(origin)) {
                var runs = of(other);
                var mark = runs.markAt(counter);
                hasNews = true;
                isKnown &= mark != PeerMessage.NO_RUN;
                sum += mark == runs.markAt(before.get(other)) ? 0 : mark;
            }
        }
    }

    @Override
    public void taken(Tagged<Transaction> tagged) {
        if (!cache.isEmpty() && RunHistory.announcedBy(tagged).isPresent()) {
            moved(tagged.first().replica());
        }
    }

    @Override
    public void moved(ReplicaId origin) {
        cache.remove(origin);
    }
}
