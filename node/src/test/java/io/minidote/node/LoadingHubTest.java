package io.minidote.node;

import static io.minidote.link.LinkContract.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.link.PeerAddress;
import io.minidote.programs.Ports;
import io.minidote.replica.ReplicaAccess.Serving;
import io.minidote.scope.FirstGrants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LoadingHubTest {

    private final List<PeerAddress> hubs =
            List.of(
                    new PeerAddress("a", "127.0.0.1", Ports.free()),
                    new PeerAddress("b", "127.0.0.1", Ports.free()));

    @TempDir private Path folder;

    @Test
    void anEdgeNamesTheObstacleAtEachHubAndJoinsWhenOneServes() throws Exception {
        try (var _ = open("a", "hub");
                var edge = open("shop", "edge")) {
            within(() ->
                    assertThat(edge.started().serving().toString())
                            .contains("a takes no edge now, because it is loading")
                            .contains(
                                    "this edge cannot connect to b at " + hubs.getLast().place()));

            try (var _ = open("b", "hub")) {
                within(() -> assertThat(edge.started().serving()).isEqualTo(new Serving.Yes()));
            }
        }
    }

    private Node open(String name, String role) throws IOException {
        return Node.open(
                Configuration.defaults()
                        .with(Setting.NODES, hubs)
                        .with(Setting.NODE_NAME, name)
                        .with(Setting.NODE_ROLE, role)
                        .with(Setting.EDGE_GRANTS, FirstGrants.OPEN)
                        .with(Setting.DATA_DIR, folder.resolve(name)));
    }
}
