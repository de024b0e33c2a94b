package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;

/// Applies the [PlainUpdate]s of one transaction to the bytes of objects, without creating any
/// object.
///
/// An edit finds its position in the old state, and writes the new state around it. The result has
/// the bytes that the data type would write after `prepare` and `apply`; `PlainUpdatesTest`
/// compares them. The fields that change are numbers: storing a reference costs a barrier of the
/// collector.
public final class PlainEditor {

    /// Maximum length of a plain string. A longer one may have to be kept as an object.
    public static final int LONGEST_STRING = 8 << 10;

    /// Upper bound of the bytes of an entry or a run, beside its name and value.
    private static final int MOST_AROUND = 64;

    private final Dot first;
    private final ReplicaId replica;
    private final VectorClock seen;
    private final boolean seesAll;
    private final long time;

    /// The counter of the latest edit's dot.
    private long counter;

    private long result;
    private boolean isNew;

    /// The last element of the list before the latest push: the number of its replica, or 0 if
    /// there was none, its counter and its offset.
    private int lastReplica;

    private long lastCounter;
    private int lastOffset;

    private PlainEditor(Dot first, VectorClock seen, boolean seesAll, HybridTime time) {
        this.first = first;
        replica = first.replica();
        this.seen = seen;
        this.seesAll = seesAll;
        this.time = time.packed();
    }

    /// For a transaction that is made on the newest state.
    public static PlainEditor ofNewest(Dot first, HybridTime time) {
        return new PlainEditor(first, VectorClock.EMPTY, true, time);
    }

    /// For a transaction that may be concurrent with earlier ones.
    public static PlainEditor of(Dot first, VectorClock seen, HybridTime time) {
        return new PlainEditor(first, seen, false, time);
    }

    /// Whether [#edit] reads the old state.
    public boolean reads(PlainUpdate update) {
        return !seesAll || update.kind() != PlainUpdate.Kind.ASSIGN;
    }

    /// Writes the state after an update. A push must be stable at once.
    ///
    /// @param offset of the update in its transaction
    /// @param before a plain string, a [PlainCounter] or packed entries, as the update needs them;
    ///   the state ends with the input, and has no bytes if the object is empty
    /// @param after has the same numbers for replicas
    /// @return false if the update needs the decoded object; `after` has no meaning then
    public boolean edit(PlainUpdate update, int offset, CausalReader before, CausalWriter after) {
        counter = first.counter() + offset;
        return switch (update.kind()) {
            case ASSIGN -> assign(update.value(), before, after);
            case INCREMENT -> increment(update.number(), before, after);
            case MEMBER, FIELD, SCORE -> fits(update, before) && put(update, before, after);
            case PUSH_FIRST, PUSH_LAST -> fits(update, before) && push(update, before, after);
        };
    }

    /// The result of the latest edit of a transaction [#ofNewest]: see [PlainUpdate.Kind].
    public long result() {
        return result;
    }

    /// Whether the latest edit has added an entry, or the first total of its replica.
    public boolean isNew() {
        return isNew;
    }

    private static boolean fits(PlainUpdate update, CausalReader before) {
        var length = (long) update.name().length() + update.value().length();
        return before.remaining() + length + MOST_AROUND <= PackedEntries.MOST_BYTES;
    }

    /// Whether the transaction has seen the only dot of an assignment or a member.
    private boolean sees(CausalReader in) {
        if (seesAll) {
            return true;
        }
        var _ = in.skip(1); // the number of dots
        var other = in.readReplica();
        var itsCounter = in.readVarint();
        return itsCounter <= seen.get(other)
                || itsCounter >= first.counter() && itsCounter < counter && other.equals(replica);
    }

    private void writeOnlyDot(CausalWriter out) {
        out.writeVarint(1);
        out.writeReplica(replica);
        out.writeVarint(counter);
    }

