package io.minidote.server.data;

import io.minidote.clock.ReplicaId;
import io.minidote.eviction.EvictedKeys;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.membership.AnnouncedSetting;
import io.minidote.membership.Upgrade;
import io.minidote.replica.PeerEvictions;
import io.minidote.replica.Settings;
import io.minidote.server.life.Work;
import io.minidote.state.Location;
import io.minidote.transaction.Announcement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Announces the eviction policy of this replica, and compares it with those of the members.
///
/// A replica announces `noeviction` only after some member has announced a policy, so a cluster
/// that never evicts writes nothing. A member without an announcement has no known policy: it may
/// have just joined. Each eviction names the policy, too.
final class EvictionPolicies implements Duty {

    private final ReplicaId self;
    private final Settings settings;
    private final Contents data;

    /// The policy of each member's latest eviction in a Redis database.
    private final Map<ReplicaId, String> observed = new TreeMap<>();

    private long evictedByPeers;

    EvictionPolicies(ReplicaId self, Settings settings, Contents data) {
        this.self = self;
        this.settings = settings;
        this.data = data;
    }

    @Override
    public Work needs() {
        return Work.MAINTAIN;
    }

    /// Whether the members know another policy.
    @Override
    public boolean look() {
        var announced = data.upgrade().policies();
        var own = settings.eviction().policyOfDatabases();
        return (own != EvictionPolicy.NOEVICTION || !announced.isEmpty())
                && !own.toString().equals(announced.get(self))
                && settings.release().announces();
    }

    @Override
    public Due next() {
        var before = data.get(Upgrade.key(self));
        var own = settings.eviction().policyOfDatabases().toString();
        return new Due(AnnouncedSetting.EVICTION_POLICY.announcement(self, before, own));
    }

    /// Counts the eviction of a peer.
    void evicted(ReplicaId origin, Announcement message, List<Location> keys) {
        evictedByPeers += keys.size();
        if (!keys.isEmpty() && keys.getFirst().bucket().integer().isPresent()) {
            EvictedKeys.policy(message).ifPresent(it -> observed.put(origin, it.toString()));
        }
    }

    PeerEvictions status() {
        var membership = data.membership();
        observed.keySet().removeIf(member -> !membership.remains(member));
        var known = new TreeMap<>(observed);
        known.putAll(data.upgrade().policies());
        var own = settings.eviction().policyOfDatabases();
        var others = new TreeMap<String, String>();
        known.forEach((member, policy) -> {
            if (!member.name().equals(self.name())
                    && membership.remains(member)
                    && !policy.equals(own.toString())) {
                others.put(member.name(), policy);
            }
        });
        return new PeerEvictions(evictedByPeers, own, others);
    }
}
