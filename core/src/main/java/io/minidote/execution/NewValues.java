package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.FieldLives;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rules for a value that is created or assigned after the end of a life that its replica has
/// not received.
///
/// The request marks the value by [Expiry.Operation.Begin], so that life does not count for it. The
/// replicas that have the life remove the expired content before they accept the new one, as they
/// would before a write of their own clients. That also holds if the new value comes in a state.
///
/// A mark costs an effect, and memory until it is stable. So a replica writes none while it has all
/// updates that the members made until a short
/// [tolerance][io.minidote.replica.ExpirySettings#tolerance] ago. A life that it lacks has then
/// ended at most that long ago.
public final class NewValues {

    /// A value of this replica that loses against the document of a peer.
    public record Loser(Location location, Rest rest) {}

    /// The part of a [Loser] that its replica removes.
    public enum Rest {
        ALL,

        /// The document's record removes the content.
        LIFE,

        /// The document has seen the time to live, so its transaction keeps or removes that.
        CONTENT
    }

    /// The content that has to go before the state of a peer is merged.
    public record Displaced(List<Expired> expired, List<Loser> losers) {

        static Displaced collecting() {
            return new Displaced(new ArrayList<>(), new ArrayList<>());
        }

        boolean isEmpty() {
            return expired.isEmpty() && losers.isEmpty();
        }

        /// Adds the content of a key whose place the values in another state take.
        void add(
                ReplacementConflicts own,
                VectorClock mine,
                Function<ReplicaId, VectorClock> confirmed,
                Slot there,
                VectorClock theirs,
                HybridTime now) {
            var here = own.shown();
            if (here.isOver(now)) {
                var life = here.get(Expiry.TYPE).beside(here.get(StringValue.TYPE));
                if (here.showsAny(false, HybridTime.ZERO)
                        && life.endsBefore(
                                mine,
                                confirmed,
                                there.get(Expiry.TYPE),
                                there.get(StringValue.TYPE),
                                theirs)) {
                    expired.add(new Expired(own.location(), Optional.empty()));
                    return;
                }
            } else if (here.fieldsLive()) {
                new FieldLives(here.get(RecursiveResetMap.TYPE))
                        .endingBefore(
                                mine, confirmed, there.get(RecursiveResetMap.TYPE), theirs, now)
                        .forEach(name ->
                                expired.add(new Expired(own.location(), Optional.of(name))));
            }
            for (var made : ReplacementConflicts.records(there)) {
                if (made.value().isDocument()
                        && !mine.contains(made.dot())
                        && own.losesLife(_ -> false, made.replica(), made.value().time())) {
                    losers.add(new Loser(own.location(), Rest.LIFE));
                    return;
                }
            }
        }
    }

    private NewValues() {}

    /// Whether an effect assigns the whole value of an object other than a string.
    static boolean assigns(@Nullable Object effect) {
        return switch (effect) {
            case LastWriterWinsRegister.Operation.Assign _, MultiValueRegister.Operation.Assign _ ->
                    true;
            case JsonEffect json ->
                    json.changes().stream()
                            .anyMatch(it -> it instanceof JsonEffect.Assign && it.path().isEmpty());
            case null, default -> false;
        };
    }

    /// The field whose string an operation creates by an increment or edit, or whose time to live
    /// it keeps for an assignment. Null for all other operations.
    static @Nullable Bytes field(RecursiveResetMap visible, @Nullable Object operation) {
        if (!(operation instanceof RecursiveResetMap.Operation.Update(var change))) {
            return null;
        }
        var name = change.field().key();
        var isNew =
                switch (change.operation()) {
                    case StringValue.Operation.Assign _ -> false;
                    case StringValue.Operation _ ->
                            !visible.get(new Field<>(name, StringValue.TYPE)).exists();
                    default -> Expiry.KEEP.equals(change.operation());
                };
        return isNew ? name : null;
    }

