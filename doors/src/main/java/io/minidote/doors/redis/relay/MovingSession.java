package io.minidote.doors.redis.relay;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.VectorClock;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The state of a connection between two requests, on its way to another node.
///
/// @param since the time at which the client has connected
/// @param left the time at which the session has left its node, by that replica
/// @param seen the clock that the other node needs before it continues the session
/// @param presented the clocks of other shards, as a token
/// @param tracking the words of the CLIENT TRACKING that is in force, or none
/// @param queued the commands since MULTI
public record MovingSession(
        long id,
        InetSocketAddress remote,
        InetSocketAddress local,
        Instant since,
        Instant left,
        Bytes user,
        String name,
        String libraryName,
        String libraryVersion,
        int database,
        int protocol,
        Set<Flag> flags,
        VectorClock seen,
        VectorClock wrote,
        String presented,
        List<Bytes> channels,
        List<Bytes> patterns,
        List<Bytes> shardChannels,
        List<Bytes> tracking,
        List<List<Bytes>> queued) {

    /// Their order is that of their bits in the message, so new ones go to the end.
    public enum Flag {
        HAS_ENTERED,
        HAS_CREDENTIALS,
        TOUCHES,
        BRINGS_CLOCK,
        IS_TOOL,
        STAYS_AT_HOME,
        READS_AT_HOME,
        IS_INNER,
        IS_MUTE,
        SKIPS_REPLY,
        MONITORS,
        CHOSE_CACHING,
        IS_QUEUEING,
        IS_SPOILT,
        WATCHES,

        /// Its next request is about the node of its client.
        IS_FOR_HOME,

        GETS_INVALIDATIONS
    }

    public MovingSession {
        flags = Set.copyOf(flags);
        channels = List.copyOf(channels);
        patterns = List.copyOf(patterns);
        shardChannels = List.copyOf(shardChannels);
        tracking = List.copyOf(tracking);
        queued = List.copyOf(queued);
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /// Whether its client gets messages without asking for them.
    public boolean listens() {
        return has(Flag.MONITORS)
                || has(Flag.GETS_INVALIDATIONS)
                || subscribes()
                || !tracking.isEmpty();
    }

    public boolean subscribes() {
        return channels.size() + patterns.size() + shardChannels.size() > 0;
    }

    void write(CausalWriter out) {
        out.writeLong(id);
        write(remote, out);
        write(local, out);
        out.writeLong(since.toEpochMilli());
        out.writeLong(left.toEpochMilli());
        out.writeBytes(user);
        out.writeText(name);
        out.writeText(libraryName);
        out.writeText(libraryVersion);
        out.writeVarint(database);
        out.writeByte(protocol);
        out.writeVarint(flags.stream().mapToLong(MovingSession::bit).sum());
        out.writeClock(seen);
        out.writeClock(wrote);
        out.writeText(presented);
        for (var words : List.of(channels, patterns, shardChannels, tracking)) {
            out.writeAll(words, out::writeBytes);
        }
        out.writeAll(queued, words -> out.writeAll(words, out::writeBytes));
    }

    private static void write(InetSocketAddress address, ByteWriter out) {
        out.writeText(address.getHostString());
        out.writeVarint(address.getPort());
    }

    @SuppressWarnings("EnumOrdinal") // see Flag
    private static long bit(Flag flag) {
        return 1L << flag.ordinal();
    }

    static MovingSession read(CausalReader in) {
        return new MovingSession(
                in.readLong(),
                readAddress(in),
                readAddress(in),
                Instant.ofEpochMilli(in.readLong()),
                Instant.ofEpochMilli(in.readLong()),
                in.readBytes(),
                in.readText(),
                in.readText(),
                in.readText(),
                (int) in.readVarint(Integer.MAX_VALUE, "a database"),
                in.readByte(),
                readFlags(in),
                in.readClock(),
                in.readClock(),
                in.readText(),
                readWords(in),
                readWords(in),
                readWords(in),
                readWords(in),
                in.readAll("commands", () -> readWords(in)));
    }

    private static InetSocketAddress readAddress(ByteReader in) {
        return InetSocketAddress.createUnresolved(
                in.readText(), (int) in.readVarint(65_535, "a port"));
    }

    private static Set<Flag> readFlags(ByteReader in) {
        var bits = in.readVarint();
        var flags = EnumSet.allOf(Flag.class);
        flags.removeIf(flag -> (bits & bit(flag)) == 0);
        return flags;
    }

    static List<Bytes> readWords(ByteReader in) {
        return in.readAll("words", in::readBytes);
    }
}
