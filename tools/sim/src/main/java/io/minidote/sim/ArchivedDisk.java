package io.minidote.sim;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.disk.SimulatedDisk;
import io.minidote.storage.OperationLog;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// The disk of a forgotten replica. Its successor reissues the updates after the cut, one by one,
/// and lists the changes that must not be reissued.
final class ArchivedDisk {

    private final ReplicaId replica;
    private final long issued;
    private final SimulatedDisk disk;
    private final SimulatedNode node;

    /// The updates that remain to be reissued, once the cut is known.
    private Optional<Deque<Tagged<Transaction>>> left = Optional.empty();

    /// The successor that reissues its updates. Those reissued by an earlier successor may have
    /// been cut off with it, so each starts from the data that exists now.
    private Optional<ReplicaId> by = Optional.empty();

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

    /// Requests the next transaction, if the node is ready for it.
    void goOn() {
        if (asking || isDone() || !node.published().membership().remains(node.self())) {
            return;
        }
        if (!by.equals(Optional.of(node.self()))) {
            by = Optional.of(node.self());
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

    private Deque<Tagged<Transaction>> read(long cut) {
        var unshared = new ArrayDeque<Tagged<Transaction>>();
        try {
            disk.restart();
            OperationLog.salvage(
                    disk,
                    replica,
                    cut + 1,
                    frame -> unshared.addAll(Sections.split(decode(frame))));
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
        return unshared;
    }

    private void list(Tagged<Transaction> update, Response.NotReissued refusal) {
        var effects = update.payload().effects();
        for (var place : refusal.why().keySet()) {
            var dot = update.first().counter() + effects.get(place).offset();
            list(dot, dot);
        }
    }

    private void list(long from, long to) {
        node.run().tell(new Event.PutAside(node.self(), replica, from, to));
    }

    private static Tagged<Transaction> decode(Frame frame) {
        return switch (FrameCodec.readAlone(frame)) {
            case Decoded.Value<Tagged<Transaction>>(var tagged) -> tagged;
            case Decoded.Malformed<Tagged<Transaction>> malformed ->
                    throw new PromiseBroken(
                            "P12 intact", "a log set aside has %s: %s".formatted(frame, malformed));
        };
    }

    private void ask(Deque<Tagged<Transaction>> left) {
        var update = left.getFirst();
        asking = true;
        node.ask(
                Operator.NAME,
                Event.Kind.AGAIN,
                VectorClock.EMPTY,
                Duration.ofSeconds(5),
                List.of(),
                List.of(),
                (id, _) -> new Input.Reissue(id, update, node.since(replica)),
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        asking = false;
                        switch (response) {
                            case Response.Updated _ -> {
                                node.run().tally.add(Count.DONE_AGAIN);
                                left.remove();
                                goOn();
                            }
                            case Response.NotReissued refusal -> {
                                node.run().tally.add(Count.PUT_ASIDE);
                                list(update, refusal);
                                left.remove();
                                var rest = refusal.rest(update);
                                if (!rest.payload().effects().isEmpty()) {
                                    left.addFirst(rest);
                                }
                                goOn();
                            }
                            default -> {} // not yet
                        }
                    }

                    @Override
                    public void lost() {
                        asking = false;
                    }
                });
    }
}
