package io.minidote.server.data;

import static java.util.Objects.requireNonNull;

import io.minidote.broadcast.SliceContent;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.membership.Membership;
import io.minidote.replica.Settings;
import io.minidote.scope.EdgeScope;
import io.minidote.scope.PrefixIndex;
import io.minidote.state.Location;
import io.minidote.transaction.Transaction;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The recent transactions of each scope, filtered and in the order of delivery. Slices are cut
/// from them. A hub keeps them for all scoped edges, also for absent ones and for those of other
/// hubs. An edge keeps them for its neighbours.
///
/// They are only in memory, and the replay of the log restores them. Together they take at most
/// `limit.tail`. An edge that lacks dropped ones fetches a state.
public final class ScopeBacklog {

    /// A step that several scopes may share.
    private static final class Entry {
        final SliceContent.Step step;
        final long weight;
        int holders;

        Entry(SliceContent.Step step) {
            this.step = step;
            weight = step.weight();
        }
    }

    /// The transactions of one scope. Each delivered one in that scope is here, or in the [#floor].
    public static final class Queue {
        private final EdgeScope scope;
        private final NavigableMap<Long, Entry> entries = new TreeMap<>();
        private ScopeFilter filter;
        private VectorClock floor;
        private long end;
        private long weight;

        private Queue(EdgeScope scope, ScopeFilter filter, VectorClock floor) {
            this.scope = scope;
            this.filter = filter;
            this.floor = floor;
        }

        public EdgeScope scope() {
            return scope;
        }

        /// The events that an edge must have to continue with slices.
        public VectorClock floor() {
            return floor;
        }

        /// The number of the next entry. It also grows when events pass straight to the floor.
        public long end() {
            return end;
        }

        /// The number of the first entry from `number` on, or else the [#end].
        public long next(long number) {
            var next = entries.ceilingKey(number);
            return next == null ? end : next;
        }

        public SliceContent.Step step(long number) {
            return requireNonNull(entries.get(number)).step;
        }

        private void raise(VectorClock events) {
            floor = floor.join(events);
            end++;
        }
    }

    private final ReplicaId self;
    private final Settings settings;
    private final Contents data;

    /// In the order of their first members.
    private Map<EdgeScope, Queue> queues = new LinkedHashMap<>();

    private PrefixIndex<Queue> byPrefix = new PrefixIndex<>();
    private Membership followed = Membership.NONE;

    /// The queues that the current transaction may concern.
    private final Set<Queue> candidates = new LinkedHashSet<>();

    /// That of all entries, each counted once.
    private long weight;

    ScopeBacklog(ReplicaId self, Settings settings, Contents data) {
        this.self = self;
        this.settings = settings;
        this.data = data;
    }

    /// Null if no member that this replica serves has the scope.
    public @Nullable Queue of(EdgeScope scope) {
        return queues.get(scope);
    }

    /// Opens and closes the queues for the present members.
    ///
    /// @param floor that of new queues
    void follow(VectorClock floor) {
        followed = data.membership();
        var next = new LinkedHashMap<EdgeScope, Queue>();
        for (var edge : followed.edges().keySet()) {
            var scope = followed.scope(edge);
            if (!scope.isAll() && serves(edge) && !next.containsKey(scope)) {
                var filter = new ScopeFilter(scope, followed);
                var queue = queues.remove(scope);
                queue = queue == null ? new Queue(scope, filter, floor) : queue;
                queue.filter = filter;
                next.put(scope, queue);
            }
        }
        for (var closed : queues.values()) {
            while (!closed.entries.isEmpty()) {
                dropFirst(closed);
            }
        }
        queues = next;
        byPrefix = new PrefixIndex<>();
        for (var queue : queues.values()) {
            queue.scope.readable().forEach(keys -> byPrefix.add(keys.key().text(), queue));
        }
    }

    private boolean serves(ReplicaId edge) {
        return followed.remains(edge)
                && (settings.isEdge()
                        ? followed.shareSite(self, edge)
                                && followed.scope(edge).equals(data.scope())
                        : data.scope().isAll());
    }

