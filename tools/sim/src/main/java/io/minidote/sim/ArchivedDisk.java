package io.minidote.sim;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import io.minidote.replica.ReissueResult;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.state.ArchivedKeys;
import io.minidote.storage.ArchivedLog;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import io.minidote.transaction.UnsentUpdate;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The disk of a forgotten replica. Its successor reissues the updates after the cut, in batches,
/// and lists those that must not be reissued.
final class ArchivedDisk {

    /// Small, so that crashes fall between the batches.
    private static final int BATCH = 4;

    private final ReplicaId replica;
    private final long issued;
    private final SimulatedDisk disk;
    private final SimulatedNode node;

    /// The updates that remain to be reissued, once the cut is known.
    private Optional<Deque<UnsentUpdate>> left = Optional.empty();

    /// The successor that reissues its updates. Those reissued by an earlier successor may have
    /// been cut off with it, so each starts from the data that exists now.
    private Optional<ReplicaId> by = Optional.empty();

    /// The last dots of the listed updates. Like the file of a node, they outlast a successor.
    private final Set<Dot> listed = new HashSet<>();

    /// The reissues so far. They are read from the logs again if an answer was lost.
    private Optional<ReissuedDots> dots = Optional.empty();

    private boolean asking;

    /// @param issued the number of events that the replica had issued
    ArchivedDisk(ReplicaId replica, long issued, SimulatedDisk disk, SimulatedNode node) {
        this.replica = replica;
        this.issued = issued;
        this.disk = disk;
        this.node = node;
    }

    ReplicaId replica() {
        return replica;
    }

    boolean isDone() {
        return left.map(Deque::isEmpty).orElse(false);
    }

    /// Begins again, because every replica that has reissued the updates, or was about to, has been
    /// forgotten. Updates that reached one side in time may be missing on the next one.
    void beginAnew() {
        left = Optional.empty();
    }

    /// Requests the next transactions, if the node is ready for it.
    void goOn() {
        if (asking || isDone() || !node.published().membership().remains(node.self())) {
            return;
        }
        if (!by.equals(Optional.of(node.self()))) {
            by = Optional.of(node.self());
            dots = Optional.empty();
            left = Optional.empty();
        }
        var membership = node.published().membership();
        if (left.isEmpty() && membership.retired().containsKey(replica)) {
            left = Optional.of(read(membership.retired().get(replica).at()));
        }
        if (left.isPresent() && !isDone()) {
            ask(left.get());
        } else if (left.isEmpty() && !membership.isForgotten(replica)) {
            forget();
        }
    }

    /// Asks the cluster to forget the replica, if no member knows it: the member that admitted it
    /// may have been cut off itself.
    private void forget() {
        asking = true;
        node.ask(
                Operator.NAME,
                Event.Kind.FORGET,
                VectorClock.EMPTY,
                Duration.ofSeconds(5),
                List.of(),
                List.of(),
                (id, _) -> new Input.Forget(id, replica.toString(), false),
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        asking = false;
                    }

                    @Override
                    public void lost() {
                        asking = false;
                    }
                });
    }

    private Deque<UnsentUpdate> read(long cut) {
        var unshared = new ArrayDeque<Tagged<Transaction>>();
        try {
            disk.restart();
            var _ =
                    new ArchivedLog(disk, disk)
                            .read(
                                    replica,
                                    (whole, _) -> {
                                        if (whole.first().counter() > cut) {
                                            unshared.addAll(Sections.split(whole));
                                        }
                                    });
        } catch (IOException failed) {
            throw new PromiseBroken(
                    "P10 identity",
                    "the log of %s, set aside, cannot be read: %s"
                            .formatted(replica, failed.getMessage()));
        }
        var first = unshared.isEmpty() ? issued + 1 : unshared.getFirst().first().counter();
        if (first > cut + 1) {
            node.run().tally.add(Count.PRUNED_BEFORE_ANYBODY_HAD_IT);
            list(cut + 1, first - 1);
        }
        unshared.removeIf(update -> listed.contains(update.last()));
        return unshared.stream()
                .map(update -> new UnsentUpdate(update, update.payload(), node.since(replica)))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    boolean hasListed(Dot last) {
        return listed.contains(last);
    }

    /// Adds the reissues that its replica has made as a successor.
    void addReissues(ReissuedDots all) throws IOException {
        new ArchivedLog(disk, disk).addReissues(replica, all);
    }

    private void list(Tagged<Transaction> update) {
        node.run().tally.add(Count.PUT_ASIDE);
        listed.add(update.last());
        list(update.first().counter(), update.last().counter());
    }

    private void list(long from, long to) {
        node.run().tell(new Event.PutAside(node.self(), replica, from, to));
    }

    private void ask(Deque<UnsentUpdate> left) {
        var batch = left.stream().limit(BATCH).toList();
        for (var unsent : batch) {
            if (unsent.isOpen() && node.hasListed(ReissuedDots.original(unsent.update()))) {
                list(unsent.update());
                unsent.close();
            }
        }
        var known = dots.orElseGet(node::reissuedDots);
        dots = Optional.of(known);
        asking = true;
        node.ask(
                Operator.NAME,
                Event.Kind.AGAIN,
                VectorClock.EMPTY,
                Duration.ofSeconds(5),
                List.of(),
                List.of(),
                (id, _) -> new Input.Reissue(id, batch, known, new ArchivedKeys()),
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        asking = false;
                        if (response instanceof Response.Updated(_, ReissueResult result)) {
                            take(result, left);
                            goOn();
                        }
                    }

                    @Override
                    public void lost() {
                        asking = false;
                        dots = Optional.empty();
                    }
                });
    }

    private void take(ReissueResult result, Deque<UnsentUpdate> left) {
        for (var i = 0; i < result.passed(); i++) {
            if (left.remove().isOpen()) {
                node.run().tally.add(Count.DONE_AGAIN);
            }
        }
        for (var remark : result.remarks()) {
            var update = remark.on().update();
            if (remark.isListed()) {
                list(update);
            } else {
                remark.texts().keySet().forEach(position -> note(update, position));
            }
            remark.markStored();
        }
    }

    private void note(Tagged<Transaction> update, int position) {
        var fromEnd = update.dots() - 1L - update.payload().effects().get(position).offset();
        node.run().tell(new Event.Noted(ReissuedDots.original(update).plus(-fromEnd)));
    }
}
