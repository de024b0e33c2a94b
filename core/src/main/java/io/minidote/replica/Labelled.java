package io.minidote.replica;

import io.minidote.state.Location;
import java.util.Optional;
import java.util.function.Function;

/// An intent with the facts that are needed before it runs.
///
/// @param like an intent about the same keys
record Labelled(
        Function<Writing, Intent.Outcome> doing,
        long bytes,
        Optional<NamedRequest> request,
        Intent like)
        implements Intent {

    @Override
    public Outcome on(Writing writing) {
        return doing.apply(writing);
    }

    @Override
    public Optional<Location> firstKey() {
        return like.firstKey();
    }
}
