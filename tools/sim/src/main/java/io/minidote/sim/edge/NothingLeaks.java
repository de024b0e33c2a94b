package io.minidote.sim.edge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.minidote.base.Bytes;
import io.minidote.codec.PeerCodec;
import io.minidote.scope.EdgeScope;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import io.minidote.sim.checker.Shops;
import java.util.HashMap;
import java.util.Map;

/// No name or value outside its scope reaches an edge, and neither does the scope of another edge.
///
/// Looked at: the bytes of each message to a scoped edge, for the markers of the other [Shops].
public final class NothingLeaks extends Checker {

    private final Map<String, EdgeScope> scopes = new HashMap<>(); // never iterated

    public NothingLeaks() {
        super("nothing leaks");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.ScopeGranted(var node, var scope) -> scopes.put(node, scope);
            case Event.SentToScoped(var edge, var envelope) -> {
                var scope = scopes.getOrDefault(edge, EdgeScope.NONE);
                var bytes = new String(PeerCodec.write(envelope).toArray(), ISO_8859_1);
                for (var owner : Shops.OWNERS) {
                    check(
                            scope.reads(Shops.BUCKET, Bytes.of(owner)) || !bytes.contains(owner),
                            "%s gets the marker %s in %s",
                            edge,
                            owner,
                            envelope);
                }
            }
            default -> {}
        }
    }
}
