package io.minidote.execution;

import static io.minidote.execution.KeyExpiryIndex.LEFT_OVER;
import static io.minidote.execution.KeyExpiryIndex.NONE;

import io.minidote.base.PersistentMap;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.state.Location;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Index of all that expires in the working state: keys, and fields of maps.
public final class ExpiryIndex {

    private final Supplier<ObjectsBuilder> objects;
    private final KeyExpiryIndex keys;

    /// The maps by their earliest field, also a hidden one, which must be removed.
    private final KeyExpiryIndex maps;

    /// The maps by their earliest field that the newest view shows, which must be hidden.
    private final KeyExpiryIndex showing;

    private final Leftovers leftovers;

    /// The time up to which the newest view hides expired fields.
    private long hidden = HybridTime.ZERO.millis();

    ExpiryIndex(Supplier<ObjectsBuilder> objects) {
        this.objects = objects;
        keys = new KeyExpiryIndex(objects, ExpiryIndex::ofKey);
        maps = new KeyExpiryIndex(objects, slot -> ofFields(slot, NONE));
        showing = new KeyExpiryIndex(objects, slot -> ofFields(slot, hidden));
        leftovers = new Leftovers(objects);
    }

    static boolean isLeftOver(Slot slot) {
        return ofKey(slot) == LEFT_OVER;
    }

    private static long ofKey(Slot slot) {
        return !slot.lives()
                ? NONE
                : slot.showsAny(false, HybridTime.ZERO) ? slot.deadline() : LEFT_OVER;
    }

    /// The first expiry of a field after `millis`.
    private static long ofFields(Slot slot, long millis) {
        return slot.fieldsLive()
                ? slot.get(RecursiveResetMap.TYPE).dueAfter(millis).orElse(NONE)
                : NONE;
    }

    public KeyExpiryIndex keys() {
        return keys;
    }

    public KeyExpiryIndex maps() {
        return maps;
    }

    public Leftovers leftovers() {
        return leftovers;
    }

    /// True if nothing expires.
    public boolean isEmpty() {
        return keys.isEmpty() && maps.isEmpty();
    }

    /// Adds a key of a saved state.
    void enter(Location location, Slot slot) {
        var time = ofKey(slot);
        if (time > LEFT_OVER && !slot.fieldsLive()) {
            keys.enter(location.bucket(), (int) PersistentMap.place(location.key()), time);
        } else {
            changed(location, Slot.EMPTY, slot);
        }
    }

    /// Updates the index after the change of a key.
    void changed(Location location, Slot before, Slot after) {
        var from = ofKey(before);
        var to = ofKey(after);
        if (from != to) {
            keys.move(location, from, to);
            if (to == LEFT_OVER) {
                leftovers.put(location);
            } else if (from == LEFT_OVER) {
                leftovers.remove(location);
            }
        }
        if (before.fieldsLive() || after.fieldsLive()) {
            var first = ofFields(before, NONE);
            var next = ofFields(after, NONE);
            if (first != next || maps.hasDeferred()) {
                maps.move(location, first, next);
            }
            show(location, ofFields(before, hidden), ofFields(after, hidden));
        }
    }

    private void show(Location location, long from, long to) {
        if (from != to) {
            showing.move(location, from, to);
        }
    }

    /// Whether the expiry of a key has reached the newest view and the numbers of keys. Only then
    /// may the key be deferred: they don't look for deferred keys.
    public boolean isHidden(Slot slot) {
        return ofKey(slot) <= Math.min(hidden, objects.get().counted().millis());
    }

    /// The time at which the next field must be hidden.
    public OptionalLong nextHidden() {
        return showing.isEmpty() ? OptionalLong.empty() : showing.after(hidden);
    }

    /// The maps with fields that the newest view shows and that expire by `millis`.
    public List<Location> hiddenBy(long millis) {
        return showing.upTo(millis, Integer.MAX_VALUE);
    }

    /// A view was made that hides the fields which have expired by `time`.
    public void hide(HybridTime time, BaseState state) {
        var before = hidden;
        var changed =
                time.millis() < before // the clock was corrected
                        ? maps.withDeferred(LEFT_OVER, before, Integer.MAX_VALUE, _ -> true)
                        : hiddenBy(time.millis());
        hidden = time.millis();
        for (var location : new LinkedHashSet<>(changed)) { // keys that share a place may repeat
            var slot = state.slot(location);
            show(location, ofFields(slot, before), ofFields(slot, hidden));
        }
    }

    /// Passes the keys to `action` that look different to readers at `time` than at `before`,
    /// because content has expired. After the correction of a clock, `time` is the earlier one.
    void forEachChanged(
            HybridTime before,
            HybridTime time,
            BaseState state,
            BiConsumer<Location, Slot> action) {
        var from = Math.min(before.millis(), time.millis());
        var upTo = Math.max(before.millis(), time.millis());
        if (time.millis() < before.millis()) {
            keys.resumeIfAnyAfter(from);
            maps.resumeIfAnyAfter(from);
        }
        var withFields =
                new LinkedHashSet<>(
                        from < hidden
                                ? maps.withDeferred(LEFT_OVER, upTo, Integer.MAX_VALUE, _ -> true)
                                : hiddenBy(upTo));
        keys.forEachBetween(
                from,
                upTo,
                (location, slot) -> {
                    if (slot.fieldsLive()) {
                        withFields.remove(location);
                    }
                    action.accept(location, slot);
                });
        withFields.forEach(location -> action.accept(location, state.slot(location)));
    }

    /// A lower bound of the next expiry after `time`: see [View#nextExpiry].
    long next(HybridTime time) {
        return Math.min(
                keys.after(time.millis()).orElse(View.NEVER), nextHidden().orElse(View.NEVER));
    }
}
