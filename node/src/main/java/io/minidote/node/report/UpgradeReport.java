package io.minidote.node.report;

import io.minidote.base.Capability;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.LevelHold;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The part `upgrade` of the status.
public record UpgradeReport(Upgrade upgrade, Membership membership) {

    public UpgradeReport(Status replica) {
        this(replica.upgrade(), replica.membership());
    }

    SequencedMap<String, Object> values() {
        var values = new LinkedHashMap<String, Object>();
        values.put("complete", upgrade.isComplete());
        values.put("level", upgrade.level());
        values.put("earlier_release", upgrade.earlier().stream().map(ReplicaId::toString).toList());
        values.put("waits_for", upgrade.awaited().stream().map(ReplicaId::toString).toList());
        values.put("held", upgrade.hold().isHeld());
        return values;
    }

    public String text() {
        var hold = upgrade.hold();
        if (!hold.isHeld()) {
            return progress();
        }
        var release = "'%s' ends the hold".formatted(LevelHold.RELEASE);
        if (upgrade.isComplete() || !hold.prevents(Upgrade.LEVEL)) {
            return "%s; this level is held for the next upgrade: %s".formatted(progress(), release);
        }
        return "held at format level %d, each node can go back; %s%s"
                .formatted(
                        hold.level().getAsInt(),
                        release,
                        upgrade.earlier().isEmpty()
                                ? ""
                                : "; not upgraded yet: " + names(upgrade.earlier()));
    }

    /// The hubs, and then the edges with the remedy for their absence.
    private String names(Collection<ReplicaId> late) {
        var names = new ArrayList<String>();
        late.stream().filter(it -> !membership.isEdge(it)).forEach(it -> names.add(it.toString()));
        var edges = late.stream().filter(membership::isEdge).map(ReplicaId::name).toList();
        if (!edges.isEmpty()) {
            names.add(
                    "the %s %s (minidote forget ends the wait for an edge)"
                            .formatted(
                                    edges.size() == 1 ? "edge" : "edges",
                                    String.join(", ", edges)));
        }
        return String.join(", ", names);
    }

    private String progress() {
        if (upgrade.isComplete()) {
            return "complete: every member accepts what this release added";
        }
        if (upgrade.accepted().values().stream().anyMatch(it -> it < Capability.OLDEST_LEVEL)) {
            // This node has written formats that such a member's release can't read.
            return "not complete: waiting for the upgrade of " + names(upgrade.earlier());
        }
        return upgrade.earlier().isEmpty()
                ? "nearly complete, no way back: waiting to hear from " + names(upgrade.awaited())
                : "not complete, each node can go back: waiting for the upgrade of "
                        + names(upgrade.earlier());
    }
}
