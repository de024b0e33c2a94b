package io.minidote.sim.model;

import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.state.Location;
import io.minidote.transaction.Effect;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One run of a client's request that has ended without a refusal. It may never be committed.
///
/// @param first the dot of its transaction, if it gets one
/// @param now content that expires by this time, in milliseconds, does not exist for it
/// @param isInteractive whether it reads a view, which may be older than the data of its replica
/// @param isStrong whether the group of strong keys has run it
/// @param seen the clock of a strong run, which several leaders may make at one dot; else empty
/// @param level the format level at which it has run
public record Execution(
        Dot first,
        long now,
        boolean isInteractive,
        boolean isStrong,
        VectorClock seen,
        int level,
        List<Step> steps) {

    /// An operation, and what its client could see.
    ///
    /// @param effect null if the replica has said that it changes nothing
    /// @param saw the types of the objects at the key
    /// @param isStrong whether the key is strong
    /// @param before the value of a list or document before the operation; else null
    /// @param after the same after the operation
    public record Step(
            Key<?, ?, ?> key,
            Object operation,
            @Nullable Object effect,
            List<DataType<?, ?, ?>> saw,
            boolean isStrong,
            @Nullable Object before,
            @Nullable Object after) {

        Location location() {
            return Location.of(key);
        }

        /// Whether the key had an object that can expire.
        boolean sawContent() {
            return saw.stream().anyMatch(Meanings::expires);
        }

        /// Whether it is about the time to live of a key or a field.
        private boolean changesLife() {
            var ofField = Fields.changeIn(operation);
            return (ofField == null ? key.type() : ofField.field().type()) == Expiry.TYPE;
        }
    }

    /// Whether a transaction at its dot can be its own. The replica may have refused it afterwards,
    /// and used the dot to remove content or to hand over rights.
    boolean fits(List<Effect<?, ?, ?>> logged) {
        var keys = steps.stream().map(Step::location).collect(Collectors.toSet());
        if (!logged.stream().allMatch(effect -> keys.contains(Location.of(effect.key())))
                || logged.stream().noneMatch(effect -> changes(Location.of(effect.key())))) {
            return false;
        }
        var last = new LinkedHashMap<Location, Step>();
        steps.stream()
                .filter(step -> !step.changesLife())
                .forEach(step -> last.put(step.location(), step));
        return !logged.stream().allMatch(Removals::needsNoClient)
                || last.values().stream().allMatch(step -> isLogged(step, logged))
                        && logged.stream().noneMatch(this::removesWhatOnlyGetsALife);
    }

    /// Another leader may have removed the content for expired, at the same dot.
    private boolean removesWhatOnlyGetsALife(Effect<?, ?, ?> logged) {
        return logged.key().type() != Expiry.TYPE
                && steps.stream()
                        .filter(step -> step.location().equals(Location.of(logged.key())))
                        .allMatch(step -> step.key.type() == Expiry.TYPE && step.sawContent());
    }

    /// A life alone changes nothing at a key without objects.
    private boolean changes(Location key) {
        return steps.stream()
                .filter(step -> step.effect != null && step.location().equals(key))
                .anyMatch(step -> step.key.type() != Expiry.TYPE || !step.saw.isEmpty());
    }

    private static boolean isLogged(Step step, List<Effect<?, ?, ?>> logged) {
        var effect = step.effect;
        return effect == null
                || logged.stream()
                        .anyMatch(each ->
                                each.key().equals(step.key) && isAlike(effect, each.effect()));
    }

    /// All effects of a document have one class.
    private static boolean isAlike(Object effect, Object logged) {
        return effect instanceof JsonEffect
                ? effect.equals(logged)
                : effect.getClass() == logged.getClass();
    }

    /// The number of its effects in a transaction, less that of the objects which only it changes.
    /// Several leaders may have used the same dot.
    long likeness(List<Effect<?, ?, ?>> logged) {
        var common =
                steps.stream()
                        .filter(step ->
                                logged.stream().anyMatch(it -> it.effect().equals(step.effect)));
        var missing =
                steps.stream()
                        .filter(step -> step.effect != null)
                        .map(Step::key)
                        .distinct()
                        .filter(key -> logged.stream().noneMatch(it -> it.key().equals(key)));
        return common.count() - missing.count();
    }
}
