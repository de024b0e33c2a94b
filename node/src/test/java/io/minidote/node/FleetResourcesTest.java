package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.awaitServing;
import static io.minidote.node.Nodes.told;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.link.Certificates;
import io.minidote.programs.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The hubs a and b, and the edge x, with TLS.
@Tag("slow")
class FleetResourcesTest {

    @TempDir private Path folder;

    private final String hubs =
            "a@127.0.0.1:%d,b@127.0.0.1:%d".formatted(Ports.free(), Ports.free());

    private Configuration node(Certificates authority, String name, String role) throws Exception {
        var san = "san=uri:urn:minidote:node:" + name + (role.equals("edge") ? ":edge" : "");
        var files = authority.issue(name, "EC", List.of("-ext", san, "-validity", "50"));
        var settings = new TreeMap<String, String>();
        settings.put("limit.transaction", "1 MiB");
        settings.put("log.segment.bytes", "2 MiB");
        settings.put("test.faults", "true");
        settings.put("nodes", hubs);
        settings.put("node.name", name);
        settings.put("node.role", role);
        settings.put("edge.grants", "x write x:*");
        settings.put("peer.tls.certificate", files.certificate().toString());
        settings.put("peer.tls.key", files.key().toString());
        settings.put("peer.tls.ca", files.ca().toString());
        settings.put("data.dir", folder.resolve(name).toString());
        return Configuration.load(folder, Optional.empty(), Map.of(), settings);
    }

    private static boolean shows(Node hub) {
        return FleetResources.of(hub).diskSizes().containsKey("x");
    }

    @Test
    void onlyTheLastUplinkShowsAnEdge() throws Exception {
        var authority = Certificates.in(folder, "authority");
        try (var a = Node.open(node(authority, "a", "hub"));
                var b = Node.open(node(authority, "b", "hub"));
                var x = Node.open(node(authority, "x", "edge"))) {
            awaitServing(x);
            told(x, "cut", "b");
            await().atMost(LONG).until(() -> shows(a) && !shows(b));

            var fleet = FleetResources.of(a);
            var end = x.certificateEnds().get("peer.tls.certificate");
            assertThat(fleet.certificateEnds()).isEqualTo(Map.of("x", end.getEpochSecond()));
            assertThat(fleet.diskSizes()).containsEntry("x", DiskSpace.of(x).size().orElseThrow());
            assertThat(fleet.diskFree().get("x")).isPositive();

            told(x, "cut", "a");
            told(x, "heal", "b");
            await().atMost(LONG).until(() -> shows(b) && !shows(a));
        }
    }
}
