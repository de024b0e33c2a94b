package io.minidote.membership;

import io.minidote.clock.ReplicaId;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.transaction.Transaction;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/// A setting that members announce as data, so it also reaches members without a link to them.
///
/// An announcement is an element `WORD NUMBER VALUE` of the member's set in [Upgrade#BUCKET]. The
/// highest number counts.
public enum AnnouncedSetting {
    /// `node.site`.
    SITE("site"),
    /// `maxmemory-policy`.
    EVICTION_POLICY("evicts");

    private final String word;
    private final Pattern element;

    AnnouncedSetting(String word) {
        this.word = word;
        element = Pattern.compile(word + " ([0-9]{1,9}) (.*)");
    }

    /// The latest values. Members without one are absent.
    NavigableMap<ReplicaId, String> read(
            Collection<ReplicaId> members, Function<ReplicaId, GrowOnlySet> announced) {
        var values = new TreeMap<ReplicaId, String>();
        for (var member : members) {
            var latest = byNumber(announced.apply(member)).lastEntry();
            if (latest != null && !latest.getValue().isEmpty()) {
                values.put(member, latest.getValue());
            }
        }
        return values;
    }

    private NavigableMap<Integer, String> byNumber(GrowOnlySet announced) {
        var all = new TreeMap<Integer, String>();
        for (var each : announced.elements().list()) {
            var found = element.matcher(each.text());
            if (found.matches()) {
                all.put(Integer.valueOf(found.group(1)), found.group(2));
            }
        }
        return all;
    }

    /// @param before the earlier announcements of the member
    /// @param value empty for none
    public Transaction announcement(ReplicaId member, GrowOnlySet before, String value) {
        return Transaction.adding(
                Upgrade.key(member), word + " " + byNumber(before).size() + " " + value);
    }
}
