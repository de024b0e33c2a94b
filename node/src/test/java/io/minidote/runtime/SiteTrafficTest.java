package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.link.LineStatus;
import io.minidote.link.LinkStatus;
import io.minidote.membership.MemberSites;
import io.minidote.runtime.SiteTraffic.Volume;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SiteTrafficTest {
    private final SiteTraffic traffic = new SiteTraffic();

    /// Each link has received twice the bytes that it has sent.
    private void note(Map<String, String> sites, Map<String, Integer> sent) {
        var members = new TreeMap<ReplicaId, String>();
        sites.forEach((name, site) -> members.put(new ReplicaId(name, 1), site));
        var links = new TreeMap<String, LinkStatus.Peer>();
        sent.forEach((name, bytes) -> {
            var line = new LineStatus(Optional.empty(), true, 999, bytes, 2L * bytes, 0, 0, 0, 0);
            links.put(
                    name, new LinkStatus.Peer(true, 0, 0, 0, 0, 999, 999, line, Optional.empty()));
        });
        traffic.note(new MemberSites(members), links);
    }

    @Test
    void bytesStayWithTheirSiteWhenMembersMoveOrAreForgotten() {
        note(Map.of("a", "x", "b", "x"), Map.of("a", 10, "b", 20));
        note(Map.of("a", "y"), Map.of("a", 15));
        assertThat(traffic.totals())
                .isEqualTo(Map.of("x", new Volume(30, 60), "y", new Volume(5, 10)));
    }

    @Test
    void bytesOfAJoiningNodeCountOnceItsSiteIsKnown() {
        note(Map.of(), Map.of("a", 10));
        assertThat(traffic.totals()).isEmpty();
        note(Map.of("a", "x"), Map.of("a", 11));
        assertThat(traffic.totals()).containsEntry("x", new Volume(11, 22));
    }

    @Test
    void aLinkThatCountsFromZeroAgainAddsToTheTotal() {
        note(Map.of("a", "x"), Map.of("a", 10));
        note(Map.of("a", "x"), Map.of("a", 3));
        note(Map.of(), Map.of());
        note(Map.of("a", "x"), Map.of("a", 7));
        assertThat(traffic.totals()).containsEntry("x", new Volume(20, 40));
    }
}
