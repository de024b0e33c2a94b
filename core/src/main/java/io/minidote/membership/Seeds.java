package io.minidote.membership;

/// The addresses at which a replica looks for others whose names it does not know (`join`).
///
/// A replica with seeds and without names founds no cluster by itself, unless it knows how many to
/// expect.
///
/// @param where the addresses in words, for an operator; empty if there are none
/// @param expect `join-expect`: how many replicas, this one included, found a cluster together when
///   all of them are empty; 0 for never
public record Seeds(String where, int expect) {

    public static final Seeds NONE = new Seeds("", 0);

    public Seeds {
        if (expect < 0 || where.isEmpty() && expect > 0) {
            throw new IllegalArgumentException(
                    "join-expect is %d, but must be 0 or more, and 0 with nowhere to look for others"
                            .formatted(expect));
        }
    }

    public boolean isEmpty() {
        return where.isEmpty();
    }
}
