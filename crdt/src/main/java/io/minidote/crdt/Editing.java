package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.PatchedBytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.dots.Adjusted;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Sums;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The bytes of a string after some of its edits: the bytes of an assignment, if there is one, and
/// one edit after another.
///
/// An edit was made on the value that its issuer saw, including increments. So the increments that
/// it has seen are added before it, unless that was done already or the bytes are no integer at
/// that point.
///
/// @param counted the increments that were added, or that the assignment includes, in the order of
///   their origins
record Editing(
        PatchedBytes bytes, boolean exists, OriginTotals totals, List<OriginTotals.Base> counted) {

    /// Begins with the newest assignment, or without any bytes if there is none.
    static Editing of(Adjusted<Bytes> adjusted) {
        var newest = DotFun.newest(adjusted.assigned()).map(DotFun.Entry::value).orElse(null);
        return newest == null
                ? new Editing(PatchedBytes.of(Bytes.EMPTY), false, adjusted.totals(), List.of())
                : new Editing(
                        PatchedBytes.of(newest.value()), true, adjusted.totals(), newest.bases());
    }

    Editing apply(Edits.Entry entry) {
        var after = countedWith(entry.seen());
        var before =
                after.equals(counted)
                        ? bytes
                        : plus(Sums.minus(totals.sum(counted), totals.sum(after)));
        return new Editing(apply(before, entry.edit()), true, totals, after);
    }

    static PatchedBytes apply(PatchedBytes bytes, Edit edit) {
        return switch (edit) {
            case Edit.Append(var more) -> bytes.with(bytes.length(), more);
            case Edit.SetRange(var offset, var range) -> bytes.with((int) offset, range);
            case Edit.SetBit(var offset, var on) -> setBit(bytes, offset, on);
            case Edit.SetField(var field, var n) -> write(bytes, field, n);
            case Edit.IncrementField(var field, var n, var overflow) -> {
                var before = field.read(bytes::at);
                yield write(bytes, field, field.plus(before, n, overflow).orElse(before));
            }
        };
    }

    private static PatchedBytes setBit(PatchedBytes bytes, long offset, boolean on) {
        var index = (int) (offset / Byte.SIZE);
        var mask = 0x80 >> offset % Byte.SIZE;
        var before = bytes.at(index);
        var after = (byte) (on ? before | mask : before & ~mask);
        return after == before && index < bytes.length()
                ? bytes
                : bytes.with(index, Bytes.owning(new byte[] {after}));
    }

    private static PatchedBytes write(PatchedBytes bytes, BitField field, long n) {
        var from = (int) (field.offset() / Byte.SIZE);
        var range = new byte[(int) field.reaches() - from];
        for (var i = 0; i < range.length; i++) {
            range[i] = bytes.at(from + i);
        }
        new BitField(field.signed(), field.width(), field.offset() % Byte.SIZE).write(range, n);
        return bytes.with(from, Bytes.owning(range));
    }

    private List<OriginTotals.Base> countedWith(List<OriginTotals.Base> seen) {
        if (seen.isEmpty()) {
            return counted;
        }
        var all = new TreeMap<ReplicaId, OriginTotals.Base>();
        counted.forEach(base -> all.put(base.origin(), base));
        for (var base : seen) {
            // An edit has seen the whole of a folded total, and the assignment perhaps less.
            all.merge(base.origin(), base, (one, other) -> one.upTo() > other.upTo() ? one : other);
        }
        return List.copyOf(all.values());
    }

    private PatchedBytes plus(Number n) {
        if (bytes.length() > Decimal.LONGEST) {
            return bytes;
        }
        return StringValue.sum(exists ? bytes.whole() : Bytes.of(0), n)
                .map(sum -> PatchedBytes.of(Bytes.of(sum.toString())))
                .orElse(bytes);
    }

    /// The number that the remaining increments make of the bytes; empty if they don't apply.
    Optional<Number> number() {
        return bytes.length() > Decimal.LONGEST
                ? Optional.empty()
                : StringValue.sum(bytes.whole(), totals.sum(counted));
    }

    /// The same bytes beside totals that differ only by increments which no edit has seen.
    Editing beside(OriginTotals later) {
        return later == totals ? this : new Editing(bytes, exists, later, counted);
    }

    /// Whether its increments count from the same totals in `later`: no more of them are undone.
    boolean holdsFor(OriginTotals later) {
        for (var base : counted) {
            var here = totals.index(base.origin());
            var there = later.index(base.origin());
            if (here < 0 || there < 0) {
                return false;
            }
            var mine = totals.entries().get(here);
            var theirs = later.entries().get(there);
            if (mine.hasFolded()
                    ? !mine.equals(theirs)
                    : mine.first() != theirs.first() || !mine.undone().equals(theirs.undone())) {
                return false;
            }
        }
        return true;
    }

    /// The bytes with the remaining increments, which no edit has seen.
    PatchedBytes shown() {
        return totals.isEmpty() ? bytes : plus(totals.sum(counted));
    }
}