    private boolean assign(Bytes string, CausalReader before, CausalWriter after) {
        if (string.length() > LONGEST_STRING || before.remaining() > 0 && !sees(before)) {
            return false;
        }
        writeOnlyDot(after);
        StringValueType.writeAssigned(string, time, after);
        result = 0;
        return true;
    }

    /// Replaces the total of this replica, and copies the bytes around it.
    ///
    /// A total consists of its replica, its first counter, the distance to its latest counter, its
    /// sum, and a zero for increments that are undone.
    private boolean increment(long n, CausalReader before, CausalWriter after) {
        var start = before.position();
        var end = start + before.remaining();
        var own = before.numbers().find(replica);
        var _ = before.skip(0); // assignments
        var origins = start == end ? 0 : before.readVarint();
        var sum = 0L;
        isNew = true;
        for (; origins > 0 && (isNew || seesAll); origins--) {
            var isOwn = before.readVarint() == own;
            var total = isOwn ? replaceTotal(n, start, end, before, after) : skipTotal(before);
            if (isOwn && overflows(total, n) || overflows(sum, total)) {
                return false;
            }
            isNew &= !isOwn;
            sum += total;
        }
        if (overflows(sum, n)) {
            return false;
        }
        result = sum + n;
        before.returnTo(start);
        return !isNew || insertTotal(n, before, after);
    }

    /// Skips the rest of a total.
    ///
    /// @return its sum; 0 for a transaction of another replica, which needs no result
    private long skipTotal(CausalReader in) {
        in.skipVarints(2);
        var sum = 0L;
        if (seesAll) {
            sum = Codes.readSmall(in, (int) in.readVarint());
        } else {
            in.skipBytes();
        }
        in.returnTo(in.position() + 1);
        return sum;
    }

    /// Writes the state from `start` to `end` with `n` added to the total that `before` is in.
    ///
    /// @return the earlier sum of that total
    private long replaceTotal(long n, int start, int end, CausalReader before, CausalWriter after) {
        var firstCounter = before.readVarint();
        before.copy(start, before.position(), after);
        after.writeVarint(Math.max(counter - firstCounter, before.readVarint()));
        var sum = Codes.readSmall(before, (int) before.readVarint());
        Codes.writeSmall(after, sum + n);
        before.copy(before.position(), end, after);
        before.returnTo(before.position() + 1);
        return sum;
    }

    /// Adds the first total of this replica. Totals are in the order of their replicas.
    private boolean insertTotal(long n, CausalReader before, CausalWriter after) {
        var _ = before.skip(0); // assignments
        var origins = before.remaining() == 0 ? 0 : before.readVarint();
        var start = before.position();
        var end = start + Math.max(0, before.remaining() - 1);
        var place = start;
        while (place < end && before.readReplica().compareTo(replica) < 0) {
            var _ = skipTotal(before);
            place = before.position();
        }
        after.writeVarint(0); // assignments
        after.writeVarint(origins + 1);
        before.copy(start, place, after);
        after.writeReplica(replica);
        after.writeVarint(counter);
        after.writeVarint(0);
        Codes.writeSmall(after, n);
        after.writeVarint(0);
        before.copy(place, end, after);
        after.writeVarint(0); // edits
        return origins < PlainCounter.MOST_REPLICAS;
    }

    private static boolean overflows(long a, long b) {
        return ((a ^ a + b) & (b ^ a + b)) < 0;
    }

    /// Adds or replaces one of the entries, which are in the order of their names.
    private boolean put(PlainUpdate update, CausalReader before, CausalWriter after) {
        var size = before.remaining() == 0 ? 0 : before.readVarint();
        var start = before.position();
        var end = start + before.remaining();
        var from = start;
        var to = start;
        while (from == to && to < end) {
            var order = before.compareBytes(update.name());
            if (order > 0) {
                break;
            }
            if (order == 0 && !seesEntry(update.kind(), before)) {
                return false;
            }
            skipEntry(update.kind(), before);
            to = before.position();
            from = order == 0 ? from : to;
        }
        isNew = from == to;
        result = isNew ? 1 : 0;
        after.writeVarint(size + result);
        before.copy(start, from, after);
        after.writeBytes(update.name());
        writeEntry(update, after);
        before.copy(to, end, after);
        return true;
    }

