package io.minidote.server.duties;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Key;
import io.minidote.replica.Change;
import io.minidote.server.data.Contents;
import io.minidote.server.data.DueChanges;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.life.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Passes over all keys in short steps, and hands the rights of some replicas to others.
public final class RightsSweep {

    public enum Result {
        /// The pass continues.
        MORE,
        /// Rights were handed over, and the members should get time to receive them.
        HANDED,
        /// There is no room for a hand-over.
        REFUSED,
        /// A whole pass has found no rights.
        DONE
    }

    /// The work of one step, in keys that are only read.
    private static final int STEP = 10_000;

    /// The changes after which [Result#HANDED] interrupts a pass.
    private static final int ROUND = 10_000;

    /// The work of one change, and the bytes of a name that count as one key.
    private static final int CHANGE = 4;

    private static final int NAME_BYTES = 256;

    private static final int KEYS_PER_WALK = 4;

    final Set<ReplicaId> holders;
    private final Contents data;
    private final ReplicaOutput output;
    private final Issuer issuer;

    /// The buckets of the current pass; empty between passes.
    private List<Bytes> buckets = List.of();

    private int bucket;
    private long place = PersistentMap.START;
    private boolean passHasFound;
    private boolean wasRefused;

    /// The changes since the last [Result#HANDED].
    private int changesInRound;

    RightsSweep(Set<ReplicaId> holders, Contents data, ReplicaOutput output, Issuer issuer) {
        this.holders = holders;
        this.data = data;
        this.output = output;
        this.issuer = issuer;
    }

    Result step(List<ReplicaId> receivers) {
        var objects = data.objects();
        if (buckets.isEmpty()) {
            buckets = List.copyOf(objects.buckets());
            bucket = 0;
            passHasFound = false;
        }
        var found = new Shares(receivers);
        var nextBucket = bucket;
        var nextPlace = place;
        while (nextBucket < buckets.size() && found.work < STEP) {
            var name = buckets.get(nextBucket);
            nextPlace =
                    objects.walk(
                            name,
                            nextPlace,
                            KEYS_PER_WALK,
                            (key, slot) -> found.add(name, key, slot.get(BoundedCounter.TYPE)));
            nextBucket += nextPlace == PersistentMap.START ? 1 : 0;
        }
        if (!found.changes.isEmpty()) {
            passHasFound = true;
            // A leaving replica hands its rights over, too.
            var handed = issuer.commit(DueChanges.of(Work.ISSUE, found.changes));
            changesInRound += handed;
            if (handed < found.changes.size()) { // the next step repeats these keys
                return end(changesInRound > 0 ? Result.HANDED : Result.REFUSED);
            }
        }
        bucket = nextBucket;
        place = nextPlace;
        if (bucket < buckets.size()) {
            return changesInRound < ROUND ? Result.MORE : end(Result.HANDED);
        }
        buckets = List.of();
        return end(passHasFound ? Result.HANDED : Result.DONE);
    }

    private Result end(Result result) {
        if (result == Result.REFUSED && !wasRefused) {
            wasRefused = true;
            output.note(
                    "there is no room to hand over the rights of %s: check memory.max and the disk"
                            .formatted(holders));
        }
        changesInRound = 0;
        return result;
    }

    /// The changes of one step.
    private final class Shares {
        private final List<Change<BoundedCounter, BoundedCounter.Operation, BoundedCounter.Effect>>
                changes = new ArrayList<>();
        private final List<ReplicaId> receivers;
        private int work;

        Shares(List<ReplicaId> receivers) {
            this.receivers = receivers;
        }

        void add(Bytes bucketName, Bytes key, BoundedCounter counter) {
            work += 1 + key.length() / NAME_BYTES;
            for (var holding : counter.holdings()) {
                if (holders.contains(holding.holder())) {
                    for (var share : counter.shares(holding.holder(), receivers, changes.size())) {
                        changes.add(
                                new Change<>(
                                        new Key<>(bucketName, key, BoundedCounter.TYPE), share));
                        work += CHANGE + key.length() / NAME_BYTES;
                    }
                }
            }
        }
    }
}
