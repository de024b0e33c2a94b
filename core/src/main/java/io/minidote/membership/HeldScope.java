package io.minidote.membership;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.scope.EdgeScope;
import java.util.List;

/// The scope for which the data of a replica is filtered.
///
/// No transaction writes it. A hub adds it to each filtered state, so it stays with that data under
/// any identity and role.
public final class HeldScope {

    public static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> KEY =
            new Key<>(Upgrade.BUCKET, Bytes.of("held scope"), GrowOnlySet.TYPE);

    private HeldScope() {}

    /// The set at [#KEY] for a scope.
    public static GrowOnlySet mark(EdgeScope scope) {
        var out = new ByteWriter();
        scope.write(out);
        return new GrowOnlySet(GrowOnlySet.EMPTY.elements().with(List.of(out.toBytes())));
    }

    /// @param stored the set at [#KEY]
    public static EdgeScope of(GrowOnlySet stored) {
        if (!stored.exists()) {
            return EdgeScope.ALL;
        }
        return stored.size() == 1
                        && Decoded.of(stored.value().first(), EdgeScope::read)
                                instanceof Decoded.Value<EdgeScope>(var scope)
                ? scope
                : EdgeScope.NONE;
    }
}
