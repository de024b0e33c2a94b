package io.minidote.replica;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.membership.LevelHold;
import io.minidote.membership.Shareholder;
import io.minidote.scope.EdgeScope;
import io.minidote.state.Bucket;
import io.minidote.state.StrongKeys;
import io.minidote.transaction.Announcement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A transaction in the making, as its intent sees it: the state it is made on, with what it has
/// done so far.
public interface Writing {

    <S extends Crdt<S, O, E>, O, E> S read(Key<S, O, E> key);

    /// The types that a client would see an object of at this key, in the order of the catalogue.
    List<DataType<?, ?, ?>> types(Bytes bucket, Bytes key);

    /// Loads the memory of keys that are about to be used, all at once. It changes no result.
    void fetch(Bytes bucket, List<Bytes> keys);

    /// When the transaction happens, at every replica: what expires no later is not there for it.
    /// An interactive one goes by its view as well.
    HybridTime time();

    /// Content that expires by this time in milliseconds does not exist for the transaction.
    long expiredUpTo();

    /// The name of its next change, if the transaction happens.
    Dot next();

    Bucket bucket(Bytes bucket);

    /// Whether no other node can be making updates, as a member or after it was forgotten.
    boolean isOnlyWriter();

    /// Declares that it changes all keys of a bucket. If the bucket may have strong keys, it has to
    /// run as a strong transaction: this replica may not know all of them.
    void changesAll(Bytes bucket);

    /// Publishes a message to subscribers at every replica, once the transaction is visible there.
    void announce(Announcement announcement);

    /// The highest format level that every member accepts. A transaction writes no effect above it.
    int level();

    /// The reason why the level is too low for a request.
    ///
    /// @param otherwise the reason if no level is held
    default String levelRefusal(String otherwise) {
        return LevelHold.of(read(LevelHold.KEY)).refusal(otherwise);
    }

    /// Declares that the next changes copy stored data. Unlike data that a client sends, a copy may
    /// exceed `limit.transaction`.
    ///
    /// @param weight of the data, about
    void copies(long weight);

    /// Prepares an operation as the next change. Where it is refused, the transaction is as before.
    <S extends Crdt<S, O, E>, O, E> Prepared<E> update(Key<S, O, E> key, O operation);

    Conditions conditions();

    /// The questions and demands that few requests have. A wrapper passes them on as a whole.
    interface Conditions {

        /// Lets the transaction see content that has expired after a moment: see
        /// [io.minidote.state.ExpiryHold]. It must precede all changes, and has no effect in an
        /// interactive transaction.
        void holdExpiry(long moment);

        /// Has the request refused if it fits the memory only after an eviction. It has no effect
        /// in an interactive transaction.
        void forbidEviction();

        /// Gives the request the [margin][io.minidote.state.MemoryLimit#loadMargin] of restores and
        /// imports.
        default void allowMargin() {}

        /// Marks the request as data of a restore or an import, and [allows the
        /// margin][#allowMargin].
        default void markAsLoad() {}

        /// Marks the request as a batch of an import, which may change keys while an
        /// [io.minidote.state.ExpiryHold] keeps clients from it.
        default void markAsImport() {}

        /// Asks that the request is dropped, and runs again when another thread has run `relief`.
        ///
        /// @return false if that is impossible or has happened already: this run counts
        default boolean repeatAfter(Runnable relief) {
            return false;
        }

        default boolean isLoad() {
            return false;
        }

        /// Null if the transaction does not run on the newest state of its replica, and so can use
        /// no limit.
        @Nullable Shareholder shareholder();

        /// The rules of strong keys.
        StrongKeys strong();

        /// Whether this is a strong transaction: the group orders it.
        boolean isStrong();

        /// Whether this is a strong transaction for a client of an edge. It may run at a hub, but
        /// must administer nothing.
        boolean isForEdge();

        /// The scope of the edge whose client has made the request; all for a client of a hub.
        default EdgeScope scope() {
            return EdgeScope.ALL;
        }

        /// Has the request run as a strong transaction even if it changes no strong key, because
        /// its answer depends on one.
        void requireStrong();

        /// Whether the request has to run in the group after its writes so far, or should try to.
        boolean wantsGroup();

        /// True if any of these keys may have changed since it was read: it was updated (even to
        /// the same value, even if not yet published), it expired, or the read is older than the
        /// remembered history. Changes by this transaction do not count. An interactive transaction
        /// can't tell before its commit, and assumes a change.
        boolean touched(List<ReadMark> looks);

        /// The clock of all earlier changes that it sees, for a [ReadMark].
        VectorClock seen();
    }
}
