package io.minidote.crdt;

/// The limit of [PackedRuns].
final class PackedEntries {

    static final int MOST_BYTES = 30 << 10;

    private PackedEntries() {}
}
