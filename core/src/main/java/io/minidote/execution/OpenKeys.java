package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.draft.Draft;
import io.minidote.replica.RefusalCode;
import io.minidote.scope.EdgeScope;
import io.minidote.state.Location;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The keys of one request: prepares each operation on the draft of its object, and gives each
/// change its place in the transaction.
final class OpenKeys implements IntFunction<Stamp> {

    /// Up to this number, keys are searched one by one.
    private static final int FEW = 8;

    /// Beyond this number, keys that are only read are not kept: a script may read the whole
    /// database.
    private static final int MOST_READ = 256;

    /// From this number of effects on one object, operations are [split][DataType#split]. So a
    /// script that overwrites values in a loop leaves few effects.
    private static final int SPLIT_FROM = 3;

    private static final Comparator<Effect<?, ?, ?>> BY_PLACE =
            Comparator.comparingInt(Effect::offset);

    private final BaseState base;

    /// The view of an interactive transaction; null if the request sees the newest state.
    private final @Nullable View view;

    private Stamp start;

    /// The place of the first change in the transaction.
    private int offset;

    /// See [Crdt#applyStable]; empty if there may be concurrent events.
    VectorClock unopposed = VectorClock.EMPTY;

    /// The kept keys, in the order of first use.
    @Nullable OpenKey first;

    private @Nullable OpenKey last;
    private int size;
    private Map<Location, OpenKey> index = Collections.emptyMap(); // never iterated

    /// The key that was used last, which is nearly always the next one, too.
    private @Nullable OpenKey latest;

    /// The missing rights of each bounded counter from which an operation tried to spend too much.
    Map<Location, Long> lacking = Collections.emptyMap();

    /// The place of the next change.
    int next;

    /// The scope of the edge whose client has made the request; null if all keys are readable.
    @Nullable EdgeScope scope;

    /// The refusal of the first use of data outside that scope.
    @Nullable String foreign;

    int mostChanges = Frame.MAX_DOTS;

    /// @param start the stamp of the first change
    OpenKeys(BaseState base, @Nullable View view, Stamp start) {
        this.base = base;
        this.view = view;
        this.start = start;
        beginAt(offset(start));
    }

    /// Sets the place of the first change, before there is one.
    void beginAt(int place) {
        offset = place;
        next = place;
    }

    private static int offset(Stamp stamp) {
        return (int) (stamp.dot().counter() - stamp.first().counter());
    }

    int level() {
        return base.level();
    }

    Stamp start() {
        return start;
    }

    /// Drops all drafts, and continues in another transaction.
    void restart(Stamp start) {
        this.start = start;
        beginAt(offset(start));
        for (var key = first; key != null; key = key.next) {
            key.drafts = null;
            key.isBegun = false;
            key.isNew = false;
            key.replacement = null;
        }
    }

    /// The stamp of a place.
    @Override
    public Stamp apply(int place) {
        return start.plus(place - offset);
    }

    /// The dot of the next change.
    Dot nextDot() {
        return start.dot().plus(next - offset);
    }

    OpenKey open(Bytes bucket, Bytes name) {
        var key = latest;
        if (key == null || !key.location.is(bucket, name)) {
            key = find(new Location(bucket, name));
            latest = key;
        }
        return key;
    }

    private OpenKey find(Location location) {
        var key = size > FEW ? index.get(location) : first;
        while (key != null && !key.location.is(location.bucket(), location.key())) {
            key = key.next;
        }
        if (key == null) {
            if (scope != null && foreign == null && !location.isReserved()) {
                foreign = scope.refusalToRead(location.bucket(), location.key()).orElse(null);
            }
            var newest = base.slot(location);
            key =
                    new OpenKey(
                            location,
                            newest,
                            view == null
                                    ? newest
                                    : view.objects().slot(location.bucket(), location.key()));
            if (keepsAll()) {
                keep(key);
            }
        }
        return key;
    }

    /// Whether it keeps the keys that are only read, too.
    boolean keepsAll() {
        return size < MOST_READ;
    }

    private void keep(OpenKey key) {
        key.isKept = true;
        if (last == null) {
            first = key;
        } else {
            last.next = key;
        }
        last = key;
        size++;
        if (size == FEW + 1) {
            index = new HashMap<>();
            for (var each = first; each != null; each = each.next) {
                index.put(each.location, each);
            }
        } else if (size > FEW) {
            index.put(key.location, key);
        }
    }

    /// The draft of an object; it is begun if there is none.
    <S extends Crdt<S, O, E>, O, E> Draft<S, O, E> draft(OpenKey key, DataType<S, O, E> type) {
        var draft = key.draft(type);
        if (draft == null) {
            draft =
                    new Draft<>(
                            key.seen.get(type),
                            key.newest.get(type),
                            start.dot().replica(),
                            this,
                            unopposed,
                            base.level());
            key.drafts = new OpenKey.Drafted<>(key.location.object(type), draft, key.drafts);
            if (!key.isKept) {
                keep(key);
            }
        }
        return draft;
    }

    /// Prepares an operation as the next change.
    <S extends Crdt<S, O, E>, O, E> Prepared<E> change(
            OpenKey key, DataType<S, O, E> type, O operation) {
        if (next == mostChanges) {
            return tooMany();
        }
        var among = type.among(operation, base::remaining);
        if (!(among instanceof Prepared.Effect<O>(var named))) {
            return among instanceof Prepared.Refused<O>(var why)
                    ? Prepared.refused(why)
                    : Prepared.nothing();
        }
        var draft = draft(key, type);
        var pieces = draft.size() < SPLIT_FROM ? List.<O>of() : type.split(named);
        if (!pieces.isEmpty()) {
            return changeAll(key, type, pieces);
        }
        var prepared = draft.update(named, next);
        if (prepared instanceof Prepared.Effect<E>) {
            next++;
        } else if (prepared instanceof Prepared.Refused<E>
                && named instanceof BoundedCounter.Operation.Decrement(var n)) {
            noteLacking(key, n);
        }
        return prepared;
    }

    private <E> Prepared<E> tooMany() {
        return Prepared.refused(
                RefusalCode.TOOLARGE.mark("a transaction has at most " + mostChanges + " changes"));
    }

    private void noteLacking(OpenKey key, long wanted) {
        var more = wanted - key.state(BoundedCounter.TYPE).spendable(start.dot().replica());
        if (more > 0) {
            lacking = new LinkedHashMap<>(lacking);
            lacking.merge(key.location, more, Math::max);
        }
    }

    /// Prepares several operations on one object as the next changes: each has an effect, or none
    /// has.
    <S extends Crdt<S, O, E>, O, E> Prepared<E> changeAll(
            OpenKey key, DataType<S, O, E> type, List<O> steps) {
        if (next + steps.size() > mostChanges) {
            return tooMany();
        }
        var prepared = draft(key, type).update(steps, next);
        next += prepared instanceof Prepared.Effect<E> ? steps.size() : 0;
        return prepared;
    }

    /// Closes the keys, and returns their effects in the order of places.
    List<Effect<?, ?, ?>> close() {
        var effects = new ArrayList<Effect<?, ?, ?>>(next - offset);
        for (var key = first; key != null; key = key.next) {
            key.close(unopposed);
            key.addEffects(effects);
        }
        return sorted(effects);
    }

    static List<Effect<?, ?, ?>> sorted(List<Effect<?, ?, ?>> effects) {
        for (var i = 1; i < effects.size(); i++) {
            if (effects.get(i - 1).offset() > effects.get(i).offset()) {
                effects.sort(BY_PLACE);
                break;
            }
        }
        return effects;
    }
}
