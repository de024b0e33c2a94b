package io.minidote.limit;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.membership.Shareholder;
import io.minidote.replica.Writing;
import io.minidote.transaction.Effect;
import org.jspecify.annotations.Nullable;

/// A sign that a peer may need rights. Its replicated updates show that, so lending needs no
/// messages.
///
/// @param key of a window in [Limit#BUCKET]
/// @param hasAsked whether it has refused a client; otherwise it has used rights
public record Demand(Bytes key, ReplicaId peer, boolean hasAsked) {

    /// Null for other effects. A loan is no demand, so rights move only while clients want them.
    public static @Nullable Demand of(Effect<?, ?, ?> effect, ReplicaId origin) {
        if (effect.effect() instanceof RecursiveResetMap.Effect.Update(var update)
                && effect.key().bucket().equals(Limit.BUCKET)) {
            var hasAsked = Ledger.Column.NEXT_REQUEST.has(update.field().key());
            if (hasAsked || Ledger.Column.USED.has(update.field().key())) {
                return new Demand(effect.key().key(), origin, hasAsked);
            }
        }
        return null;
    }

    /// Lends the rights that this replica can spare.
    public void answer(Writing writing, Shareholder shareholder) {
        var window = Limit.Window.of(key);
        if (window != null) {
            new Ledger(writing, shareholder, window).lend(peer, hasAsked);
        }
    }
}
