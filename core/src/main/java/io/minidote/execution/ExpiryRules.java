package io.minidote.execution;

import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.FieldLives;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rules for times to live within one request.
///
/// Expired content does not exist for it. Its first change of a key at which clients see nothing,
/// because the content has expired or was removed, resets the rest. So content that it adds there
/// is new, and has no expiry until one is set. A key that it leaves empty loses its expiry.
final class ExpiryRules {

    private static final Expiry.Operation RESET = new Expiry.Operation.Reset();

    private final OpenKeys keys;
    private final @Nullable View view;

    /// Content that has expired by this time does not exist for the request.
    HybridTime time;

    /// The latest time that other replicas may have received. They may have removed content that
    /// has expired by then.
    private final HybridTime told;

    /// Whether the request only removes expired or evicted content.
    private boolean collects;

    /// Whether it leaves the life of that content behind.
    private boolean leavesLife;

    /// The keys that exist for the request even after the end of their life.
    Predicate<OpenKey> outlives = _ -> false;

    /// The keys whose removal leaves no life behind.
    Predicate<OpenKey> dropsLife = _ -> false;

    /// The keys at which new values need a mark: see [NewValues]. Null if there are none.
    @Nullable Predicate<OpenKey> marks;

    /// The key whose string the latest operation has assigned, if its time to live is yet to be
    /// kept. Most assignments are followed by a new one.
    private @Nullable OpenKey assigned;

    ExpiryRules(OpenKeys keys, @Nullable View view, HybridTime time, HybridTime told) {
        this.keys = keys;
        this.view = view;
        this.time = time;
        this.told = told;
    }

    // --- reading

    /// Whether a key has expired. For an interactive transaction its view decides. If the key has
    /// expired only since then, it still exists if other transactions have extended its life. A key
    /// that has lost its life was removed in the meantime.
    boolean isOver(OpenKey key) {
        return hasEnded(key) && !outlives.test(key);
    }

    private boolean hasEnded(OpenKey key) {
        return view == null
                ? key.newest.isOver(time)
                : key.seen.isOver(view.time())
                        || key.seen.isOver(time)
                                && (key.newest.isOver(time) || !key.newest.lives());
    }

    List<DataType<?, ?, ?>> types(OpenKey key) {
        return key.types(isOver(key), time);
    }

    /// An object without its expired content; of several lives of a key, the one that counts.
    @SuppressWarnings("unchecked") // an expiry is of the type of expiries
    <S extends Crdt<S, O, E>, O, E> S read(OpenKey key, DataType<S, O, E> type) {
        keepLife();
        if (isOver(key) && !key.isBegun && key.draft(type) == null && Slot.expires(type)) {
            return type.empty();
        }
        return type == Expiry.TYPE
                ? (S) key.view(Expiry.TYPE).beside(key.view(StringValue.TYPE))
                : key.view(type).at(time);
    }

    // --- changes of content

    <S extends Crdt<S, O, E>, O, E> Prepared<E> update(
            OpenKey key, DataType<S, O, E> type, O operation) {
        keepLife();
        if (key.isSpared && !Slot.expires(type)) {
            return keys.change(key, type, operation);
        }
        var assigns = operation instanceof StringValue.Operation.Assign;
        var keeps = assigns && keeps(key);
        var wasBegun = key.isBegun;
        var place = keys.next;
        var drafts = key.drafts;
        if (!wasBegun) {
            if (isOver(key) && Slot.expires(type)) {
                var onNothing = type.empty().prepare(operation, self(), keys.level());
                if (!(onNothing instanceof Prepared.Effect<E>)) {
                    return onNothing; // for example, a reset has no content to remove
                }
            }
            clear(key);
        }
        var prepared =
                marks != null && !assigns && Slot.expires(type) && marks.test(key)
                        ? changeMarking(key, type, operation)
                        : change(key, type, operation);
        if (wasBegun || prepared instanceof Prepared.Effect<E>) {
            if (key.isSpared && !wasBegun && hasEnded(key) && outlives.test(key)) {
                say(key, new Expiry.Operation.Free(Optional.empty()));
            }
            if (keeps) {
                assigned = key;
            } else {
                forgetIfEmpty(key);
            }
        } else {
            key.isBegun = false;
            key.drafts = drafts;
            keys.next = place;
        }
        return prepared;
    }

