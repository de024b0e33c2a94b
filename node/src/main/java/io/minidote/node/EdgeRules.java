package io.minidote.node;

import io.minidote.clock.ReplicaId;
import io.minidote.eviction.Eviction;
import io.minidote.membership.Membership;
import io.minidote.storage.SyncMode;
import java.util.Optional;

/// Refusals of the settings that can't work at an edge, and of data that belongs to another role.
final class EdgeRules {

    private EdgeRules() {}

    /// Checks the settings that contradict the role.
    static void check(Configuration given) {
        if (!given.isEdge()) {
            return;
        }
        refuse(
                given,
                Setting.LOG_SYNC,
                given.sync() == SyncMode.OS,
                "an edge sends nothing before its log is synced; use everysec or always");
        refuse(
                given,
                Setting.MAXMEMORY_POLICY,
                !given.get(Setting.MAXMEMORY_POLICY).equals(Setting.MAXMEMORY_POLICY.byDefault()),
                Eviction.NOT_AT_EDGE);
        refuse(
                given,
                Setting.RESET_USERS,
                given.get(Setting.RESET_USERS),
                "only hubs change the users; start a hub with this flag");
        var withoutShards = "edges need a cluster without shards";
        refuse(given, Setting.SHARD_NAME, !given.get(Setting.SHARD_NAME).isEmpty(), withoutShards);
        refuse(given, Setting.SHARD_MAP, !given.get(Setting.SHARD_MAP).isEmpty(), withoutShards);
        var neverFounds = "only hubs create a cluster, or continue without the others";
        refuse(given, Setting.FOUND, given.get(Setting.FOUND), neverFounds);
        refuse(given, Setting.JOIN_EXPECT, given.get(Setting.JOIN_EXPECT) > 0, neverFounds);
        refuse(
                given,
                Setting.WRITE_SITES,
                given.get(Setting.WRITE_SITES) > 1,
                "an edge counts only its own site; WAIT tells whether a hub has a write");
    }

    /// Checks that no needed setting is missing. A program gives them one by one, so this comes
    /// last.
    static void checkComplete(Configuration given) {
        if (!given.isEdge()) {
            return;
        }
        if (given.isAlone()) {
            throw new WrongConfiguration(
                    "node.role is edge (%s), but neither nodes nor join has the address of a hub: an edge creates no cluster"
                            .formatted(given.source(Setting.NODE_ROLE)));
        }
        refuse(
                given,
                Setting.WRITE_COPIES,
                given.get(Setting.WRITE_COPIES) > 1 && given.get(Setting.NODE_SITE).isEmpty(),
                "an edge counts only the edges of its node.site, which is not set; WAIT tells whether a hub has a write");
    }

    private static void refuse(
            Configuration given, Setting<?> setting, boolean isWrong, String why) {
        if (isWrong) {
            throw new WrongConfiguration(
                    "%s is %s (%s), but node.role is edge (%s): %s"
                            .formatted(
                                    setting,
                                    given.text(setting),
                                    given.source(setting),
                                    given.source(Setting.NODE_ROLE),
                                    why));
        }
    }

    /// The reason why a node with these settings must not continue with its stored data.
    static Optional<String> refusal(Configuration given, ReplicaId self, Membership stored) {
        if (stored.hasEdges() && given.shards().isPresent()) {
            return Optional.of(
                    "belongs to a cluster with the edges %s, so it can't become a shard: forget them first"
                            .formatted(stored.edges().keySet()));
        }
        return stored.contains(self) && !stored.role(self).stated().equals(given.role())
                ? Optional.of(
                        "belongs to %s, but node.role and node.site describe %s; with --new-replica the node keeps its data, and a hub admits it again"
                                .formatted(stored.role(self), given.role()))
                : Optional.empty();
    }
}
