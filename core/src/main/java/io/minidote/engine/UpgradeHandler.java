package io.minidote.engine;

import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.write.Writer;
import io.minidote.life.Work;
import io.minidote.membership.AnnouncedSetting;
import io.minidote.membership.Release;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Response;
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

    private final ReplicaContext context;
    private final Writer writer;
    private final Release release;

    /// The level and the limit of the latest replicas that are about to join.
    private final SequencedMap<ReplicaId, PeerMessage.Accepts> accepting = new LinkedHashMap<>();

    /// Whether the level must be held or released before this replica announces anything.
    private @Nullable Boolean wantedHold;

    /// The latest announcements to which this replica had nothing to add.
    private @Nullable Upgrade settled;

    UpgradeHandler(ReplicaContext context, Writer writer) {
        this.context = context;
        this.writer = writer;
        release = context.settings.release();
    }

    /// Tells a member what this replica accepts, before it asks to join.
    void tell(ReplicaId member) {
        if (release.announces()) {
            context.send(
                    member.name(),
                    new PeerMessage.Accepts(
                            release.level(), context.settings.limits().transactionBytes()));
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
                        ? Math.min(context.state.upgrade().requiredToJoin(), release.level())
                        : 0;
        if (level < required) {
            context.send(replica.name(), new PeerMessage.Refused(Upgrade.REFUSAL));
            return false;
        }
        if (role.isEdge() && accepts != null && accepts.largest() < writer.limit.mostBytes()) {
            var why =
                    "limit.transaction is %d bytes at this edge, but the cluster needs %d: raise limit.value and the heap"
                            .formatted(accepts.largest(), writer.limit.mostBytes());
            context.send(replica.name(), new PeerMessage.Refused(why));
            return false;
        }
        return accepts == null || issue(replica, level, required, accepts.largest());
    }

    void joined(ReplicaId replica) {
        accepting.remove(replica);
    }

    void wantHold(boolean holds) {
        if (context.settings.isEdge()) {
            context.note(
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
        if (context.settings.isEdge()) {
            return Optional.of(new Response.Refused(ReservedBuckets.ONLY_AT_HUBS));
        }
        if (!context.may(Work.MAINTAIN)) {
            return Optional.of(context.loading());
        }
        var upgrade = context.state.upgrade();
        var hold = upgrade.hold();
        // A hold is written even if there is one: that may have been released elsewhere.
        return holds
                ? writer.issue(hold.hold(Math.max(upgrade.level(), upgrade.requiredToJoin())))
                : hold.isHeld() ? writer.issue(hold.release()) : Optional.empty();
    }

    /// Announces what this replica accepts, as soon as the members lack that. A wanted hold comes
    /// first, so every member that sees the announcement has the hold.
    void announce() {
        if (wantedHold != null && hasJustFounded()) {
            announceLevel(); // a new cluster has no earlier release to go back to
        }
        if (wantedHold != null && context.may(Work.MAINTAIN) && changeHold(wantedHold).isEmpty()) {
            wantedHold = null;
        }
        if (wantedHold == null) {
            announceLevel();
        }
    }

    private boolean hasJustFounded() {
        return context.membership().members().size() == 1
                && context.delivered().replicas().size() == 1
                && context.delivered().get(context.self) == 1;
    }

    private void announceLevel() {
        var upgrade = context.state.upgrade();
        if (upgrade == settled) {
            return; // nearly always
        }
        var largest = context.settings.limits().transactionBytes();
        var isKnown = upgrade.largest().getOrDefault(context.self, 0) == largest;
        var required = upgrade.requiredBy(context.self);
        if (!release.announces() || isKnown && required >= release.level()) {
            settled = upgrade;
            return;
        }
        if (!context.membership().remains(context.self) || !context.may(Work.TAKE_DUTIES)) {
            return;
        }
        var common = upgrade.hold().limit(release.level());
        for (var member : upgrade.members()) {
            if (!member.equals(context.self)) {
                common = Math.min(common, upgrade.acceptedBy(member));
            }
        }
        if (!isKnown || common > required || upgrade.acceptedBy(context.self) < release.level()) {
            var _ = issue(context.self, release.level(), Math.max(common, required), largest);
        }
    }

    /// Announces the site of this replica, if the members know another one.
    void announceSite() {
        var site = context.copies.rule().site();
        if (!site.equals(context.state.upgrade().sites().of(context.self))
                && !context.peers.isEdge()
                && context.may(Work.MAINTAIN)) {
            var before = context.state.get(Upgrade.key(context.self));
            var _ = writer.issue(AnnouncedSetting.SITE.announcement(context.self, before, site));
        }
    }

    private boolean issue(ReplicaId replica, int accepts, int requires, int largest) {
        var before = context.state.get(Upgrade.key(replica));
        return writer.issue(Upgrade.announcement(replica, before, accepts, requires, largest))
                .isEmpty();
    }
}
