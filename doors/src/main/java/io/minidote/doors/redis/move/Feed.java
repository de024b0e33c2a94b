package io.minidote.doors.redis.move;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.clock.VectorClock;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.export.KeyChanges;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.limit.Limit;
import io.minidote.replica.ReplicaAccess;
import io.minidote.shard.Slots;
import io.minidote.state.Location;
import io.minidote.state.View;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The data of an old shard and its changes, as numbered batches for the new shards. A batch is
/// kept until it is acknowledged, so an importer may be interrupted, and two may work at once.
///
/// It works in rounds. Each takes the newest view, and sends the keys that have changed and some of
/// those that were never sent. So the copy keeps no old view, and changes don't pile up behind it.
///
/// A small key is always sent whole. Of a large one only the change is sent. If no commands express
/// that, the key is _stale_: it waits for a _complete_ round, which the switch requests.
final class Feed implements AutoCloseable {

    /// A key is large if its cargo has this size.
    static final long LARGE = 16 << 10;

    /// The limits of a batch; a single item may be larger.
    private static final int MOST_ITEMS = 2_000;

    private static final long MOST_BYTES = 512 << 10;

    /// @param move the id of the move
    /// @param lastSlots the last slot of each new shard, ascending
    /// @param most the maximum size of a portion that the new shards take
    record Plan(String move, List<Integer> lastSlots, long most) {}

    /// @param loads the cargo for each new shard
    record Batch(long number, List<Answer> loads) {}

    final String id = UUID.randomUUID().toString();
    final Plan plan;

    private final ReplicaAccess replica;
    private final KeyChanges changes;
    private volatile String lost = "";

    /// The buckets that are not copied completely, and the place in the first one.
    private final Deque<Bytes> uncopied = new ArrayDeque<>();

    private long place;

    /// Whether this round has keys that were never sent. A huge one takes many batches.
    private boolean isCopyRound;

    /// The large keys that the new shards have as in the previous round.
    private final Set<Location> large = new HashSet<>();

    private final Set<Location> stale = new HashSet<>();

    /// The events whose remembered answers are sent.
    private VectorClock answered = VectorClock.EMPTY;

    // The rest of this round.
    private final SequencedSet<Location> keys = new LinkedHashSet<>();
    private Iterator<Cargo> cargo = Collections.emptyIterator();
    private @Nullable Cargo postponed;

    /// Whether the latest batch exceeds its limit. The next cargo is not made beside it.
    private boolean isOverfull;

    // Requests for a complete round: the latest, the one of this round, the last finished one.
    private long requested;
    private long serving;
    private long served;

    private @Nullable Batch open;
    private long number;
    private long sentKeys;

    /// @param limit the maximum memory for the names of changed keys
    /// @param onLost runs on the writer's thread when changes are [#lost]
    Feed(ReplicaAccess replica, Plan plan, long limit, Runnable onLost) {
        this.replica = replica;
        this.plan = plan;
        changes =
                new KeyChanges(
                        replica,
                        limit,
                        why -> {
                            lost = why;
                            onLost.run();
                        });
    }

    /// The reason why it has missed changes; empty if it has not.
    String lost() {
        return lost;
    }

    boolean isCopying() {
        return number == 0 || !uncopied.isEmpty() || isCopyRound && hasMore();
    }

    /// Whether this round may have a further batch.
    boolean hasMore() {
        return postponed != null || isOverfull;
    }

    long sentKeys() {
        return sentKeys;
    }

    int staleKeys() {
        return stale.size();
    }

    /// Requests a complete round. Returns the value that [#served] reaches when the new shards have
    /// all changes up to now, except those of keys that are stale again.
    long complete() {
        return ++requested;
    }

    long served() {
        return served;
    }

    /// The batch that is not acknowledged; null if there is nothing to send.
    ///
    /// @param acknowledged the number of a batch that all new shards have applied
    /// @param again the keys of that batch that have to be sent whole
    @Nullable Batch next(long acknowledged, List<Location> again)
            throws IOException, InterruptedException {
        if (open != null && open.number() == acknowledged) {
            open = null;
            isOverfull = false;
            again.forEach(large::remove);
            stale.addAll(again);
            if (peek() == null && serving > served) {
                served = serving;
                return null;
            }
        }
        if (open == null && (peek() != null || beginRound())) {
            open = fill();
        }
        return open;
    }