    private <S extends Crdt<S, O, E>, O, E> Prepared<E> change(
            OpenKey key, DataType<S, O, E> type, O operation) {
        return view == null && !key.newest.fieldsLive() && !isAboutLife(operation)
                ? keys.change(key, type, operation)
                : changeVisible(key, type, operation);
    }

    /// Marks a new value in a field at once, and one at the key when the request ends. An assigned
    /// string has its own time.
    private <S extends Crdt<S, O, E>, O, E> Prepared<E> changeMarking(
            OpenKey key, DataType<S, O, E> type, O operation) {
        var creates = types(key).stream().noneMatch(Slot::expires);
        var field =
                type == RecursiveResetMap.TYPE
                        ? NewValues.field(key.view(RecursiveResetMap.TYPE).at(time), operation)
                        : null;
        var prepared = change(key, type, operation);
        if (prepared instanceof Prepared.Effect<E>(var effect)) {
            key.isNew |= creates || NewValues.assigns(effect);
        }
        if (field != null && key.isBegun && !(prepared instanceof Prepared.Refused<E>)) {
            new FieldLives(key.view(RecursiveResetMap.TYPE))
                    .mark(field, keys.start().time(), self())
                    .ifPresent(mark -> {
                        var _ = keys.change(key, RecursiveResetMap.TYPE, mark);
                    });
        }
        return prepared;
    }

    /// Marks the value of a key if it is new, after the other changes of its life. The mark
    /// replaces the life that the request has seen, so that is given again.
    void markIfNew(OpenKey key) {
        if (marks == null) {
            return; // nearly always
        }
        if (key.isReplacedByNothing && marks.test(key) && key.isLeftEmpty(time)) {
            // A replacement removes older lives, so their expired content has to go first.
            say(key, new Expiry.Operation.Begin());
            return;
        }
        var said = said(key);
        var keeps = said instanceof Expiry.Operation.Free free && free.since().isPresent();
        if (!key.isNew && !keeps || !marks.test(key) || key.isLeftEmpty(time)) {
            return;
        }
        if (said == null && key.seen.lives() && !isDeleted(key)) {
            say(key, keeping(key));
        }
        say(key, new Expiry.Operation.Begin());
    }

    private ReplicaId self() {
        return keys.start().dot().replica();
    }

    private static boolean isAboutLife(Object operation) {
        return operation instanceof RecursiveResetMap.Operation.Update(var change)
                && change.operation() instanceof Expiry.Operation;
    }

    /// Runs an operation of a client, which does not see the expired fields of a map.
    private <S extends Crdt<S, O, E>, O, E> Prepared<E> changeVisible(
            OpenKey key, DataType<S, O, E> type, O operation) {
        var object = key.view(type);
        var visible = object.at(time);
        if (visible == object && !(object instanceof RecursiveResetMap)) {
            return keys.change(key, type, operation);
        }
        var outcome = visible.prepare(operation, self(), keys.level());
        if (!(outcome instanceof Prepared.Effect<E>)) {
            return outcome;
        }
        var steps = steps(key, object, operation);
        if (steps.size() < 2) {
            return steps.isEmpty() ? Prepared.nothing() : keys.change(key, type, steps.getFirst());
        }
        return keys.changeAll(key, type, steps);
    }

    @SuppressWarnings("unchecked") // a map takes the operations of maps
    private <S extends Crdt<S, O, E>, O, E> List<O> steps(OpenKey key, S object, O operation) {
        return object instanceof RecursiveResetMap map
                        && operation instanceof RecursiveResetMap.Operation change
                ? (List<O>)
                        new FieldLives(map)
                                .timed(
                                        change,
                                        key.seen.get(RecursiveResetMap.TYPE),
                                        time,
                                        keys.start().time(),
                                        told,
                                        self())
                : object.at(operation, time);
    }

