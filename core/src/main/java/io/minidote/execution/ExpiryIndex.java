package io.minidote.execution;

import static io.minidote.execution.KeyExpiryIndex.LEFT_OVER;
import static io.minidote.execution.KeyExpiryIndex.NONE;

import io.minidote.base.PersistentMap;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.replica.ExpirySettings;
import io.minidote.state.ExpiryFront;
import io.minidote.state.Location;
import io.minidote.state.ObjectsBuilder;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Index of all that expires in the working state: keys, and fields of maps.
public final class ExpiryIndex {

    /// Maximum keys that one walk through the index visits. Later walks take the others.
    public static final int STEP = ExpirySettings.PER_STEP;

    private final Supplier<ObjectsBuilder> objects;
    private final KeyExpiryIndex keys;

    /// The maps by their earliest field, also a hidden one, which must be removed.
    private final KeyExpiryIndex maps;

    /// The maps by their earliest field that the newest view shows, which must be hidden.
    private final KeyExpiryIndex showing;

    private final Leftovers leftovers;

    /// The times up to which [#showing] has followed the views.
    private ExpiryFront hidden = ExpiryFront.START;

    ExpiryIndex(Supplier<ObjectsBuilder> objects) {
        this.objects = objects;
        keys = new KeyExpiryIndex(objects, (slot, _) -> ofKey(slot));
        maps = new KeyExpiryIndex(objects, (slot, _) -> ofFields(slot, NONE));
        showing =
                new KeyExpiryIndex(
                        objects, (slot, address) -> ofFields(slot, hidden.millisOf(address)));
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

    /// Whether the life of a key or a field has ended by a time, and its content is still here.
    boolean hasEnded(HybridTime time) {
        return keys.hasEnded(time.millis()) || maps.hasEnded(time.millis());
    }

    /// Checks that it has exactly those of all keys that expire, or have fields that do.
    void audit(Map<Location, Slot> all) {
        keys.audit(all);
        maps.audit(all);
        showing.audit(all);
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
            show(location, before, hidden, after);
        }
    }

    private void show(Location location, Slot before, ExpiryFront then, Slot after) {
        var from = ofFields(before, then.millisOf(location.bucket(), location.key()));
        var to = ofFields(after, hidden.millisOf(location.bucket(), location.key()));
        if (from != to) {
            showing.move(location, from, to);
        }
    }

    /// Whether the expiry of a key has reached the newest view and the numbers of keys. Only then
    /// may the key be deferred: they don't look for deferred keys.
    public boolean isHidden(Slot slot) {
        return ofKey(slot) <= hidden.min(objects.get().counted()).common();
    }

    /// The time at which the next field must be hidden.
    public OptionalLong nextHidden() {
        return showing.isEmpty() ? OptionalLong.empty() : showing.after(hidden.common());
    }

    /// The maps with fields that the newest view shows and that expire up to a front.
    public List<Location> hiddenBy(ExpiryFront front) {
        var found = new ArrayList<Location>();
        showing.forEachBetween(hidden, front, (location, _) -> found.add(location));
        return found;
    }

    /// The keys with content that clients see at `from` and not at `upTo`, at most `most`.
    List<Location> expiringBetween(long from, long upTo, int most) {
        var time = HybridTime.ofMillis(from);
        var found = new LinkedHashSet<>(keys.withDeferred(from + 1, upTo, most, _ -> true));
        if (found.size() >= most) {
            return List.copyOf(found);
        }
        for (var location : maps.withDeferred(LEFT_OVER, upTo, Integer.MAX_VALUE, _ -> true)) {
            var slot = objects.get().slot(location.bucket(), location.key());
            var due = ofFields(slot, from);
            if (found.size() < most && due != NONE && due <= upTo && !slot.isOver(time)) {
                found.add(location);
            }
        }
        return List.copyOf(found);
    }

    /// See [KeyExpiryIndex#reach]; for keys and fields.
    public ExpiryFront reach(ExpiryFront from, long millis, int most) {
        var ofKeys = keys.reach(from, millis, most);
        return showing.isEmpty() ? ofKeys : ofKeys.min(showing.reach(from, millis, most));
    }

    /// A view was made that hides the fields which have expired up to a front.
    public void hide(ExpiryFront front, BaseState state) {
        var before = hidden;
        var changed =
                front.isBefore(before) // the clock was corrected
                        ? maps.withDeferred(
                                LEFT_OVER, before.millis(), Integer.MAX_VALUE, _ -> true)
                        : hiddenBy(front);
        hidden = front;
        for (var location : new LinkedHashSet<>(changed)) { // keys that share a place may repeat
            var slot = state.slot(location);
            show(location, slot, before, slot);
        }
    }

    /// Passes the keys to `action` that look different to readers at `time` than at `before`,
    /// because content has expired. After the correction of a clock, `time` is the earlier one.
    void forEachChanged(
            ExpiryFront before,
            ExpiryFront time,
            BaseState state,
            BiConsumer<Location, Slot> action) {
        var from = before.min(time);
        var upTo = before.max(time);
        if (time.isBefore(before)) {
            keys.resumeIfAnyAfter(from.millis());
            maps.resumeIfAnyAfter(from.millis());
        }
        var withFields =
                new LinkedHashSet<>(
                        from.isBefore(hidden)
                                ? maps.withDeferred(
                                        LEFT_OVER, upTo.millis(), Integer.MAX_VALUE, _ -> true)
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
