package io.minidote.migration.importing;

import static io.minidote.migration.load.ScriptedServer.BUSY;
import static io.minidote.migration.load.ScriptedServer.NO_HEAP;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.ingest.ImportBatch;
import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.ScriptedServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PipelineTest {

    private static final String APPLIED = "*0";
    private static final String MISPLACED = "-" + ImportBatch.MOVED_ON + " elsewhere";

    private static Pipeline pipeline(ScriptedServer node) {
        return new Pipeline(
                new TargetNode(node.connection, null),
                new Router.Limits(Capacity.USUAL, 16, null),
                Sources.NONE,
                node.progress);
    }

    @Test
    void transactionsAreRepeatedInOrderAfterAnOverload() throws IOException {
        try (var node = new ScriptedServer(APPLIED, NO_HEAP, MISPLACED, BUSY, APPLIED, APPLIED)) {
            var pipeline = pipeline(node);
            List.of(701, 702, 703).forEach(pipeline::send);
            pipeline.drain();
            assertThat(node.received("70."))
                    .containsExactly("701", "702", "703", "702", "702", "703");
            assertThat(node.notes.toString()).containsOnlyOnce("waiting for the node");
        }
    }

    @Test
    void aFlushContinuesAtItsCursorAfterAnOverload() throws IOException {
        try (var node = new ScriptedServer(":701", BUSY, ":0")) {
            pipeline(node).clear(0, 1, null);
            assertThat(node.received("70.")).containsExactly("701", "701");
        }
    }
}
