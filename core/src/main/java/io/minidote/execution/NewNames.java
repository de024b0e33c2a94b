package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.base.LongSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.entries.BulkList;
import io.minidote.state.Location;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.LongConsumer;

/// Names of recently created keys and fields, by the time of their creation. They show that a
/// silent member can't know a key.
///
/// The objects at a key can't show that: if a client overwrites a value, the new one has new dots,
/// and a silent member may still use the old one under the same name.
///
/// A name exists while it has any object, also if that is only the life that a removal has left.
///
/// A removed name is remembered only until a restart, and only if it is older than the spans. If it
/// returns otherwise, its content is new, and a silent member can only have extended the earlier
/// one.
///
/// Names are kept as hashes of 64 bits. Their number is bounded by the names that exist, and those
/// that existed when the member became silent.
public final class NewNames {

    /// Maximum spans; further ones are joined.
    private static final int MOST = 32;

    /// The weight from which a merged map is not searched, because that would pause the replica.
    private static final long LARGE = 4 << 20;

    /// The names that were created and removed since a moment.
    ///
    /// @param start the delivered events at that moment
    /// @param came names that did not exist then, and in no earlier span
    /// @param went names that existed before and have been removed: if one is created again, others
    ///   may know the earlier one
    private record Span(VectorClock start, LongSet came, LongSet went) {
        Span(VectorClock start) {
            this(start, new LongSet(), new LongSet());
        }

        boolean isEmpty() {
            return came.isEmpty() && went.isEmpty();
        }
    }

    /// The oldest first, never empty.
    private final List<Span> spans = new ArrayList<>();

    /// The names that the current transaction has created and removed so far. It may remove a name
    /// and create it again.
    private final LongSet appeared = new LongSet();

    private final LongSet vanished = new LongSet();

    /// The clock up to which silent members may know names.
    private VectorClock known = VectorClock.EMPTY;

    NewNames(VectorClock delivered) {
        spans.add(new Span(delivered));
    }

    public static long name(Location location) {
        return mix(hash(hash(1, location.bucket()), location.key()));
    }

    public static long field(Location location, Bytes field) {
        return mix(hash(name(location), field));
    }

    /// Stands for the fields that a reset has removed without naming them. Any later field may have
    /// been among them.
    private static long allFields(Location map) {
        return mix(name(map) + 1);
    }

