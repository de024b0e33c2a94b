package io.minidote.server.data;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Durations;
import io.minidote.broadcast.Stability;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.execution.Expired;
import io.minidote.execution.ExpiryIndex;
import io.minidote.execution.NewNames;
import io.minidote.execution.NewValues;
import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Settings;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.MachineClocks;
import io.minidote.server.time.Times;
import io.minidote.state.ExpiryHold;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.StablePoint;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Removes expired content, once no replica can extend its life.
///
/// Each replica hides expired content at once, by its own time. The content returns if another
/// replica has extended its life in time and that update arrives later. So it is removed only when
/// no such update can arrive: every member has all extensions of its life, and every member's time
/// has passed the expiry. A later update with an expiry belongs to new content.
///
/// Example: at a, a key expires at noon. b is cut off, and makes the key persist a minute before
/// noon. At a and c it is past noon, but neither removes the key, because b has not reported noon.
/// When b does, its update has arrived before.
///
/// The first member removes the content after a delay, the second after twice the delay, and so on.
/// A later member acts only if the earlier ones have not.
///
/// _While members are silent_, the reachable ones remove keys that the silent ones can't know. Each
/// reports which replicas it hears, and the most that all others can have from it
/// ([io.minidote.broadcast.SentBounds]). If no silent member is heard, a key is removed when
///
/// - the time in each of these reports has passed its expiry, and all of them have all extensions
///   of its life, and
/// - the key did not exist after the last event that silent members can know ([NewNames]).
///
/// Then no silent member can have extended its life. Such a member knows its own events, those of
/// other silent ones, and those that the group sent to it before the reports, and none of these has
/// the key. Later events of the group reach it only when its time has passed the expiry, too. If it
/// has written to the same key itself, the removal has not seen that, and the value stays.
///
/// A replica whose time is [in doubt][MachineClocks#isInDoubt] removes nothing in this way.
///
/// The life that a deletion has left is kept until its end, too. A returning member receives the
/// key before the deletion, and its write in between needs that life.
///
/// So a user who is active at the silent side stays logged in: the session existed before, and is
/// kept. At most the keys that existed when the members became silent are kept.
///
/// _Strong keys_ are found by the same rules, but only the leader removes them: see [ExpiredKeys].
public final class ExpiryCollector implements ExpiredKeys {

    /// Number of times per delay at which the progress of the members is recorded.
    private static final int NOTES = 4;

    /// Length of a span, in report intervals. The new names of one span count as created together.
    private static final int SPAN = 5;

    /// Maximum transactions of one tick.
    private static final int MOST_ROUNDS = 8;

    /// Maximum transactions of one entry of the group. They remove more keys than it can create.
    private static final int STRONG_ROUNDS = 4;

    /// The common progress of all members.
    ///
    /// @param at the time at this replica
    /// @param time the time that every member had reached
    /// @param stable the events that every member had
    /// @param island the progress of the reachable members, if others are silent
    private record Reached(
            Instant at, HybridTime time, VectorClock stable, Optional<Stability.Island> island) {}

    private final Settings settings;
    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Data data;
    private final Issuer issuer;
    private final SilentMembers silent;

    private final Deque<Reached> coming = new ArrayDeque<>();

    /// The progress of the members before the delay of this replica.
    private Reached reached =
            new Reached(Instant.EPOCH, HybridTime.ZERO, VectorClock.EMPTY, Optional.empty());

    /// Whether there may be keys to remove without the silent members.
    private boolean more;

    private long removedKeys;

    /// Whether there may be strong keys to remove.
    private boolean hasStrong;

    /// Strong keys stay first in the index until the leader removes them. The search pauses
    /// meanwhile.
    private Instant nextSearch = Instant.MIN;

    /// The number of delivered events after the last tick.
    private long eventsAtTick;

    private Instant nextSpan = Instant.EPOCH;

    /// The clock up to which undone totals were dropped, and the replicas of these totals.
    private VectorClock forgotten = VectorClock.EMPTY;

    private SortedSet<ReplicaId> forgottenBy = Collections.emptySortedSet();

    /// The time that every member had reached when a removal was deferred, and the group that
    /// deferred it.
    private HybridTime deferredAt = HybridTime.ZERO;

    private Optional<SortedSet<ReplicaId>> deferredBy = Optional.empty();

    /// Whether deferred removals are left that the next tick resumes.
    private boolean isResuming;

