package io.minidote.execution;

import io.minidote.clock.HybridTime;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.draft.Draft;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A key that a request uses. Its record is read once when it is opened, and written once at the
/// commit.
public final class OpenKey {

    /// The draft of one object, and those of the other objects at the key.
    record Drafted<S extends Crdt<S, O, E>, O, E>(
            Key<S, O, E> key, Draft<S, O, E> draft, @Nullable Drafted<?, ?, ?> more) {

        private void addEffects(List<Effect<?, ?, ?>> effects) {
            if (more != null) {
                more.addEffects(effects);
            }
            var placed = draft.effects();
            for (var i = 0; i < placed.size(); i++) {
                effects.add(new Effect<>(placed.get(i).offset(), key, placed.get(i).effect()));
            }
        }

        private Slot putInto(Slot slot, VectorClock unopposed) {
            if (draft.effects().isEmpty()) {
                return slot;
            }
            var state = draft.state();
            return slot.with(
                    key.type(),
                    unopposed.isEmpty() || !state.isUnstable()
                            ? state
                            : state.stabilize(unopposed, Stabilizer.slice()));
        }

        private void delete() {
            if (Slot.expires(key.type())) {
                draft.delete(key.type().empty());
            }
        }
    }

    final Location location;

    /// The objects in the newest state.
    final Slot newest;

    /// The objects that the request sees; they differ only in an interactive transaction.
    final Slot seen;

    /// The latest draft first.
    @Nullable Drafted<?, ?, ?> drafts;

    /// Whether the request changes content here, and not only the time to live.
    boolean isBegun;

    /// Whether the life must stay, because it also belongs to content that the request leaves.
    boolean lifeStays;

    /// Whether its expired content stays for others to remove. That holds if the request adds to a
    /// strong key without the group ([StrongWrites]), or if the replica only hands over rights.
    boolean isSpared;

    /// Whether the request creates or assigns its value, and has to mark that: see [NewValues].
    boolean isNew;

    /// How the request replaces its whole value; null if that needs no record.
    Replacements.@Nullable Operation replacement;

    /// Whether the request has emptied it before a change of its document.
    boolean hasNewDocument;

    /// Whether the result of that replacement was empty.
    boolean isReplacedByNothing;

    /// Whether the request's last change of that result has deleted it as a whole.
    boolean isResultDeleted;

    /// Whether [OpenKeys] keeps it, and the key that it has kept next.
    boolean isKept;

    @Nullable OpenKey next;

    private Slot result;

    OpenKey(Location location, Slot newest, Slot seen) {
        this.location = location;
        this.newest = newest;
        this.seen = seen;
        result = newest;
    }

    public Location location() {
        return location;
    }

    public Slot before() {
        return newest;
    }

    /// The objects after the request, once it has ended.
    public Slot after() {
        return result;
    }

    /// Whether the request may have an effect here.
    public boolean isChanged() {
        return drafts != null;
    }

    /// The next key of the same request.
    public @Nullable OpenKey next() {
        return next;
    }

    @SuppressWarnings("unchecked") // a draft has the types of its key
    <S extends Crdt<S, O, E>, O, E> @Nullable Draft<S, O, E> draft(DataType<S, O, E> type) {
        for (var each = drafts; each != null; each = each.more) {
            if (each.key.type() == type) {
                return (Draft<S, O, E>) each.draft;
            }
        }
        return null;
    }

    /// An object as the request sees it, with its own changes and with expired content.
    <S extends Crdt<S, O, E>, O, E> S view(DataType<S, O, E> type) {
        var draft = draft(type);
        return draft == null ? seen.get(type) : draft.view();
    }

    /// An object in the newest state, with the changes of the request.
    <S extends Crdt<S, O, E>, O, E> S state(DataType<S, O, E> type) {
        var draft = draft(type);
        return draft == null ? newest.get(type) : draft.state();
    }

    /// The types of the objects that the request sees: see [Slot#shows].
    List<DataType<?, ?, ?>> types(boolean over, HybridTime time) {
        var types = List.<DataType<?, ?, ?>>of();
        for (var i = 0; i < seen.size(); i++) {
            if (seen.shows(i, over, time) && draft(seen.type(i)) == null) {
                types = Slot.and(types, seen.type(i));
            }
        }
        for (var each = drafts; each != null; each = each.more) {
            if (each.key.type() != Expiry.TYPE && each.draft.view().at(time).exists()) {
                types = Slot.and(types, each.key.type());
            }
        }
        return types;
    }

    /// Whether clients will see nothing here after the request.
    boolean isLeftEmpty(HybridTime time) {
        for (var each = drafts; each != null; each = each.more) {
            if (each.key.type() != Expiry.TYPE && each.draft.state().at(time).exists()) {
                return false;
            }
        }
        for (var i = 0; i < newest.size(); i++) {
            if (newest.shows(i, newest.isOver(time), time) && draft(newest.type(i)) == null) {
                return false;
            }
        }
        return true;
    }

    /// Starts the drafts again with empty objects. Types that cannot be reset keep theirs.
    void delete() {
        for (var each = drafts; each != null; each = each.more) {
            each.delete();
        }
    }

    /// Adds its effects to a list, object by object.
    void addEffects(List<Effect<?, ?, ?>> effects) {
        if (drafts != null) {
            drafts.addEffects(effects);
        }
    }

    /// Its effects in the order of their places.
    public List<Effect<?, ?, ?>> effects() {
        var effects = new ArrayList<Effect<?, ?, ?>>(2);
        addEffects(effects);
        return OpenKeys.sorted(effects);
    }

    /// Makes the objects [#after] the request.
    void close(VectorClock unopposed) {
        result = newest;
        for (var each = drafts; each != null; each = each.more) {
            result = each.putInto(result, unopposed);
        }
    }

    void install(WorkingState state) {
        var map = draft(RecursiveResetMap.TYPE);
        if (map != null && !state.isAlone()) {
            var effects = new ArrayList<RecursiveResetMap.Effect>(map.size());
            map.effects().forEach(placed -> effects.add(placed.effect()));
            state.newNames().noteFields(location.map(), effects, map.newest(), map.state());
        }
        if (result != newest) {
            state.put(location, newest, result);
        }
    }

    /// Reads the objects [#after] the request from a state to which it is applied.
    void reread(WorkingState state) {
        result = state.slot(location);
    }
}
