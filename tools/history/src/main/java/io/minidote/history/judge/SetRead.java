package io.minidote.history.judge;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A read of a set's elements by a transaction.
///
/// @param elements the elements found, without those that the transaction itself had added or
///   removed
/// @param own elements that the transaction had added or removed before, which this read does not
///   judge
record SetRead(int transaction, ElementSet set, List<Element> elements, List<Element> own) {
    SetRead {
        elements = List.copyOf(elements);
        own = List.copyOf(own);
    }

    /// All elements that are not missing: those found, and those not judged.
    Set<Element> known() {
        var known = new HashSet<>(elements);
        known.addAll(own);
        return known;
    }
}