    public ExpiryCollector(
            Settings settings,
            LifeState life,
            Presence peers,
            Times time,
            Known knowledge,
            Data data,
            Issuer issuer) {
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.issuer = issuer;
        silent = new SilentMembers(data, issuer);
    }

    /// Number of expired keys that this replica has removed.
    public long removedKeys() {
        return removedKeys;
    }

    public void tick() {
        var events = data.delivered().total();
        var recent = events - eventsAtTick;
        eventsAtTick = events;
        if (!time.steady().isBefore(nextSpan)) {
            beginSpan();
            knowledge.island().ifPresent(island -> forgetUndone(island.group(), island.stable()));
            data.strong()
                    .group()
                    .ifPresent(group ->
                            knowledge
                                    .island()
                                    .ifPresent(island -> silent.findUndeliverable(group, island)));
        }
        if (index().isEmpty()) {
            coming.clear();
            return;
        }
        look();
        if (life.may(Work.DECIDE)) {
            // Removals keep up with the updates since the last tick, which may all create keys that
            // expire.
            var rounds = Math.min(MOST_ROUNDS, 1 + recent / settings.expiring().keys());
            while (rounds-- > 0 && collect()) {
                eventsAtTick = data.delivered().total();
            }
        }
    }

    /// Removes expired content in one transaction, and returns whether there was any.
    private boolean collect() {
        if (time.steady().isBefore(nextSearch)) {
            return false;
        }
        var expired = find(time.expiry().millis(), settings.expiring().keys());
        var found = expired.size();
        hasStrong |= expired.removeIf(this::isStrong);
        expired.removeIf(each -> !mayChange(each.location()));
        if (2 * expired.size() < found) {
            nextSearch = time.steady().plus(settings.limits().reportEvery());
        }
        if (expired.isEmpty()) {
            return false;
        }
        var _ = remove(expired);
        // A large key takes several transactions, and counts in the last one.
        expired.removeIf(each -> data.state.slot(each.location()).lives());
        count(expired);
        return true;
    }

    /// Removes the content whose place the new values of a peer take, before they are applied: see
    /// [NewValues].
    ///
    /// @return false if some of it may have stayed for lack of room in the log
    public boolean makeWayFor(Tagged<Transaction> tagged) {
        var isWhole = true;
        var now = time.expiry();
        var isLate = settings.expiring().mayLackLives(knowledge.time(), now);
        var displaced = NewValues.displaced(data.state, tagged, isLate, now);
        if (!displaced.isEmpty()) {
            var expired = displaced.stream().filter(it -> mayEmpty(it.location())).toList();
            if (!expired.isEmpty()) {
                var removed = remove(expired);
                count(expired.subList(0, removed));
                isWhole = removed == expired.size();
            }
        }
        var beaten = NewValues.beatenByDocuments(data.state, tagged, this::mayEmpty);
        if (!beaten.isEmpty()) {
            isWhole &= giveWay(beaten) == beaten.size();
        }
        return isWhole || data.fits(settings.limits().transactionBytes());
    }

    /// The same for the new values in a state, between the slices of its merge. Content stays if
    /// the log has no room.
    public void makeWayFor(NewValues.Displaced displaced) {
        var expired = displaced.expired().stream().filter(it -> mayEmpty(it.location())).toList();
        inBatches(
                expired,
                some -> {
                    var removed = remove(some);
                    count(some.subList(0, removed));
                    return removed;
                });
        inBatches(
                displaced.losers().stream().filter(it -> mayEmpty(it.location())).toList(),
                this::giveWay);
    }

    /// The events that a replica had before all its events that this one lacks.
    public VectorClock confirmedBy(ReplicaId replica) {
        return knowledge.counted(replica).join(knowledge.stable());
    }

    /// @param commit returns the number of the first items that it has handled
    private <T> void inBatches(List<T> items, ToIntFunction<List<T>> commit) {
        var most = settings.expiring().keys();
        for (var from = 0; from < items.size(); ) {
            var some = items.subList(from, from + Math.min(most, items.size() - from));
            var done = commit.applyAsInt(some);
            from += done > 0 ? done : some.size();
        }
    }

    private int giveWay(List<NewValues.Loser> losers) {
        return issuer.commit(new DueChanges<>(Work.DECIDE, losers, TransactionBuilder::giveWay));
    }

