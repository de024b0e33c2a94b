package io.minidote.server.data;

import io.minidote.execution.TransactionBuilder;
import io.minidote.replica.Change;
import io.minidote.server.life.Work;
import java.util.List;
import java.util.function.BiConsumer;

/// Changes of objects that background work wants committed, such as the removal of expired keys.
/// Unlike the transaction of a [Duty], they are drafted on the working state, and may be divided.
/// [Issuer#commit] decides whether they may be issued, and how many of them fit.
///
/// @param needs the permit for their transaction
/// @param items the subjects of the changes, the most urgent first
/// @param draft adds the changes of the first items to a transaction
public record DueChanges<T>(
        Work needs, List<T> items, BiConsumer<TransactionBuilder, List<T>> draft) {

    public static <C extends Change<?, ?, ?>> DueChanges<C> of(Work needs, List<C> changes) {
        return new DueChanges<>(
                needs,
                changes,
                (builder, some) -> {
                    for (var change : some) {
                        var _ = change.on(builder);
                    }
                });
    }
}
