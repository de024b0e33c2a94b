package io.minidote.server.data;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StringValue;
import io.minidote.eviction.EvictedKeys;
import io.minidote.eviction.Eviction;
import io.minidote.eviction.Fragments;
import io.minidote.eviction.Victims;
import io.minidote.execution.ChangeListener;
import io.minidote.execution.TransactionBuilder;
import io.minidote.execution.WorkingState;
import io.minidote.replica.PeerEvictions;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.server.knowledge.Known;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Presence;
import io.minidote.server.time.Times;
import io.minidote.state.Location;
import io.minidote.state.MemoryLimit;
import io.minidote.state.Objects;
import io.minidote.state.Slot;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Keeps the data within its memory: admits changes, and evicts keys as `maxmemory-policy` says.
///
/// With a policy, a change is applied first, whether it is of a client or of a peer. If the data
/// then exceeds the limit, a transaction of this replica evicts keys in the same step.
///
/// Updates that are concurrent with an eviction survive it: half of a hash, or a counter from 0
/// without its time to live. So the transaction names its keys ([EvictedKeys]), and a replica that
/// has such a _fragment_ removes it. Only a string that was assigned as a whole stays.
public final class Evictor {

    /// Maximum weight that is evicted beyond the need, so that one eviction serves many updates.
    private static final long MARGIN = 64 << 10;

    /// A large excess shrinks by this weight at each tick, so that clients are served in between.
    private static final long STEP = 512 << 10;

    /// Further fragments are removed at the next ticks.
    private static final int MOST_FRAGMENTS = 8_192;

    /// The pause after a long search that found no key.
    private static final Duration PAUSE = Duration.ofMillis(100);

    private record Newest(WorkingState state) implements Victims.Data {
        @Override
        public Objects objects() {
            return state.objects();
        }

        @Override
        public void forEachAt(Bytes bucket, int place, BiConsumer<Bytes, Slot> action) {
            state.forEachAt(bucket, place, action);
        }

        @Override
        public Slot slot(Location key) {
            return state.slot(key);
        }

        @Override
        public List<Location> expiring(long from, long upTo, int most, Predicate<Bytes> buckets) {
            return state.expiryIndex().keys().withDeferred(from, upTo, most, buckets);
        }
    }

    private final ReplicaId self;
    private final LifeState life;
    private final Presence peers;
    private final Times time;
    private final Known knowledge;
    private final Data data;
    private final Issuer issuer;
    private final Eviction eviction;
    private final MemoryLimit memory;
    private final Victims victims;
    private final Remains remains;
    private final EvictionPolicies policies;

    /// The keys of a peer's evictions at which fragments may be left.
    private final List<Location> fragments = new ArrayList<>();

    /// The weight beyond which keys are evicted. It is above the limit only for some ticks after a
    /// start, a merge, or a change of the settings.
    private long ceiling = Long.MAX_VALUE;

    /// The most of [#remains] that does not count as weight.
    private long allowance;

    /// Whether the data exceeds the ceiling, and the last search has found no key to evict.
    private boolean isExhausted;

    /// Whether the last search has found keys, but the log had no room for their removal.
    private boolean lacksLog;

    private boolean isEvicting;
    private Instant nextSearch = Instant.MIN;
    private Instant nextLook = Instant.MIN;

    Evictor(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Presence peers,
            Times time,
            Known knowledge,
            Data data,
            Issuer issuer) {
        this.self = self;
        this.life = life;
        this.peers = peers;
        this.time = time;
        this.knowledge = knowledge;
        this.data = data;
        this.issuer = issuer;
        policies = new EvictionPolicies(self, settings, data);
        eviction = settings.eviction();
        memory = settings.memory();
        victims = new Victims(eviction, new Newest(data.state), self.incarnation());
        remains = new Remains(self, time, data);
    }

    /// The limit for the updates of clients.
    long limit() {
        return eviction.limit(memory.max());
    }

    /// The weight down to which this replica evicts.
    private long threshold() {
        var defers = eviction.followsPrimary() && !eviction.isProcessFull();
        return limit() + (defers ? Math.min(memory.reserve(), limit()) / 2 : 0);
    }

    private long weight() {
        return data.weight() - Math.min(remains.weight(), allowance);
    }

    private boolean mayWrite() {
        return life.may(Work.MAINTAIN);
    }

    private boolean canEvict() {
        return eviction.isOn() && !isExhausted && mayWrite();
    }

    // --- requests of this replica

    /// Whether there is memory for a request, if need be by an eviction after it.
    public boolean admits(TransactionBuilder request, long growth) {
        return admits(request.effects(), growth, request.mayUseMargin(), request.mayEvict());
    }