    /// @return the number of the first ones that were removed
    private int remove(List<Expired> expired) {
        return issuer.commit(new DueChanges<>(Work.DECIDE, expired, TransactionBuilder::collect));
    }

    /// An edge leaves the keys that it only reads to the hubs.
    private boolean mayChange(Location key) {
        return !settings.isEdge() || EdgeRights.isOpen(data.ownScope(), key);
    }

    private boolean mayEmpty(Location key) {
        var state = data.state;
        return Capability.WHOLE_VALUES.isIn(state.level())
                && life.may(Work.DECIDE)
                && !key.isReserved()
                && mayChange(key)
                && !state.isFilling()
                && !state.isImporting(time.expiry())
                && !state.strong().covers(key.bucket(), key.key());
    }

    /// The group changes no key before its rule is in force.
    private boolean isStrong(Expired expired) {
        return data.strong().isInForce(expired.location().bucket(), expired.location().key());
    }

    @Override
    public List<Expired> take(long millis) {
        if (!hasStrong) {
            return List.of();
        }
        hasStrong = false;
        var most =
                Math.clamp((long) STRONG_ROUNDS * settings.expiring().keys(), 1, Integer.MAX_VALUE);
        return find(millis, most).stream().filter(this::isStrong).toList();
    }

    @Override
    public void removed(List<Expired> expired) {
        count(
                expired.stream()
                        .filter(each -> !data.state.slot(each.location()).isOver(time.expiry()))
                        .toList());
        hasStrong = true;
        nextSearch = Instant.MIN;
    }

    private void count(List<Expired> removed) {
        removedKeys += removed.stream().filter(each -> each.field().isEmpty()).count();
    }

    /// The content that has expired by `millis`, and that no member can keep alive.
    private List<Expired> find(long millis, int most) {
        // Others may have told later times by a wrong clock. Until the switch of a move, the old
        // database decides what has expired.
        var now = data.state.isFilling() ? 0 : ExpiryHold.limit(data.get(ExpiryHold.KEY), millis);
        var expired =
                expired(
                        Math.min(now, Math.min(reached.time().millis(), knowledge.time().millis())),
                        most);
        if (expired.isEmpty() && more && !time.isInDoubt()) {
            more = false;
            var then = reached.island();
            var latest = knowledge.island().map(this::withStrongGroup);
            if (then.isPresent() && latest.isPresent()) {
                expired =
                        expiredWithin(
                                latest.get(),
                                Math.min(now, Math.min(then.get().millis(), latest.get().millis())),
                                most);
            }
            more |= !expired.isEmpty();
        }
        expired.removeIf(Expired.whileNamesFit().negate());
        return expired;
    }

    /// Begins a span: names that are created from now on are new for members that become silent
    /// now.
    public void beginSpan() {
        nextSpan = time.steady().plus(time.reports(SPAN));
        data.state.newNames().begin(data.delivered());
    }

    private List<Expired> expired(long moment, int most) {
        var expired = new ArrayList<Expired>();
        BiPredicate<Location, Slot> accepts =
                (location, slot) ->
                        isKnown(location, slot, reached.stable())
                                && expired.add(new Expired(location, Optional.empty()));
        index().leftovers().offerStable(reached.stable(), most, accepts);
        index().keys()
                .forEachUpTo(
                        moment,
                        most - expired.size(),
                        (location, slot) -> {
                            var _ = accepts.test(location, slot);
                        });
        var fits = Expired.whileNamesFit();
        for (var location : index().maps().upTo(moment, most)) {
            data.get(location.map())
                    .firstOver(moment, reached.stable(), most - expired.size())
                    .map(field -> new Expired(location, Optional.of(field)))
                    .takeWhile(fits)
                    .forEach(expired::add);
        }
        return expired;
    }

    // --- while members are silent

