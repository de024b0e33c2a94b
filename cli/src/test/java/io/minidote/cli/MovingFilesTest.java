package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files and addresses as people have them, for the commands that read and write data.
@Tag("slow")
class MovingFilesTest extends ImportFixture {

    private Said at(Object... words) {
        return Said.by(
                Stream.concat(Stream.of(words), Stream.of("--at", node.port()))
                        .map(String::valueOf)
                        .toArray(String[]::new));
    }

    private Path gzip(Path file) throws IOException {
        var packed = Path.of(file + ".gz");
        try (var out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            Files.copy(file, out);
        }
        return packed;
    }

    private Process shell(String command) throws IOException {
        var builder =
                new ProcessBuilder("sh", "-c", command)
                        .directory(folder.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        var process = builder.start();
        closing(process::destroyForcibly);
        return process;
    }

    @Test
    void aSnapshotWithItsEndMarkIsLoadedFromGzipAndFromAPipe() throws Exception {
        Program.REDIS_CLI.require();
        var source = source(Program.REDIS_SERVER);
        fill(source, Program.REDIS_SERVER);
        assertThat(
                        shell(
                                        "mkfifo pipe; redis-cli -p %d --rdb - | cat > dump.rdb"
                                                .formatted(source.port()))
                                .waitFor())
                .isZero();
        var dump = folder.resolve("dump.rdb");
        var packed = gzip(dump);
        shell("exec cat dump.rdb.gz > pipe");
        for (var file : List.of(folder.resolve("pipe"), dump, packed)) {
            succeeds(node.imports("--flush", file));
            assertThat(node.contents()).isEqualTo(source.contents());
        }
        Files.write(packed, Arrays.copyOf(Files.readAllBytes(packed), 500));
        fails(node.imports("--flush", packed), ExitCode.DATA_REFUSED, "cut off");
        Files.write(packed, HexFormat.of().parseHex("28b52ffd0000"));
        fails(node.imports("--flush", packed), ExitCode.DATA_REFUSED, "zstd -dc");
    }

    @Test
    void anAppendOnlyFileLosesOnlyItsIncompleteEnd() throws IOException {
        var complete = Files.size(commands("SET a 1"));
        var file = commands("SET a 1", "MULTI", "INCR a", "SET b 12345", "EXEC");
        var whole = Files.readAllBytes(file);
        for (var length = (int) complete + 1; length < whole.length; length += 7) {
            Files.write(file, Arrays.copyOf(whole, length));
            var said = node.imports("--flush", length % 2 == 0 ? file : gzip(file));
            succeeds(said);
            assertThat(said.err()).contains("warning", "from byte " + complete);
            assertThat(node.run("KEYS *").texts()).containsExactly("a");
            assertThat(node.run("GET a").text()).isEqualTo("1");
        }
        Files.write(folder.resolve("next.aof"), whole);
        Files.writeString(
                folder.resolve("a.manifest"),
                "file commands.aof seq 1 type i\nfile next.aof seq 2 type i\n");
        fails(node.imports("--flush", folder), ExitCode.DATA_REFUSED, "commands.aof", "cut off");
    }

    @Test
    void aZipmapIsAHash() throws IOException {
        var value = "76".repeat(300);
        // Database 0 with the key `h`: `a` has two unused bytes, and `b` a long value.
        var zipmap = "02" + "0161" + "010231" + "0000" + "0162" + "fe2c01000000" + value + "ff";
        var rest =
                "fe00" + "090168" + "%04x".formatted(0x4000 + zipmap.length() / 2) + zipmap + "ff";
        var file = Files.writeString(folder.resolve("old.rdb"), "REDIS0003");
        Files.write(file, HexFormat.of().parseHex(rest), StandardOpenOption.APPEND);
        succeeds(node.imports(file));
        assertThat(node.run("HMGET h a b").texts()).containsExactly("1", "v".repeat(300));
    }

    @ParameterizedTest
    @ValueSource(strings = {"export", "backup"})
    void linksAndPipesAreWrittenThrough(String command) throws Exception {
        var reverse = command.equals("export") ? "import" : "restore";
        node.run("SET key 1");
        var expected = node.contents();
        var link = Files.createSymbolicLink(folder.resolve("link"), Path.of("real"));
        for (var round = 0; round < 2; round++) { // the link leads nowhere at first
            succeeds(at(command, link));
            assertThat(link).isSymbolicLink();
        }
        assertThat(shell("mkfifo pipe").waitFor()).isZero();
        var pipe = folder.resolve("pipe");
        var reader = shell("exec cat pipe > piped");
        succeeds(at(command, pipe));
        assertThat(reader.waitFor()).isZero();
        assertThat(Files.isRegularFile(pipe)).isFalse();
        shell("exec cat piped > pipe");
        for (var file : List.of(pipe, folder.resolve("real"))) {
            node.run("FLUSHALL");
            succeeds(at(reverse, file));
            assertThat(node.contents()).isEqualTo(expected);
        }
    }

    @Test
    void aDashIsStandardOutputAndInput() throws Exception {
        node.run("SET key 1");
        var java = Path.of(System.getProperty("java.home"), "bin", "java");
        var program = "'%s' -XX:TieredStopAtLevel=1 %s".formatted(java, Main.class.getName());
        var pipeline =
                "%1$s export --at %2$d - | %1$s import --dry-run -".formatted(program, node.port());
        var process = shell(pipeline);
        assertThat(process.inputReader().readAllAsString()).contains("1 keys");
        assertThat(process.waitFor()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis+sentinel://:hunter2@localhost/main",
                "valkey://ann:hunter2@localhost:port",
                "Redis:/:hunter2//@localhost:port",
                "ann:hunter2@localhost:port",
                "localhost:port,password=hunter2"
            })
    void noMessageHasAPassword(String address) {
        var port = "" + node.port();
        var file = folder.resolve("file").toString();
        for (var words :
                List.of(
                        List.of("import", "--at", port, address),
                        List.of("restore", "--at", port, address),
                        List.of("status", "--at=" + address),
                        List.of("export", "--at", address, file),
                        List.of("export", "--at", port, "--switch", address),
                        List.of("export", "--at", port, "--switch", port, "--also", address),
                        List.of("inspect", address))) {
            var said =
                    Said.by(
                            Stream.concat(words.stream(), Stream.of("--debug"))
                                    .toArray(String[]::new));
            assertThat(said.exitCode()).isNotZero();
            assertThat(said.toString()).as("%s", words).doesNotContain("hunter2");
        }
    }

    @Test
    void aNameAtSentinelIsRefusedWithTheWay() {
        fails(
                node.imports("redis+sentinel://localhost/main"),
                ExitCode.USAGE,
                "GET-MASTER-ADDR-BY-NAME");
    }
}
