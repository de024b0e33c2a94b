package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Capability;
import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Appends and toggles of two replicas in random rounds, between which some updates become stable.
class JsonEditsTest {

    private static final int SEEDS = 100;

    @Test
    void theAppendsOfEachReplicaStayTogether() {
        for (var seed = 1; seed <= SEEDS; seed++) {
            assertThat(keepsAppendsTogether(seed, Capability.NEWEST_LEVEL))
                    .as("seed %d", seed)
                    .isTrue();
        }
    }

    @Test
    void theNewestToggleWins() {
        for (var seed = 1; seed <= SEEDS; seed++) {
            assertThat(showsNewestToggle(seed, Capability.NEWEST_LEVEL))
                    .as("seed %d", seed)
                    .isTrue();
        }
    }

    @Test
    void levelSevenKeepsItsResults() {
        var sites = sites("{'s':'','b':false}", 7);
        sites.a.run("append ['s'] 'c'; append ['s'] 'a'; toggle ['b']; toggle ['b']");
        sites.b.run("append ['s'] 'D'; append ['s'] 'O'; toggle ['b']");
        sites.settle();
        assertThat(sites.a.text()).isEqualTo("{\"s\":\"cDaO\",\"b\":false}");
        assertThat(keepsAppendsTogether(1, 7)).isFalse();
        assertThat(showsNewestToggle(1, 7)).isFalse();
    }

    private static JsonSites sites(String start, int level) {
        var sites = new JsonSites();
        sites.level = level;
        sites.a.run("assign [] " + start);
        sites.settle();
        return sites;
    }

    private static void heal(JsonSites sites, Random random) {
        var merged = sites.a.state.merge(sites.a.clock, sites.b.state, sites.b.clock);
        sites.exchange();
        assertThat(merged.value())
                .isEqualTo(sites.a.state.value())
                .isEqualTo(sites.b.state.value());
        if (random.nextBoolean()) {
            (random.nextBoolean() ? sites.a : sites.b).stabilize();
        }
    }

    private static boolean keepsAppendsTogether(int seed, int level) {
        var random = new Random(seed);
        var sites = sites("['']", level);
        var text = "";
        for (var round = 0; round < 10; round++) {
            var atA = new StringBuilder();
            var atB = new StringBuilder();
            for (var left = random.nextInt(12); left > 0; left--) {
                var isA = random.nextBoolean();
                var letter = (char) ((isA ? 'a' : 'A') + left);
                (isA ? sites.a : sites.b).run("append [0] '" + letter + "'");
                (isA ? atA : atB).append(letter);
            }
            heal(sites, random);
            var shown = sites.a.text().replaceAll("[\\[\\]\"]", "");
            if (!shown.equals(text + atA + atB) && !shown.equals(text + atB + atA)) {
                return false;
            }
            text = shown;
        }
        return true;
    }

    private static boolean showsNewestToggle(int seed, int level) {
        var random = new Random(seed);
        var sites = sites("[false]", level);
        for (var round = 0; round < 30; round++) {
            var told = new ArrayList<String>();
            for (var left = 1 + random.nextInt(6); left > 0; left--) {
                var site = random.nextBoolean() ? sites.a : sites.b;
                site.run("toggle [0]");
                told.add(site.text());
            }
            heal(sites, random);
            if (!sites.a.text().equals(told.getLast())) {
                return false;
            }
        }
        return true;
    }
}
