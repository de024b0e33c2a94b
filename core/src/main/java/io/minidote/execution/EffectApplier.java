package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Field;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.state.Location;
import io.minidote.state.LostWrites;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/// Applies the effects of one transaction to the working state, with the rules between the objects
/// at a key: winning deletions and replacements. It lists the own writes that lose by them.
///
/// @param lostWrites empty if none are listed
record EffectApplier(WorkingState state, Optional<LostWrites> lostWrites, ChangeListener changed) {

    /// Applies effects. Those that follow each other at one key read and write its record once.
    void apply(List<Effect<?, ?, ?>> effects, IntFunction<Stamp> stamps) {
        var next = 0;
        Map<Location, Slot> found = Collections.emptyMap(); // never iterated
        var hasGap = !effects.isEmpty() && stamps.apply(effects.getFirst().offset()).hasGap();
        List<Map.Entry<Location, Stamp>> waiting = List.of();
        while (next < effects.size()) {
            var location = Location.of(effects.get(next).key());
            var before = state.slot(location);
            if (hasGap || before.has(Replacements.TYPE)) {
                found = found.isEmpty() ? new HashMap<>() : found;
                found.putIfAbsent(location, before);
            }
            var shown = found.getOrDefault(location, before);
            var after = before;
            List<LostWrites.DocumentUpdate> updates = List.of();
            var joined = JoinedEffects.count(before, effects, next);
            if (joined > 0) {
                after =
                        JoinedEffects.apply(
                                before, effects.subList(next, next + joined), stamps, changed);
                next += joined;
            }
            for (; next < effects.size(); next++) {
                var effect = effects.get(next);
                if (!location.is(effect.key().bucket(), effect.key().key())) {
                    break;
                }
                if (!after.hides(effect)) {
                    changed.add(effect.key(), after.isLeftBy(effect));
                }
                var stamp = stamps.apply(effect.offset());
                var earlier = after;
                after = apply(earlier, effect, stamp, shown);
                if (effect.beginsValue() && after.deadline() != earlier.deadline()) {
                    changed.add(effect.key(), false); // the mark has replaced a life
                }
                if (ReplacementConflicts.concern(effect, after)) {
                    after = conflicts(location, shown).after(effect, stamp, after);
                    if (ReplacementConflicts.waits(effect)) {
                        waiting = waiting.isEmpty() ? new ArrayList<>(1) : waiting;
                        waiting.add(Map.entry(location, stamp));
                    }
                }
                if (effect.effect() instanceof JsonEffect json) {
                    updates = updates.isEmpty() ? new ArrayList<>(1) : updates;
                    updates.add(new LostWrites.DocumentUpdate(effect.key(), json, stamp));
                }
            }
            if (!updates.isEmpty() && lostWrites.isPresent() && after.isUnstable()) {
                lostWrites
                        .get()
                        .applied(
                                updates,
                                before.get(JsonDocument.TYPE),
                                after.get(JsonDocument.TYPE));
            }
            state.put(location, before, after);
        }
        for (var i = 0; i < waiting.size(); i++) {
            judge(waiting.get(i).getKey(), waiting.get(i).getValue());
        }
    }

    private void judge(Location location, Stamp stamp) {
        var before = state.slot(location);
        var after = conflicts(location, before).judge(stamp, before);
        if (after != before) {
            state.put(location, before, after);
        }
    }

    private ReplacementConflicts conflicts(Location location, Slot shown) {
        return new ReplacementConflicts(
                location,
                shown,
                lostWrites,
                (key, reset, before, after) -> {
                    changed.add(key, false);
                    noteFields(key, reset, before, after);
                });
    }

