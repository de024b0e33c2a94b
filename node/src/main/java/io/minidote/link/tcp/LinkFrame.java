package io.minidote.link.tcp;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Role;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.Seal;
import io.minidote.link.PeerAddress;
import io.minidote.link.Priority;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// A unit of data on a connection between two nodes. The first frame is a [Hello], and is answered
/// by a [Welcome] or a [Refusal]; everything else goes the way of the hello, except a [Receipt] and
/// [Kept]. On an edge's way back, the two directions are swapped after the welcome. Nodes with a
/// [PeerPassword] begin with a [Challenge] each, and send a [Proof] before hello and welcome.
///
/// On the wire: the [Seal] of what follows it (four bytes), the kind (one byte), the content. The
/// stream below puts the length before each frame (four bytes); see `docs/contributing/formats.md`.
public sealed interface LinkFrame {

    /// The first bytes of the content of a hello, a welcome and a refusal, in every version there
    /// will ever be.
    Bytes MAGIC = Bytes.of("MINIDOTE");

    int VERSION = 3;

    /// The version of an edge's hello and welcome, which also have its site.
    int EDGE_VERSION = 4;

    /// The version of a challenge. Release 0.8 refuses it, and names this number.
    int CHALLENGE_VERSION = 5;

    /// The most one frame may have, so the most that is allocated for a claimed length.
    int MAX_BYTES = 128 << 10;

    /// Maximum size of a hello and its answer: a caller gets no more room before it has identified
    /// itself.
    int MAX_HELLO_BYTES = 1024;

    /// How many addresses one frame may have.
    int MAX_KNOWN = 100;

    /// Maximum length of the reason in a refusal.
    int MAX_WHY = 700;

    /// What a frame has besides its content.
    int ENVELOPE = 5;

    /// How much of a message fits into one piece: what is left beside envelope, lane and `last`.
    int MAX_PIECE = MAX_BYTES - ENVELOPE - 2;

    /// The lanes by the numbers that are written for them.
    List<Priority> LANES = List.of(Priority.URGENT, Priority.CONSENSUS, Priority.BULK);

    /// Asks for [Kept]. It is the first frame after a welcome, apart from beats.
    static Known askForKept() {
        return new Known(List.of());
    }

    /// The purpose of a connection.
    enum Way {
        /// To a peer that calls back, or only to ask which node is there.
        DIRECT,

        /// From an edge to its hub.
        OUT,

        /// From a hub to the edge that has opened it.
        BACK
    }

    /// The ways by the numbers that are written for them.
    List<Way> WAYS = List.of(Way.DIRECT, Way.OUT, Way.BACK);

    /// Identifies the caller, and names the node that it expects.
    ///
    /// @param to a name; empty if the caller only asks which node is there, or if an edge takes any
    ///   hub
    record Hello(Introduction from, String to, Way way) implements LinkFrame {
        Hello(Introduction from, String to) {
            this(from, to, Way.DIRECT);
        }
    }

    /// Random bytes that the other side's [Proof] must cover.
    record Challenge(Bytes random) implements LinkFrame {}

    /// Shows that the sender has the password.
    record Proof(Bytes mac) implements LinkFrame {}

    /// A hello, a welcome or a refusal of another version, of which no more can be read.
    record Foreign(int version) implements LinkFrame {}

    /// Answers a hello: identifies the node.
    record Welcome(Introduction from) implements LinkFrame {}

    /// Answers a hello with why the connection is closed. It is for people, and looks the same in
    /// every version.
    record Refusal(int version, String why) implements LinkFrame {}

    /// Addresses of hubs that the speaker hears at the moment, at most [#MAX_KNOWN].
    record Known(List<PeerAddress> addresses) implements LinkFrame {
        public Known {
            addresses = List.copyOf(addresses);
        }
    }

    /// Like [Known], for an edge: the other edges of its site.
    record Neighbours(List<PeerAddress> addresses) implements LinkFrame {
        public Neighbours {
            addresses = List.copyOf(addresses);
        }
    }

    /// Sent when a connection opens, and from time to time: we are here.
    ///
    /// @param hearing whether the sender hears the one it sends this to
    record Beat(boolean hearing) implements LinkFrame {}

    /// Some whole messages, in the order they were sent.
    record Messages(List<Bytes> messages) implements LinkFrame {
        public Messages {
            messages = List.copyOf(messages);
        }
    }

    /// A piece of a message that is larger than a frame. Pieces and messages of other lanes may
    /// come between those of one message.
    ///
    /// @param number of a message that a later connection may continue, else 0
    /// @param offset the bytes of a numbered message before this piece, else 0
    record Piece(Priority lane, long number, int offset, Bytes piece, boolean last)
            implements LinkFrame {
        public Piece(Priority lane, Bytes piece, boolean last) {
            this(lane, 0, 0, piece, last);
        }
    }

    /// Answers [#askForKept] with the incomplete messages from earlier connections, at most one of
    /// each lane.
    record Kept(List<Prefix> prefixes) implements LinkFrame {
        public Kept {
            prefixes = List.copyOf(prefixes);
        }
    }

