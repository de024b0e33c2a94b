package io.minidote.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class NodeProcessTest {

    /// Otherwise `minidote bench` would measure other nodes than `minidote serve` starts.
    @Test
    void nodesGetTheLaunchersOptionsForCompilerAndCollector() throws IOException {
        var launcher =
                Files.readString(Path.of("..", "deploy", "bin", "minidote"))
                        + Files.readString(Path.of("..", "deploy", "lib", "machine.sh"))
                        + Files.readString(Path.of("..", "deploy", "conf", "jvm.options"));
        var withheld =
                Pattern.compile("-XX:\\w+=")
                        .matcher(launcher)
                        .results()
                        .map(MatchResult::group)
                        .filter(option -> !NodeProcess.isHandedOn(option));
        assertThat(withheld)
                .containsOnly(
                        "-XX:MaxRAMPercentage=",
                        "-XX:OnOutOfMemoryError=",
                        "-XX:ActiveProcessorCount=",
                        "-XX:MaxRAM=",
                        "-XX:MaxHeapSize=",
                        "-XX:TieredStopAtLevel=",
                        "-XX:MaxDirectMemorySize=",
                        "-XX:CompileCommand=",
                        "-XX:AOTConfiguration=",
                        "-XX:AOTMode=");
        assertThat(NodeProcess.isHandedOn("-XX:-AOTReplayTraining")).isFalse();
    }
}
