package io.minidote.broadcast;

import java.util.List;

/// Some values of the running hash of one origin's frames.
///
/// @param since the number of events that the hash leaves out, because they came in a stored state
///   without hashes. Only hashes with the same number can be compared
/// @param marks at least one, by ascending counters; the last is the end of the origin's stream
public record Chain(long since, List<Mark> marks) {

    /// The hash after the frame that ends at `counter`.
    public record Mark(long counter, long hash) {}

    public Chain {
        marks = List.copyOf(marks);
    }
}
