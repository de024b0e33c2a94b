package io.minidote.crdt;

import io.minidote.base.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The only list of the data types.
///
/// Bytes on disk and between peers contain the number of a type, so a number is never given to
/// another type.
public final class DataTypes {

    /// @param number from 1; encoded in place of the type's name
    public record Entry(int number, DataType<?, ?, ?> type) {}

    public static final List<Entry> ALL =
            List.of(
                    new Entry(1, ResettableCounter.TYPE),
                    new Entry(2, AddWinsSet.TYPE),
                    new Entry(3, TwoPhaseSet.TYPE),
                    new Entry(4, MultiValueRegister.TYPE),
                    new Entry(5, LastWriterWinsRegister.TYPE),
                    new Entry(6, EnableWinsFlag.TYPE),
                    new Entry(7, StringValue.TYPE),
                    new Entry(8, DisableWinsFlag.TYPE),
                    new Entry(9, GrowOnlySet.TYPE),
                    new Entry(10, RemoveWinsSet.TYPE),
                    new Entry(11, ScoredSet.TYPE),
                    new Entry(12, GrowOnlyMap.TYPE),
                    new Entry(13, RecursiveResetMap.TYPE),
                    new Entry(14, Sequence.TYPE),
                    new Entry(15, BoundedCounter.TYPE),
                    new Entry(16, Expiry.TYPE),
                    new Entry(17, HyperLogLog.TYPE),
                    new Entry(18, Deletions.TYPE),
                    new Entry(19, EntryStream.TYPE),
                    new Entry(20, JsonDocument.TYPE));

    /// The types by their numbers, because each update looks them up several times.
    private static final List<Optional<DataType<?, ?, ?>>> BY_NUMBER = byNumber();

    /// Antidote has a counter without a reset and one with it. Here one type has both names.
    private static final String COUNTER_FAT = "counter_fat";

    /// The number of [Replacements], which only the replicas use. No type in [#ALL] may have it.
    private static final int REPLACEMENTS = 21;

    static {
        ((DeclaredType<?, ?, ?>) Replacements.TYPE).number = REPLACEMENTS;
    }

    private DataTypes() {}

    private static List<Optional<DataType<?, ?, ?>>> byNumber() {
        var types = new ArrayList<Optional<DataType<?, ?, ?>>>();
        types.add(Optional.empty());
        for (var entry : ALL) {
            Invariant.check(entry.number() == types.size(), "%s is out of order", entry);
            types.add(Optional.of(entry.type()));
            ((DeclaredType<?, ?, ?>) entry.type()).number = entry.number();
        }
        return List.copyOf(types);
    }

    public static Optional<DataType<?, ?, ?>> named(String name) {
        if (name.equals(COUNTER_FAT)) {
            return Optional.of(ResettableCounter.TYPE);
        }
        for (var entry : ALL) {
            if (entry.type().name().equals(name)) {
                return Optional.of(entry.type());
            }
        }
        return Optional.empty();
    }

    public static Optional<DataType<?, ?, ?>> numbered(int number) {
        return number > 0 && number < BY_NUMBER.size() ? BY_NUMBER.get(number) : Optional.empty();
    }

    /// The same for the objects in logs and states, which include [Replacements].
    public static Optional<DataType<?, ?, ?>> stored(int number) {
        return number == REPLACEMENTS ? Optional.of(Replacements.TYPE) : numbered(number);
    }

    /// @throws IllegalArgumentException for a program's own type, which no other replica knows
    public static void demandListed(DataType<?, ?, ?> type) {
        var _ = number(type);
    }

    public static int number(DataType<?, ?, ?> type) {
        if (type instanceof DeclaredType<?, ?, ?> declared && declared.number > 0) {
            return declared.number;
        }
        throw new IllegalArgumentException(
                "a key or field has the type %s, which is none of Minidote's"
                        .formatted(type.name()));
    }
}