    /// Removes only expired content, and lives that are left over. The life of a key outlasts its
    /// fields, because other members may still see some: see [Leftovers].
    void collect(List<Expired> expired) {
        collects = true;
        var fields = new LinkedHashMap<Location, List<Field<?, ?, ?>>>();
        for (var each : expired) {
            var location = each.location();
            if (each.field().isPresent()) {
                fields.computeIfAbsent(location, _ -> new ArrayList<>())
                        .add(new Field<>(each.field().get(), StringValue.TYPE));
            } else {
                clear(keys.open(location.bucket(), location.key()));
            }
        }
        fields.forEach((location, gone) -> {
            var key = keys.open(location.bucket(), location.key());
            key.isBegun = true;
            key.lifeStays = true;
            var _ =
                    keys.change(
                            key,
                            RecursiveResetMap.TYPE,
                            new RecursiveResetMap.Operation.Remove(gone));
        });
    }

    void endLife(OpenKey key) {
        collects = true;
        leavesLife = true;
        clear(key);
    }

    /// Removes all content of a key, and its life unless that [stays][OpenKey#lifeStays].
    void evict(OpenKey key) {
        collects = true;
        key.isBegun = true;
        for (var type : key.seen.expiring()) {
            if (type != Expiry.TYPE || !key.lifeStays) {
                reset(key, type);
            }
        }
    }

    /// Resets the content at a key that clients don't see.
    void clearHidden(OpenKey key) {
        keepLife();
        if (!key.isBegun) {
            clear(key);
        }
        var shown = types(key);
        for (var type : key.seen.expiring()) {
            if (type != Expiry.TYPE && !shown.contains(type)) {
                reset(key, type);
            }
        }
    }

    /// Removes the rest at a key at which clients see nothing. A time to live that this request has
    /// set remains, because it belongs to the new content.
    private void clear(OpenKey key) {
        key.isBegun = true;
        var over = isOver(key);
        if (over) {
            for (var type : key.seen.expiring()) {
                if (type != Expiry.TYPE) {
                    reset(key, type);
                }
            }
        }
        if (key.seen.lives() && key.draft(Expiry.TYPE) == null && (over || types(key).isEmpty())) {
            say(key, RESET);
        }
    }

    private <S extends Crdt<S, O, E>, O, E> void reset(OpenKey key, DataType<S, O, E> type) {
        if (type == RecursiveResetMap.TYPE && LargeResets.unnamedLives(key) > 0) {
            var _ =
                    keys.change(
                            key,
                            RecursiveResetMap.TYPE,
                            new RecursiveResetMap.Operation.ResetWithLives());
        } else {
            var _ = keys.change(key, type, type.reset().orElseThrow());
        }
    }

    // --- changes of the time to live

    /// Sets or removes the time to live of a key.
    Prepared<Expiry.Operation> live(OpenKey key, Expiry.Operation life) {
        var keeps = life instanceof Expiry.Operation.Free && life.equals(Expiry.KEEP);
        if (assigned == key && !keeps) {
            assigned = null;
        }
        keepLife();
        if (life instanceof Expiry.Operation.Reset && (!lives(key) || isOnlyMarked(key))
                || keeps && (lives(key) || said(key) != null)) {
            return Prepared.nothing(); // nearly always
        }
        return keys.change(key, Expiry.TYPE, keeps ? keeping(key) : timed(key, life));
    }

    private Expiry.Operation timed(OpenKey key, Expiry.Operation life) {
        return life.timed(key.view(StringValue.TYPE), keys.start().time(), self());
    }

    private void say(OpenKey key, Expiry.Operation life) {
        var _ = keys.change(key, Expiry.TYPE, life);
    }

    /// The last change that this request has made to the time to live of a key.
    private static Expiry.@Nullable Operation said(OpenKey key) {
        var draft = key.draft(Expiry.TYPE);
        return draft == null || draft.effects().isEmpty()
                ? null
                : draft.effects().getLast().effect();
    }

    /// Whether a key has an expiry, set before or in this request.
    private static boolean lives(OpenKey key) {
        var draft = key.draft(Expiry.TYPE);
        return draft == null ? key.newest.lives() : !draft.state().lives().isEmpty();
    }

    /// Whether a key has no time to live, but the mark of an earlier request.
    private static boolean isOnlyMarked(OpenKey key) {
        return key.draft(Expiry.TYPE) == null
                && key.seen.get(Expiry.TYPE).onlyMarks()
                && key.newest.get(Expiry.TYPE).onlyMarks();
    }

