package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.membership.Upgrade;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.ExpiryHold;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The effects that reissue an update of a forgotten replica. It changes no data.
///
/// Each effect of the update is judged by [Crdt#again], and gives at most one effect at the same
/// place. The [ExpiryRules] do not apply, because the update has their effects already.
public final class ReissueDraft {

    /// The notes on one effect end after this number of characters.
    private static final int LONGEST_NOTES = 1 << 16;

    private static final String MORE = "; and more";

    private final WorkingState state;
    private final Tagged<Transaction> update;
    private final ReissuedDots dots;
    private final ArchivedKeys keys;
    private final Stamp start;
    private final HybridTime now;
    private final Predicate<Effect<?, ?, ?>> belongsToHubs;
    private final ArchivedPast past;
    private final RivalValues rivals;
    private final boolean sawUnsent;

    /// The changed keys, with the effects so far.
    private final Map<Location, Slot> slots = new LinkedHashMap<>();

    private final List<Effect<?, ?, ?>> effects = new ArrayList<>();
    private final List<Effect<?, ?, ?>> lostLives;
    private final SortedMap<Integer, String> refusals = new TreeMap<>();
    private final SortedMap<Integer, String> notes = new TreeMap<>();

    /// @param archived the update with all its effects
    /// @param start the stamp of the first dot, with the time of the original
    /// @param now decides which keys have expired
    /// @param belongsToHubs the effects that this replica may not issue, because it is an edge
    public ReissueDraft(
            WorkingState state,
            Tagged<Transaction> update,
            Transaction archived,
            ReissuedDots dots,
            ArchivedKeys keys,
            Stamp start,
            HybridTime now,
            Predicate<Effect<?, ?, ?>> belongsToHubs) {
        this.belongsToHubs = belongsToHubs;
        this.state = state;
        this.update = update;
        this.dots = dots;
        this.keys = keys;
        this.start = start;
        this.now = now;
        past = new ArchivedPast(update, dots, start, state.membership());
        rivals = new RivalValues(archived);
        sawUnsent = past.sawUnsent();
        var originals = update.payload().effects();
        var early = EarlyRemovals.of(state, update, keys, now);
        for (var i = early.nextClearBit(0); i < originals.size(); i = early.nextClearBit(i + 1)) {
            judge(i, originals.get(i));
        }
        rivals.find(state, now).ifPresent(at -> refusals.put(at, RivalValues.REASON));
        if (!early.isEmpty()) {
            note(early.nextSetBit(0), EarlyRemovals.NOTE);
        }
        for (var i = 0; i < originals.size(); i++) {
            if (originals.get(i).effect() instanceof Expiry.Operation life
                    && !Expiry.TYPE.removes(life)
                    && !slot(Location.of(originals.get(i).key()))
                            .showsAny(false, HybridTime.ZERO)) {
                note(i, Expiry.NO_CONTENT);
            }
        }
        lostLives =
                new ConcurrentRemovals(state, keys, update, start.seen(), this::noteRemoval).find();
    }

    /// Effects that must be issued first, each in a transaction of its own: see
    /// [ConcurrentRemovals]. The draft is outdated after that.
    public List<Effect<?, ?, ?>> lostLives() {
        return lostLives;
    }

    public List<Effect<?, ?, ?>> effects() {
        return effects;
    }

    /// The reasons why effects can't be reissued, by their positions. If there is one, no effect of
    /// the update may be.
    public SortedMap<Integer, String> refusals() {
        return refusals;
    }

    /// The notes of [Original#note], by the positions of the effects.
    public SortedMap<Integer, String> notes() {
        return notes;
    }

    /// The increase of the data's weight.
    public long growth() {
        var growth = 0L;
        for (var changed : slots.entrySet()) {
            var key = changed.getKey().key();
            growth += changed.getValue().weight(key) - state.slot(changed.getKey()).weight(key);
        }
        return growth;
    }

    private Slot slot(Location location) {
        var changed = slots.get(location);
        return changed == null ? state.slot(location) : changed;
    }

    /// The note on an assignment's conflict already says that the earlier content was replaced.
    private void noteRemoval(int position, String note) {
        if (!note.equals(ConcurrentRemovals.REMOVED) || !notes.containsKey(position)) {
            note(position, note);
        }
    }

    private void note(int position, String note) {
        notes.merge(
                position,
                note,
                (before, _) ->
                        before.length() < LONGEST_NOTES
                                ? before + "; " + note
                                : before.endsWith(MORE) ? before : before + MORE);
    }

