package io.minidote.limit;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ResettableCounter;
import io.minidote.membership.Shareholder;
import io.minidote.replica.Change;
import io.minidote.replica.Writing;
import io.minidote.state.Location;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rights of one window, as a transaction finds them. They are stored as a map of counters.
///
/// The _free_ rights of a replica are its share, less those that it has used and lent. Only the
/// replica itself reduces them, and it knows all its own updates. So the members together use no
/// more than the sum of the shares.
///
/// A join makes the shares smaller, and a member may have used more than its new one. So a new
/// member has no share until its join is stable. It then knows these debts, and holds them back.
/// The use of a retired replica is such a debt, too.
final class Ledger {

    /// The time between two requests of a replica for more rights.
    static final long ASK_MILLIS = 100;

    /// A ledger outlives its window by at most this time, in case a clock is set back.
    private static final long KEPT_MILLIS = 10_000;

    /// The counters of a replica. The name of a field is the letter and the replica.
    enum Column {
        USED('u'),
        /// Negative for borrowed rights.
        LENT('l'),
        /// The rights that it lacked at its last request.
        LACKING('m'),
        /// The time of its next request, in milliseconds of the window.
        NEXT_REQUEST('t');

        private final char letter;

        Column(char letter) {
            this.letter = letter;
        }

        Field<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect> of(
                ReplicaId replica) {
            return new Field<>(Bytes.of(letter + replica.toString()), ResettableCounter.TYPE);
        }

        boolean has(Bytes field) {
            return field.length() > 0 && field.at(0) == letter;
        }
    }

    private final Writing writing;
    private final Shareholder shareholder;
    private final Limit.Window window;
    private final Location location;
    private final RecursiveResetMap counters;

    /// By the names of the members, and of former members that have counters.
    private final Map<String, Long> free = new TreeMap<>();

    /// Records [Shareholder#isKnown], which a replica that starts during a partition can't find
    /// out.
    private final Key<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            known;

    private long used;
    private @Nullable String refusal;

    Ledger(Writing writing, Shareholder shareholder, Limit.Window window) {
        this.writing = writing;
        this.shareholder = shareholder;
        this.window = window;
        location = window.location();
        counters = writing.read(location.map());
        known =
                new Key<>(
                        Limit.BUCKET,
                        Bytes.of("known " + shareholder.self()),
                        ResettableCounter.TYPE);
        for (var member : shareholder.members()) {
            var waits =
                    member.equals(shareholder.self())
                            && !shareholder.isKnown()
                            && !writing.read(known).exists();
            free.put(member.toString(), waits ? 0 : share(member));
        }
        counters.forEach(
                ResettableCounter.TYPE,
                (field, counter) -> {
                    var value = counter.value().longValue();
                    used += Column.USED.has(field) ? value : 0;
                    if (Column.USED.has(field) || Column.LENT.has(field)) {
                        free.merge(field.text().substring(1), -value, Long::sum);
                    }
                });
    }

    /// The first members get the remainder. A join raises no share.
    private long share(ReplicaId member) {
        if (shareholder.edges().contains(member)) {
            return 0;
        }
        var before = 0;
        for (var other : shareholder.members()) {
            before += other.compareTo(member) < 0 ? 1 : 0;
        }
        return Math.ceilDiv(window.limit().most() - before, shareholder.members().size());
    }

    private long free(ReplicaId replica) {
        return free.getOrDefault(replica.toString(), 0L);
    }

    private long get(Column column, ReplicaId replica) {
        return counters.get(column.of(replica)).value().longValue();
    }

    /// The unused rights of all replicas.
    long remaining() {
        return Math.max(0, window.limit().most() - used);
    }

    /// The rights that this replica may use or lend.
    long available() {
        var available = free(shareholder.self());
        for (long rights : free.values()) {
            available += Math.min(0, rights);
        }
        return Math.clamp(available, 0, remaining());
    }

    void use(long rights) {
        if (rights > 0) {
            add(Column.USED, shareholder.self(), rights);
            recordSeat();
        }
    }

    /// Requests rights from all peers, unless it has just done so.
    ///
    /// @param now in milliseconds of the window
    void ask(long lacking, long now) {
        var next = get(Column.NEXT_REQUEST, shareholder.self());
        if (now >= next) {
            add(
                    Column.LACKING,
                    shareholder.self(),
                    lacking - get(Column.LACKING, shareholder.self()));
            add(Column.NEXT_REQUEST, shareholder.self(), now + ASK_MILLIS - next);
        }
    }

    /// Lends a part of the difference to a peer that is down to half a share. Only a peer that has
    /// refused a client gets the last rights.
    void lend(ReplicaId to, boolean hasAsked) {
        recordSeat();
        var isEdge = shareholder.edges().contains(to);
        if (counters.exists() && (isEdge || shareholder.members().contains(to))) {
            var parts = shareholder.members().size() + (isEdge ? shareholder.edges().size() : 0);
            var available = available();
            var ahead = 2 * free(to) <= share(to) ? (available - free(to)) / parts : 0;
            var rights =
                    Math.clamp(
                            Math.max(ahead, hasAsked ? get(Column.LACKING, to) : 0), 0, available);
            add(Column.LENT, shareholder.self(), rights);
            add(Column.LENT, to, -rights);
        }
    }

    private void recordSeat() {
        if (shareholder.isKnown()
                && shareholder.members().contains(shareholder.self())
                && !writing.read(known).exists()) {
            make(new Change<>(known, new ResettableCounter.Operation.Increment(1)));
        }
    }

    private void add(Column column, ReplicaId replica, long n) {
        if (n == 0) {
            return;
        }
        make(
                new Change<>(
                        location.map(),
                        new RecursiveResetMap.Operation.Update(
                                column.of(replica)
                                        .change(new ResettableCounter.Operation.Increment(n)))));
        if (!writing.read(location.expiry()).exists()) {
            var until = window.end() + Math.min(window.limit().millis(), KEPT_MILLIS);
            make(new Change<>(location.expiry(), new Expiry.Operation.ExpireAt(until)));
        }
    }

    private void make(Change<?, ?, ?> change) {
        if (change.on(writing) instanceof Prepared.Refused<?>(var why)) {
            refusal = why;
        }
    }

    /// The reason if the transaction has refused a change.
    @Nullable String refusal() {
        return refusal;
    }
}
