package io.minidote.doors.redis.options;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.protocol.Limits;
import io.minidote.state.KeyPrefix;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The settings of the Redis door.
///
/// @param host the address to listen at, or several with spaces or commas between them; as in Redis
///   `*` is all, and one behind a `-` is left out where this machine does not have it
/// @param port the port to listen at; 0 takes any that is free
/// @param threads how many event loops share the connections
/// @param databases `databases`: how many SELECT chooses from
/// @param sessionTimeout `session.timeout`: how long a request waits for its session clock
/// @param takeTimeout how long a client may take nothing while `limit.client-output` bytes of
///   answers wait for it
/// @param shutdownTimeout how long `RedisDoor#close` waits for what is in flight
/// @param version Minidote's own
/// @param commit the commit of its build
/// @param deleteWins `redis.delete-wins`: the keys whose deletion wins over concurrent updates
/// @param scripts what scripts may take
/// @param password `redis.password`: that of the user `default`, if it needs one
/// @param memory `memory.max`, in bytes, for `CONFIG GET`
/// @param cluster `cluster-enabled`: whether CLUSTER shows this replica as a cluster of one
/// @param tls what the port speaks, if not plain text
/// @param chance what decides where a command leaves it to chance; asked on any event loop
public record RedisDoorOptions(
        String host,
        int port,
        int threads,
        int databases,
        Duration sessionTimeout,
        Duration takeTimeout,
        Duration shutdownTimeout,
        Limits limits,
        ScriptOptions scripts,
        String version,
        String commit,
        List<KeyPrefix> deleteWins,
        Optional<Bytes> password,
        long memory,
        boolean cluster,
        Optional<DoorTls> tls,
        LongSupplier chance) {

    /// As many as Redis has.
    private static final int DATABASES = 16;

    private static final Duration TAKE_TIMEOUT = Duration.ofSeconds(5);

    public RedisDoorOptions {
        deleteWins = List.copyOf(deleteWins);
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("a port is 0 to 65535, not " + port);
        }
        if (threads < 1) {
            throw new IllegalArgumentException("there is at least 1 event loop, not " + threads);
        }
        if (databases < 1) {
            throw new IllegalArgumentException("there is at least 1 database, not " + databases);
        }
    }

    /// Each event loop has buffers of its own, and all of them feed one writer.
    private static final int MOST_THREADS = 8;

    /// On loopback, at this port.
    public static RedisDoorOptions at(int port) {
        return new RedisDoorOptions(
                "127.0.0.1",
                port,
                Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, MOST_THREADS),
                DATABASES,
                Duration.ofSeconds(5),
                TAKE_TIMEOUT,
                Duration.ofSeconds(5),
                Limits.DEFAULT,
                ScriptOptions.USUAL,
                "unknown",
                "unknown",
                List.of(),
                Optional.empty(),
                Long.MAX_VALUE,
                false,
                Optional.empty(),
                () -> ThreadLocalRandom.current().nextLong());
    }

    /// These options with some changes.
    public RedisDoorOptions with(Consumer<Copy> change) {
        var copy = new Copy();
        change.accept(copy);
        return copy.options();
    }

    /// A copy of the options that can be changed.
    public final class Copy {
        public String host = host();
        public int port = port();
        public int threads = threads();
        public int databases = databases();
        public Duration sessionTimeout = sessionTimeout();
        public Duration takeTimeout = takeTimeout();
        public Duration shutdownTimeout = shutdownTimeout();
        public Limits limits = limits();
        public ScriptOptions scripts = scripts();
        public String version = version();
        public String commit = commit();
        public List<KeyPrefix> deleteWins = deleteWins();
        public Optional<Bytes> password = password();
        public long memory = memory();
        public boolean cluster = cluster();
        public Optional<DoorTls> tls = tls();
        public LongSupplier chance = chance();

        private Copy() {}

        private RedisDoorOptions options() {
            return new RedisDoorOptions(
                    host,
                    port,
                    threads,
                    databases,
                    sessionTimeout,
                    takeTimeout,
                    shutdownTimeout,
                    limits,
                    scripts,
                    version,
                    commit,
                    deleteWins,
                    password,
                    memory,
                    cluster,
                    tls,
                    chance);
        }
    }
}
