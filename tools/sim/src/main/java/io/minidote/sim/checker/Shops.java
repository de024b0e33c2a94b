package io.minidote.sim.checker;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.membership.HeldScope;
import io.minidote.scope.EdgeScope;
import io.minidote.state.View;
import java.util.List;

/// The keys and channels that not every edge has. Each name begins with its owner.
public final class Shops {

    public static final Bytes BUCKET = Bytes.of("shops");

    /// The owners. Each is also a marker, which occurs in no other name or value.
    public static final String FIRST = "only-first";

    public static final String OTHER = "only-other";
    public static final String HUBS = "only-hubs";

    /// The keys that all edges read.
    public static final String CATALOGUE = "catalogue";

    public static final List<String> OWNERS = List.of(FIRST, OTHER, HUBS);

    private Shops() {}

    public static Key<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            counter(String name) {
        return new Key<>(BUCKET, Bytes.of(name), ResettableCounter.TYPE);
    }

    /// The scope for which the data of a view is filtered.
    public static EdgeScope scope(View view) {
        return HeldScope.of(view.objects().get(HeldScope.KEY));
    }

    /// Whether the data of a view is filtered.
    public static boolean isScoped(View view) {
        return view.objects().get(HeldScope.KEY).exists();
    }
}
