package io.minidote.node.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.MemberSites;
import io.minidote.runtime.SiteTraffic.Volume;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class SitesReportTest {

    /// The report of the first member. The last one has no source.
    private static SitesReport report(int perSite, String... names) {
        var members =
                IntStream.range(0, perSite * names.length)
                        .mapToObj(i -> new ReplicaId("n" + i, 1))
                        .toList();
        var sites = new TreeMap<ReplicaId, String>();
        var sources = new TreeMap<ReplicaId, ReplicaId>();
        for (var i = 0; i < members.size(); i++) {
            sites.put(members.get(i), names[i / perSite]);
            sources.put(members.get(i), members.get(i % perSite == 0 ? i : i % perSite));
        }
        sites.values().removeIf(String::isEmpty);
        List.of(members.getFirst(), members.getLast()).forEach(sources::remove);
        var traffic = new TreeMap<String, Volume>();
        sites.values().forEach(site -> traffic.put(site, new Volume(1, 2)));
        return new SitesReport(
                members.getFirst(), members, new MemberSites(sites), traffic, sources);
    }

    @Test
    void aSmallClusterNamesEachSource() {
        assertThat(report(2, "x", "y", "").facts().values())
                .containsExactly(
                        "without node.site: n4, n5; x: n0, n1; y: n2, n3",
                        "x (here): sent 1 B, received 2 B; y: sent 1 B, received 2 B",
                        "direct: n1, n2, n4; through n1: n3; none: n5");
    }

    @Test
    void aHundredMembersTakeShortLines() {
        var facts = report(20, "a", "b", "c", "d", "e").facts();
        assertThat(facts.values()).allMatch(line -> line.length() < 160);
        assertThat(facts.get("sources"))
                .endsWith("and 20 more; through 19 peers: 75 origins; none: n99");
    }

    @Test
    void aClusterWithoutSitesHasNoLines() {
        assertThat(report(3, "").facts()).isEmpty();
    }

    @Test
    void aClusterWithoutSitesNamesARelay() {
        assertThat(report(2, "", "", "").facts().values())
                .containsExactly("direct: n1, n2, n4; through n1: n3; none: n5");
    }

    @Test
    void namesOfSitesAreEscaped() {
        var name = "\"\033[2J";
        var report = report(2, name);
        assertThat(report.facts().values()).noneMatch(line -> line.contains("\033"));
        var json = JsonMapper.shared().readTree(ReportJson.write(report.values()));
        assertThat(json.at("/sites/0/name").asString()).isEqualTo(name);
    }
}
