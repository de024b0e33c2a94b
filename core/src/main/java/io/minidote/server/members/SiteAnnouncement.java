package io.minidote.server.members;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.AnnouncedSetting;
import io.minidote.membership.Upgrade;
import io.minidote.server.data.Contents;
import io.minidote.server.data.Duty;
import io.minidote.server.data.WriteCopies;
import io.minidote.server.life.Work;
import io.minidote.server.peers.Roles;

/// Announces the site of a hub, if the members know another one.
final class SiteAnnouncement implements Duty {

    private final ReplicaId self;
    private final Roles peers;
    private final Contents data;
    private final WriteCopies copies;

    SiteAnnouncement(ReplicaId self, Roles peers, Contents data, WriteCopies copies) {
        this.self = self;
        this.peers = peers;
        this.data = data;
        this.copies = copies;
    }

    @Override
    public Work needs() {
        return Work.MAINTAIN;
    }

    @Override
    public boolean look() {
        return !site().equals(data.upgrade().sites().of(self)) && !peers.isEdge();
    }

    private String site() {
        return copies.rule().site();
    }

    @Override
    public Due next() {
        var before = data.get(Upgrade.key(self));
        return new Due(AnnouncedSetting.SITE.announcement(self, before, site()));
    }
}
