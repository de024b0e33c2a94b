package io.minidote.crdt.json;

import io.minidote.clock.Dot;
import io.minidote.crdt.dots.Stamp;
import java.util.ArrayList;

/// The ranks of edits from format level 8 on. The next free rank would order concurrent edits by
/// their number: appends would take turns, and the replica with more toggles would win.
///
/// A toggle takes its rank from its time. The appends of one replica are a _run_ with consecutive
/// ranks. A run begins among the million ranks of its millisecond, at a place that its dot chooses.
///
/// A calculation keeps the next free rank, because a number stores its last rank for ever. Those of
/// one transaction share that rank, so no concurrent calculation comes between them.
final class TimedRanks {

    /// The bits of a rank below the milliseconds, and those of a packed time.
    private static final int RANK_BITS = 20;

    private static final int TIME_BITS = 16;

    /// Later times have no ranks.
    private static final long LAST_MILLIS = (OrderKey.MOST >> RANK_BITS) - 2;

    /// No further calculation shares the rank of a block with this many. Each one copies the block.
    private static final int MOST_SHARING = 256;

    private TimedRanks() {}

    /// @param root of the document on which the effect was prepared; it may lack folded edits
    static JsonEffect of(JsonEffect effect, JsonNode root, Stamp stamp) {
        var changes = effect.changes();
        var isTimed = false;
        for (var i = 0; i < changes.size() && stamp.time().millis() <= LAST_MILLIS; i++) {
            if (changes.get(i) instanceof JsonEffect.Edited edited) {
                var rank = rank(edited, root, stamp);
                if (rank != edited.rank()) {
                    changes = isTimed ? changes : new ArrayList<>(changes);
                    isTimed = true;
                    changes.set(i, new JsonEffect.Edited(edited.path(), rank, edited.edit()));
                }
            }
        }
        return isTimed ? new JsonEffect(changes, effect.shortening()) : effect;
    }

    private static long rank(JsonEffect.Edited edited, JsonNode root, Stamp stamp) {
        var next = edited.rank();
        if (edited.edit() instanceof JsonEdit.Calculate) {
            return sharesRank(edited, root, stamp) ? next - 1 : next;
        }
        if (edited.edit() instanceof JsonEdit.Switch) {
            return Math.max(next, stamp.time().packed() << (RANK_BITS - TIME_BITS));
        }
        var millis = Math.max(stamp.time().millis(), (next >> RANK_BITS) + 1);
        if (millis > LAST_MILLIS || continuesRun(edited, root, stamp)) {
            return next;
        }
        return (millis << RANK_BITS) + (hash(stamp.dot()) >>> (Long.SIZE - RANK_BITS));
    }

    /// Whether the last edit at its path is one of its own transaction.
    private static boolean sharesRank(JsonEffect.Edited edited, JsonNode root, Stamp stamp) {
        var first = stamp.first();
        if (first.counter() == stamp.dot().counter()) {
            return false;
        }
        var edits = editsAt(edited, root);
        var last = edits.lastDot();
        return last != null
                && last.replica().equals(first.replica())
                && last.counter() >= first.counter()
                && edits.lastRank() == edited.rank() - 1
                && edits.countOfLastBlock() < MOST_SHARING;
    }

    /// An interactive transaction continues no earlier run, because its replica may have done so
    /// meanwhile.
    private static boolean continuesRun(JsonEffect.Edited edited, JsonNode root, Stamp stamp) {
        var edits = editsAt(edited, root);
        var last = edits.lastDot();
        var first = stamp.first();
        return last != null
                && last.replica().equals(first.replica())
                && edits.lastRank() >> RANK_BITS > 0
                && (last.counter() >= first.counter()
                        || stamp.seen().get(first.replica()) >= first.counter() - 1);
    }

    private static JsonEdits editsAt(JsonEffect.Edited edited, JsonNode root) {
        var node = root;
        for (var step : edited.path()) {
            var spot = node.find(step);
            if (spot == null) {
                return JsonEdits.NONE;
            }
            node = spot.node();
        }
        return node.edits;
    }

    private static long hash(Dot dot) {
        var mixed = dot.replica().hashCode() * 0x9E3779B97F4A7C15L + dot.counter();
        return (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
    }
}
