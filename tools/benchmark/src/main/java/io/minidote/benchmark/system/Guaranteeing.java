package io.minidote.benchmark.system;

/// A system in one of its modes: a figure means nothing without what it guarantees there.
public interface Guaranteeing extends Named {

    /// What an acknowledged write survives, which nodes accept writes, and what readers see.
    String guarantee();
}
