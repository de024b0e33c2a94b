package io.minidote.replica;

import io.minidote.state.Location;
import java.util.Optional;
import java.util.function.Function;

/// An intent with the facts that are needed before it runs.
///
/// @param like those of an intent about the same keys
record Labelled(
        Function<Writing, Intent.Outcome> doing,
        long bytes,
        Optional<NamedRequest> request,
        Intent.Facts like)
        implements Intent, Intent.Facts {

    @Override
    public Facts facts() {
        return this;
    }

    @Override
    public Outcome on(Writing writing) {
        return doing.apply(writing);
    }

    @Override
    public Optional<Location> firstKey() {
        return like.firstKey();
    }

    @Override
    public CopyNeed copyNeed(Writing writing) {
        return like.copyNeed(writing);
    }
}