    /// Whether an assignment has to keep a key's time to live: it alone does not change that. An
    /// expired key has none, although it may still show objects that never expire.
    private boolean keeps(OpenKey key) {
        return key.seen.lives()
                && !isDeleted(key)
                && said(key) == null
                && !isOver(key)
                && !types(key).isEmpty();
    }

    /// Completes the latest assignment. This precedes every step that could tell the difference.
    void keepLife() {
        if (assigned != null) {
            say(assigned, keeping(assigned));
            assigned = null;
        }
    }

    private static Expiry.Operation keeping(OpenKey key) {
        return isDeleted(key)
                ? Expiry.KEEP
                : key.seen.get(Expiry.TYPE).keeping(key.seen.get(StringValue.TYPE));
    }

    /// Whether this request has deleted a key, and with it the life that it had seen.
    private static boolean isDeleted(OpenKey key) {
        var draft = key.draft(Deletions.TYPE);
        return draft != null && !draft.effects().isEmpty();
    }

    /// The life of a key that this request has left empty remains for concurrent updates. A key
    /// that it has written anew has no time to live.
    private void forgetIfEmpty(OpenKey key) {
        var said = said(key);
        if (said == null && !key.newest.lives() && !key.seen.lives()) {
            return;
        }
        if (key.isLeftEmpty(time)) {
            var left = left(key);
            if (!left.equals(said) && (lives(key) || left != RESET)) {
                say(key, left);
            }
        } else {
            // An assigned string has its own life or none.
            if (said != null
                    && Expiry.TYPE.removes(said)
                    && !key.state(StringValue.TYPE).isAssigned()) {
                say(key, new Expiry.Operation.Free(Optional.empty()));
            } else if (said == null
                    && told.millis() > time.millis()
                    && !assigns(key)
                    && !key.isSpared) {
                renewLife(key);
            }
        }
    }

    /// Expired content leaves no life behind, nor does a removal that can have no concurrent
    /// updates.
    private Expiry.Operation left(OpenKey key) {
        var due = key.newest.deadline();
        if (dropsLife.test(key)) {
            return RESET;
        }
        if (leavesLife) {
            return new Expiry.Operation.Leave(due);
        }
        return collects
                        || !keys.unopposed.isEmpty()
                        || due == Long.MAX_VALUE
                        || due <= time.millis()
                ? RESET
                : new Expiry.Operation.Leave(due);
    }

    /// Whether this request assigns the string of a key. It then has its own life or none, also if
    /// another replica has given a life to the string before.
    private static boolean assigns(OpenKey key) {
        var draft = key.draft(StringValue.TYPE);
        return draft != null && draft.has(effect -> effect instanceof StringValue.Effect.Assign);
    }

    /// After a clock was set back, other replicas may have removed the content of a key and its
    /// life as expired. Content that is added to the key needs the life again. If the removal has
    /// arrived since an interactive transaction began, only its view has that life.
    private void renewLife(OpenKey key) {
        if (isDeleted(key)) {
            return;
        }
        var due = (key.newest.lives() ? key.newest : key.seen).deadline();
        if (due > time.millis() && due <= told.millis()) {
            say(key, timed(key, new Expiry.Operation.ExpireAt(due)));
        }
    }

    /// Ends the changes of a key. A change of the time to live has no effect at a key without
    /// content. If the key has expired, and only objects that never expire are left, the change
    /// does not bring back the others.
    void end(OpenKey key) {
        if (key.lifeStays) {
            return;
        }
        if (key.isBegun) {
            forgetIfEmpty(key);
        } else if (key.isSpared && key.draft(Expiry.TYPE) == null) {
            return; // it has changed only objects that never expire
        } else if (types(key).isEmpty() || key.isLeftEmpty(time)) {
            key.drafts = null;
        } else if (isOver(key)) {
            clear(key);
        } else {
            forgetIfEmpty(key);
        }
        addTimeToLife(key);
    }

    /// A life lacks its time beside a newer string, which the request may since have removed.
    private void addTimeToLife(OpenKey key) {
        var said = said(key);
        if (said instanceof Expiry.Operation.ExpireAt || said instanceof Expiry.Operation.Persist) {
            var life = timed(key, said);
            if (life != said) {
                say(key, life);
            }
        }
    }
}
