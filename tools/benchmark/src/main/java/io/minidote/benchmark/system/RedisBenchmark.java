package io.minidote.benchmark.system;

import io.minidote.local.NodePlace;
import io.minidote.local.Shell;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// One run of `redis-benchmark` against a server, from its start to its result.
public final class RedisBenchmark {

    private static final String PROGRAM = "redis-benchmark";
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    /// Bytes of a value.
    static final int VALUE = 64;

    private static final String CONTENT = "x".repeat(VALUE);

    /// The command that is measured, with keys drawn at random.
    public enum Command {
        SET,
        GET,
        INCR,

        /// Each adds a member that is hardly ever there to one of many sets: redis-benchmark's own
        /// adds to a single set the same members again and again, which changes nothing.
        SADD,

        /// Each sets a field that is hardly ever there in one of many hashes; the next two
        /// likewise.
        HSET,
        LPUSH,
        ZADD,

        /// The script of most clients: releases a lock, if its value is still the own one.
        EVAL;

        static final String RELEASE =
                "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1])"
                        + " else return 0 end";

        private List<String> words() {
            return switch (this) {
                case SET -> List.of("-t", "set");
                case GET -> List.of("-t", "get");
                case INCR -> List.of("-t", "incr");
                case SADD -> List.of("SADD", "set:__rand_int__", "member:__rand_int__");
                case HSET -> List.of("HSET", "hash:__rand_int__", "field:__rand_int__", CONTENT);
                case LPUSH -> List.of("LPUSH", "list:__rand_int__", CONTENT);
                case ZADD ->
                        List.of("ZADD", "zset:__rand_int__", "__rand_int__", "member:__rand_int__");
                case EVAL -> List.of("EVAL", RELEASE, "1", "key:__rand_int__", "none");
            };
        }
    }

    /// The load on a server.
    ///
    /// @param clients how many connections
    /// @param pipeline how many requests each has on their way at once
    /// @param keys from how many numbers one is drawn
    public record Load(Command command, int clients, int pipeline, int requests, int keys) {}

    /// @param perSecond answered requests
    public record Result(double perSecond, double p50Millis, double p99Millis) {}

    private final List<String> command;
    private final Path output;
    private final Process process;

    private RedisBenchmark(List<String> command, Path output, Process process) {
        this.command = command;
        this.output = output;
        this.process = process;
    }

    /// Why it cannot be run, and what to do about it.
    public static Optional<String> missing() {
        return Shell.has(PROGRAM)
                ? Optional.empty()
                : Optional.of(
                        "there is no %s on the PATH (Debian and Ubuntu: apt install redis-tools)"
                                .formatted(PROGRAM));
    }

    /// Runs it from beginning to end.
    public static Result run(int port, Load load) throws IOException, InterruptedException {
        return start(port, load).result();
    }

    public static RedisBenchmark start(int port, Load load) throws IOException {
        var command =
                new ArrayList<>(
                        List.of(
                                PROGRAM,
                                "-h",
                                NodePlace.HOST,
                                "-p",
                                Integer.toString(port),
                                "-c",
                                Integer.toString(load.clients()),
                                "-P",
                                Integer.toString(load.pipeline()),
                                "-n",
                                Integer.toString(load.requests()),
                                "-r",
                                Integer.toString(load.keys()),
                                "-d",
                                Integer.toString(VALUE),
                                "--csv"));
        command.addAll(load.command().words());
        var output = Files.createTempFile("minidote-bench-", ".csv");
        var process =
                new ProcessBuilder(command)
                        .redirectOutput(output.toFile())
                        .redirectError(Redirect.DISCARD)
                        .start();
        return new RedisBenchmark(command, output, process);
    }

    /// Waits until it has ended.
    public Result result() throws IOException, InterruptedException {
        try {
            if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw failed("did not end within " + PATIENCE);
            }
            if (process.exitValue() != 0) {
                throw failed("ended with " + process.exitValue());
            }
            return parse(Files.readString(output));
        } finally {
            process.destroyForcibly();
            Files.deleteIfExists(output);
        }
    }

    private Result parse(String said) throws IOException {
        var last = said.lines().filter(line -> !line.isBlank()).reduce((_, line) -> line);
        return last.flatMap(RedisBenchmark::read)
                .orElseThrow(() -> failed("ended with the line '%s'".formatted(last.orElse(""))));
    }

    /// A line has a name and seven numbers, all in quotes: requests a second, then milliseconds:
    /// the average, the least, and where 50 %, 95 %, 99 % and all are answered. The name of a
    /// script is its text, commas included.
    static Optional<Result> read(String line) {
        var words = line.replace("\"", "").split(",", -1);
        var numbers = words.length - 7;
        try {
            return numbers < 1
                    ? Optional.empty()
                    : Optional.of(
                            new Result(
                                    Double.parseDouble(words[numbers]),
                                    Double.parseDouble(words[numbers + 3]),
                                    Double.parseDouble(words[numbers + 5])));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    private IOException failed(String how) {
        return new IOException("'%s' %s".formatted(String.join(" ", command), how));
    }
}
