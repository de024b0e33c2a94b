package io.minidote.server.data;

import io.minidote.base.ScriptHash;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.eviction.EvictedKeys;
import io.minidote.execution.Parts;
import io.minidote.limit.Limit;
import io.minidote.membership.Grants;
import io.minidote.membership.Membership;
import io.minidote.membership.RunHistory;
import io.minidote.membership.RunRecords;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Response;
import io.minidote.scope.EdgeScope;
import io.minidote.server.time.StoredCorrection;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.ReservedBuckets;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.Optional;

/// The transactions that an edge may issue: those within its scope. Beyond the widest scope lies
/// _administration_, which belongs to the hubs.
///
/// An edge checks its own transactions by these rules, and so does the receiver of its frames. They
/// depend only on the scope of its join, so both agree. A reserved bucket or key that is not named
/// here belongs to the hubs.
public record EdgeRights(ReplicaId edge, EdgeScope scope) {

    /// The first part of a transaction that goes beyond the rights.
    ///
    /// @param deed in words, such as "forgets b#1"
    /// @param scope that of the edge, if a wider one would allow it
    public record Breach(String deed, Optional<EdgeScope> scope) {

        public static Optional<Breach> administration(String deed) {
            return Optional.of(new Breach(deed, Optional.empty()));
        }

        /// The answer to a client of the edge.
        public Response refusal() {
            return new Response.Refused(
                    scope.map(it -> it.refusal(deed)).orElse(ReservedBuckets.ONLY_AT_HUBS));
        }

        /// For the log of the receiver.
        @Override
        public String toString() {
            return deed
                    + scope.map(", outside its scope (%s)"::formatted)
                            .orElse(", but only hubs administer the cluster");
        }
    }

    public static EdgeRights of(ReplicaId edge, Membership membership) {
        return new EdgeRights(edge, membership.scope(edge));
    }

    public Optional<Breach> breach(Transaction transaction) {
        return switch (transaction) {
            case Transaction.Reissued reissued
                    when !scope.isAll() && !reissued.of().name().equals(edge.name()) ->
                    outside("repeats an update of " + reissued.of());
            case Transaction.Changes _, Transaction.Reissued _ ->
                    breach(transaction.effects(), transaction.announced());
            // The caller judges the transaction that the parts form.
            case Transaction.Assembled _, Transaction.Ceased _ -> Optional.empty();
            case Transaction.Forgotten(var replica) ->
                    replica.name().equals(edge.name())
                            ? Optional.empty()
                            : Breach.administration("forgets " + replica);
            case Transaction.Founded _ -> Breach.administration("founds a cluster");
            case Transaction.Joined(var replica, _, _) ->
                    Breach.administration("admits " + replica);
            case Transaction.Retired(var replica, _) -> Breach.administration("retires " + replica);
            case Transaction.Destroyed(var replica) ->
                    Breach.administration("declares the disk of %s destroyed".formatted(replica));
        };
    }

    /// The same for changes and messages.
    public Optional<Breach> breach(List<Effect<?, ?, ?>> effects, List<Announcement> announced) {
        for (var effect : effects) {
            if (!allows(effect)) {
                var key = named(Location.of(effect.key()));
                var deed = "changes " + EdgeScope.describe(key.bucket(), key.key());
                return new EdgeRights(edge, EdgeScope.ALL).allows(effect)
                        ? outside(deed)
                        : Breach.administration(deed);
            }
        }
        for (var message : announced) {
            if (message.channel().equals(EvictedKeys.CHANNEL)) {
                // The receivers of that message remove the rest of each key that it names.
                return Breach.administration("evicts keys");
            }
            if (!scope.hasChannel(message.channel())) {
                return outside("uses " + EdgeScope.describeChannel(message.channel()));
            }
        }
        return Optional.empty();
    }

    private Optional<Breach> outside(String deed) {
        return Optional.of(new Breach(deed, Optional.of(scope)));
    }

    /// The key that a client has named. The accounts of a rate limit belong to the limit's name.
    private static Location named(Location key) {
        var window = key.bucket().equals(Limit.BUCKET) ? Limit.Window.of(key.key()) : null;
        return window == null ? key : window.limit().name();
    }

    /// Whether an edge may change the objects at a key in every way.
    public static boolean isOpen(EdgeScope scope, Location key) {
        if (scope.isAll()) {
            return !key.isReserved() || key.bucket().equals(Limit.BUCKET);
        }
        var named = named(key);
        return scope.writes(named.bucket(), named.key());
    }

    public boolean allows(Effect<?, ?, ?> effect) {
        var key = effect.key();
        var location = Location.of(key);
        if (isOpen(scope, location)) {
            return true; // nearly always
        }
        if (key.bucket().equals(ReservedBuckets.SCRIPTS)) {
            return effect.isRemark()
                    || effect.effect() instanceof LastWriterWinsRegister.Operation.Assign(var text)
                            && ScriptHash.of(text).equals(key.key());
        }
        if (location.equals(ReservedBuckets.SIGNING_KEYS)) {
            return scope.signingKeys() && (effect.isRemark() || key.type() == GrowOnlySet.TYPE);
        }
        return isAbout(edge, key)
                || Move.onlyConfirms(edge, effect)
                || Grants.isRemoval(edge.name(), effect);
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