    private boolean seesEntry(PlainUpdate.Kind kind, CausalReader in) {
        var start = in.position();
        if (kind == PlainUpdate.Kind.FIELD) {
            var _ = in.skip(PackedStrings.STRING);
        }
        var sees = sees(in);
        in.returnTo(start);
        return sees;
    }

    /// Skips the bytes behind the name of an entry.
    private static void skipEntry(PlainUpdate.Kind kind, CausalReader in) {
        if (kind == PlainUpdate.Kind.MEMBER) {
            in.skipVarints(3); // the count, and one dot
        } else {
            var _ = kind == PlainUpdate.Kind.FIELD ? PackedStrings.skip(in) : PackedScores.skip(in);
        }
    }

    private void writeEntry(PlainUpdate update, CausalWriter out) {
        if (update.kind() == PlainUpdate.Kind.FIELD) {
            out.writeVarint(PackedStrings.STRING);
            writeOnlyDot(out);
            StringValueType.writeAssigned(update.value(), time, out);
        } else {
            writeOnlyDot(out);
            if (update.kind() == PlainUpdate.Kind.SCORE) {
                PackedScores.write(time, update.number(), out);
            }
        }
    }

    /// Adds a run at one end of runs that are all stable.
    private boolean push(PlainUpdate update, CausalReader before, CausalWriter after) {
        var runs = before.remaining() == 0 ? 0 : before.readVarint();
        var start = before.position();
        var size = 0;
        var isTyped = false;
        lastReplica = 0;
        for (var i = 0; i < runs; i++) {
            isTyped = (before.readByte() & SequenceType.TYPED) != 0;
            lastReplica = (int) before.readVarint();
            lastCounter = before.readVarint();
            lastOffset = isTyped ? 0 : (int) before.readVarint();
            var elements = Elements.skip(before);
            lastCounter += isTyped ? elements - 1 : 0;
            lastOffset += isTyped ? 0 : elements - 1;
            size += elements;
        }
        var isFirst = update.kind() == PlainUpdate.Kind.PUSH_FIRST;
        if (!isFirst
                && isTyped
                && lastCounter + 1 == counter
                && lastReplica == before.numbers().find(replica)) {
            return false; // it continues the last run
        }
        var end = before.position();
        var place = isFirst ? start : end;
        after.writeVarint(runs + 1);
        before.copy(start, place, after);
        SequenceType.writeStable(after, replica, counter);
        Elements.writeOnly(update.value(), after);
        before.copy(place, end, after);
        result = size + 1L;
        return true;
    }

    /// Writes the effect of the latest edit, as its data type would.
    ///
    /// @param state the writer that has received the state
    public void writeEffect(PlainUpdate update, CausalWriter state, CausalWriter out) {
        switch (update.kind()) {
            case ASSIGN -> StringValueType.writeAssign(update.value(), out);
            case INCREMENT -> StringValueType.writeIncrement(update.number(), isNew, out);
            case MEMBER -> AddWinsSet.writeAdd(update.name(), out);
            case FIELD -> RecursiveResetMapType.writeAssign(update.name(), update.value(), out);
            case SCORE -> ScoredSetType.writeAdd(update.name(), update.number(), out);
            case PUSH_FIRST, PUSH_LAST -> {
                if (update.kind() == PlainUpdate.Kind.PUSH_FIRST || lastReplica == 0) {
                    SequenceType.writeInsertFirst(update.value(), out);
                } else {
                    var origin = state.numbers().replica(lastReplica);
                    var last = new Position(origin, lastCounter, lastOffset);
                    SequenceType.writeInsertBehind(last, update.value(), out);
                }
            }
        }
    }
}
