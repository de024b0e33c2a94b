package io.minidote.server.data;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.eviction.EvictedKeys;
import io.minidote.execution.Parts;
import io.minidote.membership.Bans;
import io.minidote.membership.Folds;
import io.minidote.membership.Grants;
import io.minidote.membership.HeldScope;
import io.minidote.membership.LevelHold;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.scope.EdgeScope;
import io.minidote.state.ExpiryHold;
import io.minidote.state.KeyFilter;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.Objects;
import io.minidote.state.RememberedReplies;
import io.minidote.state.ReservedBuckets;
import io.minidote.state.SavedState;
import io.minidote.state.StoredIndex;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The part of the transactions and states that the edges with one scope get. A reserved key that
/// is not named here reaches none of them.
///
/// Any thread may use it.
public final class ScopeFilter {

    private static final List<Bytes> OF_FUNCTIONS =
            List.of(ReservedBuckets.SCRIPTS, ReservedBuckets.LIBRARIES, ReservedBuckets.FUNCTIONS);

    /// The hidden keys that all members need, beside those about single members.
    private static final List<Bytes> OF_CLUSTER =
            Stream.of(Folds.KEY, LevelHold.KEY, Bans.KEY, StrongKeys.KEY, Move.KEY)
                    .map(Key::key)
                    .toList();

    /// The beginnings of the hidden keys that are about one member.
    private static final List<Bytes> OF_MEMBERS =
            Stream.of("runs of ", "clock of ", "unconfirmed time of ").map(Bytes::of).toList();

    private static final String CALLS = " calls of ";

    private final EdgeScope scope;
    private final Membership membership;

    /// The remaining members with the scope.
    private final List<ReplicaId> readers;

    public ScopeFilter(EdgeScope scope, Membership membership) {
        this.scope = scope;
        this.membership = membership;
        readers =
                membership.edges().keySet().stream()
                        .filter(edge -> membership.remains(edge))
                        .filter(edge -> membership.scope(edge).equals(scope))
                        .toList();
    }

    List<ReplicaId> readers() {
        return readers;
    }

    // --- keys

    /// Whether the edges have the same objects at a key as the hubs, once all updates have arrived.
    /// An edge may also have scripts of its own, and hidden keys of earlier neighbours.
    public boolean isCompared(Bytes bucket, Bytes key) {
        return !bucket.equals(Upgrade.BUCKET)
                && !bucket.equals(ReservedBuckets.SCRIPTS)
                && keeps(bucket, key);
    }

    private boolean keeps(Bytes bucket, Bytes key) {
        if (scope.reads(bucket, key)) {
            return true;
        }
        var location = new Location(bucket, key);
        return location.isReserved() && keepsReserved(location);
    }

    private boolean keepsReserved(Location at) {
        var bucket = at.bucket();
        if (bucket.equals(Upgrade.BUCKET)) {
            return keepsHidden(at.key());
        } else if (at.equals(ReservedBuckets.SIGNING_KEYS)) {
            return scope.signingKeys();
        } else if (bucket.equals(ReservedBuckets.USERS)) {
            return scope.hasUser(at.key());
        } else if (bucket.equals(StoredIndex.BUCKET)) {
            return StoredIndex.at(at.key()).filter(it -> scope.hasIndex(it.name())).isPresent();
        } else if (bucket.equals(ReservedBuckets.LIMITS)) {
            return EdgeRights.isOpen(scope, at);
        }
        return OF_FUNCTIONS.contains(bucket)
                ? scope.functions()
                : at.equals(Location.of(ExpiryHold.KEY));
    }

    private boolean keepsHidden(Bytes key) {
        if (Parts.isPart(Upgrade.BUCKET, key)) {
            var part = new Key<>(Upgrade.BUCKET, key, StringValue.TYPE);
            return membership.edges().keySet().stream()
                    .anyMatch(edge ->
                            membership.staysWhole(edge, scope) && Parts.isPartOf(edge, part));
        }
        var name = key.text();
        return OF_CLUSTER.contains(key)
                || OF_MEMBERS.stream().anyMatch(key::startsWith)
                || ReplicaId.parse(name).isPresent()
                || readers.stream()
                        .anyMatch(edge ->
                                name.endsWith(CALLS + edge.name())
                                        || key.equals(Grants.key(edge.name()).key()));
    }

    private boolean keeps(Effect<?, ?, ?> effect) {
        return keeps(effect.key().bucket(), effect.key().key());
    }

    // --- transactions

    /// The part of a transaction that the edges get; null if they skip it.
    @Nullable Transaction of(Transaction whole) {
        return switch (whole) {
            case Transaction.Changes(_, _, _, var sections) -> {
                var effects = effects(whole);
                var messages = StrongKeys.hasAnswers(whole) ? answers(whole) : messages(whole);
                yield effects.isEmpty() && messages.isEmpty()
                        ? null
                        : new Transaction.Changes(effects, Optional.empty(), messages, sections);
            }
            case Transaction.Reissued(var of, var upTo, var time, _, _) ->
                    new Transaction.Reissued(of, upTo, time, effects(whole), Optional.empty());
            case Transaction.Joined(var replica, var brings, var role) ->
                    new Transaction.Joined(replica, brings, hidden(role));
            case Transaction.Assembled _ -> null; // its parts made no sense
            case Transaction.Founded _,
                    Transaction.Forgotten _,
                    Transaction.Destroyed _,
                    Transaction.Ceased _,
                    Transaction.Retired _ ->
                    whole;
        };
    }

    private List<Effect<?, ?, ?>> effects(Transaction whole) {
        return whole.effects().stream().filter(this::keeps).toList();
    }

    private List<Announcement> messages(Transaction whole) {
        var kept = new ArrayList<Announcement>();
        for (var message : whole.announced()) {
            if (message.channel().equals(EvictedKeys.CHANNEL)) {
                EvictedKeys.only(message, at -> keeps(at.bucket(), at.key())).ifPresent(kept::add);
            } else if (scope.hasChannel(message.channel())) {
                kept.add(message);
            }
        }
        return kept;
    }

    /// An entry of the strong group has the answers in the order of the nodes' progress.
    private List<Announcement> answers(Transaction entry) {
        var askers =
                entry.effects().stream()
                        .filter(effect -> effect.key().key().text().contains(CALLS))
                        .toList();
        return IntStream.range(0, Math.min(askers.size(), entry.announced().size()))
                .filter(i -> keeps(askers.get(i)))
                .mapToObj(entry.announced()::get)
                .toList();
    }

    /// An edge learns that another one has a scope, but not which.
    private Role hidden(Role role) {
        return role.scope().isAll() || role.scope().equals(scope)
                ? role
                : role.with(EdgeScope.NONE);
    }

    // --- states

    /// The state that is written for the edges. Its view still has all objects.
    public SavedState of(SavedState whole) {
        var view = whole.view();
        return new SavedState(
                whole.appends(),
                new View(
                        view.clock(),
                        view.stable(),
                        view.time(),
                        view.objects(),
                        view.membership().withRoles(this::hidden),
                        RememberedReplies.NONE),
                whole.heads(),
                whole.time(),
                Collections.emptyNavigableMap(),
                Optional.of(
                        new KeyFilter(
                                this::keeps,
                                new Objects.Entry<>(HeldScope.KEY, HeldScope.mark(scope)))));
    }
}
