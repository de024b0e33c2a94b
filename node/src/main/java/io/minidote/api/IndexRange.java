package io.minidote.api;

/// The indexes from `from` up to, not including, `to`.
record IndexRange(long from, long to) {

    /// The existing indexes from `first` to `last`, which count from the end if they are negative.
    static IndexRange of(long first, long last, long size) {
        var from = Math.clamp(first < 0 ? size + first : first, 0, size);
        var end = last < 0 ? size + last : Math.min(last, size - 1);
        return new IndexRange(from, Math.max(from, end + 1));
    }
}
