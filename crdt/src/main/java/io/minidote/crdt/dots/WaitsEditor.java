package io.minidote.crdt.dots;

import io.minidote.base.PersistentSortedSet;
import io.minidote.base.Weighed;
import io.minidote.clock.DotSet;
import io.minidote.crdt.dots.Waits.Wait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Changes of [Waits]. Many are merged with the index in one pass, so that none copies a path.
public final class WaitsEditor<K extends Comparable<K> & Weighed> {

    /// A single change costs as much as this number of entries in a merge.
    private static final int PATH = 16;

    private record Change<K extends Comparable<K> & Weighed>(Wait<K> entry, boolean adds) {}

    private final Waits<K> base;
    private final List<Change<K>> changes = new ArrayList<>(2);

    public WaitsEditor(Waits<K> base) {
        this.base = base;
    }

    /// See [Waits#with].
    public void change(K key, DotSet before, DotSet after) {
        for (var entry : Waits.of(key, before)) {
            changes.add(new Change<>(entry, false));
        }
        for (var entry : Waits.of(key, after)) {
            changes.add(new Change<>(entry, true));
        }
    }

    public Waits<K> build() {
        var set = base.waits();
        if (changes.size() > PATH && changes.size() > set.size() / PATH) {
            set = merged(set.slice(0, set.size()));
        } else {
            for (var change : changes) {
                set = change.adds ? set.with(change.entry) : set.without(change.entry);
            }
        }
        return set.isEmpty() ? Waits.none() : new Waits<>(set);
    }

    /// The sort is stable, so the last change of an entry decides.
    private PersistentSortedSet<Wait<K>> merged(List<Wait<K>> old) {
        changes.sort(Comparator.comparing(Change::entry));
        var merged = new ArrayList<Wait<K>>();
        var next = 0;
        for (var change : changes) {
            while (next < old.size() && old.get(next).compareTo(change.entry) <= 0) {
                merged.add(old.get(next++));
            }
            if (!merged.isEmpty() && merged.getLast().compareTo(change.entry) == 0) {
                merged.removeLast();
            }
            if (change.adds) {
                merged.add(change.entry);
            }
        }
        merged.addAll(old.subList(next, old.size()));
        return PersistentSortedSet.of(merged);
    }
}
