package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.types.Omissions;
import io.minidote.doors.redis.types.Output;
import io.minidote.doors.redis.types.RdbOutput.Dialect;
import io.minidote.state.Location;
import io.minidote.state.View;
import io.netty.buffer.Unpooled;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A client that gets the data as an RDB file, and perhaps all later changes.
///
/// It has a thread of its own, which writes one chunk at a time and waits until the socket has
/// taken it. Its connection continues to read its acknowledgements.
final class Follower {

    /// A follower is closed if it takes nothing, or says nothing, for this time.
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
    private static final AttributeKey<Follower> KEY = AttributeKey.valueOf("follower");
    private static final Duration HEARTBEAT = Duration.ofSeconds(1);

    /// The minimum time between two differences.
    private static final Duration GATHERING = Duration.ofMillis(2);

    /// Maximum number of omissions in the log.
    private static final int LOGGED = 100;

    @FunctionalInterface
    interface Work {
        void run() throws IOException, InterruptedException;
    }

    /// The name of its history. Each follower has its own, because it gets its own differences. It
    /// begins with "minidote", by which `minidote import` knows a Redis that follows a node.
    final String id =
            "6d696e69646f7465" + UUID.randomUUID().toString().replace("-", "").substring(8);

    // The options of REPLCONF.
    volatile long port;
    volatile boolean takesEndMark;
    volatile boolean wantsFileOnly;
    volatile boolean wantsFunctionsOnly;

    final FollowerVersion version = new FollowerVersion();

    private final Connection connection;
    private final Queue<CompletableFuture<Long>> awaitingOffset = new ConcurrentLinkedQueue<>();
    private final Queue<CompletableFuture<List<String>>> awaitingOmissions =
            new ConcurrentLinkedQueue<>();
    private final Set<Location> logged = new HashSet<>();

    /// Some keys that have lost content since the last question about them, with that content.
    private final Map<Location, String> omissions = new LinkedHashMap<>();

    private volatile @Nullable Thread thread;

    /// The offset that it has acknowledged; -1 until it has loaded the file.
    private volatile long acknowledged = -1;

    /// The thread waits for the acknowledgement of this offset.
    private volatile long awaited;

    private volatile long omitted;

    /// The latest one.
    private volatile Probe probe = new Probe();

    private Follower(Connection connection) {
        this.connection = connection;
    }

    /// The follower at a connection, which is made if there is none. On the connection's event
    /// loop.
    static Follower of(Connection connection) {
        var attribute = connection.channel().attr(KEY);
        if (attribute.get() == null) {
            attribute.set(new Follower(connection));
        }
        return attribute.get();
    }

    /// The followers that have begun.
    static List<Follower> all(DoorContext door) {
        return door.connections().stream()
                .filter(each -> each.channel().hasAttr(KEY))
                .map(each -> each.channel().attr(KEY).get())
                .filter(each -> each != null && each.hasBegun())
                .toList();
    }

    boolean hasBegun() {
        return thread != null;
    }

    /// Does the work after the replies to earlier requests, and then closes the connection.
    void begin(Work work) {
        var own = Thread.ofPlatform().daemon().name("redis-follower").unstarted(() -> run(work));
        thread = own;
        var _ = connection.channel().closeFuture().addListener(_ -> LockSupport.unpark(own));
        connection.thread().execute(own::start);
    }

    private void run(Work work) {
        try {
            work.run();
        } catch (IOException | UncheckedIOException | InterruptedException failed) {
            giveUp(String.valueOf(failed.getMessage()));
        } finally {
            connection.close();
            awaitingOffset.forEach(each -> each.cancel(false));
            awaitingOmissions.forEach(each -> each.cancel(false));
        }
    }

    void giveUp(String why) {
        if (connection.channel().isActive()) {
            LOG.warn("closing the follower {}: {}", connection.clientInfo().remote(), why);
        }
        connection.close();
    }

    void acknowledge(long offset) {
        probe.acknowledge(offset);
        var isAwaited = acknowledged < awaited;
        acknowledged = Math.max(0, offset);
        if (isAwaited) {
            LockSupport.unpark(thread);
        }
    }

