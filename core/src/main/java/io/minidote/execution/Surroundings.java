package io.minidote.execution;

import io.minidote.membership.Shareholder;
import io.minidote.replica.ReadMark;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The facts of a replica beyond its state that a request may ask for.
///
/// @param touched whether one of these keys has been changed since it was read
/// @param shareholder null if requests can use no limit
/// @param allowsParts whether a transaction may be logged in [Parts]
/// @param room whether the process has room for this many more bytes
/// @param shortage see [io.minidote.budget.Shortage#report]
public record Surroundings(
        Predicate<List<ReadMark>> touched,
        @Nullable Supplier<Shareholder> shareholder,
        BooleanSupplier allowsParts,
        LongPredicate room,
        Predicate<Runnable> shortage) {

    /// Without limits and parts.
    public Surroundings(Predicate<List<ReadMark>> touched) {
        this(touched, null, () -> false, _ -> true, _ -> false);
    }
}