    /// A state has been merged. Its transactions are not known one by one.
    void merged() {
        follow(data.delivered());
        queues.values().forEach(queue -> queue.raise(data.delivered()));
    }

    /// A transaction has been delivered and applied.
    ///
    /// @param logged the payload of its frame, which differs if it ends a transaction in parts
    void add(Tagged<Transaction> tagged, Transaction logged) {
        if (data.membership() != followed) {
            follow(before(tagged));
        }
        if (queues.isEmpty() || tagged.runs() == Tagged.SKIPPED) {
            return;
        }
        findCandidates(tagged);
        if (candidates.isEmpty()) {
            return;
        }
        var before = before(tagged);
        Transaction latest = null;
        Entry entry = null;
        for (var queue : candidates) {
            if (!tagged.isFiltered()
                    && followed.staysWhole(tagged.first().replica(), queue.scope)) {
                add(queue, tagged, entry(before, tagged.with(logged)));
                continue;
            }
            var part = queue.filter.of(tagged.payload());
            if (part != null) {
                entry = part.equals(latest) ? entry : entry(before, tagged.filtered().with(part));
                latest = part;
                add(queue, tagged, entry);
            }
        }
        candidates.clear();
        while (weight > settings.limits().tailBytes()) {
            dropFirst(Collections.max(queues.values(), Comparator.comparingLong(it -> it.weight)));
        }
    }

    private VectorClock before(Tagged<?> tagged) {
        return data.delivered().cutTo(tagged.first().replica(), tagged.first().counter() - 1);
    }

    private void findCandidates(Tagged<Transaction> tagged) {
        var transaction = tagged.payload();
        if (!(transaction instanceof Transaction.Changes) || !transaction.announced().isEmpty()) {
            candidates.addAll(queues.values());
            return;
        }
        var origin = followed.edges().get(tagged.first().replica());
        var own = origin == null ? null : queues.get(origin.scope());
        if (own != null) {
            candidates.add(own);
        }
        for (var effect : transaction.effects()) {
            if (Location.of(effect.key()).isReserved()) {
                candidates.addAll(queues.values());
                return;
            }
            byPrefix.find(effect.key().key(), candidates);
        }
    }

    /// Null if it is too long for a frame.
    private @Nullable Entry entry(VectorClock before, Tagged<Transaction> tagged) {
        return FrameCodec.writePayloadWithin(settings.limits().transactionBytes(), tagged.payload())
                .map(bytes -> new Entry(new SliceContent.Step(before, tagged.with(bytes))))
                .orElse(null);
    }

    private void add(Queue queue, Tagged<?> tagged, @Nullable Entry entry) {
        if (entry == null) {
            queue.raise(VectorClock.upTo(tagged.last()));
            return;
        }
        weight += entry.holders++ == 0 ? entry.weight : 0;
        queue.weight += entry.weight;
        queue.entries.put(queue.end++, entry);
    }

    private void dropFirst(Queue queue) {
        var entry = queue.entries.pollFirstEntry().getValue();
        weight -= --entry.holders == 0 ? entry.weight : 0;
        queue.weight -= entry.weight;
        queue.floor = queue.floor.with(entry.step.tagged().last());
    }

    /// Drops the transactions that all their readers have.
    ///
    /// @param confirmed gives the events that a member is known to have
    public void dropConfirmed(Function<ReplicaId, VectorClock> confirmed) {
        for (var queue : queues.values()) {
            if (queue.entries.isEmpty()) {
                continue;
            }
            var common =
                    queue.filter.readers().stream()
                            .filter(this::serves)
                            .map(confirmed)
                            .reduce(data.delivered(), VectorClock::meet);
            while (!queue.entries.isEmpty()
                    && common.contains(
                            queue.entries.firstEntry().getValue().step.tagged().last())) {
                dropFirst(queue);
            }
        }
    }
}