    private boolean admits(
            List<Effect<?, ?, ?>> effects, long growth, boolean mayUseMargin, boolean mayEvict) {
        if (eviction.isLogFull() && !isEvicting) {
            return effects.stream().allMatch(Evictor::drains);
        }
        var after = weight() + growth;
        return growth <= 0
                || after <= limit()
                || mayUseMargin
                        && !eviction.isOn()
                        && after <= limit() + MemoryLimit.loadMargin(limit(), memory.reserve())
                || isEvicting
                || canEvict()
                        && mayEvict
                        && growth <= limit()
                        && (growth <= memory.reserve() + MARGIN
                                || after - limit() <= victims.mostWeight())
                || memory.fits(after) && effects.stream().allMatch(Evictor::drains);
    }

    /// A reissued update was acknowledged before, so it may use the reserve like that of a peer.
    public boolean admitsReissued(List<Effect<?, ?, ?>> effects, long growth) {
        return admits(effects, growth, false, true)
                || (!eviction.isProcessFull() && memory.fits(weight() + growth));
    }

    /// The answer to a request that is not admitted.
    public Response refusal() {
        return isExhausted && lacksLog
                ? new Response.NoRoom()
                : new Response.OutOfMemory(data.weight(), limit());
    }

    /// Whether an effect is a step towards less data, and so may use the reserve.
    private static boolean drains(Effect<?, ?, ?> effect) {
        return effect.removes()
                || effect.key().type() == Expiry.TYPE
                || effect.effect() instanceof StreamEffect.OfGroup
                        && !(effect.effect() instanceof StreamEffect.CreateGroup);
    }

    /// Searches again before a request, which would otherwise be refused.
    void beforeRequest() {
        if (isExhausted) {
            makeRoom(Collections.emptySet());
        }
    }

    /// Records the use of a request's keys, and evicts others if it has filled the memory.
    void afterRequest(TransactionBuilder request) {
        if (!eviction.isOn()) {
            return;
        }
        var used =
                weight() > ceiling && !isExhausted
                        ? new HashSet<Location>()
                        : null; // never iterated
        for (var key = request.firstKey(); key != null; key = key.next()) {
            if (!key.after().isEmpty()) {
                eviction.changed(key.location().bucket(), key.location().key());
                if (used != null) {
                    used.add(key.location());
                }
            }
        }
        if (used != null) {
            makeRoom(used);
        }
    }

    // --- updates of peers

    /// A replica that is joining can evict only afterwards.
    public boolean admitsPeers() {
        return memory.fits(weight()) || eviction.isOn() && !isExhausted;
    }

    /// The limit for the merge of a state. Two full caches may have no key in common.
    public MemoryLimit limitOfMerge() {
        return eviction.isOn()
                ? new MemoryLimit(
                        memory.max(),
                        memory.reserve()
                                + victims.mostWeight()
                                + Math.min(remains.weight(), allowance))
                : memory;
    }

    /// Null unless this replica, or the one whose data has this weight, is a full cache.
    public @Nullable Fragments fragmentsOfMerge(long theirWeight) {
        return eviction.isOn() && isNearlyFull(Math.max(theirWeight, data.weight()))
                ? new Fragments(eviction, knowledge.stable())
                : null;
    }

    private boolean isNearlyFull(long weight) {
        return weight > limit() - limit() / 8;
    }

    /// @param partial the keys of which the merge has left only a part
    public void merged(Collection<Location> partial) {
        fragments.addAll(partial);
        removeFragments();
        ceiling = Math.max(threshold(), weight() - STEP);
    }

    /// Applies the transaction of a peer, and notes its uses, remains and fragments.
    public void apply(Tagged<Transaction> tagged, ChangeListener changed) {
        var known = fragments.size();
        for (var message : tagged.payload().announced()) {
            if (!message.channel().equals(EvictedKeys.CHANNEL)) {
                continue;
            }
            var onlyExpiring = EvictedKeys.onlyExpiring(message);
            var keys = EvictedKeys.read(message);
            policies.evicted(tagged.first().replica(), message, keys);
            for (var key : keys) {
                if (!onlyExpiring || data.state.slot(key).deadline() != Long.MAX_VALUE) {
                    fragments.add(key);
                }
            }
        }
        if (fragments.size() > known) {
            data.state.applyEviction(tagged, changed);
            fragments.subList(known, fragments.size()).removeIf(key -> !isFragment(key));
        } else {
            data.state.apply(tagged, changed);
        }
        if (eviction.isOn()) {
            var isNearlyFull = isNearlyFull(weight());
            for (var effect : tagged.payload().effects()) {
                if (!effect.removes()) {
                    eviction.changed(effect.key().bucket(), effect.key().key());
                } else if (isNearlyFull
                        && effect.key().type() != Expiry.TYPE
                        && !effect.isRemark()) {
                    remains.add(
                            Location.of(effect.key()),
                            tagged.first().replica(),
                            knownAtOrigin(tagged));
                }
            }
        }
    }