    /// The bytes of a numbered message that its receiver has.
    record Prefix(long number, int length) {}

    /// Asks for a [Receipt].
    ///
    /// @param wantsPacked whether the sender would like to compress
    record Ping(boolean wantsPacked) implements LinkFrame {}

    /// Answers a [Ping]: everything before it has been read.
    ///
    /// @param acceptsPacked whether compression was asked for, and is possible
    record Receipt(boolean acceptsPacked) implements LinkFrame {}

    /// Another frame, as the next bytes of the connection's zstd stream.
    ///
    /// @param length of that frame, at most [#MAX_BYTES]
    record Packed(int length, Bytes bytes) implements LinkFrame {}

    /// @param sizeHint about how many bytes the content has
    default byte[] encode(int sizeHint) {
        var out = new ByteWriter((this instanceof Messages ? sizeHint : 0) + ENVELOPE);
        out.writeInt(0);
        switch (this) {
            case Hello(var from, var to, var way) -> {
                write(out, 1, from);
                out.writeText(to);
                if (from.role().isEdge()) {
                    out.writeByte(WAYS.indexOf(way));
                } else if (!from.shard().isEmpty()) {
                    out.writeText(from.shard());
                }
            }
            case Challenge(var random) -> {
                begin(out, 1, CHALLENGE_VERSION);
                out.writeRaw(random);
            }
            case Proof(var mac) -> {
                out.writeByte(15);
                out.writeRaw(mac);
            }
            case Foreign(var version) -> begin(out, 1, version);
            case Welcome(var from) -> write(out, 5, from);
            case Refusal(var version, var why) -> {
                begin(out, 6, version);
                out.writeRaw(Bytes.of(why));
            }
            case Known(var addresses) -> {
                out.writeByte(7);
                out.writeAll(addresses, address -> write(out, address));
            }
            case Neighbours(var addresses) -> {
                out.writeByte(14);
                out.writeAll(addresses, address -> write(out, address));
            }
            case Beat(var hearing) -> {
                out.writeByte(2);
                out.writeBoolean(hearing);
            }
            case Messages(var messages) -> {
                out.writeByte(3);
                out.writeVarint(messages.size());
                messages.forEach(out::writeBytes);
            }
            case Piece(var lane, var number, var offset, var piece, var last) -> {
                out.writeByte(number == 0 ? 8 : 12);
                if (number != 0) {
                    out.writeVarint(number);
                    out.writeVarint(offset);
                }
                out.writeByte(LANES.indexOf(lane));
                out.writeBoolean(last);
                out.refer(piece);
            }
            case Kept(var prefixes) -> {
                out.writeByte(13);
                out.writeAll(
                        prefixes,
                        prefix -> {
                            out.writeVarint(prefix.number());
                            out.writeVarint(prefix.length());
                        });
            }
            case Ping(var wantsPacked) -> {
                out.writeByte(9);
                out.writeBoolean(wantsPacked);
            }
            case Receipt(var acceptsPacked) -> {
                out.writeByte(10);
                out.writeBoolean(acceptsPacked);
            }
            case Packed(var length, var packed) -> {
                out.writeByte(11);
                out.writeVarint(length);
                out.refer(packed);
            }
        }
        var bytes = out.toArray();
        Seal.put(bytes);
        return bytes;
    }

    private static void begin(ByteWriter out, int kind, int version) {
        out.writeByte(kind);
        out.writeRaw(MAGIC);
        out.writeByte(version >>> 8);
        out.writeByte(version);
    }

    private static void write(ByteWriter out, int kind, Introduction from) {
        begin(out, kind, from.role().isEdge() ? EDGE_VERSION : VERSION);
        out.writeLong(from.process());
        out.writeLong(from.cluster());
        write(out, from.address());
        if (from.role().isEdge()) {
            out.writeText(from.role().site());
        }
    }

    private static void write(ByteWriter out, PeerAddress address) {
        out.writeText(address.name());
        out.writeText(address.host());
        out.writeVarint(address.port());
    }

    /// Takes over `bytes`.
    static Decoded<LinkFrame> decode(byte[] bytes) {
        return Decoded.of(Bytes.owning(bytes), in -> read(in, bytes));
    }

    private static LinkFrame read(ByteReader in, byte[] bytes) {
        var claimed = in.readInt();
        if (bytes.length < ENVELOPE || !Seal.fits(Bytes.owning(bytes))) {
            throw in.malformed(0, "the checksum of the frame", "0x%08x".formatted(claimed));
        }
        var kind = in.readByte();
        return switch (kind) {
            case 1 -> readFirst(in, readVersion(in));
            case 2 -> new Beat(in.readBoolean());
            case 3 -> readMessages(in);
            case 5 -> readVersioned(in, readVersion(in), Welcome::new);
            case 6 -> new Refusal(readVersion(in), readWhy(in));
            case 7 -> new Known(readAddresses(in));
            case 8 -> readPiece(in, 0, 0);
            case 9 -> new Ping(in.readBoolean());
            case 10 -> new Receipt(in.readBoolean());
            case 11 -> {
                var length = (int) in.readVarint(MAX_BYTES, "the length of a frame");
                yield new Packed(length, in.readRaw(in.remaining()));
            }
            case 12 -> readPiece(in, readNumber(in), readLength(in));
            case 13 -> readKept(in);
            case 14 -> new Neighbours(readAddresses(in));
            case 15 -> new Proof(in.readRaw(PeerPassword.PROOF_BYTES));
            default -> throw in.malformed(4, "a kind of frame, 1 to 15", Integer.toString(kind));
        };
    }

