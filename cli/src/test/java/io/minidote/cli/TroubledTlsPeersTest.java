package io.minidote.cli;

import io.minidote.local.ClusterCertificate;
import io.minidote.programs.OnlyLong;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/// The same with TLS between the nodes: a node may freeze in the middle of a handshake.
@ExtendWith(OptimisingCompiler.class)
@Tag("slow")
@OnlyLong
class TroubledTlsPeersTest extends TroubledPeers {

    @Override
    List<String> settings(Path folder) throws Exception {
        return ClusterCertificate.make(folder.resolve("certificates")).arguments();
    }
}
