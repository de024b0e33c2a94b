package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Upgrade;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// The keys that a view must contain, in any bucket. Other keys then need no memory.
///
/// @param keys empty for all keys
public record Scope(Optional<SortedSet<Bytes>> keys) {

    public static final Scope ALL = new Scope(Optional.empty());

    public Scope {
        keys = keys.map(TreeSet::new).map(Collections::unmodifiableSortedSet);
    }

    public static Scope of(Iterable<Bytes> keys) {
        var some = new TreeSet<Bytes>();
        keys.forEach(some::add);
        return new Scope(Optional.of(some));
    }

    public boolean has(Bytes key) {
        return keys.isEmpty() || keys.get().contains(key);
    }

    /// Whether a replay needs an object. The reserved strings are the parts of long transactions,
    /// which may change any key.
    public boolean needs(Key<?, ?, ?> object) {
        return has(object.key())
                || object.type() == StringValue.TYPE && Upgrade.isAnnouncement(object);
    }

    /// Whether a view with this scope contains all keys of a view with the scope `other`.
    public boolean covers(Scope other) {
        return keys.isEmpty() || other.keys.isPresent() && keys.get().containsAll(other.keys.get());
    }
}
