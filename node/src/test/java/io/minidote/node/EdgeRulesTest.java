package io.minidote.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.membership.Membership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The settings that can't work at an edge.
class EdgeRulesTest {

    @TempDir private Path folder;

    private Configuration load(Map<String, String> flags) throws IOException {
        return Configuration.load(folder, Optional.empty(), Map.of(), flags);
    }

    private Configuration edge(Map<String, String> more) throws IOException {
        var flags =
                new TreeMap<>(Map.of("node.role", "edge", "node.name", "x", "join", "hub:7800"));
        flags.putAll(more);
        return load(flags);
    }

    @ParameterizedTest
    @CsvSource({
        "log.sync, os, use everysec or always",
        "maxmemory-policy, allkeys-lru, an edge evicts nothing",
        "shard.name, one, without shards",
        "reset-users, true, start a hub with this flag",
        "found, true, only hubs create a cluster",
        "join-expect, 3, only hubs create a cluster",
        "write.sites, 2, counts only its own site",
        "write.copies, 2, 'node.site, which is not set'"
    })
    void refusalNamesTheSettingAndTheReason(String key, String value, String why) {
        assertThatThrownBy(() -> edge(Map.of(key, value)))
                .isInstanceOf(WrongConfiguration.class)
                .hasMessageContainingAll(key + " is " + value, "node.role is edge", why);
    }

    @Test
    void edgeWithASiteMayRequireCopies() throws IOException {
        assertThat(edge(Map.of("write.copies", "2", "node.site", "Kiel")).role())
                .isEqualTo(Role.edge("kiel"));
    }

    @Test
    void edgeNeedsTheAddressOfAHub() {
        assertThatThrownBy(() -> load(Map.of("node.role", "edge")))
                .hasMessageContaining("an edge creates no cluster");
    }

    @Test
    void clusterWithEdgesBecomesNoShard() throws IOException {
        var hub = new ReplicaId("a", 1);
        var edge = new ReplicaId("x", 2);
        var members =
                Membership.NONE.founded(1, hub).joined(edge, hub).withRole(edge, Role.edge(""));
        var shard = load(Map.of("shard.name", "one", "shard.map", "one@127.0.0.1:6379"));

        assertThat(EdgeRules.refusal(shard, hub, members).orElseThrow())
                .contains("can't become a shard");
        assertThat(EdgeRules.refusal(load(Map.of()), hub, members)).isEmpty();
    }
}
