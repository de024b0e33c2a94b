package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Child;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
                .satisfiesExactly(
                        call -> assertThat(call).contains("-XX:AOTMode=record", "rehearse"),
                        call -> assertThat(call).contains("-XX:AOTMode=create", "-XX:AOTCache="),
                        call -> assertThat(call).endsWith("-Xinternalversion"),
                        call -> assertThat(call).contains("-XX:AOTCache=", "serve"))
                .allSatisfy(call ->
                        assertThat(call)
                                .contains(
                                        "-XX:-AOTAdapterCaching",
                                        "-XX:-AOTStubCaching",
                                        "-XX:MaxNewSize=128m"));
    }

    @Test
    void failedPreparationLeavesOnlyItsLog() throws Exception {
        var failing = "echo 'touch lib/start-25.aot.new lib/start-25.aot.config; exit 1'";
        var commands = " >>java/bin/java; ! bin/minidote prepare-start >said 2>&1 && ls lib/start*";
        assertThat(arguments("25", failing + commands)).isEqualTo("lib/start-25.aot.log");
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
        write("proc/meminfo", "MemTotal:  268435456 kB");
        write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000");
        write("sys/fs/cgroup/" + file, limit);
        var commands = ". \"$DEPLOY/lib/machine.sh\"; measure_machine 64 .; size_heap; echo $young";
        assertThat(new Shell(folder).run(commands)).isEqualTo(mebibytes);
    }

    /// The arguments that a Java of this version gets.
    private String arguments(String version, String commands) throws Exception {
        return launch(0, version, commands);
    }

    private String launch(int exitCode, String version, String commands) throws Exception {
        write("java/release", "JAVA_VERSION=\"%s\"".formatted(version));
        write("java/bin/java", "#!/bin/sh\necho \"$@\"");
        return new Shell(folder)
                .run(
                        exitCode,
                        "cp -r \"$DEPLOY\"/{bin,lib,conf} .; chmod +x java/bin/java; export MINIDOTE_JAVA_HOME=java; "
                                + commands);
    }

    @Test
    void namedJavaOfAnUntestedVersionGetsNoTuning() throws Exception {
        assertThat(arguments("25.0.3", "bin/minidote serve")).contains("-XX:G1", "-XX:+Unlock");
        assertThat(arguments("27-ea", "bin/minidote serve"))
                .contains("-XX:+UseG1GC", "-XX:NewSize=")
                .doesNotContain("-XX:G1", "-XX:+Unlock", "AOT", "Compiler", "Inline");
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:MaxRAM=4g, -Xms2048m -Xmx2048m",
        "-Xmx700m, -Xms700m",
        "-XX:MaxHeapSize=1g, -Xms1g"
    })
    void nodeOnJava26GetsAHeapOfFixedSize(String options, String sizes) throws Exception {
        assertThat(arguments("26", "MINIDOTE_JAVA_OPTS='%s' bin/minidote serve".formatted(options)))
                .contains(" -Dminidote.fixed-heap=true %s ".formatted(sizes))
                .doesNotContain("elastic-heap", "InitialHeapSize");
    }

    @Test
    void startCacheOfAnotherPlatformIsNotUsed() throws Exception {
        var serve =
                "echo x >lib/start-25-Linux-x86_64.aot; printf 'OS_NAME=\"%s\"\\nOS_ARCH=\"%s\"' >>java/release; bin/minidote serve";
        assertThat(arguments("25", serve.formatted("Linux", "x86_64"))).contains("-XX:AOTCache=");
        assertThat(arguments("25", serve.formatted("Linux", "aarch64"))).doesNotContain("AOTCache");
        assertThat(arguments("25", serve.formatted("Darwin", "x86_64"))).doesNotContain("AOTCache");
    }

    @ParameterizedTest
    @CsvSource({
        "always [madvise] never, 2097152, true",
        "always [madvise] never, 536870912, false",
        "always madvise [never], 2097152, false"
    })
    void onlySmallHugePagesAreUsed(String modes, String bytes, String areUsed) throws Exception {
        write("sys/kernel/mm/transparent_hugepage/enabled", modes);
        write("sys/kernel/mm/transparent_hugepage/hpage_pmd_size", bytes);
        var commands = ". \"$DEPLOY/lib/machine.sh\"; has_huge_pages . && echo true || echo false";
        assertThat(new Shell(folder).run(commands)).isEqualTo(areUsed);
    }

    @Test
    void startCacheAndToolsKeepCompressedReferencesOnALargeMachine() throws Exception {
        var large = "MINIDOTE_JAVA_OPTS=-XX:MaxRAM=128g bin/minidote ";
        assertThat(arguments("25", large + "status")).contains("-XX:MaxRAMPercentage=23 ");
        var recording = "echo 'echo \"$@\" >>lib/start-25.aot.new' >>java/bin/java; ";
        assertThat(arguments("25", recording + large + "prepare-start; cat lib/start-25.aot"))
                .contains("-XX:MaxRAMPercentage=23 ");
    }

    /// A rehearsal with the first compiler alone would mark all code as finished.
    @Test
    void profilesAreRecordedAndUsedOnlyForTheOptimisingCompilerOfANode() throws Exception {
        var recording = "echo 'echo \"$@\" >>lib/start-25.aot.new' >>java/bin/java; ";
        var prepare = " bin/minidote prepare-start; cat lib/start-25.aot";
        var optimising = "MINIDOTE_JAVA_OPTS=";
        var unoptimised = "MINIDOTE_JAVA_OPTS=-XX:TieredStopAtLevel=1";
        assertThat(arguments("25", recording + optimising + prepare))
                .contains("-XX:TieredStopAtLevel=3", "rehearse --load")
                .doesNotContain("Training");
        assertThat(arguments("25", recording + unoptimised + prepare))
                .contains("-XX:-AOTRecordTraining")
                .doesNotContain("--load");
        assertThat(arguments("25", optimising + " bin/minidote serve"))
                .doesNotContain("Training", "TieredStopAtLevel");
        assertThat(arguments("25", optimising + " bin/minidote status"))
                .contains("-XX:-AOTReplayTraining");
    }

    /// After a move of such a package, warm nodes would silently be slower.
    @Test
    void packagesWithoutProfilesExist() throws Exception {
        var recording = "echo 'echo \"$@\" >>lib/start-25.aot.new' >>java/bin/java; ";
        var prepare = "MINIDOTE_JAVA_OPTS= bin/minidote prepare-start; cat lib/start-25.aot";
        var packages =
                Pattern.compile("exclude,([\\w.]+)\\.\\*::")
                        .matcher(arguments("25", recording + prepare))
                        .results()
                        .map(each -> each.group(1).replace('.', '/'));
        assertThat(packages)
                .contains("io/minidote/crdt", "io/minidote/doors/redis/data")
                .allSatisfy(name -> assertThat(ClassLoader.getSystemResource(name)).isNotNull());
    }

    @Test
    void optionsFileMayComeFromAnotherSystem() throws Exception {
        write(
                "own",
                "\uFEFF-Da \r\n[26, 27 node]\r\n  -Db # why\r\n[27 tool]\r\n-Dc\r\n[25]\r\n-Dd\r");
        assertThat(
                        arguments(
                                "27",
                                "cp own conf/jvm.options; MINIDOTE_JAVA_OPTS=-De bin/minidote serve"))
                .contains(" -Da -Db -De ");
    }

    @ParameterizedTest
    @CsvSource({"[nodes], 'nodes'' is no condition'", "Xmx1g, expected an option"})
    void wrongLineIsNamed(String line, String message) throws Exception {
        write("own", "\n" + line);
        assertThat(launch(2, "25", "cp own conf/jvm.options; bin/minidote serve 2>&1"))
                .contains("jvm.options:2:", message);
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:MaxRAM=512m, 53, true",
        "-XX:MaxRAM=4G, 77, true",
        "-XX:MaxRAM=37g, 79, true",
        "-XX:MaxRAM=40g, 73, true",
        "-XX:MaxRAM=48g, 80, true",
        "-XX:MaxRAM=4g -Xmx1g, 50, false",
        "-XX:MaxRAM=4g -XX:+UseZGC, 50, false"
    })
    void heapFollowsTheMemoryUnlessTheOperatorChooses(
            String options, int percent, boolean isElastic) throws Exception {
        var arguments =
                arguments("25", "MINIDOTE_JAVA_OPTS='%s' bin/minidote serve".formatted(options));
        assertThat(arguments).contains("-XX:MaxRAMPercentage=" + percent);
        assertThat(arguments.contains("elastic-heap")).isEqualTo(isElastic);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void appendedOptionAppliesWithAMarkAndEitherLineEnd(boolean hasMark) throws Exception {
        var serve = "MINIDOTE_JAVA_OPTS=-XX:MaxRAM=512m bin/minidote serve";
        var expected =
                arguments("25", serve).replace("-XX:+UnlockDiag", "-Down=* x -XX:+UnlockDiag");
        var text =
                (hasMark ? "\uFEFF" : "")
                        + Files.readString(folder.resolve("conf/jvm.options"))
                        + " \n# Größe\n\t -Down=* x \t";
        for (var end : List.of("\n", "\r\n")) {
            Files.writeString(folder.resolve("own"), text.replace("\n", end));
            assertThat(arguments("25", "cp own conf/jvm.options; " + serve)).isEqualTo(expected);
        }
    }

    @Test
    void folderInPlaceOfTheFileIsNamed() throws Exception {
        assertThat(
                        launch(
                                2,
                                "25",
                                "rm conf/jvm.options; mkdir conf/jvm.options; bin/minidote serve"))
                .contains("jvm.options is no file");
    }

    @ParameterizedTest
    @CsvSource({
        "-Da=b -Xmx1g, UTF-8, one option in a line",
        "-Xmx1g, UTF-16, save the file as UTF-8",
        "-Xmx1g, UTF-16LE, save the file as UTF-8",
        "'# mine|-Xmx1g', UTF-8, LF or CRLF"
    })
    void fileThatWouldBeMisreadIsRefused(String text, Charset charset, String message)
            throws Exception {
        Files.writeString(folder.resolve("own"), text.replace('|', '\r'), charset);
        assertThat(launch(2, "25", "cp own conf/local.options; bin/minidote serve 2>&1"))
                .contains("local.options", message);
    }

    @Test
    void variableWithACarriageReturnOverridesTheFile() throws Exception {
        assertThat(
                        arguments(
                                "25",
                                "echo -XX:ActiveProcessorCount=32 >>conf/jvm.options; MINIDOTE_JAVA_OPTS=$'-XX:ActiveProcessorCount=1 -XX:MaxRAM=8g\\r' bin/minidote serve"))
                .contains("-XX:MaxNewSize=128m ", "-XX:MaxRAM=8g -cp");
    }

    /// The JVM applies its percentage to `memory.max`, or to the machine's 16 GiB.
    @ParameterizedTest
    @CsvSource({
        "max, max, max, 16384, 50",
        "1073741824, max, max, 1024, 3.1250",
        "1073741824, 2147483648, 4294967296, 1024, 12.5000",
        "max, 2147483648, 4294967296, 2048, 25.0000",
        "max, 2147483648, 1073741824, 1024, 50"
    })
    void lowestLimitOfNestedGroupsSizesTheHeap(
            String outerHigh, String high, String max, int mebibytes, String percent)
            throws Exception {
        write("proc/self/cgroup", "0::/a.slice/b/c");
        write("proc/meminfo", "MemTotal:  16777216 kB");
        write("sys/fs/cgroup/a.slice/memory.high", outerHigh);
        write("sys/fs/cgroup/a.slice/b/memory.max", max);
        write("sys/fs/cgroup/a.slice/b/c/memory.high", high);
        var commands =
                ". \"$DEPLOY/lib/machine.sh\"; measure_machine 2 .; limit_heap 50; echo $((memory >> 20)) $heap_option";
        assertThat(new Shell(folder).run(commands))
                .isEqualTo(mebibytes + " -XX:MaxRAMPercentage=" + percent);
    }

    /// systemd gives up after exit code 2.
    @ParameterizedTest
    @CsvSource({
        "echo -XX:+Misspelt >conf/local.options;, Misspelt",
        "MINIDOTE_JAVA_OPTS=-Xss4mb, -Xss4mb",
        "JDK_JAVA_OPTIONS=--misspelt, Unrecognized option",
        "JAVA_TOOL_OPTIONS=-XX:MaxGCPauseMillis=soon, Improperly specified"
    })
    void refusedOptionOfANodeIsAWrongConfiguration(String choice, String reason) throws Exception {
        var commands =
                "cp -r \"$DEPLOY\"/{bin,lib,conf} .; export MINIDOTE_JAVA_HOME='%s'; %s bin/minidote serve 2>&1"
                        .formatted(System.getProperty("java.home"), choice);
        assertThat(new Shell(folder).run(2, commands))
                .contains(reason, "Java refuses an option", "conf/local.options");
    }

    @Test
    void nodeWithoutOwnOptionsStartsJavaOnce() throws Exception {
        var commands =
                "echo 'echo call >>calls' >>java/bin/java; unset {MINIDOTE_JAVA_OPTS,JDK_JAVA_OPTIONS,JAVA_TOOL_OPTIONS}; bin/minidote serve";
        arguments("25", commands);
        assertThat(Files.readAllLines(folder.resolve("calls"))).hasSize(1);
    }

    @Test
    void importPrintsNothingOfTheJvm() throws Exception {
        assertThat(
                        Child.minidote("import", "--help")
                                .with(Map.of("MINIDOTE_JAVA_OPTS", ""))
                                .expect(0))
                .startsWith("Usage:");
    }

    private void write(String name, String text) throws IOException {
        var file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "serve, 2, 1g, true",
        "serve, 16, 1g, false",
        "serve, 2, 512m, false",
        "serve, 2, 1g -XX:TieredStopAtLevel=1, false",
        "status, 2, 1g, false"
    })
    void nodeWithFewProcessorsGetsMoreCompilers(
            String command, int processors, String memory, boolean getsMore) throws Exception {
        var launch =
                "MINIDOTE_JAVA_OPTS='-XX:ActiveProcessorCount=%d -XX:MaxRAM=%s' bin/minidote %s"
                        .formatted(processors, memory, command);
        assertThat(arguments("25", launch).contains("-XX:CICompilerCount=")).isEqualTo(getsMore);
    }
}
