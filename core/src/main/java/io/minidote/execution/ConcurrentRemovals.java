package io.minidote.execution;

import io.minidote.base.LongSet;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Finds the content and the times to live that an archived update had seen, and that the cluster
/// has removed without a trace.
///
/// After a healed partition, the update would have met the life of that content. So this life is
/// left at the key again before the update is reissued. The kind of the removal is unknown, and is
/// noted: a winning one would have dropped the update.
final class ConcurrentRemovals {

    static final String REMOVED =
            "its earlier content may have been removed, replaced or collected meanwhile";

    private static final String PERSISTED =
            "a concurrent PERSIST, if there was one, no longer wins over it";

    /// The weight from which an object is not searched, because that would pause the replica.
    private static final long LARGE = 1 << 20;

    private final WorkingState state;
    private final ArchivedKeys archived;
    private final Tagged<Transaction> update;
    private final VectorClock delivered;
    private final BiConsumer<Integer, String> notes;

    /// The names whose lives the update changes itself.
    private final LongSet withOwnLife = new LongSet();

    private final LongSet compared = new LongSet();
    private final List<Effect<?, ?, ?>> lives = new ArrayList<>();

    /// @param notes receives each note with the position of its effect
    ConcurrentRemovals(
            WorkingState state,
            ArchivedKeys archived,
            Tagged<Transaction> update,
            VectorClock delivered,
            BiConsumer<Integer, String> notes) {
        this.state = state;
        this.archived = archived;
        this.update = update;
        this.delivered = delivered;
        this.notes = notes;
    }

    /// Passes on the notes, and returns the effects that leave the lost lives again, each at offset
    /// 0.
    List<Effect<?, ?, ?>> find() {
        NamedChange.forEach(
                update.payload(),
                change -> {
                    if (change.changesLife()) {
                        withOwnLife.add(change.name());
                    }
                });
        NamedChange.forEach(update.payload(), this::judge);
        return lives;
    }

    private void judge(NamedChange change) {
        var name = change.name();
        var slot = change.objectsIn(state.slot(change.location()));
        var exists = slot.showsAny(false, HybridTime.ZERO);
        archived.judge(name, exists && !slot.lives());
        if (change.until().isPresent() && !slot.lives() && archived.mayBePersistent(name)) {
            note(change, PERSISTED);
        }
        if (compared.contains(name)) {
            return;
        }
        compared.add(name);
        var until = archived.until(change.key(), name);
        var wasAlive = until.orElse(Long.MAX_VALUE) > update.time().millis();
        if (until.isPresent() && !exists && !slot.lives() && !withOwnLife.contains(name)) {
            note(
                    change,
                    REMOVED + (leave(change, until.getAsLong()) ? kept(until.getAsLong()) : ""));
        } else if (wasAlive
                && (until.isPresent() && !exists
                        || archived.isFirstOfShared(name) && !hasSeenContent(slot))) {
            note(change, REMOVED);
        }
    }

    private static String kept(long until) {
        return ", and it expires at " + Instant.ofEpochMilli(until);
    }

    private boolean hasSeenContent(Slot slot) {
        return slot.expiring().stream()
                .anyMatch(type -> type != Expiry.TYPE && hasSeenContent(slot, type));
    }

    private <S extends Crdt<S, O, E>, O, E> boolean hasSeenContent(
            Slot slot, DataType<S, O, E> type) {
        return hasContentOf(update.seen(), type, slot.get(type), delivered).orElse(false);
    }

    /// Whether the value of an object would change without some events; empty if that is unknown.
    ///
    /// @param clock all events of the object's replica
    static <S extends Crdt<S, O, E>, O, E> Optional<Boolean> hasContentOf(
            VectorClock events, DataType<S, O, E> type, S object, VectorClock clock) {
        if (object.weight() > LARGE) {
            return Optional.empty();
        }
        try {
            var rest = object.merge(clock, type.empty(), events);
            return Optional.of(
                    object.exists() && !(rest.exists() && rest.value().equals(object.value())));
        } catch (RuntimeException _) {
            return Optional.empty(); // the metadata of stable events has been dropped
        }
    }

    /// Only the group may change the life of a strong key.
    private boolean leave(NamedChange change, long until) {
        var at = change.location();
        if (state.strong().covers(at.bucket(), at.key())) {
            return false;
        }
        Expiry.Operation life = new Expiry.Operation.Leave(until);
        if (change.field().isEmpty()) {
            return lives.add(new Effect<>(0, at.expiry(), life));
        }
        var inField = new Field.Effect<>(new Field<>(change.field().get(), Expiry.TYPE), life);
        return lives.add(new Effect<>(0, at.map(), new RecursiveResetMap.Effect.Update(inField)));
    }

    private void note(NamedChange change, String note) {
        notes.accept(change.position(), change.field().map(name -> name + ": ").orElse("") + note);
    }
}
