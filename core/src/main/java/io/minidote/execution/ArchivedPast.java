package io.minidote.execution;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Original.Share;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Membership;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Transaction;

/// The events of the present data that an archived update had seen.
final class ArchivedPast implements Original.Past {

    private final Tagged<Transaction> update;
    private final ReissuedDots dots;

    /// The first dot of the transaction that reissues the update.
    private final Dot first;

    private final VectorClock delivered;

    private final Membership membership;

    /// Whether an answer has depended on a reissue that was pruned from its log.
    private boolean isUncertain;

    /// Whether a removal that seems concurrent may repeat one that the original had seen.
    private boolean mayFollowRemoval;

    /// @param start the stamp of the first reissued effect
    ArchivedPast(
            Tagged<Transaction> update, ReissuedDots dots, Stamp start, Membership membership) {
        this.membership = membership;
        this.update = update;
        this.dots = dots;
        first = start.first();
        delivered = start.seen();
    }

    boolean isUncertain() {
        return isUncertain;
    }

    @Override
    public boolean saw(Dot present) {
        if (update.seen().contains(present) || isInTransaction(present)) {
            return true;
        }
        isUncertain |= dots.isPruned(present);
        return dots.names(present).stream().anyMatch(update.seen()::contains);
    }

    /// Only the node that has reissued a removal knows its earlier dot.
    @Override
    public boolean follows(Dot removal) {
        if (saw(removal)) {
            return true;
        }
        mayFollowRemoval |=
                update.seen().replicas().stream()
                        .anyMatch(
                                it -> it.name().equals(removal.replica().name()) && sawUnsent(it));
        return false;
    }

    /// Whether that was so for a removal since the last call.
    boolean takeDoubt() {
        var doubt = mayFollowRemoval;
        mayFollowRemoval = false;
        return doubt;
    }

    private boolean isInTransaction(Dot present) {
        return present.replica().equals(first.replica()) && present.counter() >= first.counter();
    }

    @Override
    public Share share(ReplicaId replica, long from, long to) {
        var sawFirst = saw(new Dot(replica, from));
        var sawLast = from == to ? sawFirst : saw(new Dot(replica, to));
        if (from == to || !dots.isSuccessor(replica) || update.seen().get(replica) >= to) {
            return sawFirst != sawLast ? Share.SOME : sawLast ? Share.ALL : Share.NONE;
        }
        return sawLast && dots.areReissues(replica, from, to) ? Share.ALL : Share.SOME;
    }

    @Override
    public Dot current(Dot named) {
        var origin = update.first().replica();
        var isOwn =
                named.replica().equals(dots.nameInEffects(origin))
                        && !update.after().contains(named);
        var dot = isOwn ? new Dot(origin, named.counter()) : ofEarlierCopy(named);
        if (isOwn && dot.counter() >= update.first().counter()) {
            return first.plus(dot.counter() - update.first().counter());
        }
        if (delivered.contains(dot)) {
            return dot;
        }
        var present = dots.names(dot).stream().filter(delivered::contains).findFirst();
        isUncertain |= present.isEmpty() && !dots.isComplete();
        return present.orElse(dot);
    }

    /// The dot of a named event, if the update continues the data of a copy that has issued it.
    private Dot ofEarlierCopy(Dot named) {
        if (!update.after().contains(named)) {
            for (var each : update.after().replicas()) {
                if (!each.equals(named.replica())
                        && dots.nameInEffects(each).equals(named.replica())) {
                    return new Dot(each, named.counter());
                }
            }
        }
        return named;
    }

    @Override
    public boolean sawUnsent(ReplicaId origin) {
        return !origin.name().equals(first.replica().name())
                && update.seen().get(origin) > delivered.get(origin);
    }

    @Override
    public boolean sawRetired() {
        return membership.retired().entrySet().stream()
                .allMatch(each -> update.seen().get(each.getKey()) >= each.getValue().at());
    }

    boolean sawUnsent() {
        return update.seen().replicas().stream().anyMatch(this::sawUnsent);
    }
}
