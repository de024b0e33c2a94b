package io.minidote.clock;

/// The relation of two sets of events: the four cases of happens-before.
public enum CausalOrder {
    SAME,
    BEFORE,
    AFTER,
    CONCURRENT
}
