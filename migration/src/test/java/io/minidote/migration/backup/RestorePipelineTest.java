package io.minidote.migration.backup;

import static io.minidote.migration.load.ScriptedServer.BUSY;
import static io.minidote.migration.load.ScriptedServer.NO_HEAP;
import static io.minidote.replica.RefusalCode.NORIGHTS;
import static io.minidote.replica.RefusalCode.TOOLARGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.ScriptedServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestorePipelineTest {

    @Test
    void aCodeCountsWithAnyWords() {
        assertThat(TOOLARGE.marks("other words (TOOLARGE)")).isTrue();
        assertThat(NORIGHTS.marks("other words (NORIGHTS)")).isTrue();
        assertThat(TOOLARGE.marks("other words (NORIGHTS)")).isFalse();
        assertThat(TOOLARGE.marks("the key (TOOLARGE) is damaged")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {NO_HEAP, BUSY})
    void portionsKeepTheirOrderAfterAnOverload(String refusal) throws IOException {
        try (var node =
                new ScriptedServer(refusal, "+OK", refusal, "+OK", "+OK", refusal, "+OK", "+OK")) {
            var name = new BackupFile.Name("0", "list");
            var pipeline = new RestorePipeline(node.connection, Capacity.USUAL, node.progress);
            sendPortions(pipeline, name);
            assertThat(pipeline.beginRepetition().examples())
                    .singleElement()
                    .asString()
                    .startsWith(name.toString());
            sendPortions(pipeline, name);

            assertThat(pipeline.hasFailed(name)).isFalse();
            assertThat(String.join("", node.received("[a-c]"))).isEqualTo("aabc" + "abbc");
            assertThat(node.notes.toString()).contains("waiting for the node");
        }
    }

    @Test
    void anOverloadedNodeGetsNoFurtherKeys() throws IOException {
        try (var node = new ScriptedServer(BUSY, "+OK", "+OK")) {
            var pipeline = new RestorePipeline(node.connection, Capacity.USUAL, node.progress);
            pipeline.send(new BackupFile.Name("0", "a"), List.of("a", "x".repeat(5 << 20)), true);
            pipeline.send(new BackupFile.Name("0", "b"), List.of("b"), true);
            pipeline.finish();
            assertThat(node.received("[ab]")).containsExactly("a", "a", "b");
        }
    }

    private static void sendPortions(RestorePipeline pipeline, BackupFile.Name name)
            throws IOException {
        pipeline.send(name, List.of("a"), true);
        pipeline.finish();
        pipeline.send(name, List.of("b"), false);
        pipeline.send(name, List.of("c"), false);
        pipeline.finish();
    }
}
