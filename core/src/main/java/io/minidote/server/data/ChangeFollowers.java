package io.minidote.server.data;

import io.minidote.broadcast.DirectDependencies;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.VectorClock;
import io.minidote.execution.ChangeListener;
import io.minidote.execution.ExpiryIndex;
import io.minidote.execution.ReturnedKeys;
import io.minidote.replica.Action;
import io.minidote.replica.ReadMark;
import io.minidote.state.ExpiryFront;
import io.minidote.state.View;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import io.minidote.watch.BlockedUpdates;
import io.minidote.watch.ChangedObjects;
import io.minidote.watch.KeyChangeFeed;
import io.minidote.watch.Watches;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Reports each change of the working state to the classes that follow it. There is one method for
/// each kind of change.
final class ChangeFollowers {
    private final Watches watches;
    private final KeyChangeFeed keyChangeFeed;
    private final BlockedUpdates blockedUpdates;
    private final OwnWrites ownWrites;
    private final DirectDependencies directDependencies;
    private final ChangedObjects.Builder changedObjects;

    /// Blocked updates know of the keys that expired up to here.
    private ExpiryFront expiredUpTo = ExpiryFront.START;

    ChangeFollowers(
            Watches watches,
            KeyChangeFeed keyChangeFeed,
            BlockedUpdates blockedUpdates,
            OwnWrites ownWrites,
            DirectDependencies directDependencies,
            ChangedObjects.Builder changedObjects) {
        this.watches = watches;
        this.keyChangeFeed = keyChangeFeed;
        this.blockedUpdates = blockedUpdates;
        this.ownWrites = ownWrites;
        this.directDependencies = directDependencies;
        this.changedObjects = changedObjects;
    }

    // --- transactions

    /// Applies a transaction. Listeners get the changes of each section, as at its origin.
    /// [#issued] or [#delivered] must follow.
    void apply(
            Tagged<Transaction> tagged, BiConsumer<Tagged<Transaction>, ChangeListener> applier) {
        if (keyChangeFeed.isWanted()) {
            for (var section : Sections.split(tagged)) {
                keyChangeFeed.before(section);
                applier.accept(section, changedObjects);
                keyChangeFeed.after(section);
            }
        } else {
            applier.accept(tagged, changedObjects);
        }
        blockedUpdates.delivered(tagged.payload().effects());
    }

    /// A transaction of this replica has been applied.
    void issued(Tagged<Transaction> tagged) {
        watches.delivered(tagged, changedObjects.build());
        countOwn(tagged);
    }

    /// The same for one of a peer.
    void delivered(Tagged<Transaction> tagged) {
        watches.delivered(tagged, changedObjects.build());
        directDependencies.delivered(tagged);
    }

    /// The same for one of the log.
    void replayed(Tagged<Transaction> tagged, boolean isOwn) {
        watches.replayed(tagged, changedObjects.build());
        if (isOwn) {
            countOwn(tagged);
        } else {
            directDependencies.delivered(tagged);
        }
    }

    private void countOwn(Tagged<Transaction> tagged) {
        directDependencies.issued();
        ownWrites.issued(tagged);
    }

    // --- other changes

    /// The state of a peer has been merged.
    void merged(VectorClock delivered) {
        directDependencies.merged();
        watches.merged(delivered);
        keyChangeFeed.merged();
        blockedUpdates.retryAll();
    }

    /// The time of expiry has reached `now`, in milliseconds since 1970.
    void expired(ExpiryIndex index, long now) {
        expiredUpTo =
                blockedUpdates.size() == 0
                        ? ExpiryFront.at(now)
                        : index.keys()
                                .advance(
                                        expiredUpTo,
                                        now,
                                        ExpiryIndex.STEP,
                                        (key, _) -> blockedUpdates.expired(key));
    }

    /// A view was made that hides the expiries up to `front`. A hash that loses its last field
    /// uncovers an object of another type at its key.
    void made(View view, ExpiryFront front, ExpiryIndex index) {
        keyChangeFeed.made(view, front);
        if (blockedUpdates.size() > 0) {
            index.hiddenBy(front).forEach(blockedUpdates::expired);
        }
    }

    /// The time of expiry has gone back, so expired content may have returned.
    void wentBack(ReturnedKeys.Setback setback) {
        keyChangeFeed.wentBack(setback);
        if (setback.isVisible()) {
            watches.returned(setback);
            blockedUpdates.retryAll();
        }
    }

    /// The first view is published.
    void began(View view, Consumer<Action> out) {
        watches.published(view, out);
    }

    void published(View view, Consumer<Action> out) {
        watches.published(view, out);
        keyChangeFeed.published(view, out);
    }

    // --- answers

    /// See [Watches#touched].
    boolean touched(List<ReadMark> looks) {
        return watches.touched(looks);
    }

    /// The dependencies that the next own transaction has to name; empty if they are unknown.
    VectorClock directDependencies() {
        return directDependencies.dots().orElse(VectorClock.EMPTY);
    }
}
