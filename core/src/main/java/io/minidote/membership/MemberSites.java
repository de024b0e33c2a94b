package io.minidote.membership;

import io.minidote.clock.ReplicaId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The sites of the members, as they have [announced][AnnouncedSetting] their `node.site`.
///
/// @param byMember members without a site are absent
public record MemberSites(SortedMap<ReplicaId, String> byMember) {
    public static final MemberSites NONE = new MemberSites(new TreeMap<>());

    public MemberSites {
        byMember = Collections.unmodifiableSortedMap(new TreeMap<>(byMember));
    }

    /// The site of a member; empty if it has none.
    public String of(ReplicaId member) {
        return byMember.getOrDefault(member, "");
    }
}
