package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.eviction.EvictionPolicy;
import io.minidote.replica.PeerEvictions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PolicyWarningTest {

    @Test
    void aDifferenceIsLoggedOnceWheneverItBegins() {
        var lines = new ArrayList<String>();
        var warning = new PolicyWarning(lines::add);
        var differs = Map.of("c", "allkeys-lru");
        var keys = 0;
        for (var others : List.of(differs, differs, Map.<String, String>of(), differs)) {
            warning.inspected(
                    new PeerEvictions(keys++, EvictionPolicy.NOEVICTION, new TreeMap<>(others)));
        }
        assertThat(lines).hasSize(2).allMatch(line -> line.contains("allkeys-lru at c"));
    }
}
