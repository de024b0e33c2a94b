package io.minidote.crdt;

/// The rule for a _plain counter_: a [StringValue] that consists of integer increments of a few
/// replicas, none of them undone. Nearly all counters are like this, and [PlainEditor] increments
/// their bytes.
final class PlainCounter {

    static final int MOST_REPLICAS = 16;

    private PlainCounter() {}

    static boolean is(StringValue string) {
        var totals = string.adjusted().totals();
        if (string.edits() != Edits.NONE
                || !string.adjusted().assigned().isEmpty()
                || totals.isEmpty()
                || totals.entries().size() > MOST_REPLICAS) {
            return false;
        }
        for (var entry : totals.entries()) {
            if (entry.undone() != OriginTotals.Undone.NOTHING || !(entry.total() instanceof Long)) {
                return false;
            }
        }
        return true;
    }
}
