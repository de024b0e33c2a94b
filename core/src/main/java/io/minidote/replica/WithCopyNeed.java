package io.minidote.replica;

import java.util.Optional;

/// An intent with a fixed need of copies.
public record WithCopyNeed(Intent intent, CopyNeed need) implements Intent, Intent.Facts {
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
    public CopyNeed copyNeed(Writing writing) {
        return need;
    }
}
