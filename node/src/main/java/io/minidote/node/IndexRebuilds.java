package io.minidote.node;

import io.minidote.base.Excerpt;
import io.minidote.runtime.ClientGateway;
import io.minidote.state.StoredIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;

/// The search indexes that existed when the node began to serve, until their files are complete.
/// Later indexes don't count, because all members build them at the same time.
public final class IndexRebuilds {
    private volatile Function<StoredIndex, OptionalDouble> progress = _ -> OptionalDouble.empty();
    private final List<StoredIndex> pending = new ArrayList<>();

    /// The number of the opening to which the pending indexes belong.
    private long opening;

    IndexRebuilds() {}

    /// @param progress the built part of an index, from 0 to 1; empty unless it is being built
    public void measureBy(Function<StoredIndex, OptionalDouble> progress) {
        this.progress = progress;
    }

    /// @param isBehind whether a state may still arrive, which makes complete files outdated
    synchronized Optional<String> describe(ClientGateway.Opening latest, boolean isBehind) {
        if (latest.number() != opening) {
            opening = latest.number();
            pending.clear();
            pending.addAll(latest.indexes());
        }
        var first = Optional.<String>empty();
        for (var each = pending.iterator(); each.hasNext(); ) {
            var index = each.next();
            var built = progress.apply(index);
            if (built.isEmpty() && !isBehind) {
                each.remove();
            } else if (built.isPresent() && first.isEmpty()) {
                first =
                        Optional.of(
                                "the search index %s is being rebuilt: %d %%"
                                        .formatted(
                                                Excerpt.of(
                                                        index.name()
                                                                .text()
                                                                .replaceAll("\\p{Cntrl}", "?")),
                                                (int) (100 * built.getAsDouble())));
            }
        }
        return first;
    }
}
