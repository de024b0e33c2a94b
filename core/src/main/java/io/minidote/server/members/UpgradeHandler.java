package io.minidote.server.members;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.FrameLimit;
import io.minidote.server.data.Issuer;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Roles;
import io.minidote.state.ReservedBuckets;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Announces to the members what this replica accepts, and what a joining one accepts: see
/// [Upgrade].
final class UpgradeHandler {

    /// Few replicas ask to join at a time, and each asks again.
    private static final int MOST_ACCEPTING = 64;

    private final ReplicaId self;
    private final Settings settings;
    private final LifeState life;
    private final Roles peers;
    private final Contents data;
    private final ReplicaOutput output;
    private final Issuer issuer;
    private final FrameLimit limit;
    private final Release release;
    private final LevelAnnouncement levelAnnouncement;

    /// The level and the limit of the latest replicas that are about to join.
    private final SequencedMap<ReplicaId, PeerMessage.Accepts> accepting = new LinkedHashMap<>();

    /// Whether the level must be held or released before this replica announces anything.
    private @Nullable Boolean wantedHold;

    UpgradeHandler(
            ReplicaId self,
            Settings settings,
            LifeState life,
            Roles peers,
            Contents data,
            ReplicaOutput output,
            Issuer issuer,
            FrameLimit limit) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.peers = peers;
        this.data = data;
        this.output = output;
        this.issuer = issuer;
        this.limit = limit;
        release = settings.release();
        levelAnnouncement = new LevelAnnouncement(self, settings, data);
    }

    /// Tells a member what this replica accepts, before it asks to join.
    void tell(ReplicaId member) {
        if (release.announces()) {
            output.send(
                    member.name(),
                    new PeerMessage.Accepts(release.level(), settings.limits().transactionBytes()));
        }
    }

    /// Records what a replica accepts that is about to ask to join.
    void accepts(ReplicaId replica, PeerMessage.Accepts accepts) {
        if (accepts.level() > 0 && release.announces()) {
            if (accepting.size() == MOST_ACCEPTING) {
                accepting.pollFirstEntry();
            }
            accepting.put(replica, accepts);
        }
    }

    /// Announces what a replica accepts before it joins, so that a complete upgrade stays complete.
    ///
    /// @return whether it may join
    boolean admits(ReplicaId replica, Role role) {
        var accepts = accepting.get(replica);
        var level = accepts == null ? 0 : Math.min(accepts.level(), release.level());
        var required =
                release.announces()
                        ? Math.min(data.upgrade().requiredToJoin(), release.level())
                        : 0;
        if (level < required) {
            output.send(replica.name(), new PeerMessage.Refused(Upgrade.REFUSAL));
            return false;
        }
        if (role.isEdge() && accepts != null && accepts.largest() < limit.mostBytes()) {
            var why =
                    "limit.transaction is %d bytes at this edge, but the cluster needs %d: raise it, or give the edge the limit.value and log.segment.bytes of the hubs, and enough heap"
                            .formatted(accepts.largest(), limit.mostBytes());
            output.send(replica.name(), new PeerMessage.Refused(why));
            return false;
        }
        return accepts == null || issue(replica, level, required, accepts.largest());
    }

    void joined(ReplicaId replica) {
        accepting.remove(replica);
    }

    void wantHold(boolean holds) {
        if (peers.isEdge()) {
            output.note(
                    holds
                            ? "the file hold-level has no effect at an edge: hold the level at a hub"
                            : "release-level has no effect at an edge: release the level at a hub");
        } else {
            wantedHold = holds;
        }
    }

    /// Holds the format level, or releases it. A level that a member requires can't be prevented.
    ///
    /// @return the reason if it was refused
    Optional<Response> changeHold(boolean holds) {
        if (peers.isEdge()) {
            return Optional.of(new Response.Refused(ReservedBuckets.ONLY_AT_HUBS));
        }
        if (!life.may(Work.MAINTAIN)) {
            return Optional.of(life.loading());
        }
        var upgrade = data.upgrade();
        var hold = upgrade.hold();
        // A hold is written even if there is one: that may have been released elsewhere.
        return holds
                ? issuer.issue(hold.hold(Math.max(upgrade.level(), upgrade.requiredToJoin())))
                : hold.isHeld() ? issuer.issue(hold.release()) : Optional.empty();
    }

    /// Announces what this replica accepts, as soon as the members lack that. A wanted hold comes
    /// first, so every member that sees the announcement has the hold.
    void announce() {
        if (wantedHold != null && hasJustFounded()) {
            issuer.perform(levelAnnouncement); // a new cluster has no earlier release to go back to
        }
        if (wantedHold != null && life.may(Work.MAINTAIN) && changeHold(wantedHold).isEmpty()) {
            wantedHold = null;
        }
        if (wantedHold == null) {
            issuer.perform(levelAnnouncement);
        }
    }

    private boolean hasJustFounded() {
        return data.membership().members().size() == 1
                && data.delivered().replicas().size() == 1
                && data.delivered().get(self) == 1;
    }

    private boolean issue(ReplicaId replica, int accepts, int requires, int largest) {
        var before = data.get(Upgrade.key(replica));
        return issuer.issue(Upgrade.announcement(replica, before, accepts, requires, largest))
                .isEmpty();
    }
}
