package io.minidote.history.judge;

/// The transactions that a reader must see, as the length of a prefix of each chain.
interface Horizon {
    int seen(int chain);
}