    public PeerEvictions ofPeers() {
        return policies.status();
    }

    /// A replayed removal leaves no more than [Remains] did.
    public void replayed(Tagged<Transaction> tagged) {
        if (eviction.isOn() && isNearlyFull(weight())) {
            for (var effect : tagged.payload().effects()) {
                if (effect.removes() && !effect.isRemark()) {
                    remains.reduce(
                            Location.of(effect.key()),
                            tagged.first().replica(),
                            knownAtOrigin(tagged));
                }
            }
        }
    }

    private static VectorClock knownAtOrigin(Tagged<Transaction> tagged) {
        return tagged.after().with(tagged.last());
    }

    private boolean isFragment(Location key) {
        var slot = data.state.slot(key);
        return slot.showsAny(false, HybridTime.ZERO)
                && !slot.get(StringValue.TYPE).isAssigned()
                && !data.strong().covers(key.bucket(), key.key());
    }

    /// Removes fragments and makes room, after updates of peers.
    public void afterPeers() {
        removeFragments();
        makeRoom(Collections.emptySet());
    }

    private void removeFragments() {
        if (!fragments.isEmpty() && mayWrite()) {
            var some =
                    fragments.subList(
                            Math.max(0, fragments.size() - MOST_FRAGMENTS), fragments.size());
            var left = some.stream().distinct().filter(this::isFragment).toList();
            some.clear();
            while (!left.isEmpty()) {
                left = left.subList(Math.max(1, remove(left, false)), left.size());
            }
        }
    }

    // --- evicting

    public void tick() {
        issuer.perform(policies);
        remains.recount();
        removeFragments();
        // Also without a policy: one may be chosen before the next tick.
        eviction.setTime(time.steady().toEpochMilli());
        if (!eviction.isOn()) {
            ceiling = Long.MAX_VALUE;
            isExhausted = false;
            return;
        }
        if (!time.steady().isBefore(nextLook)) {
            nextLook = time.steady().plus(PAUSE);
            victims.followSize(data.published().objects());
            // The larger one lets full replicas catch up after a partition: only then do remains
            // go.
            allowance =
                    peers.hearsAll()
                            ? memory.reserve() + limit() / 2
                            : Math.min(memory.reserve() / 2, limit() / 4);
        }
        ceiling = Math.max(threshold(), weight() - STEP);
        makeRoom(Collections.emptySet());
    }

    /// Whether the next tick has nothing to evict.
    public boolean isIdle() {
        return (fragments.isEmpty() || !mayWrite()) && (weight() <= threshold() || !canEvict());
    }

    private void makeRoom(Set<Location> spared) {
        if (weight() <= ceiling) {
            isExhausted = false;
            return;
        }
        if (!eviction.isOn() || !mayWrite() || time.steady().isBefore(nextSearch)) {
            return;
        }
        issuer.endShared();
        isExhausted = false;
        while (weight() > ceiling && !isExhausted) {
            var mayLeave = remains.weight() < allowance || data.isAlone();
            var keys =
                    victims.choose(
                            weight() - ceiling + Math.min(MARGIN, limit() / 64),
                            time.expiry(),
                            (key, slot) ->
                                    !spared.contains(key)
                                            && !data.strong().covers(key.bucket(), key.key())
                                            && (mayLeave
                                                    || slot.isSlowToReset()
                                                    || remains.freesAtOnce(key, slot)));
            var removed = keys.isEmpty() ? 0 : remove(keys, true);
            eviction.setEvicted(eviction.evicted() + removed);
            isExhausted = removed == 0;
            lacksLog = isExhausted && !keys.isEmpty();
        }
        if (isExhausted && spared.isEmpty() && victims.searchedLong()) {
            nextSearch = time.steady().plus(PAUSE);
        }
    }

    /// @param isChosen whether this replica has chosen the keys, and so announces them
    /// @return the number of the first keys that were removed
    private int remove(List<Location> keys, boolean isChosen) {
        var hasPeers = !data.isAlone();
        isEvicting = true;
        data.keyChangeFeed.evicting(isChosen);
        var removed =
                issuer.commit(
                        new DueChanges<>(
                                Work.MAINTAIN,
                                keys,
                                (builder, some) -> {
                                    if (isChosen && hasPeers) {
                                        builder.announce(
                                                EvictedKeys.announce(
                                                        self.toString(), eviction.policy(), some));
                                    }
                                    some.forEach(builder::evict);
                                }));
        data.keyChangeFeed.evicting(false);
        isEvicting = false;
        if (hasPeers || data.hasOldView()) {
            keys.subList(0, removed).forEach(key -> remains.add(key, self, data.delivered()));
        }
        return removed;
    }
}