    private <S extends Crdt<S, O, E>, O, E> void judge(int position, Effect<S, O, E> effect) {
        var location = Location.of(effect.key());
        var slot = slot(location);
        var type = effect.key().type();
        var stamp = start.plus(effect.offset());
        var dot = update.first().plus(effect.offset());
        var original =
                new Original(
                        past,
                        new Dot(dots.nameInEffects(dot.replica()), dot.counter()),
                        stamp,
                        state.level(),
                        note -> {
                            if (!note.endsWith(Original.ALSO_LATER)
                                    || keys.needsNote(NewNames.name(location))) {
                                note(position, note);
                            }
                        });
        var wasUncertain = past.isUncertain();
        var again = again(effect, slot, original);
        if (past.takeDoubt()) {
            again =
                    Prepared.refused(
                            "it may follow a removal that another forgotten node has repeated");
        } else if (past.isUncertain() && !wasUncertain) {
            again =
                    Prepared.refused(
                            "it depends on repeated updates that were pruned from the log");
        }
        switch (again) {
            case Prepared.Refused<E>(var why) -> refusals.put(position, why);
            case Prepared.Nothing<E> _ -> {}
            case Prepared.Effect<E>(var reissued) when needsGroup(location, slot, reissued) ->
                    refusals.put(position, "the key is strong");
            case Prepared.Effect<E>(var prepared) -> {
                rivals.add(position, effect);
                var reissued = slot.get(type).underRules(prepared, stamp, original.level());
                effects.add(new Effect<>(effect.offset(), effect.key(), reissued));
                var after = slot.with(type, slot.get(type).apply(reissued, stamp));
                if (type == Deletions.TYPE) {
                    after = after.emptied();
                }
                slots.put(location, after);
            }
        }
    }

    @SuppressWarnings("unchecked") // the effects of an expiry are its operations
    private <S extends Crdt<S, O, E>, O, E> Prepared<E> again(
            Effect<S, O, E> effect, Slot slot, Original original) {
        var type = effect.key().type();
        if (Upgrade.isAnnouncement(effect.key())) {
            return Prepared.nothing(); // it concerns the forgotten replica itself
        }
        if (effect.isRemark()) {
            return Prepared.nothing(); // the updates that it was meant for have become stable
        }
        if (state.move().hasMoved()) {
            return Prepared.refused(state.move().obstacle().orElseThrow());
        }
        if (isPosition(effect.key().bucket())) {
            return Prepared.refused(
                    "it belongs to an import or a move, which may have continued at another member");
        }
        if (belongsToHubs.test(effect)) {
            return Prepared.refused("this node is an edge, and only hubs administer the cluster");
        }
        if (effect.removes() && update.time().equals(HybridTime.ZERO)) {
            return Prepared.refused("it removes data, and the log no longer tells which");
        }
        if (effect.removes() && sawUnsent) {
            return Prepared.refused(
                    "it may remove unsent updates of another forgotten node, or of a copied disk");
        }
        if (Slot.expires(type) && !slot.get(Deletions.TYPE).allSeen(past::follows)) {
            original.note(Deletions.WINS);
            return Prepared.nothing();
        }
        if (effect.effect() instanceof Expiry.Operation.Leave
                && !slot.get(Deletions.TYPE).allSeen(start.seen()::contains)) {
            return Prepared.as(effect.effect()); // its own deletion has removed all other lives
        }
        return slot.get(type) instanceof Expiry expiry
                ? (Prepared<E>)
                        expiry.again(
                                (Expiry.Operation) effect.effect(),
                                slot.get(StringValue.TYPE),
                                original)
                : slot.get(type).again(effect.effect(), original);
    }

    /// Each batch of an import or a move stores its position. Another member continues at the
    /// latest one that it has, so a reissued batch would be applied twice.
    private static boolean isPosition(Bytes bucket) {
        return bucket.equals(ExpiryHold.KEY.bucket()) || bucket.equals(Move.POSITIONS);
    }

    /// A replica may add to a strong list or stream by itself, unless that has expired.
    private boolean needsGroup(Location location, Slot slot, Object effect) {
        if (!state.strong().covers(location.bucket(), location.key())
                || effect instanceof BoundedCounter.Effect) {
            return false;
        }
        return slot.isOver(now)
                || !(effect instanceof Sequence.Effect.Insert
                        || effect instanceof StreamEffect.Add);
    }
}
