package io.minidote.engine.write;

import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.eviction.EvictedKeys;
import io.minidote.eviction.EvictionPolicy;
import io.minidote.life.Work;
import io.minidote.membership.AnnouncedSetting;
import io.minidote.membership.Upgrade;
import io.minidote.replica.PeerEvictions;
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
final class EvictionPolicies {

    private final ReplicaContext context;
    private final Writer writer;

    /// The policy of each member's latest eviction in a Redis database.
    private final Map<ReplicaId, String> observed = new TreeMap<>();

    private long evictedByPeers;

    EvictionPolicies(ReplicaContext context, Writer writer) {
        this.context = context;
        this.writer = writer;
    }

    /// Announces the policy, if the members know another one.
    void announce() {
        var announced = context.state.upgrade().policies();
        var own = context.settings.eviction().policyOfDatabases();
        if (own == EvictionPolicy.NOEVICTION && announced.isEmpty()
                || own.toString().equals(announced.get(context.self))
                || !context.settings.release().announces()
                || !context.may(Work.MAINTAIN)) {
            return;
        }
        var before = context.state.get(Upgrade.key(context.self));
        var _ =
                writer.issue(
                        AnnouncedSetting.EVICTION_POLICY.announcement(
                                context.self, before, own.toString()));
    }

    /// Counts the eviction of a peer.
    void evicted(ReplicaId origin, Announcement message, List<Location> keys) {
        evictedByPeers += keys.size();
        if (!keys.isEmpty() && keys.getFirst().bucket().integer().isPresent()) {
            EvictedKeys.policy(message).ifPresent(it -> observed.put(origin, it.toString()));
        }
    }

    PeerEvictions status() {
        var membership = context.membership();
        observed.keySet().removeIf(member -> !membership.remains(member));
        var known = new TreeMap<>(observed);
        known.putAll(context.state.upgrade().policies());
        var own = context.settings.eviction().policyOfDatabases();
        var others = new TreeMap<String, String>();
        known.forEach((member, policy) -> {
            if (!member.name().equals(context.self.name())
                    && membership.remains(member)
                    && !policy.equals(own.toString())) {
                others.put(member.name(), policy);
            }
        });
        return new PeerEvictions(evictedByPeers, own, others);
    }
}
