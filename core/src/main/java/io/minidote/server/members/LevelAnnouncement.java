package io.minidote.server.members;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.life.Work;
import org.jspecify.annotations.Nullable;

/// Announces the format level and the length of transactions that this replica accepts, as soon as
/// the members lack that. See [Upgrade].
final class LevelAnnouncement implements Duty {

    private final ReplicaId self;
    private final Settings settings;
    private final Contents data;

    /// The latest announcements to which this replica had nothing to add.
    private @Nullable Upgrade settled;

    LevelAnnouncement(ReplicaId self, Settings settings, Contents data) {
        this.self = self;
        this.settings = settings;
        this.data = data;
    }

    @Override
    public Work needs() {
        return Work.TAKE_DUTIES;
    }

    @Override
    public boolean look() {
        var upgrade = data.upgrade();
        if (upgrade == settled) {
            return false; // nearly always
        }
        var release = settings.release();
        if (!release.announces()
                || isLengthKnown() && upgrade.requiredBy(self) >= release.level()) {
            settled = upgrade;
            return false;
        }
        return data.membership().remains(self);
    }

    private int largest() {
        return settings.limits().transactionBytes();
    }

    private boolean isLengthKnown() {
        return data.upgrade().largest().getOrDefault(self, 0) == largest();
    }

    @Override
    public @Nullable Due next() {
        var upgrade = data.upgrade();
        var level = settings.release().level();
        var required = upgrade.requiredBy(self);
        var common = upgrade.hold().limit(level);
        for (var member : upgrade.members()) {
            if (!member.equals(self)) {
                common = Math.min(common, upgrade.acceptedBy(member));
            }
        }
        if (isLengthKnown() && common <= required && upgrade.acceptedBy(self) >= level) {
            return null;
        }
        var before = data.get(Upgrade.key(self));
        return new Due(
                Upgrade.announcement(self, before, level, Math.max(common, required), largest()));
    }
}