    /// The expired content that the new values of a peer's transaction take the place of.
    ///
    /// @param tagged not applied yet
    /// @param isLate whether assignments of strings count, which have no mark
    public static List<Expired> displaced(
            WorkingState state, Tagged<Transaction> tagged, boolean isLate, HybridTime now) {
        if (state.expiryIndex().isEmpty() || !isLate && !hasMark(tagged.payload())) {
            return List.of(); // nearly always
        }
        var made = ReissuedDots.originalTime(tagged);
        var time = made.compareTo(now) < 0 ? made : now;
        if (!state.expiryIndex().hasEnded(time)) {
            return List.of(); // a busy cluster is often late, and need not read each key twice
        }
        var expired = new LinkedHashSet<Expired>();
        NamedChange.forEach(
                tagged.payload(),
                change -> {
                    if ((change.effect() instanceof Expiry.Operation.Begin
                                    || change.effect() instanceof StringValue.Effect.Assign)
                            && hasEndedUnseen(state, change, tagged.seen(), time)) {
                        expired.add(new Expired(change.location(), change.field()));
                    }
                });
        return List.copyOf(expired);
    }

    /// The keys whose values of this replica lose against the documents of a peer's transaction.
    ///
    /// @param tagged not applied yet
    /// @param mayChange the keys that this replica may empty
    public static List<Loser> beatenByDocuments(
            WorkingState state, Tagged<Transaction> tagged, Predicate<Location> mayChange) {
        var beaten = List.<Loser>of();
        var effects = tagged.payload().effects();
        for (var i = 0; i < effects.size(); i++) {
            if (!(effects.get(i).effect()
                    instanceof Replacements.Operation.Document(var isRecorded))) {
                continue;
            }
            var at = Location.of(effects.get(i).key());
            var slot = state.slot(at);
            if (slot.size() == (slot.has(JsonDocument.TYPE) ? 1 : 0) || !mayChange.test(at)) {
                continue;
            }
            var by = tagged.first().replica();
            var made = timeOf(effects.get(i), tagged);
            var conflicts =
                    new ReplacementConflicts(
                            at, slot, state.lostWrites(), ReplacementConflicts.Listener.NONE);
            if (isRecorded
                    ? conflicts.losesLife(tagged.seen()::contains, by, made)
                    : conflicts.givesWay(tagged.seen()::contains, by, made)) {
                beaten = beaten.isEmpty() ? new ArrayList<>(1) : beaten;
                beaten.add(new Loser(at, isRecorded ? Rest.LIFE : rest(slot, tagged.seen())));
            }
        }
        return beaten;
    }

    private static Rest rest(Slot slot, VectorClock seen) {
        return slot.deadline() != Long.MAX_VALUE && slot.get(Expiry.TYPE).isStable(seen)
                ? Rest.CONTENT
                : Rest.ALL;
    }

    /// The time of an effect's section, which is earlier than that of the later ones.
    private static HybridTime timeOf(Effect<?, ?, ?> effect, Tagged<Transaction> tagged) {
        return tagged.payload()
                .sections()
                .stamps(tagged.first(), tagged.seen(), ReissuedDots.originalTime(tagged))
                .apply(effect.offset())
                .time();
    }

    private static boolean hasMark(Transaction transaction) {
        var effects = transaction.effects();
        for (var i = 0; i < effects.size(); i++) {
            if (effects.get(i).beginsValue()) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasEndedUnseen(
            WorkingState state, NamedChange change, VectorClock seen, HybridTime time) {
        var ofKey = state.slot(change.location());
        if (change.field().isEmpty() ? !ofKey.isOver(time) : !ofKey.fieldsLive()) {
            return false;
        }
        var slot = change.objectsIn(ofKey);
        var lives = slot.get(Expiry.TYPE);
        // A map shows only the life that counts.
        var life = change.field().isEmpty() ? lives.beside(slot.get(StringValue.TYPE)) : lives;
        return life.isOver(time) && !life.isStable(seen) && slot.showsAny(false, HybridTime.ZERO);
    }
}
