package io.minidote.membership;

import io.minidote.base.Bytes;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The names of the nodes that a node refuses.
///
/// Expulsions are replicated data: a grow-only set of names, in a bucket that clients can't use. A
/// faulty member can write to it, too. So the settings of each node override it.
///
/// @param banned `peer.banned`: refused in any case
/// @param admitted `peer.admitted`: their expulsions do not count
public record Bans(List<String> banned, List<String> admitted) {

    public static final Bans NONE = new Bans(List.of(), List.of());

    public static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> KEY =
            new Key<>(Upgrade.BUCKET, Bytes.of("expelled"), GrowOnlySet.TYPE);

    public Bans {
        banned = List.copyOf(banned);
        admitted = List.copyOf(admitted);
    }

    public static Transaction expulsion(String name) {
        return Transaction.adding(KEY, name);
    }

    /// The expulsions that count.
    ///
    /// @param stored the set at [#KEY]
    public SortedSet<String> expelled(GrowOnlySet stored) {
        var names = new TreeSet<String>();
        stored.elements().list().forEach(name -> names.add(name.toString()));
        admitted.forEach(names::remove);
        return names;
    }

    /// All names that are refused.
    public SortedSet<String> refused(GrowOnlySet stored) {
        var names = expelled(stored);
        names.addAll(banned);
        return names;
    }
}