    /// The offset from which on the follower has everything that the node has now.
    CompletableFuture<Long> offset() {
        var offset = new CompletableFuture<Long>();
        awaitingOffset.add(offset);
        LockSupport.unpark(thread);
        return offset.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /// Up to [#LOGGED] keys of which the follower lacks content now, each as a line of text.
    CompletableFuture<List<String>> omissions() {
        var lines = new CompletableFuture<List<String>>();
        awaitingOmissions.add(lines);
        LockSupport.unpark(thread);
        return lines.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /// Earlier omissions may have ended with their keys, so all data is read if there were any.
    private List<String> omissions(View view, Difference difference) {
        if (!omissions.isEmpty()) {
            omissions.clear();
            difference.reportOmissions(view);
        }
        return omissions.entrySet().stream()
                .map(each ->
                        "%s/%s: %s"
                                .formatted(
                                        Errors.shortened(each.getKey().bucket()),
                                        Errors.shortened(each.getKey().key()),
                                        each.getValue()))
                .toList();
    }

    /// Its line of INFO.
    String describe() {
        return "ip=%s,port=%d,state=%s,offset=%d,lag=%d,omitted=%d"
                .formatted(
                        connection.clientInfo().remoteHost(),
                        port,
                        acknowledged < 0 ? "send_bulk" : "online",
                        Math.max(0, acknowledged),
                        silence().toSeconds(),
                        omitted);
    }

    private Duration silence() {
        return Duration.ofNanos(System.nanoTime() - connection.clientInfo().heardAt);
    }

    /// MINIDOTE.RDB
    void export(Dialect dialect, List<Bytes> withoutLibraries) {
        var out = new Output(this::send);
        var writer =
                new RdbWriter(
                        dialect,
                        (at, part) -> out.command("omitted", at.bucket(), at.key(), part),
                        chunk -> out.command("data", Bytes.owning(chunk)));
        withoutLibraries.forEach(name -> writer.libraries.add(name.text()));
        writer.write(connection.door().replica().view(), connection.door().databases());
        out.command("end", writer.keys(), String.join(" ", writer.libraries));
        out.flush();
    }

    /// SYNC and PSYNC.
    ///
    /// @param acknowledges whether the client has sent PSYNC
    void follow(boolean acknowledges) throws IOException, InterruptedException {
        var door = connection.door();
        if (wantsFileOnly) {
            sendFile(door.replica().view(), Dialect.ANY, acknowledges);
            return;
        }
        try (var backlog =
                new Backlog(door.replica(), door.options().limits().clientOutput(), this::giveUp)) {
            var view = backlog.cut().view();
            var dialect = acknowledges ? version.dialect(view) : Dialect.FOLLOWER;
            var hasRest = sendFile(view, dialect, acknowledges);
            // Redis finds the end mark only at the end of its input.
            if (takesEndMark) {
                awaitAcknowledgement(0);
            }
            var out = new Output(this::send);
            var isOld = dialect == Dialect.OLDEST && !knows(FollowerVersion.COMMAND_OF_7, out);
            var difference =
                    new Difference(
                            out,
                            door.databases(),
                            this::omit,
                            isOld,
                            command -> !acknowledges || knows(command, out));
            if (hasRest) {
                difference.writeRest(view, dialect);
            }
            while (isAlive(acknowledges)) {
                var asking = awaitingOmissions.peek();
                view = sendChanges(view, backlog, difference, out);
                if (asking != null) {
                    asking.complete(omissions(view, difference));
                    awaitingOmissions.remove();
                }
                Thread.sleep(GATHERING);
                if (backlog.isEmpty() && awaitingOffset.isEmpty() && awaitingOmissions.isEmpty()) {
                    LockSupport.parkNanos(HEARTBEAT.toNanos());
                }
            }
        }
    }

    private boolean knows(String command, Output out) {
        probe = new Probe();
        try {
            awaitAcknowledgement(probe.send(command, out));
        } catch (IOException silent) {
            throw new UncheckedIOException(silent.getMessage(), silent);
        }
        return !probe.isRefused();
    }

    private void awaitAcknowledgement(long offset) throws IOException {
        awaited = offset;
        while (acknowledged < offset && isAlive(true)) {
            LockSupport.parkNanos(HEARTBEAT.toNanos());
        }
    }

    private boolean isAlive(boolean speaks) throws IOException {
        if (speaks && silence().compareTo(PATIENCE) > 0) {
            throw new IOException("it has said nothing for %d s".formatted(PATIENCE.toSeconds()));
        }
        return connection.channel().isActive();
    }

    /// @return the view that the follower has after them
    private View sendChanges(View before, Backlog backlog, Difference difference, Output out)
            throws IOException, InterruptedException {
        var asking = awaitingOffset.peek();
        var cut = backlog.cut();
        if (!cut.view().clock().covers(before.clock())) {
            throw new IOException("this node has started over");
        }
        if (cut.keys().isEmpty()) {
            out.command("PING");
        } else {
            difference.write(before, cut);
        }
        out.flush();
        if (asking != null) {
            awaitingOffset.remove().complete(out.count());
        }
        return cut.view();
    }

    /// @return whether commands must complete the file
    private boolean sendFile(View view, Dialect dialect, boolean withId) {
        var out = new Output(this::send);
        var databases = wantsFunctionsOnly ? 0 : connection.door().databases();
        if (withId) {
            out.line("+FULLRESYNC %s 0".formatted(id));
        }
        out.line(
                takesEndMark
                        ? "$EOF:" + id
                        : "$"
                                + new RdbWriter(dialect, Omissions.IGNORED, _ -> {})
                                        .write(view, databases));
        out.flush();
        var writer =
                new RdbWriter(
                        dialect, wantsFunctionsOnly ? Omissions.IGNORED : this::omit, this::send);
        writer.write(view, databases);
        if (takesEndMark) {
            send(Bytes.of(id).toArray());
        }
        return writer.hasRest();
    }

    private void omit(Location at, String part) {
        if (omissions.size() < LOGGED) {
            omissions.putIfAbsent(at, part);
        }
        if (logged.size() < LOGGED && logged.add(at)) {
            omitted = logged.size();
            LOG.warn(
                    "the follower {} does not get {} at '{}' in the bucket '{}'",
                    connection.clientInfo().remote(),
                    part,
                    Errors.shortened(at.key()),
                    Errors.shortened(at.bucket()));
        }
    }

    private void send(byte[] chunk) {
        if (!FollowerCommands.mayReadAll(connection)) {
            throw new UncheckedIOException(new IOException("its user may no longer read all keys"));
        }
        var written = connection.channel().writeAndFlush(Unpooled.wrappedBuffer(chunk));
        if (!written.awaitUninterruptibly(PATIENCE.toMillis()) || !written.isSuccess()) {
            throw new UncheckedIOException(new IOException("it takes no more data"));
        }
        connection.door().counters().bytesOut.add(chunk.length);
        if (acknowledged < 0) {
            connection.clientInfo().heardAt =
                    System.nanoTime(); // it can't speak before the end of the file
        }
    }
}
