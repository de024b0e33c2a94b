package io.minidote.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import java.io.IOException;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class VoterSitesTest {
    /// @param sites a letter for each node
    /// @param spread the numbers of voters at the sites, ascending
    @ParameterizedTest
    @CsvSource({
        "xxxyyyzzz, 122, false",
        "xxxyyyzzz, 122, true",
        "xxyz, 111, true",
        "xxxxxy, 14, true"
    })
    void votersAreSpreadOverTheSites(String sites, String spread, boolean namedLater)
            throws IOException {
        var names = "abcdefghi".substring(0, sites.length());
        var groups = new Groups(1).join(names);
        if (namedLater) {
            groups.settledVoters();
        }
        for (var i = 0; i < names.length(); i++) {
            groups.sites.put(
                    new ReplicaId(names.substring(i, i + 1), 1), sites.substring(i, i + 1));
        }
        var voters = groups.settledVoters();

        var counts = new TreeMap<Character, Integer>();
        voters.chars().forEach(name -> counts.merge(sites.charAt(name - 'a'), 1, Integer::sum));
        assertThat(
                        counts.values().stream()
                                .sorted()
                                .map(String::valueOf)
                                .collect(Collectors.joining()))
                .isEqualTo(spread);
        assertThat(groups.settledVoters()).isEqualTo(voters);
    }
}
