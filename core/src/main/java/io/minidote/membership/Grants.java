package io.minidote.membership;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.LastWriterWinsRegister.Operation;
import io.minidote.scope.EdgeScope;
import io.minidote.scope.FirstGrants;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/// The scopes with which edges may join, by their names.
///
/// A grant is replicated data: a register in a bucket that clients can't use. A removed grant
/// leaves [EdgeScope#NONE] there, so that no setting brings it back.
public final class Grants {

    private static final Bytes PREFIX = Bytes.of("grant ");

    private static final Operation REMOVE = assignment(EdgeScope.NONE);

    private Grants() {}

    public static Key<LastWriterWinsRegister, Operation, Operation> key(String name) {
        return new Key<>(
                Upgrade.BUCKET, Bytes.of(PREFIX.text() + name), LastWriterWinsRegister.TYPE);
    }

    public static boolean isGrant(Key<?, ?, ?> key) {
        return Upgrade.isAnnouncement(key) && nameOf(key.key()).isPresent();
    }

    /// The edge whose grant lies at a key of [Upgrade#BUCKET].
    public static Optional<String> nameOf(Bytes key) {
        return key.startsWith(PREFIX)
                ? Optional.of(key.slice(PREFIX.length(), key.length()).text())
                : Optional.empty();
    }

    public static Transaction granting(String name, EdgeScope scope) {
        return new Transaction.Changes(List.of(new Effect<>(0, key(name), assignment(scope))));
    }

    public static Transaction removal(String name) {
        return granting(name, EdgeScope.NONE);
    }

    public static boolean isRemoval(String name, Effect<?, ?, ?> effect) {
        return effect.key().equals(key(name)) && effect.effect().equals(REMOVE);
    }

    private static Operation assignment(EdgeScope scope) {
        var out = new ByteWriter();
        scope.write(out);
        return new Operation.Assign(out.toBytes());
    }

    /// The grant in the register at a [#key], unless it has been removed.
    public static Optional<EdgeScope> stored(LastWriterWinsRegister register) {
        return register.exists()
                        && Decoded.of(register.value(), EdgeScope::read)
                                instanceof Decoded.Value<EdgeScope>(var scope)
                        && !scope.equals(EdgeScope.NONE)
                ? Optional.of(scope)
                : Optional.empty();
    }

    /// The scope with which an edge would join now; empty if it has no grant.
    ///
    /// An edge that has been a member without any grant is older than scopes, and keeps all.
    ///
    /// @param register that at its [#key]
    public static Optional<EdgeScope> of(
            String name,
            LastWriterWinsRegister register,
            FirstGrants settings,
            Membership membership) {
        var own =
                register.exists()
                        ? stored(register)
                        : settings.of(name)
                                .or(() ->
                                        Optional.of(EdgeScope.ALL)
                                                .filter(_ -> wasEdge(name, membership)));
        return own.or(() -> settings.of(FirstGrants.ANY_NAME));
    }

    /// The edges that have a grant, with their scopes.
    ///
    /// @param keys all of [Upgrade#BUCKET]
    public static SortedMap<String, EdgeScope> all(
            List<Bytes> keys,
            Function<Key<LastWriterWinsRegister, Operation, Operation>, LastWriterWinsRegister>
                    data,
            FirstGrants settings,
            Membership membership) {
        var names = new TreeSet<>(settings.byName().keySet());
        membership.edges().keySet().forEach(edge -> names.add(edge.name()));
        keys.forEach(key -> nameOf(key).ifPresent(names::add));
        var grants = new TreeMap<String, EdgeScope>();
        for (var name : names) {
            of(name, data.apply(key(name)), settings, membership)
                    .ifPresent(scope -> grants.put(name, scope));
        }
        return grants;
    }

    private static boolean wasEdge(String name, Membership membership) {
        return Stream.concat(membership.members().stream(), membership.retired().keySet().stream())
                .filter(membership::isOrWasEdge)
                .map(ReplicaId::name)
                .anyMatch(name::equals);
    }
}
