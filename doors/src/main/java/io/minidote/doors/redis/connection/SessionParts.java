package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ClientSession;
import io.minidote.doors.redis.client.Outgoing;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.pubsub.ClientSubscriptions;
import io.minidote.doors.redis.pubsub.ClientSubscriptions.Kind;
import io.minidote.doors.redis.relay.MovingSession;
import io.minidote.doors.redis.relay.MovingSession.Flag;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The state of a session. It can be reset, or taken out of its connection and put into another.
///
/// Some state has a meaning only at its node. So watched keys count as changed, a tracking client
/// is told to empty its cache, and MINIDOTE.WATCH ends. Runs on the connection's event loop.
public record SessionParts(
        Client client,
        ClientSession session,
        ClientTransaction transaction,
        ClientSubscriptions subscriptions,
        Tracking tracking,
        ObjectWatch objectWatch,
        Outgoing outgoing) {

    /// Whether the client gets messages that only the primary has in full.
    boolean listens() {
        return subscriptions.size() > 0
                || tracking.isOn()
                || client.clientInfo().getsInvalidations
                || client.door().monitors().has(client.clientInfo());
    }

    /// Whether a move would cost the client something.
    boolean isTied() {
        var info = client.clientInfo();
        return listens() || objectWatch.isOpen() || info.watching > 0 || !canMove();
    }

    /// An interactive transaction has a view of its node. A connection has no address if it was
    /// reset before its first use.
    boolean canMove() {
        return transaction.interactive().isEmpty()
                && client.connected().channel().remoteAddress() != null;
    }

    /// Returns the state, and leaves that of a connection without subscriptions and transactions.
    MovingSession take(boolean isForHome) {
        var info = client.clientInfo();
        var channel = client.connected().channel();
        if (listens()) {
            session.saw(client.replica().view().clock()); // so that no message comes twice
        }
        var flags = flags();
        set(flags, Flag.IS_FOR_HOME, isForHome);
        var taken =
                new MovingSession(
                        info.id,
                        (InetSocketAddress) channel.remoteAddress(),
                        (InetSocketAddress) channel.localAddress(),
                        info.since,
                        client.door().replica().now(),
                        client.login().name(),
                        info.name,
                        info.libraryName,
                        info.libraryVersion,
                        info.database,
                        info.protocol,
                        flags,
                        session.seen(),
                        session.wrote(),
                        session.otherShards(),
                        subscriptions.list(Kind.CHANNELS),
                        subscriptions.list(Kind.PATTERNS),
                        subscriptions.list(Kind.SHARDS),
                        tracking.request(),
                        transaction.queued());
        end();
        return taken;
    }

    /// Ends the transaction, and all that sends messages to the client.
    void end() {
        transaction.reset();
        subscriptions.end();
        objectWatch.end();
        tracking.end();
        client.door().monitors().leave(client.clientInfo());
    }

    /// RESET: the state of a new connection.
    public void reset() {
        outgoing.writeMessages();
        end();
        client.clientInfo().reset();
        client.login().reset();
        client.replyMode().reset();
    }

    /// MONITOR: receives the commands of all clients, until RESET.
    public void monitor() {
        var monitors = client.door().monitors();
        var info = client.clientInfo();
        monitors.enter(info, (line, bytes) -> outgoing.hear(line, bytes, () -> monitors.has(info)));
    }

    private Set<Flag> flags() {
        var info = client.clientInfo();
        var flags = EnumSet.noneOf(Flag.class);
        set(flags, Flag.HAS_ENTERED, client.login().hasEntered());
        set(flags, Flag.HAS_CREDENTIALS, client.login().hasCredentials());
        set(flags, Flag.TOUCHES, info.touches);
        set(flags, Flag.BRINGS_CLOCK, info.bringsClock);
        set(flags, Flag.IS_TOOL, info.isTool);
        set(flags, Flag.STAYS_AT_HOME, info.staysAtHome);
        set(flags, Flag.READS_AT_HOME, info.readsAtHome);
        set(flags, Flag.IS_INNER, info.isInner);
        set(flags, Flag.IS_MUTE, client.replyMode().isMute());
        set(flags, Flag.SKIPS_REPLY, client.replyMode().skipsNext());
        set(flags, Flag.MONITORS, client.door().monitors().has(info));
        set(flags, Flag.CHOSE_CACHING, tracking.hasChosen());
        set(flags, Flag.IS_QUEUEING, transaction.isQueueing());
        set(flags, Flag.IS_SPOILT, transaction.isSpoilt());
        set(flags, Flag.WATCHES, info.watching > 0);
        set(flags, Flag.GETS_INVALIDATIONS, info.getsInvalidations);
        return flags;
    }

    private static void set(Set<Flag> flags, Flag flag, boolean holds) {
        if (holds) {
            flags.add(flag);
        }
    }

    /// Restores who the client is. The rest follows when this node has the session's clock.
    void identify(MovingSession moved) {
        var info = client.clientInfo();
        info.since = moved.since();
        info.name = moved.name();
        info.libraryName = moved.libraryName();
        info.libraryVersion = moved.libraryVersion();
        info.database = moved.database();
        info.protocol = moved.protocol();
        info.touches = moved.has(Flag.TOUCHES);
        info.bringsClock = moved.has(Flag.BRINGS_CLOCK);
        info.isTool = moved.has(Flag.IS_TOOL);
        info.staysAtHome = moved.has(Flag.STAYS_AT_HOME);
        info.readsAtHome = moved.has(Flag.READS_AT_HOME);
        info.isInner = moved.has(Flag.IS_INNER);
        info.getsInvalidations = moved.has(Flag.GETS_INVALIDATIONS);
        info.heardAt = System.nanoTime();
        client.login()
                .continueAs(
                        moved.user(), moved.has(Flag.HAS_ENTERED), moved.has(Flag.HAS_CREDENTIALS));
        client.replyMode().set(moved.has(Flag.IS_MUTE), moved.has(Flag.SKIPS_REPLY));
        session.wrote(moved.wrote());
        session.saw(moved.seen());
        session.presented(moved.presented());
    }

    /// @return false if the connection that gets its invalidations is not here
    boolean resumeTracking(MovingSession moved) {
        if (!moved.tracking().isEmpty() && !tracking.resume(request(moved.tracking()))) {
            return false;
        }
        tracking.choose(moved.has(Flag.CHOSE_CACHING));
        return true;
    }

    /// Restores the subscriptions and the transaction.
    void resume(MovingSession moved) {
        subscriptions.resume(Kind.CHANNELS, moved.channels());
        subscriptions.resume(Kind.PATTERNS, moved.patterns());
        subscriptions.resume(Kind.SHARDS, moved.shardChannels());
        if (moved.has(Flag.MONITORS)) {
            monitor();
        }
        if (moved.has(Flag.WATCHES)) {
            transaction.watchChanged();
        }
        if (moved.has(Flag.IS_QUEUEING)) {
            var _ = transaction.begin();
            moved.queued().forEach(this::queue);
        }
        if (moved.has(Flag.IS_SPOILT)) {
            transaction.spoil();
        }
    }

    /// EXEC checks the rights to each command.
    private void queue(List<Bytes> words) {
        var route = client.door().routes().find(words.toArray(Bytes[]::new));
        if (route == null) {
            transaction.spoil();
        } else {
            var _ = transaction.add(route, request(words));
        }
    }

    private Request request(List<Bytes> words) {
        var door = client.door();
        return new Request(
                Databases.bucket(transaction.database()),
                words.toArray(Bytes[]::new),
                door.options().chance().getAsLong(),
                door,
                Optional.of(client.login()));
    }
}
