package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.crdt.BitField;
import io.minidote.crdt.Edit;
import io.minidote.crdt.StringValue.Operation;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/// The meaning of a string: the newest assignment, then the edits, then the increments.
final class Strings {

    /// @param rank the least one that it can have in the order of edits
    private record Ranked(Edit edit, long rank) {}

    /// An edit that is a part of the assignment before it in its transaction.
    private record Amending(Edit edit) {}

    /// The rank of the time 0, and the ranks of a millisecond.
    private static final long TIMED = 1L << 40;

    private static final int TURNS = 16;

    private Strings() {}

    /// An edit comes after the last one that its client saw. From format level 8 on, an append
    /// stays with that one if it is of its own replica, and every other edit goes by its time.
    static Object ranked(Edit edit, Commit commit, History seen) {
        if (edit.isEmpty()) {
            return edit;
        }
        var edits = inOrder(seen);
        var before = edits.isEmpty() ? 0 : ((Ranked) edits.getLast().operation()).rank;
        if (!Capability.TIMED_EDITS.isIn(commit.level)) {
            return new Ranked(edit, before + 1);
        }
        if (amends(seen.where(it -> it.commit().number == commit.number))) {
            return new Amending(edit);
        }
        var time = TIMED + TURNS * commit.time.millis();
        if (before < TIMED || !edits.getLast().replica().equals(commit.first.replica())) {
            return new Ranked(edit, Math.max(before + 1, time));
        }
        return new Ranked(edit, edit instanceof Edit.Append ? before : Math.max(before, time));
    }

    /// @param own the earlier updates of its transaction
    private static boolean amends(History own) {
        var others = own.of(it -> !(it instanceof Amending || it instanceof Edit));
        if (others.isEmpty()
                || !(others.updates().getLast().operation() instanceof Operation.Assign)) {
            return false;
        }
        return assigned(others.updates().getLast(), own).length() > 0;
    }

    /// The value of the last assignment of a transaction.
    private static Bytes assigned(Update assignment, History all) {
        var value = ((Operation.Assign) assignment.operation()).bytes();
        var parts = all.where(it -> it.sharesCommit(assignment) && it.saw(assignment));
        for (var part : parts.operations(Amending.class).toList()) {
            value = edited(value, part.edit);
        }
        return value;
    }

    /// The edits that no assignment or reset has seen. From format level 8 on, those of a
    /// transaction have the rank of its last one, and so are never apart.
    private static List<Update> inOrder(History all) {
        var edits = all.of(Ranked.class).unseenBy(replacing(all));
        var ranks = new HashMap<Integer, Long>(); // never iterated
        edits.updates()
                .forEach(it -> ranks.put(it.commit().number, ((Ranked) it.operation()).rank));
        return edits.stream()
                .sorted(
                        Comparator.<Update>comparingLong(it ->
                                        Capability.TIMED_EDITS.isIn(it.commit().level)
                                                ? Objects.requireNonNull(
                                                        ranks.get(it.commit().number))
                                                : ((Ranked) it.operation()).rank)
                                .thenComparing(it -> it.commit().madeAs)
                                .thenComparingInt(Update::index))
                .toList();
    }

    /// The assignment that the string shows.
    static Optional<Update> assignment(History all) {
        return replacing(all).latest().of(Operation.Assign.class).newest();
    }

    static boolean isEdited(History all) {
        return !all.of(it -> it instanceof Ranked || it instanceof Amending).isEmpty();
    }

    private static History replacing(History all) {
        return all.of(it -> it instanceof Operation.Assign || it instanceof Operation.Reset);
    }

    static Expected of(History all) {
        var assignment = assignment(all);
        var assignments = all.of(Operation.Assign.class);
        var increments =
                all.of(it ->
                                it instanceof Operation.Increment
                                        || it instanceof Operation.IncrementDecimal)
                        .unseenBy(all.of(Operation.Reset.class))
                        .unseenBy(new History(assignment.stream().toList()))
                        .unseenBy(assignments.where(Update::undoesIncrements))
                        .where(it -> !assignments.where(it::sharesCommit).saw(it));
        var shown = assignment.map(it -> assigned(it, all));
        for (var edit : inOrder(all)) {
            var before = plus(shown, increments.where(edit::follows)).orElse(Bytes.EMPTY);
            increments = increments.where(it -> !edit.follows(it));
            shown = Optional.of(edited(before, ((Ranked) edit.operation()).edit));
        }
        shown = plus(shown, increments);
        return Expected.exactly(shown.orElse(Bytes.EMPTY), shown.isPresent());
    }

    /// Whole increments need an integer, and decimal ones a number. A missing string counts as 0.
    private static Optional<Bytes> plus(Optional<Bytes> string, History increments) {
        var base = string.orElse(Bytes.of(0));
        var isInteger = base.integer().isPresent();
        var counted = increments.of(it -> isInteger || it instanceof Operation.IncrementDecimal);
        if (counted.isEmpty() || !Double.isFinite(base.number().orElse(Double.NaN))) {
            return string;
        }
        var sum = new BigDecimal(base.text());
        for (var update : counted.updates()) {
            sum =
                    sum.add(
                            update.operation() instanceof Operation.Increment(var n)
                                    ? BigDecimal.valueOf(n)
                                    : ((Operation.IncrementDecimal) update.operation())
                                            .n()
                                            .exact());
        }
        return Optional.of(Bytes.of(sum.stripTrailingZeros().toPlainString()));
    }

    private static Bytes edited(Bytes string, Edit edit) {
        return switch (edit) {
            case Edit.Append(var bytes) -> overwritten(string, string.length(), bytes);
            case Edit.SetRange(var offset, var bytes) -> overwritten(string, (int) offset, bytes);
            case Edit.SetBit(var offset, var on) ->
                    withBits(string, new BitField(false, 1, offset), _ -> on ? 1 : 0);
            case Edit.SetField(var field, var n) -> withBits(string, field, _ -> n);
            case Edit.IncrementField(var field, var n, var overflow) ->
                    withBits(string, field, old -> sum(field, old, n, overflow));
        };
    }

    private static Bytes overwritten(Bytes string, int offset, Bytes part) {
        var bytes =
                Arrays.copyOf(string.toArray(), Math.max(string.length(), offset + part.length()));
        part.copyTo(bytes, offset);
        return Bytes.owning(bytes);
    }

    private static Bytes withBits(Bytes string, BitField field, LongUnaryOperator change) {
        var from = (int) field.offset();
        var to = from + field.width();
        var bytes = Arrays.copyOf(string.toArray(), Math.max(string.length(), Math.ceilDiv(to, 8)));
        var number = 0L;
        for (var at = from; at < to; at++) {
            var bit = (bytes[at / 8] >> (7 - at % 8)) & 1;
            number = at == from && field.signed() ? -bit : 2 * number + bit;
        }
        number = change.applyAsLong(number);
        for (var at = to - 1; at >= from; at--, number >>= 1) {
            var mask = 0x80 >> (at % 8);
            bytes[at / 8] =
                    (byte) ((number & 1) == 0 ? bytes[at / 8] & ~mask : bytes[at / 8] | mask);
        }
        return Bytes.owning(bytes);
    }

    private static long sum(BitField field, long old, long n, BitField.Overflow overflow) {
        var least = field.signed() ? -1L << (field.width() - 1) : 0;
        var most = least + (1L << field.width()) - 1;
        var sum = Math.addExact(old, n);
        return switch (overflow) {
            case WRAP -> sum;
            case SATURATE -> Math.clamp(sum, least, most);
            case FAIL -> least <= sum && sum <= most ? sum : old;
        };
    }
}
