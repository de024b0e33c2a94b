package io.minidote.node.report;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.LevelHold;
import io.minidote.membership.Upgrade;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The part `upgrade` of the status.
public record UpgradeReport(Upgrade upgrade) {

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
                                : "; not upgraded yet: " + StatusReport.names(upgrade.earlier()));
    }

    private String progress() {
        if (upgrade.isComplete()) {
            return "complete: every member accepts what this release added";
        }
        return upgrade.earlier().isEmpty()
                ? "nearly complete, no way back: waiting to hear from "
                        + StatusReport.names(upgrade.awaited())
                : "not complete, each node can go back: waiting for the upgrade of "
                        + StatusReport.names(upgrade.earlier());
    }
}