    /// The content that the reachable members may remove without the silent ones.
    private List<Expired> expiredWithin(Stability.Island island, long moment, int most) {
        var known = silent.known(island);
        var names = data.state.newNames();
        names.keep(known);
        var expired = new ArrayList<Expired>();
        index().keys().resumeUpTo(moment);
        index().maps().resumeUpTo(moment);
        for (var location : index().keys().upTo(moment, most)) {
            var end = end(location);
            var isNew = names.isNew(NewNames.name(location), known);
            if ((!isNew || end > moment) && !index().isHidden(data.state.slot(location))) {
                more = true; // it is deferred after the next view
            } else if (!isNew) {
                index().keys().defer(location);
            } else if (end > moment) {
                index().keys().defer(location, end);
                more = true;
            } else if (isKnown(location, data.state.slot(location), island.stable())) {
                expired.add(new Expired(location, Optional.empty()));
            }
        }
        var fits = Expired.whileNamesFit();
        for (var location : index().maps().upTo(moment, most - expired.size())) {
            var map = data.get(location.map());
            var isNew = names.isNew(NewNames.name(location), known);
            Supplier<Stream<Bytes>> fields =
                    () ->
                            map.over(moment, island.stable())
                                    .filter(field ->
                                            isNew
                                                    || names.isNew(
                                                            NewNames.field(location, field),
                                                            known));
            var ended =
                    fields.get()
                            .filter(field -> end(map, field) <= moment)
                            .limit(most)
                            .map(field -> new Expired(location, Optional.of(field)))
                            .takeWhile(Expired.whileNamesFit())
                            .toList();
            if (ended.isEmpty()) {
                var ends = fields.get().mapToLong(field -> end(map, field));
                LongStream.concat(ends, map.dueAfter(moment).stream())
                        .min()
                        .ifPresentOrElse(
                                end -> index().maps().defer(location, end),
                                () -> index().maps().defer(location));
            }
            ended.stream().limit(most - expired.size()).takeWhile(fits).forEach(expired::add);
        }
        return expired;
    }

    /// The end of a key's life, also if a removal has left it; 0 if it has no end.
    private long end(Location location) {
        var state = data.state;
        return state.get(location.expiry()).beside(state.get(location.string())).due().orElse(0);
    }

    private static long end(RecursiveResetMap map, Bytes field) {
        return map.get(new Field<>(field, Expiry.TYPE)).due().orElse(0);
    }

    /// The group of strong keys can extend lives like a reachable member.
    private Stability.Island withStrongGroup(Stability.Island island) {
        var group = data.strong().group();
        if (group.isEmpty()) {
            return island;
        }
        var head = data.head(group.get());
        var passed = GroupLag.passed(head);
        return new Stability.Island(
                island.group(),
                passed.compareTo(island.time()) < 0 ? passed : island.time(),
                island.stable().meet(head.after().with(group.get(), head.counter())),
                island.given());
    }

    /// The undone totals of counters need not wait for silent members: no member can add to the
    /// totals of another.
    void forgetUndone(SortedSet<ReplicaId> group, VectorClock known) {
        var from = group.equals(forgottenBy) ? forgotten : VectorClock.EMPTY;
        data.changed |= data.state.forgetUndone(group, from, known);
        forgotten = known;
        forgottenBy = group;
    }

    public StablePoint stablePoint() {
        return new StablePoint(
                data.outbox.appended(),
                data.delivered(),
                knowledge.stable(),
                forgottenBy,
                forgotten);
    }

    /// Checks deferred removals again: the silent members may have received the content meanwhile.
    private void resume() {
        isResuming = index().keys().resume(ExpiryIndex.STEP);
        isResuming |= index().maps().resume(ExpiryIndex.STEP);
    }

    // --- progress of the members

    private void look() {
        var delay = settings.expiring().delay();
        if (coming.isEmpty()
                || !time.steady()
                        .isBefore(coming.getLast().at().plus(Durations.fraction(delay, NOTES)))) {
            index().leftovers().begin(data.delivered());

            coming.add(
                    new Reached(
                            time.steady(),
                            knowledge.time(),
                            knowledge.stable(),
                            knowledge.island()));
        }
        var turn = peers.turn() + 1;
        while (!coming.isEmpty()
                && !time.steady()
                        .isBefore(coming.element().at().plus(Durations.times(delay, turn)))) {
            reached = coming.remove();
            more = reached.island().isPresent();
            var group = reached.island().map(Stability.Island::group);
            if (reached.time().compareTo(deferredAt) > 0 || !group.equals(deferredBy)) {
                deferredAt = reached.time();
                deferredBy = group;
                isResuming = true;
            }
        }
        if (isResuming) {
            resume();
        }
    }

    /// Whether all members had all extensions of a key's life.
    private boolean isKnown(Location location, Slot slot, VectorClock stable) {
        return slot.get(Expiry.TYPE).isStable(stable)
                && index().leftovers().isStable(location, stable);
    }

    /// A merged state brings a new index.
    private ExpiryIndex index() {
        return data.state.expiryIndex();
    }
}
