package io.minidote.execution;

import io.minidote.base.LongSet;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.state.ArchivedKeys;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The effects of an archived update that remove content only because a clock was ahead.
///
/// A write to an expired key or field begins with the removal of its content, and ends its life:
/// see [ExpiryRules]. If that life has not ended yet, these effects are not reissued. The write
/// then changes the content that is there, as it would have under a right clock.
final class EarlyRemovals {

    static final String NOTE =
            "the clock was ahead: the earlier content had not expired, and is kept";

    private final WorkingState state;
    private final Tagged<Transaction> update;
    private final ArchivedKeys archived;
    private final HybridTime now;

    private EarlyRemovals(
            WorkingState state, Tagged<Transaction> update, ArchivedKeys archived, HybridTime now) {
        this.state = state;
        this.update = update;
        this.archived = archived;
        this.now = now;
    }

    /// The positions of these effects.
    static BitSet of(
            WorkingState state, Tagged<Transaction> update, ArchivedKeys archived, HybridTime now) {
        return update.time().millis() <= now.millis()
                ? new BitSet(0)
                : new EarlyRemovals(state, update, archived, now).find();
    }

    private BitSet find() {
        var changes = new ArrayList<NamedChange>();
        NamedChange.forEach(update.payload(), changes::add);
        var assigned = assigned(changes);
        var written = new LongSet();
        var kept = new LongSet();
        var early = new BitSet();
        for (var change : changes) {
            var name = change.name();
            if (!change.removes() && change.type() != Expiry.TYPE) {
                written.add(name);
            } else if (change.removes()
                    && !written.contains(name)
                    && !assigned.contains(name)
                    && lookedExpired(change)) {
                early.set(change.position());
                kept.add(name);
                kept.add(change.key());
            }
        }
        for (var change : changes) {
            if (kept.contains(change.name())
                    && (change.effect() instanceof Expiry.Operation.Free
                            || change.effect() instanceof Expiry.Operation.Reset
                                    && change.field().isEmpty())) {
                early.set(change.position());
            }
        }
        return early;
    }

    /// An assignment replaces content and life under a right clock, too.
    private static LongSet assigned(List<NamedChange> changes) {
        var assigned = new LongSet();
        for (var change : changes) {
            if (change.effect() instanceof StringValue.Effect.Assign) {
                assigned.add(change.name());
            }
        }
        return assigned;
    }

    /// Whether the life that the update has met had ended by its time, and the present one has not
    /// ended by the right time. If the archive no longer tells the former, the first update of a
    /// name takes it from the present data.
    private boolean lookedExpired(NamedChange change) {
        var slot = state.slot(change.location());
        var present =
                change.field().isEmpty()
                        ? slot.get(Expiry.TYPE).beside(slot.get(StringValue.TYPE))
                        : slot.get(RecursiveResetMap.TYPE)
                                .get(new Field<>(change.field().get(), Expiry.TYPE));
        var met = archived.until(change.key(), change.name());
        if (met.isEmpty() && archived.isExpected(change.name())) {
            met = new Expiry(present.lives().without(dot -> !update.seen().contains(dot))).due();
        }
        return met.orElse(Long.MAX_VALUE) <= update.time().millis() && !present.isOver(now);
    }
}
