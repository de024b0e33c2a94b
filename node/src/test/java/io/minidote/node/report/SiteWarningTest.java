package io.minidote.node.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.MemberSites;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SiteWarningTest {
    /// @param sites a letter for each voter, or a dash for one without a site
    private static String warning(String sites) {
        var all = new TreeMap<ReplicaId, String>();
        for (var i = 0; i < sites.length(); i++) {
            all.put(new ReplicaId("n" + i, 1), sites.substring(i, i + 1));
        }
        var voters = List.copyOf(all.keySet());
        all.values().removeIf("-"::equals);
        return StrongReport.siteWarning(voters, voters, new MemberSites(all)).orElse("");
    }

    @Test
    void aSiteWithHalfOfTheVotersIsNamed() {
        assertThat(warning("xxxyz")).contains("site x would stop", "3 of 5 voters");
        assertThat(warning("xy")).contains("site x or y would stop", "1 of 2 voters");
    }

    @Test
    void spreadVotersAndASingleSiteGetNoWarning() {
        assertThat(List.of("xxyyz", "xyz", "xxx", "---"))
                .allSatisfy(sites -> assertThat(warning(sites)).isEmpty());
    }
}
