package io.minidote.move;

import io.minidote.replica.CopyNeed;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.Writing;
import java.util.Optional;

/// An intent that also runs while a move keeps clients from writing.
public record MoveIntent(Intent intent) implements Intent, Intent.Facts {

    @Override
    public Outcome on(Writing writing) {
        return intent.on(writing);
    }

    @Override
    public Facts facts() {
        return this;
    }

    @Override
    public long bytes() {
        return intent.facts().bytes();
    }

    @Override
    public Optional<NamedRequest> request() {
        return intent.facts().request();
    }

    @Override
    public boolean isOfMove() {
        return true;
    }

    @Override
    public CopyNeed copyNeed(Writing writing) {
        return intent.facts().copyNeed(writing);
    }
}
