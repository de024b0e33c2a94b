package io.minidote.membership;

import io.minidote.clock.ReplicaId;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.transaction.Transaction;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/// The sites of the members, as they have announced their `node.site`.
///
/// An announcement is an element `site NUMBER NAME` of the member's set in [Upgrade#BUCKET]. The
/// highest number counts. Earlier releases keep such elements, and ignore them.
///
/// @param byMember members without a site are absent
public record MemberSites(SortedMap<ReplicaId, String> byMember) {
    public static final MemberSites NONE = new MemberSites(new TreeMap<>());

    private static final Pattern ELEMENT = Pattern.compile("site ([0-9]{1,9}) (.*)");

    public MemberSites {
        byMember = Collections.unmodifiableSortedMap(new TreeMap<>(byMember));
    }

    static MemberSites read(
            Collection<ReplicaId> members, Function<ReplicaId, GrowOnlySet> announced) {
        var sites = new TreeMap<ReplicaId, String>();
        for (var member : members) {
            var latest = byNumber(announced.apply(member)).lastEntry();
            if (latest != null && !latest.getValue().isEmpty()) {
                sites.put(member, latest.getValue());
            }
        }
        return new MemberSites(sites);
    }

    private static NavigableMap<Integer, String> byNumber(GrowOnlySet announced) {
        var all = new TreeMap<Integer, String>();
        for (var element : announced.elements().list()) {
            var found = ELEMENT.matcher(element.text());
            if (found.matches()) {
                all.put(Integer.valueOf(found.group(1)), found.group(2));
            }
        }
        return all;
    }

    /// @param before the earlier announcements of the member
    /// @param site empty for none
    public static Transaction announcement(ReplicaId member, GrowOnlySet before, String site) {
        return Transaction.adding(
                Upgrade.key(member), "site " + byNumber(before).size() + " " + site);
    }

    /// The site of a member; empty if it has none.
    public String of(ReplicaId member) {
        return byMember.getOrDefault(member, "");
    }
}
