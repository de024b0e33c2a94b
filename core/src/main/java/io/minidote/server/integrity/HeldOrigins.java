package io.minidote.server.integrity;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Faults;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Inbox;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The origins whose next update can't be decoded or applied, depends on another history, or is
/// administration from an edge.
///
/// Such an update is never skipped: replicas would differ. It stays undelivered, so causal delivery
/// holds back all that depends on it. The hold ends when the update has arrived in another way, or
/// when its origin is retired.
public final class HeldOrigins {

    /// A faulty peer can invent any number of origins.
    private static final int MOST_REFUSED = 64;

    private final Contents data;
    private final Inbox inbox;

    /// Each further copy of these is judged again: a relay may have damaged the last one.
    private final Map<ReplicaId, Faults.Held> refused = new TreeMap<>();

    /// These are refused, because each attempt costs a recovery.
    private final Map<ReplicaId, Faults.Held> failed = new TreeMap<>();

    private @Nullable Bytes poisoned;

    public HeldOrigins(Contents data, Inbox inbox) {
        this.data = data;
        this.inbox = inbox;
    }

    /// The broadcast has just refused a frame of this origin as malformed.
    public void malformed(ReplicaId origin) {
        var next = new Dot(origin, inbox.tail(origin).counter() + 1);
        refuse(new Faults.Held(next, "can't be decoded: " + inbox.malformed()));
    }

    /// The broadcast has just refused an update that depends on another history.
    public void otherPast(Dot update) {
        refuse(
                new Faults.Held(
                        update,
                        "builds on other updates than this node has",
                        Faults.Held.Cause.COPY));
    }

    /// An update of an edge was just refused as administration.
    ///
    /// @param what its deed, such as "forgets b#1"
    /// @return whether this is news
    public boolean administration(Dot update, String what) {
        var held = new Faults.Held(update, what, Faults.Held.Cause.ADMINISTRATION);
        var before = refused.put(update.replica(), held); // the origin is a member
        return before == null || !before.update().equals(update);
    }

    private void refuse(Faults.Held held) {
        if (refused.size() < MOST_REFUSED) {
            refused.put(held.update().replica(), held);
        }
    }

    void hold(Faults.Held held) {
        failed.put(held.update().replica(), held);
    }

    boolean admits(Tagged<Transaction> tagged) {
        var held = failed.get(tagged.first().replica());
        return held == null || !held.update().equals(tagged.first());
    }

    /// Whether an origin's own state has the result of a bad update. An update of another history
    /// is not bad, and a state shows whose history that is.
    public boolean contains(ReplicaId origin) {
        return all().stream()
                .anyMatch(held -> !held.isOfCopy() && held.update().replica().equals(origin));
    }

    void poison(Bytes key) {
        poisoned = key;
    }

    /// Throws if a test has poisoned a key of the transaction.
    public void checkPoison(Tagged<Transaction> tagged) {
        if (poisoned != null) {
            for (var effect : tagged.payload().effects()) {
                Invariant.check(
                        !effect.key().key().equals(poisoned), "a test has poisoned %s", poisoned);
            }
        }
    }

    List<Faults.Held> all() {
        refused.values().removeIf(this::isOver);
        failed.values().removeIf(this::isOver);
        var all = new TreeMap<>(refused);
        all.putAll(failed);
        return List.copyOf(all.values());
    }

    private boolean isOver(Faults.Held held) {
        return data.taken().contains(held.update())
                || data.membership().retired().containsKey(held.update().replica());
    }
}