    private static Piece readPiece(ByteReader in, long number, int offset) {
        var lane = LANES.get((int) in.readVarint(LANES.size() - 1, "a lane"));
        var last = in.readBoolean();
        return new Piece(lane, number, offset, in.readRaw(in.remaining()), last);
    }

    private static Kept readKept(ByteReader in) {
        var prefixes = new ArrayList<Prefix>();
        for (var left = in.readVarint(LANES.size(), "a number of lanes"); left > 0; left--) {
            prefixes.add(new Prefix(readNumber(in), readLength(in)));
        }
        return new Kept(prefixes);
    }

    private static long readNumber(ByteReader in) {
        var at = in.position();
        var number = in.readVarint(Long.MAX_VALUE, "the number of a message");
        if (number == 0) {
            throw in.malformed(at, "the number of a message, from 1", "0");
        }
        return number;
    }

    private static int readLength(ByteReader in) {
        return (int) in.readVarint(Integer.MAX_VALUE, "a position in a message");
    }

    private static int readVersion(ByteReader in) {
        var magic = in.readRaw(Math.min(MAGIC.length(), in.remaining()));
        if (!magic.equals(MAGIC)) {
            throw in.malformed(ENVELOPE, MAGIC.toString(), magic.toString());
        }
        return in.readByte() << 8 | in.readByte();
    }

    private static LinkFrame readFirst(ByteReader in, int version) {
        return version == CHALLENGE_VERSION && in.remaining() == PeerPassword.CHALLENGE_BYTES
                ? new Challenge(in.readRaw(in.remaining()))
                : readVersioned(in, version, from -> readHello(from, in));
    }

    /// What follows the version belongs to the version, so of another one nothing more is read.
    private static LinkFrame readVersioned(
            ByteReader in, int version, Function<Introduction, LinkFrame> ours) {
        if (version == VERSION) {
            return ours.apply(readIntroduction(in));
        }
        if (version == EDGE_VERSION) {
            return ours.apply(readIntroduction(in).as(Role.edge(readName(in, "a site"))));
        }
        in.readRaw(in.remaining());
        return new Foreign(version);
    }

    /// Characters that don't print are left out: operators read this.
    private static String readWhy(ByteReader in) {
        if (in.remaining() > MAX_WHY) {
            throw in.malformed(
                    in.position(), "a reason of at most " + MAX_WHY, "" + in.remaining());
        }
        return in.readRaw(in.remaining()).text().replaceAll("[^\\x20-\\x7E]", "?");
    }

    private static Hello readHello(Introduction from, ByteReader in) {
        var to = readName(in, "a node's name");
        if (from.role().isEdge()) {
            return new Hello(from, to, WAYS.get((int) in.readVarint(WAYS.size() - 1, "a way")));
        }
        if (in.remaining() == 0) {
            return new Hello(from, to);
        }
        var at = in.position();
        var shard = in.readText();
        if (!shard.matches("[ -~]{1,128}")) {
            throw in.malformed(at, "the end, or the identity of a shard", "'" + shard + "'");
        }
        return new Hello(from.inShard(shard), to);
    }

    private static Introduction readIntroduction(ByteReader in) {
        return new Introduction(in.readLong(), in.readLong(), readAddress(in), "");
    }

    /// The name in a hello appears in logs, so only a valid name is accepted.
    private static String readName(ByteReader in, String expected) {
        var at = in.position();
        var name = in.readText();
        if (!name.isEmpty() && !ReplicaId.isName(name)) {
            throw in.malformed(at, expected + ", or none", "'" + name + "'");
        }
        return name;
    }

    private static PeerAddress readAddress(ByteReader in) {
        var at = in.position();
        var name = in.readText();
        var host = in.readText();
        var port = (int) in.readVarint(65_535, "a port");
        try {
            return new PeerAddress(name, host, port);
        } catch (IllegalArgumentException wrong) {
            throw in.malformed(at, "a node's name and address", String.valueOf(wrong.getMessage()));
        }
    }

    private static List<PeerAddress> readAddresses(ByteReader in) {
        var count = in.readCount("addresses");
        if (count > MAX_KNOWN) {
            throw in.malformed(ENVELOPE, "at most " + MAX_KNOWN + " addresses", "" + count);
        }
        var addresses = new ArrayList<PeerAddress>();
        for (var i = 0; i < count; i++) {
            addresses.add(readAddress(in));
        }
        return addresses;
    }

    private static LinkFrame readMessages(ByteReader in) {
        var count = in.readCount("messages");
        var messages = new ArrayList<Bytes>();
        for (var i = 0; i < count; i++) {
            messages.add(in.readBytes());
        }
        return new Messages(messages);
    }
}
