package io.minidote.server.data;

import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.base.ScriptHash;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.eviction.EvictedKeys;
import io.minidote.execution.Parts;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.membership.Upgrade;
import io.minidote.server.time.StoredCorrection;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.ReservedBuckets;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.Optional;

/// The transactions that an edge may issue. All others are _administration_, and belong to the
/// hubs.
///
/// An edge checks its own transactions by these rules, and so does the receiver of its frames. They
/// depend on no state, so both agree. A reserved bucket or key that is not named here belongs to
/// the hubs.
public final class EdgeRights {

    /// The reserved buckets that everyday requests change.
    private static final List<Bytes> OF_ALL_MEMBERS =
            List.of(
                    ReservedBuckets.LIMITS,
                    StreamProducers.PRODUCERS,
                    StreamProducers.TOKENS,
                    StreamProducers.FIGURES);

    private EdgeRights() {}

    /// The administration in a transaction of an edge, in words such as "forgets b#1".
    public static Optional<String> breach(ReplicaId edge, Transaction transaction) {
        return switch (transaction) {
            case Transaction.Changes _, Transaction.Reissued _ ->
                    breach(edge, transaction.effects(), transaction.announced());
            // The caller judges the transaction that the parts form.
            case Transaction.Assembled _, Transaction.Ceased _ -> Optional.empty();
            case Transaction.Forgotten(var replica) ->
                    replica.name().equals(edge.name())
                            ? Optional.empty()
                            : Optional.of("forgets " + replica);
            case Transaction.Founded _ -> Optional.of("founds a cluster");
            case Transaction.Joined(var replica, _, _) -> Optional.of("admits " + replica);
            case Transaction.Retired(var replica, _) -> Optional.of("retires " + replica);
            case Transaction.Destroyed(var replica) ->
                    Optional.of("declares the disk of %s destroyed".formatted(replica));
        };
    }

    /// The same for changes and messages.
    public static Optional<String> breach(
            ReplicaId edge, List<Effect<?, ?, ?>> effects, List<Announcement> announced) {
        for (var effect : effects) {
            if (!allows(edge, effect)) {
                var key = effect.key();
                return Optional.of(
                        "changes '%s' in '%s'"
                                .formatted(
                                        Excerpt.of(key.key().text()),
                                        Excerpt.of(key.bucket().text())));
            }
        }
        // The receivers of that message remove the rest of each key that it names.
        return announced.stream().anyMatch(it -> it.channel().equals(EvictedKeys.CHANNEL))
                ? Optional.of("evicts keys")
                : Optional.empty();
    }

    /// Whether an edge may change the objects at a key in every way.
    static boolean isOpen(Location key) {
        return !key.isReserved() || OF_ALL_MEMBERS.contains(key.bucket());
    }

    public static boolean allows(ReplicaId edge, Effect<?, ?, ?> effect) {
        var key = effect.key();
        var location = Location.of(key);
        if (isOpen(location)) {
            return true; // nearly always
        }
        if (key.bucket().equals(ReservedBuckets.SCRIPTS)) {
            return effect.isRemark()
                    || effect.effect() instanceof LastWriterWinsRegister.Operation.Assign(var text)
                            && ScriptHash.of(text).equals(key.key());
        }
        if (location.equals(ReservedBuckets.SIGNING_KEYS)) {
            return effect.isRemark() || key.type() == GrowOnlySet.TYPE;
        }
        return isAbout(edge, key) || Move.onlyConfirms(edge, effect);
    }

    /// Whether a hidden object holds the facts that a member states about itself.
    private static boolean isAbout(ReplicaId member, Key<?, ?, ?> key) {
        return Parts.isPartOf(member, key)
                || List.of(
                                Upgrade.key(member),
                                RunHistory.key(member),
                                RunRecords.key(member),
                                StoredCorrection.key(member.name()),
                                UnconfirmedExpiries.key(member.name()))
                        .contains(key);
    }
}