    private static long hash(long seed, Bytes bytes) {
        var hash = seed * 31 + bytes.length();
        for (var i = 0; i < bytes.length(); i++) {
            hash = (hash ^ bytes.at(i)) * 0x100000001B3L;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    /// The end of MurmurHash3 (Appleby 2011) for 64 bits.
    private static long mix(long hash) {
        var mixed = (hash ^ hash >>> 33) * 0xFF51AFD7ED558CCDL;
        mixed = (mixed ^ mixed >>> 33) * 0xC4CEB9FE1A85EC53L;
        return mixed ^ mixed >>> 33;
    }

    // --- created and removed names

    void appears(long name) {
        if (!vanished.remove(name)) {
            appeared.add(name);
        }
    }

    void vanishes(long name) {
        if (!appeared.remove(name)) {
            vanished.add(name);
        }
    }

    /// Records the created and removed strings of a map, unless the map is new itself.
    ///
    /// @param effects all that lie between the two states
    void noteFields(
            Key<?, ?, ?> key,
            List<RecursiveResetMap.Effect> effects,
            RecursiveResetMap before,
            RecursiveResetMap after) {
        for (var effect : effects) {
            if (clears(effect)) {
                noteUnnamedFields(key);
            }
        }
        if (effects.size() == 1) {
            var effect = effects.getFirst();
            var replaces =
                    before.hasAsMany(after)
                            && (effect instanceof RecursiveResetMap.Effect.Update
                                    || effect instanceof RecursiveResetMap.Effect.Assign);
            if (!replaces) {
                noteFields(key, strings(key, effect, before), true, before, after);
            }
        } else {
            // A string that appeared twice would count as new after a removal in this transaction.
            var strings = new LinkedHashSet<Bytes>();
            effects.forEach(effect -> strings.addAll(strings(key, effect, before)));
            noteFields(key, strings, false, before, after);
        }
    }

    private static boolean clears(RecursiveResetMap.Effect effect) {
        return effect instanceof RecursiveResetMap.Effect.Clear
                || effect instanceof RecursiveResetMap.Effect.ClearWithLives;
    }

    /// The strings of an effect that have to be compared.
    private List<Bytes> strings(
            Key<?, ?, ?> key, RecursiveResetMap.Effect effect, RecursiveResetMap before) {
        if (clears(effect)) {
            return List.of();
        }
        if (effect instanceof RecursiveResetMap.Effect.Assign(BulkList<?> _)
                && (has(name(Location.of(key))) || hasGone(allFields(Location.of(key))))) {
            return List.of(); // it removes no field, and none of its fields counts as new
        }
        return before == RecursiveResetMap.EMPTY ? List.of() : effect.strings();
    }

    /// Records that any strings of a map may have been removed.
    void noteUnnamedFields(Key<?, ?, ?> key) {
        if (!has(name(Location.of(key)))) {
            vanishes(allFields(Location.of(key)));
        }
    }

    /// Records the changed strings of a map.
    ///
    /// @param strings each once
    /// @param isOnly whether a single effect lies between the two states. Only then do their sizes
    ///   tell what it has done
    void noteFields(
            Key<?, ?, ?> key,
            Collection<Bytes> strings,
            boolean isOnly,
            RecursiveResetMap before,
            RecursiveResetMap after) {
        if (strings.isEmpty() || has(name(Location.of(key)))) {
            return;
        }
        var areAllNew = isOnly && after.hasMoreStrings(before, strings.size());
        for (var string : strings) {
            var was = !areAllNew && before.holdsString(string);
            var is = areAllNew || after.holdsString(string);
            if (is && !was && !hasGone(allFields(Location.of(key)))) {
                appears(field(Location.of(key), string));
            } else if (was && !is) {
                vanishes(field(Location.of(key), string));
            }
        }
    }

    /// Passes on the names of the strings that a merge removes from a map, for [#merged].
    void forEachRemovedField(
            Location map, RecursiveResetMap before, RecursiveResetMap after, LongConsumer action) {
        if (has(name(map)) || before.equals(after)) {
            return;
        }
        if (before.weight() > LARGE) {
            action.accept(allFields(map));
            return;
        }
        for (var field : before.unsortedNames()) {
            if (!after.holdsString(field.key()) && before.holdsString(field.key())) {
                action.accept(field(map, field.key()));
            }
        }
    }

    /// The current transaction has been applied as a whole.
    void endTransaction() {
        if (!vanished.isEmpty()) {
            vanished.forEach(this::went);
            vanished.clear();
        }
        if (!appeared.isEmpty()) {
            appeared.forEach(this::came);
            appeared.clear();
        }
    }

    /// A merged state has created and removed these names.
    void merged(LongSet created, LongSet removed) {
        removed.forEach(this::went);
        created.forEach(this::came);
    }

    /// The current transaction is not applied.
    void abandonTransaction() {
        vanished.clear();
        appeared.clear();
    }

    private void came(long name) {
        if (!hasGone(name)) {
            spans.getLast().came().add(name);
        }
    }

    private boolean hasGone(long name) {
        for (var span : spans) {
            if (span.went().contains(name)) {
                return true;
            }
        }
        return vanished.contains(name);
    }

    private void went(long name) {
        for (var span : spans) {
            if (span.came().remove(name)) {
                return;
            }
        }
        spans.getLast().went().add(name);
    }

    /// Whether a name was created since the oldest span.
    boolean has(long name) {
        if (appeared.contains(name)) {
            return true;
        }
        for (var span : spans) {
            if (span.came().contains(name)) {
                return true;
            }
        }
        return false;
    }

    // --- spans

    /// Begins a span.
    public void begin(VectorClock delivered) {
        if (spans.getLast().isEmpty()) {
            spans.removeLast();
        }
        spans.add(new Span(delivered));
        if (spans.size() > MOST) {
            var first = 0;
            while (first < spans.size() - 2 && !spans.get(first).start().covers(known)) {
                first++;
            }
            var later = spans.remove(first + 1);
            spans.get(first).came().addAll(later.came());
            spans.get(first).went().addAll(later.went());
        }
    }

    /// Drops the spans that every member knows.
    void forget(VectorClock stable) {
        while (spans.size() > 1 && stable.covers(spans.get(1).start())) {
            spans.removeFirst();
        }
    }

    /// Whether a name did not exist after the events in `known`.
    public boolean isNew(long name, VectorClock known) {
        for (var i = spans.size() - 1; i >= 0 && spans.get(i).start().covers(known); i--) {
            if (spans.get(i).came().contains(name)) {
                return true;
            }
        }
        return false;
    }

    /// Keeps the boundary at `known` between spans, which is the most that silent members may know.
    public void keep(VectorClock known) {
        this.known = known;
    }
}
