package io.minidote.sim.model;

import io.minidote.base.Bytes;
import io.minidote.crdt.BitField;
import io.minidote.crdt.Edit;
import io.minidote.crdt.StringValue.Operation;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/// The meaning of a string: the newest assignment, then the edits, then the increments.
final class Strings {

    /// @param rank one more than that of the last edit in the string that its client saw
    private record Ranked(Edit edit, long rank) {}

    private static final Comparator<Update> IN_ORDER =
            Comparator.<Update>comparingLong(it -> ((Ranked) it.operation()).rank)
                    .thenComparing(Update.BY_DOT);

    private Strings() {}

    static Object ranked(Edit edit, History seen) {
        var last = edits(seen).operations(Ranked.class).mapToLong(Ranked::rank).max().orElse(0);
        return edit.isEmpty() ? edit : new Ranked(edit, last + 1);
    }

    /// The assignment that the string shows.
    static Optional<Update> assignment(History all) {
        return replacing(all).latest().of(Operation.Assign.class).newest();
    }

    static boolean isEdited(History all) {
        return !all.of(Ranked.class).isEmpty();
    }

    private static History replacing(History all) {
        return all.of(it -> it instanceof Operation.Assign || it instanceof Operation.Reset);
    }

    private static History edits(History all) {
        return all.of(Ranked.class).unseenBy(replacing(all));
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
                        .where(it -> !assignments.where(it::sharesCommit).saw(it));
        var shown = assignment.map(it -> ((Operation.Assign) it.operation()).bytes());
        for (var edit : edits(all).stream().sorted(IN_ORDER).toList()) {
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