    /// @param shown the objects before the transaction, if its stamps have a gap
    private <S extends Crdt<S, O, E>, O, E> Slot apply(
            Slot slot, Effect<S, O, E> effect, Stamp stamp, Slot shown) {
        var type = effect.key().type();
        if (isDeleted(slot, type, stamp)) {
            skip(slot, effect, stamp);
            return slot;
        }
        var before = slot.get(type);
        var after = before.apply(effect.effect(), stamp);
        noteFields(effect.key(), effect.effect(), before, after);

        lostWrites.ifPresent(noted -> noted.applied(effect.key(), effect.effect(), before, after));
        if (effect.effect() instanceof RecursiveResetMap.Effect.Remove removal
                && before instanceof RecursiveResetMap map) {
            var deletion = new DotFun.Entry<>(stamp.dot(), stamp.time());
            for (var name : removal.deletions()) {
                if (!stamp.hasGap() || hasUnseenWrite(shown, name, stamp)) {
                    noteDeleted(effect.key(), name, map, deletion, stamp.past());
                }
            }
        }
        var result = slot.with(type, after);
        return type == Deletions.TYPE
                ? emptied(
                        result,
                        Location.of(effect.key()),
                        stamp.seen(),
                        stamp.dot().replica(),
                        stamp.time())
                : result;
    }

    /// Whether a field has a write of this replica that a transaction had not seen. After a gap, no
    /// clock tells such a write from one of the transaction itself.
    private boolean hasUnseenWrite(Slot shown, Bytes field, Stamp stamp) {
        var string = shown.get(RecursiveResetMap.TYPE).get(new Field<>(field, StringValue.TYPE));
        return lostWrites.isPresent() && lostWrites.get().hasUnseen(string, stamp.seen());
    }

    /// Records that a winning deletion has removed a string in a map.
    ///
    /// @param before the map with the string
    /// @param seen the events that the deletion had seen
    private void noteDeleted(
            Key<?, ?, ?> key,
            Bytes field,
            RecursiveResetMap before,
            DotFun.Entry<HybridTime> deletion,
            VectorClock seen) {
        lostWrites.ifPresent(noted ->
                noted.deleted(
                        key,
                        field,
                        before.get(new Field<>(field, StringValue.TYPE)),
                        seen,
                        deletion.replica(),
                        deletion.value()));
    }

    /// Drops an effect because a concurrent deletion wins. Every replica does so, the effect's
    /// origin when the deletion arrives there.
    private <S extends Crdt<S, O, E>, O, E> void skip(
            Slot slot, Effect<S, O, E> effect, Stamp stamp) {
        var deletion = slot.get(Deletions.TYPE).unseen(stamp::saw).orElseThrow();
        var written = effect.key().type().empty().apply(effect.effect(), stamp);
        if (written instanceof JsonDocument document && !document.exists()) {
            var update =
                    new LostWrites.DocumentUpdate(
                            effect.key(), (JsonEffect) effect.effect(), stamp);
            lostWrites.ifPresent(
                    noted -> noted.applied(List.of(update), JsonDocument.EMPTY, document));
        }
        lostWrites
                .filter(noted -> noted.isOwn(stamp.dot()) && written.exists())
                .ifPresent(noted ->
                        noted.deleted(
                                effect.key(),
                                Bytes.EMPTY,
                                written,
                                Optional.of(stamp.time()),
                                deletion.replica(),
                                deletion.value()));
    }

    /// Whether a deletion wins over an effect with this stamp.
    private static boolean isDeleted(Slot slot, DataType<?, ?, ?> type, Stamp stamp) {
        return slot.hasDeletions()
                && (Slot.expires(type) || type == Replacements.TYPE)
                && !slot.get(Deletions.TYPE).allSeen(stamp::saw);
    }

    /// Resets all objects at a key that can be reset.
    ///
    /// @param seen the events that the deletion, which `by` made at `time`, has seen
    private Slot emptied(
            Slot slot, Location location, VectorClock seen, ReplicaId by, HybridTime time) {
        for (var type : slot.expiring()) {
            noteDeleted(slot, location.object(type), seen, by, time);
        }
        return slot.emptied();
    }

    private <S extends Crdt<S, O, E>, O, E> void noteDeleted(
            Slot slot, Key<S, O, E> key, VectorClock seen, ReplicaId by, HybridTime time) {
        lostWrites.ifPresent(noted -> noted.deleted(key, slot.get(key.type()), seen, by, time));
    }

    private void noteFields(
            Key<?, ?, ?> key, Object effect, Crdt<?, ?, ?> before, Crdt<?, ?, ?> after) {
        if (effect instanceof RecursiveResetMap.Effect change && !state.isAlone()) {
            state.newNames()
                    .noteFields(
                            key,
                            List.of(change),
                            (RecursiveResetMap) before,
                            (RecursiveResetMap) after);
        }
    }
}
