package io.minidote.runtime;

import io.minidote.link.LinkStatus;
import io.minidote.membership.MemberSites;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Counters of the bytes that this node has exchanged with each site. Bytes stay with their site
/// when a member moves or is forgotten.
public final class SiteTraffic {

    /// Bytes after compression, without the additions of TLS and TCP.
    public record Volume(long sent, long received) {
        public static final Volume NONE = new Volume(0, 0);

        private Volume plus(Volume more) {
            return new Volume(sent + more.sent, received + more.received);
        }

        /// The link counts from zero if it has dropped a peer and met it again.
        private Volume since(Volume before) {
            return sent < before.sent || received < before.received
                    ? this
                    : new Volume(sent - before.sent, received - before.received);
        }
    }

    /// The link's counters that the totals include, by the name of the peer.
    private final Map<String, Volume> counted = new HashMap<>();

    private final SortedMap<String, Volume> totals = new TreeMap<>();

    /// Adds the bytes since the last call. Those of a joining node are added once its site is
    /// known.
    synchronized void note(MemberSites sites, Map<String, LinkStatus.Peer> links) {
        counted.keySet().retainAll(links.keySet());
        sites.byMember()
                .forEach((member, site) -> {
                    var link = links.get(member.name());
                    if (link != null) {
                        var now =
                                new Volume(
                                        link.line().wireBytes(), link.line().receivedWireBytes());
                        var before = counted.put(member.name(), now);
                        totals.merge(site, before == null ? now : now.since(before), Volume::plus);
                    }
                });
    }

    /// The bytes since the start, by site.
    public synchronized SortedMap<String, Volume> totals() {
        return new TreeMap<>(totals);
    }
}
