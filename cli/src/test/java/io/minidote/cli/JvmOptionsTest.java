package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The options that `bin/minidote` chooses for a machine.
@Tag("slow")
class JvmOptionsTest {

    @TempDir private Path folder;

    /// The Java here only records its arguments.
    @Test
    void classCacheIsMadeAndUsedWithoutMachineCode() throws Exception {
        write("java/release", "JAVA_VERSION=25");
        write("java/bin/java", "#!/bin/sh\necho \"$@\" >>calls; echo x >lib/start-25.aot.new");
        new Shell(folder)
                .run(
                        """
                        cp -r "$DEPLOY"/{bin,lib} . && chmod +x java/bin/java
                        export MINIDOTE_JAVA_HOME=java MINIDOTE_JAVA_OPTS=-XX:ActiveProcessorCount=1
                        bin/minidote prepare-start && bin/minidote serve
                        """);
        assertThat(Files.readAllLines(folder.resolve("calls")))
                .hasSize(2)
                .allSatisfy(call ->
                        assertThat(call)
                                .contains(
                                        "-XX:AOTCache",
                                        "-XX:-AOTAdapterCaching",
                                        "-XX:-AOTStubCaching",
                                        "-XX:MaxNewSize=128m"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0::/                | cpu.max                      | max 100000          | 4096
                    0::/                | cpu.max                      | 250000 100000       | 192
                    0::/                | cpu.max                      | 50000 100000        | 128
                    0::/a.slice/b       | a.slice/cpu.max              | 400000 100000       | 256
                    0::/a.slice/b       | a.slice/b/memory.max         | 2147483648          | 256
                    0::/                | memory.max                   | max                 | 4096
                    3:cpu,cpuacct:/pod  | cpu,cpuacct/cpu.cfs_quota_us | 300000              | 192
                    3:cpu,cpuacct:/     | cpu,cpuacct/cpu.cfs_quota_us | -1                  | 4096
                    4:memory:/pod       | memory/memory.limit_in_bytes | 4294967296          | 512
                    4:memory:/          | memory/memory.limit_in_bytes | 9223372036854771712 | 4096
                    """)
    void youngGenerationFollowsTheContainerOnAHostWith64Processors(
            String group, String file, String limit, String mebibytes) throws Exception {
        write("proc/self/cgroup", group);
        write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000");
        write("sys/fs/cgroup/" + file, limit);
        var commands =
                ". \"$DEPLOY/lib/young-generation.sh\"; size_young_generation 64 .; echo $young";
        assertThat(new Shell(folder).run(commands)).isEqualTo(mebibytes);
    }

    private void write(String name, String text) throws IOException {
        var file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }
}
