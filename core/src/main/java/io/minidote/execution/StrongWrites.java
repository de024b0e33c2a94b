package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.StrongKeys;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The writes of one request on strong keys, and whether they have to run in the group.
///
/// Only the group ends the life of a strong key. A replica that sees such a key expired may lack an
/// extension, so its own writes must not remove the content. An addition to an expired list or
/// stream therefore _prefers_ the group. Without the group it keeps the content, and drops the life
/// that it has seen. The group's concurrent extension or removal then merges with it.
public final class StrongWrites {
    private final TransactionBuilder request;
    private final StrongKeys strong;
    private final ExpiryRules rules;

    private final List<Key<?, ?, ?>> decided = new ArrayList<>();
    private final Set<Bytes> decidedBuckets = new LinkedHashSet<>();
    private boolean needsGroup;
    private boolean prefersGroup;
    private boolean usesRights;

    StrongWrites(TransactionBuilder request) {
        this.request = request;
        strong = request.base.isFilling() ? StrongKeys.NONE : request.base.strong();
        rules = request.rules;
    }

    /// Whether a key has a list or stream, and no other content that expires. Replicas add to such
    /// a key without the group.
    public static boolean isQueue(Slot slot) {
        var found = false;
        for (var i = 0; i < slot.size(); i++) {
            if (isContent(slot, i)) {
                if (slot.type(i) != Sequence.TYPE && slot.type(i) != EntryStream.TYPE) {
                    return false;
                }
                found = true;
            }
        }
        return found;
    }

    private static boolean isContent(Slot slot, int index) {
        var type = slot.type(index);
        return type != Expiry.TYPE && Slot.expires(type) && slot.state(index).exists();
    }

    /// Notes an operation, and refuses it or carries out others in its place. Resets replace the
    /// winning deletion of a strong key, which would drop concurrently pushed elements.
    ///
    /// @return null if the operation is to be prepared as it is
    @SuppressWarnings("unchecked") // the type is that of deletions
    <S extends Crdt<S, O, E>, O, E> @Nullable Prepared<E> replace(Key<S, O, E> key, O operation) {
        if (StrongKeys.usesRights(operation) && request.conditions().isStrong()) {
            return Prepared.refused(
                    "a transaction on strong keys can't change a "
                            + key.type().name()
                            + ": use a request of its own");
        }
        if (!note(key, operation)
                || key.type() != Deletions.TYPE
                || request.keys.open(key.bucket(), key.key()).newest.has(TwoPhaseSet.TYPE)) {
            return null;
        }
        for (var type : request.types(key.bucket(), key.key())) {
            if (reset(Location.of(key).object(type)) instanceof Prepared.Refused<?>(var why)) {
                return Prepared.refused(why);
            }
        }
        return (Prepared<E>) Prepared.as(Deletions.Operation.DELETE);
    }

    private <S extends Crdt<S, O, E>, O, E> Prepared<E> reset(Key<S, O, E> key) {
        return key.type()
                .reset()
                .map(reset -> request.update(key, reset))
                .orElseGet(Prepared::nothing);
    }

    /// Notes an operation before it is prepared.
    ///
    /// @return whether it needs the group
    boolean note(Key<?, ?, ?> key, Object operation) {
        var open = request.keys.open(key.bucket(), key.key());
        var isStrong = covers(open);
        if (!StrongKeys.isLocal(operation)) {
            needsGroup |= isStrong;
            if (request.view != null && (isStrong || key.type() == Sequence.TYPE)) {
                decided.add(key);
            }
            return isStrong;
        }
        usesRights |= StrongKeys.usesRights(operation);
        open.isSpared |= isStrong;
        if (!isStrong || !Slot.expires(key.type()) || !hidesContent(open)) {
            return false;
        }
        var isQueue = isQueue(open.newest);
        prefersGroup |= isQueue;
        needsGroup |= !isQueue;
        return !isQueue;
    }

    /// Whether a key with a life has content that has expired for the request.
    private boolean hidesContent(OpenKey key) {
        var slot = key.newest;
        for (var i = 0; slot.lives() && i < slot.size(); i++) {
            if (isContent(slot, i) && !slot.shows(i, rules.isOver(key), rules.time)) {
                return true;
            }
        }
        return false;
    }

    void require() {
        needsGroup = !strong.isEmpty();
    }

    void require(Bytes bucket) {
        if (strong.coversAny(bucket)) {
            needsGroup = true;
            decidedBuckets.add(bucket);
        }
    }

    /// Requires the group if one of these objects is strong.
    public void requireIfStrong(List<Key<?, ?, ?>> objects) {
        needsGroup |= objects.stream().anyMatch(key -> strong.covers(key.bucket(), key.key()));
    }

    void noteLimit() {
        usesRights = true;
    }

    /// Lets the request do without the group where it only prefers it: expired strong lists and
    /// streams still exist for it. It must precede all reads.
    public void forgoGroup() {
        rules.outlives = key -> covers(key) && isQueue(key.newest);
    }

    /// Prepares a transaction of the group. Its removal of a strong key leaves the life behind only
    /// if every member knows it: no concurrent addition ends by a life that its client has not
    /// seen. Nor does it leave a life that a member of an earlier release may have collected: an
    /// addition after that has no life to drop.
    ///
    /// @param passed the time up to which the group lets those members collect
    public void inGroup(VectorClock stable, HybridTime passed) {
        rules.dropsLife =
                key ->
                        covers(key)
                                && (!key.newest.get(Expiry.TYPE).isStable(stable)
                                        || key.newest.isOver(passed));
    }

    private boolean covers(OpenKey key) {
        return strong.covers(key.location.bucket(), key.location.key());
    }

    public boolean needsGroup() {
        return needsGroup;
    }

    boolean wantsGroup() {
        return needsGroup || prefersGroup;
    }

    /// Whether the request uses rights of its replica, which the group lacks.
    public boolean usesRights() {
        return usesRights;
    }

    /// The strong objects and lists that an interactive transaction changes by more than new
    /// elements.
    public List<Key<?, ?, ?>> decided() {
        return decided;
    }

    /// The buckets of which the request changes all strong keys.
    public Set<Bytes> decidedBuckets() {
        return decidedBuckets;
    }
}