    /// While writes are held, only requested rounds run: the switch relies on their result.
    private boolean beginRound() throws IOException, InterruptedException {
        if (requested == served
                && (!replica.view().move().takesWrites() || !isCopying() && changes.isEmpty())) {
            return false;
        }
        changes.advance().stream()
                .filter(at -> Limit.routingSlot(at) != Slots.NONE)
                .forEach(keys::add);
        var view = changes.view();
        if (number == 0) {
            view.objects().buckets().stream().filter(MovedKeys::areDivided).forEach(uncopied::add);
            var shards = replica.shards();
            postponed =
                    shards == null
                            ? Cargo.clear(0, Slots.COUNT - 1)
                            : Cargo.clear(shards.own().first(), shards.own().last());
        }
        isCopyRound = !uncopied.isEmpty();
        copy(view, keys.size() + Math.max(MOST_ITEMS, keys.size()));
        if (uncopied.isEmpty() && requested > served) {
            serving = requested;
            keys.addAll(stale);
            cargo = answers(view);
            return true;
        }
        return peek() != null;
    }

    /// Adds keys that were never sent, until the round has this number.
    private void copy(View view, int count) {
        while (keys.size() < count && !uncopied.isEmpty()) {
            var bucket = uncopied.element();
            place =
                    view.objects()
                            .walk(
                                    bucket,
                                    place,
                                    MOST_ITEMS / 8,
                                    (key, slot) -> {
                                        if (slot.showsAny(view.time())
                                                || RemovedElements.mayBeIn(slot)) {
                                            keys.add(new Location(bucket, key));
                                        }
                                    });
            if (place == 0) {
                uncopied.remove();
            }
        }
    }

    private Iterator<Cargo> answers(View view) {
        var sent = answered;
        answered = view.clock();
        var all = view.answers();
        return all.byTime().list().stream()
                .filter(moment -> !sent.contains(moment.by()))
                .map(moment ->
                        Cargo.answer(
                                moment.request(),
                                all.find(moment.request()).orElseThrow().answer()))
                .iterator();
    }

    /// The next cargo of this round.
    private @Nullable Cargo peek() {
        while (postponed == null && (cargo.hasNext() || !keys.isEmpty())) {
            if (cargo.hasNext()) {
                postponed = cargo.next();
            } else {
                cargo = cargo(keys.removeFirst());
            }
        }
        return postponed;
    }

    private Iterator<Cargo> cargo(Location at) {
        if (Limit.routingSlot(at) == Slots.NONE) {
            return Collections.emptyIterator();
        }
        var size = MovedKeys.size(changes.view(), at);
        if (size > 0 && large.contains(at)) {
            var commands = changes.commands(at, Math.max(LARGE, size / 2));
            if (commands.isPresent()) {
                var due = MovedKeys.due(changes.before(), at);
                return commands.get()
                        .map(words -> new Cargo(Cargo.Kind.COMMAND, at, due, words))
                        .iterator();
            }
            large.remove(at);
            stale.add(at);
        }
        if (size > 0 && stale.contains(at) && serving == served) {
            return Collections.emptyIterator();
        }
        sentKeys++;
        var whole = MovedKeys.whole(changes.view(), at, plan.most());
        var first = new ArrayList<Cargo>();
        if (stale.remove(at) || large.remove(at)) {
            first.add(new Cargo(Cargo.Kind.EMPTY, at, 0, List.of()));
        }
        var bytes = 0L;
        while (bytes < LARGE && whole.hasNext()) {
            first.add(whole.next());
            bytes += first.getLast().bytes();
        }
        if (bytes >= LARGE) {
            large.add(at);
        }
        return Iterators.concat(first.iterator(), whole);
    }

    /// Concurrent values take transactions of their own, which are repeated after an interruption.
    /// So nothing precedes them in their batch.
    private Batch fill() {
        var loads = plan.lastSlots().stream().map(_ -> new ByteWriter()).toList();
        var bytes = 0L;
        var most = Math.min(MOST_BYTES, plan.most() / 4);
        for (var count = 0; count < MOST_ITEMS && bytes <= most; count++) {
            var next = peek();
            if (next == null
                    || count > 0
                            && (bytes + next.bytes() > most
                                    || next.kind() == Cargo.Kind.CONCURRENT)) {
                break;
            }
            postponed = null;
            if (next.kind() != Cargo.Kind.PORTION) {
                Charges.bytes(next.bytes());
            }
            if (next.kind() == Cargo.Kind.CLEAR || next.kind() == Cargo.Kind.ANSWER) {
                loads.forEach(next::write);
                bytes += next.bytes() * loads.size();
            } else {
                var index =
                        Collections.binarySearch(plan.lastSlots(), Limit.routingSlot(next.at()));
                next.write(loads.get(index < 0 ? -index - 1 : index));
                bytes += next.bytes();
            }
        }
        isOverfull = bytes > most;
        return new Batch(
                ++number,
                loads.stream().<Answer>map(load -> new Answer.Parts(load.toParts())).toList());
    }

    @Override
    public void close() {
        changes.close();
    }
}
