package io.minidote.codec;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.PeerMessage.Phase;
import io.minidote.broadcast.Role;
import io.minidote.broadcast.StateChunk;
import io.minidote.broadcast.Topic;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.near.NearMessage;
import io.minidote.scope.EdgeScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Encodes and decodes the messages between replicas. `docs/contributing/formats.md` shows the
/// layout.
public final class PeerCodec {

    /// The version of the peer protocol; a message of another is refused.
    public static final int VERSION = 8;

    private static final int HELLO = 0;
    private static final int ASK_TO_JOIN = 1;
    private static final int UPDATES = 2;
    private static final int DELIVERED = 3;
    private static final int PULL = 4;
    private static final int PRUNED = 5;
    private static final int ASK_FOR_STATE = 6;
    private static final int STATE = 7;
    private static final int YOU_ARE_FORGOTTEN = 8;
    private static final int REFUSED = 9;
    private static final int BRIEF = 10;
    private static final int ASK_FOR_RIGHTS = 11;

    private static final int ACCEPTS = 12;

    private static final int CONTACTS = 13;
    private static final int SUBSCRIBERS = 14;
    private static final int ASK_FOR_SUBSCRIBERS = 15;
    private static final int TIME_OF_DAY = 16;
    private static final int RUNS_KNOWN = 17;
    private static final int CAPACITY = 18;
    private static final int CONSENSUS = 30;
    private static final int STRONG = 31;

    private static final int COMPARISON = 40;

    private static final int CHAINS = 41;
    private static final int ACCUSED = 42;

    private static final int ASK_FOR_CLOCK = 50;

    private static final int SHOWN_CLOCK = 51;
    private static final int READY = 52;
    private static final int ASK_FOR_REPORT = 60;
    private static final int ASK_TO_PAUSE = 87;
    private static final int MAY_PAUSE = 88;

    private static final int HEALTH = 61;
    private static final int NEAR = 62;
    private static final int ASK_FOR_REACH = 70;
    private static final int REACH = 71;

    private static final int STATE_COMING = 80;
    private static final int STATE_ENDED = 81;

    private static final int FORWARDED = 90;

    private static final int REMOVAL = 110;

    private static final int TAKEN = 113;

    private static final int RUNS_AND_FLOOR = 100;
    private static final int HELLO_OF_EDGE = 120;
    private static final int ASK_TO_JOIN_AS_EDGE = 121;
    private static final int SLICE = 140;
    private static final int ASK_FOR_SLICE = 141;
    private static final int ASK_FOR_WEIGHT = 142;
    private static final int WEIGHT = 143;
    private static final int EDGE_RESOURCES = 254;

    /// A probe is written as a pull of the events of an invented origin with this name, and its
    /// echo as the empty answer. So replicas of every release answer it.
    private static final String PROBE = "minidote.probe";

    /// The counter of that pull. No origin reaches it.
    private static final long PROBE_COUNTER = 1L << 47;

    /// The phases by the numbers that are written for them.
    private static final List<Phase> PHASES = List.of(Phase.EMPTY, Phase.JOINING, Phase.COMPLETE);

    /// The ends of chunks by the numbers that are written for them.
    private static final List<StateChunk.End> ENDS =
            List.of(StateChunk.End.NOTHING, StateChunk.End.UNIT, StateChunk.End.STATE);

    private PeerCodec() {}

    /// Bytes of the frames or the piece in a message, so that the buffer need not grow.
    private static int size(PeerMessage message) {
        var size = 0;
        if (message instanceof PeerMessage.Updates(_, var frames, _, _, _)) {
            for (var frame : frames) {
                var bytes = frame.bytes().length() + 32;
                size += bytes <= ByteWriter.LARGE ? bytes : 0;
            }
        }
        return message instanceof PeerMessage.Near(NearMessage.Piece piece)
                ? piece.bytes().length()
                : size;
    }

    public static Bytes write(Envelope envelope) {
        var out = new CausalWriter(256 + size(envelope.message()));
        out.writeByte(VERSION);
        out.writeReplica(envelope.from());
        out.writeLong(envelope.cluster());
        switch (envelope.message()) {
            case PeerMessage.Hello(
                            var phase,
                            var configured,
                            var clock,
                            var addressee,
                            var role) -> {
                FrameCodec.writeKind(role, HELLO, HELLO_OF_EDGE, out);
                out.writeByte(PHASES.indexOf(phase));
                out.writeAll(configured, out::writeText);
                out.writeClock(addressee.map(PeerCodec::asClock).orElse(clock));
            }
            case PeerMessage.AskToJoin(var brings, var role) -> {
                FrameCodec.writeKind(role, ASK_TO_JOIN, ASK_TO_JOIN_AS_EDGE, out);
                out.writeClock(brings);
            }
            case PeerMessage.OfRoutes message -> RouteCodec.write(message, out);
            case PeerMessage.Updates updates when updates.isForwarded() -> {
                HistoryCodec.writeRun(updates.run(), out);
                out.writeByte(FORWARDED);
                out.writeReplica(updates.origin());
                writeFrames(updates.frames(), out);
            }
            case PeerMessage.Updates(var origin, var frames, var end, _, var run) -> {
                HistoryCodec.writeRun(run, out);
                out.writeByte(UPDATES);
                out.writeReplica(origin);
                out.writeBoolean(end);
                writeFrames(frames, out);
            }
            case PeerMessage.Brief(var origin, var frames, var run) -> {
                HistoryCodec.writeRun(run, out);
                out.writeByte(BRIEF);
                out.writeReplica(origin);
                writeFrames(frames, out);
            }
            case PeerMessage.Delivered(var clock, var floor, var stable, var time, var hears) -> {
                out.writeByte(DELIVERED);
                out.writeClock(clock);
                out.writeClock(floor);
                out.writeClock(stable);
                out.writeTime(time);
                out.writeReplicas(hears);
            }
            case PeerMessage.Contacts(
                            var clock,
                            var floor,
                            var time,
                            var heard,
                            var given,
                            var reached,
                            var asks) -> {
                out.writeByte(CONTACTS);
                out.writeClock(clock);
                out.writeClock(floor);
                out.writeTime(time);
                out.writeReplicas(heard);
                out.writeClock(given);
                out.writeTime(reached);
                out.writeBoolean(asks);
            }
            case PeerMessage.AskForReport(var clock) -> {
                out.writeByte(ASK_FOR_REPORT);
                out.writeClock(clock);
            }
            case PeerMessage.Pull(var origin, var from) -> {
                out.writeByte(PULL);
                out.writeReplica(origin);
                out.writeVarint(from);
            }
            case PeerMessage.Probe(var number) -> {
                out.writeByte(PULL);
                out.writeReplica(new ReplicaId(PROBE, number));
                out.writeVarint(PROBE_COUNTER);
            }
            case PeerMessage.Echo(var number) -> {
                out.writeByte(UPDATES);
                out.writeReplica(new ReplicaId(PROBE, number));
                out.writeBoolean(true);
                writeFrames(List.of(), out);
            }
            case PeerMessage.Pruned(var origin, var wholeFrom) -> {
                out.writeByte(PRUNED);
                out.writeReplica(origin);
                out.writeVarint(wholeFrom);
            }
            case PeerMessage.AskForState(var transfer, var from) -> {
                out.writeByte(ASK_FOR_STATE);
                out.writeLong(transfer);
                out.writeVarint(from);
            }
            case PeerMessage.StateComing(var transfer, var total) -> {
                out.writeByte(STATE_COMING);
                out.writeLong(transfer);
                out.writeVarint(total);
            }
            case PeerMessage.StateEnded(var transfer, var why) -> {
                out.writeByte(STATE_ENDED);
                out.writeLong(transfer);
                out.writeText(why);
            }
            case PeerMessage.State(var transfer, var index, var chunk) -> {
                var place = place(transfer, index, chunk.end(), chunk.percent());
                out.writeByte(STATE);
                out.writeRaw(place);
                out.writeInt(checksum(place, chunk.bytes()));
                out.writeVarint(chunk.bytes().length());
                out.refer(chunk.bytes());
            }
            case PeerMessage.YouAreForgotten(var told, var remaining) -> {
                out.writeByte(YOU_ARE_FORGOTTEN);
                out.writeReplica(told);
                out.writeReplicas(remaining);
            }
            case PeerMessage.Removal(var of, var isOpen, var requiredLevel, var has) -> {
                out.writeByte(REMOVAL);
                out.writeReplica(of);
                out.writeBoolean(isOpen);
                out.writeVarint(requiredLevel);
                out.writeClock(has);
            }
            case PeerMessage.AskForRights(var bucket, var key, var n, var known) -> {
                out.writeByte(ASK_FOR_RIGHTS);
                out.writeBytes(bucket);
                out.writeBytes(key);
                out.writeVarint(n);
                out.writeVarint(known);
            }
            case PeerMessage.Accepts(var level, var largest) -> {
                out.writeByte(ACCEPTS);
                out.writeVarint(level);
                out.writeVarint(largest);
            }
            case PeerMessage.Subscribers(var process, var since, var version, var clients) -> {
                out.writeByte(SUBSCRIBERS);
                out.writeLong(process);
                out.writeVarint(since);
                out.writeVarint(version);
                out.writeVarint(clients.size());
                clients.forEach((topic, count) -> {
                    out.writeBoolean(topic.isPattern());
                    out.writeBytes(topic.name());
                    out.writeVarint(count);
                });
            }
            case PeerMessage.Near(var message) -> {
                out.writeByte(NEAR);
                NearCodec.write(message, out);
            }
            case PeerMessage.Consensus(var bytes) -> {
                out.writeByte(CONSENSUS);
                out.writeBytes(bytes);
            }
            case PeerMessage.Strong(var group, var bytes) -> {
                out.writeByte(STRONG);
                out.writeReplica(group);
                out.writeBytes(bytes);
            }
            case PeerMessage.Compare(var comparison) -> {
                out.writeByte(COMPARISON);
                ComparisonCodec.write(comparison, out);
            }
            case PeerMessage.AskForSubscribers() -> out.writeByte(ASK_FOR_SUBSCRIBERS);
            case PeerMessage.Chains(var chains) -> {
                out.writeByte(CHAINS);
                ChainCodec.write(chains, out);
            }
            case PeerMessage.LastRuns runs -> HistoryCodec.write(runs, out);
            case PeerMessage.Diverged claim -> HistoryCodec.write(claim, out);
            case PeerMessage.Accused() -> out.writeByte(ACCUSED);
            case PeerMessage.AskForClock(var round) -> {
                out.writeByte(ASK_FOR_CLOCK);
                out.writeLong(round);
            }
            case PeerMessage.ShownClock(var round, var clock) -> {
                out.writeByte(SHOWN_CLOCK);
                out.writeLong(round);
                out.writeClock(clock);
            }
            case PeerMessage.AskToPause(var round) -> {
                out.writeByte(ASK_TO_PAUSE);
                out.writeLong(round);
            }
            case PeerMessage.MayPause(var round) -> {
                out.writeByte(MAY_PAUSE);
                out.writeLong(round);
            }
            case PeerMessage.AskForReach(var route) -> {
                out.writeByte(ASK_FOR_REACH);
                out.writeReplicas(route);
            }
            case PeerMessage.Reach reach -> {
                out.writeByte(REACH);
                ReachCodec.write(reach, out);
            }
            case PeerMessage.Ready(var isReady) -> {
                out.writeByte(READY);
                out.writeBoolean(isReady);
            }
            case PeerMessage.TimeOfDay time -> {
                out.writeByte(TIME_OF_DAY);
                writeTimeOfDay(time, out);
            }
            case PeerMessage.RunsKnown(var of, var count, var runs, var reported) -> {
                out.writeByte(reported == 0 ? RUNS_KNOWN : RUNS_AND_FLOOR);
                out.writeReplica(of);
                out.writeVarint(count);
                out.writeBytes(runs);
                if (reported != 0) {
                    out.writeVarint(reported);
                }
            }
            case PeerMessage.Slice(var number, var scope, var time, var content) -> {
                out.writeByte(SLICE);
                out.writeInt(number);
                out.writeBoolean(scope.isPresent());
                scope.ifPresent(first -> first.write(out));
                out.writeTime(time);
                out.writeBytes(content);
            }
            case PeerMessage.AskForWeight() -> out.writeByte(ASK_FOR_WEIGHT);
            case PeerMessage.Weight(var clock, var bytes) -> {
                out.writeByte(WEIGHT);
                out.writeClock(clock);
                out.writeVarint(bytes);
            }
            case PeerMessage.AskForSlice(var clock) -> {
                out.writeByte(ASK_FOR_SLICE);
                out.writeClock(clock);
            }
            case PeerMessage.Taken(var events) -> {
                out.writeByte(TAKEN);
                out.writeClock(events);
            }
            case PeerMessage.Capacity(var memory, var snapshot) -> {
                out.writeByte(CAPACITY);
                out.writeVarint(memory);
                out.writeVarint(snapshot);
            }
            case PeerMessage.EdgeResources(var certificateEnd, var diskSize, var diskFree) -> {
                out.writeByte(EDGE_RESOURCES);
                out.writeVarint(certificateEnd);
                out.writeVarint(diskSize);
                out.writeVarint(diskFree);
            }
            case PeerMessage.Health(var isHealthy, var redisAddress) -> {
                out.writeByte(HEALTH);
                out.writeBoolean(isHealthy);
                out.writeText(redisAddress);
            }
            case PeerMessage.Refused(var why) -> {
                out.writeByte(REFUSED);
                out.writeText(why);
            }
        }
        return out.toBytes();
    }

    public static Decoded<Envelope> read(Bytes bytes) {
        return Decoded.of(new CausalReader(bytes), PeerCodec::readEnvelope);
    }

    private static Envelope readEnvelope(CausalReader in) {
        var version = in.readByte();
        if (version != VERSION) {
            throw in.malformed(0, "peer protocol version " + VERSION, "version " + version);
        }
        var from = in.readReplica();
        var cluster = in.readLong();
        var run = HistoryCodec.readRun(in);
        var start = in.position();
        var kind = in.readByte();
        if (run != PeerMessage.NO_RUN && kind != UPDATES && kind != BRIEF && kind != FORWARDED) {
            throw in.malformed(start, "updates behind a run", "kind " + kind);
        }
        return new Envelope(
                from,
                cluster,
                switch (kind) {
                    case HELLO -> readHello(Role.HUB, in);
                    case HELLO_OF_EDGE -> readHello(FrameCodec.readEdge(in), in);
                    case ASK_TO_JOIN_AS_EDGE -> {
                        var role = FrameCodec.readEdge(in);
                        yield new PeerMessage.AskToJoin(in.readClock(), role);
                    }
                    case ASK_TO_JOIN -> new PeerMessage.AskToJoin(in.readClock());
                    case UPDATES -> readUpdates(run, in);
                    case DELIVERED ->
                            new PeerMessage.Delivered(
                                    in.readClock(),
                                    in.readClock(),
                                    in.readClock(),
                                    in.readTime(),
                                    in.readReplicas());
                    case CONTACTS ->
                            new PeerMessage.Contacts(
                                    in.readClock(),
                                    in.readClock(),
                                    in.readTime(),
                                    in.readReplicas(),
                                    in.readClock(),
                                    in.readTime(),
                                    in.readBoolean());
                    case ASK_FOR_REPORT -> new PeerMessage.AskForReport(in.readClock());
                    case PULL -> readPull(in);
                    case PRUNED -> new PeerMessage.Pruned(in.readReplica(), in.readCounter());
                    case ASK_FOR_STATE -> new PeerMessage.AskForState(in.readLong(), readIndex(in));
                    case STATE_COMING ->
                            new PeerMessage.StateComing(
                                    in.readLong(), in.readVarint(Long.MAX_VALUE, "a size"));
                    case STATE_ENDED -> new PeerMessage.StateEnded(in.readLong(), in.readText());
                    case STATE -> readState(in);
                    case YOU_ARE_FORGOTTEN ->
                            new PeerMessage.YouAreForgotten(in.readReplica(), in.readReplicas());
                    case REMOVAL ->
                            new PeerMessage.Removal(
                                    in.readReplica(),
                                    in.readBoolean(),
                                    (int) in.readVarint(Integer.MAX_VALUE, "a release's level"),
                                    in.readClock());
                    case BRIEF -> readBrief(run, in);
                    case ASK_FOR_RIGHTS -> readAskForRights(in);
                    case ACCEPTS ->
                            new PeerMessage.Accepts(
                                    (int) in.readVarint(Integer.MAX_VALUE, "a release's level"),
                                    (int) in.readVarint(Integer.MAX_VALUE, "a size"));
                    case COMPARISON -> new PeerMessage.Compare(ComparisonCodec.read(in));
                    case SUBSCRIBERS -> readSubscribers(in);
                    case NEAR -> new PeerMessage.Near(NearCodec.read(in));
                    case CONSENSUS -> new PeerMessage.Consensus(in.readBytes());
                    case STRONG -> new PeerMessage.Strong(in.readReplica(), in.readBytes());
                    case ASK_FOR_SUBSCRIBERS -> new PeerMessage.AskForSubscribers();
                    case CHAINS -> new PeerMessage.Chains(ChainCodec.read(in));
                    case HistoryCodec.LAST_RUNS -> HistoryCodec.readLastRuns(in);
                    case HistoryCodec.DIVERGED -> HistoryCodec.readDiverged(in);
                    case ACCUSED -> new PeerMessage.Accused();
                    case ASK_FOR_CLOCK -> new PeerMessage.AskForClock(in.readLong());
                    case SHOWN_CLOCK -> new PeerMessage.ShownClock(in.readLong(), in.readClock());
                    case ASK_TO_PAUSE -> new PeerMessage.AskToPause(in.readLong());
                    case MAY_PAUSE -> new PeerMessage.MayPause(in.readLong());
                    case ASK_FOR_REACH -> new PeerMessage.AskForReach(ReachCodec.readRoute(in));
                    case REACH -> ReachCodec.read(in);
                    case READY -> new PeerMessage.Ready(in.readBoolean());
                    case TIME_OF_DAY -> readTimeOfDay(in);
                    case RUNS_KNOWN ->
                            new PeerMessage.RunsKnown(
                                    in.readReplica(),
                                    in.readVarint(Long.MAX_VALUE, "a counter"),
                                    in.readBytes());
                    case SLICE ->
                            new PeerMessage.Slice(
                                    in.readInt(),
                                    in.readBoolean()
                                            ? Optional.of(EdgeScope.read(in))
                                            : Optional.empty(),
                                    in.readTime(),
                                    in.readBytes());
                    case ASK_FOR_SLICE -> new PeerMessage.AskForSlice(in.readClock());
                    case ASK_FOR_WEIGHT -> new PeerMessage.AskForWeight();
                    case WEIGHT ->
                            new PeerMessage.Weight(
                                    in.readClock(), in.readVarint(Long.MAX_VALUE, "a size"));
                    case TAKEN -> new PeerMessage.Taken(in.readClock());
                    case RUNS_AND_FLOOR ->
                            new PeerMessage.RunsKnown(
                                    in.readReplica(),
                                    in.readVarint(Long.MAX_VALUE, "a counter"),
                                    in.readBytes(),
                                    in.readVarint(Long.MAX_VALUE, "a number of events"));
                    case CAPACITY ->
                            new PeerMessage.Capacity(
                                    in.readVarint(Long.MAX_VALUE, "a size"),
                                    in.readVarint(Long.MAX_VALUE, "a size"));
                    case EDGE_RESOURCES ->
                            new PeerMessage.EdgeResources(
                                    in.readVarint(Long.MAX_VALUE, "a time"),
                                    in.readVarint(Long.MAX_VALUE, "a size"),
                                    in.readVarint(Long.MAX_VALUE, "a size"));
                    case HEALTH -> new PeerMessage.Health(in.readBoolean(), in.readText());
                    case FORWARDED -> {
                        var origin = in.readReplica();
                        yield new PeerMessage.Updates(
                                origin, readFrames(origin, in), false, true, run);
                    }
                    case RouteCodec.REPORT -> RouteCodec.readReport(in);
                    case RouteCodec.OVERDUE ->
                            new PeerMessage.Overdue(in.readReplica(), in.readClock());
                    case RouteCodec.ASK_TO_RELAY -> new PeerMessage.AskToRelay(in.readReplicas());
                    case RouteCodec.RELAYED -> new PeerMessage.Relayed(ReportsCodec.read(in));
                    case RouteCodec.ASK_FOR_CAPACITY -> new PeerMessage.AskForCapacity();
                    case RouteCodec.EDGE_REPORTS -> RouteCodec.readEdgeReports(in);
                    case RouteCodec.HAS_EDGE_REPORTS ->
                            new PeerMessage.HasEdgeReports(RouteCodec.readChange(in));
                    case RouteCodec.SITES -> RouteCodec.readSites(in);
                    case REFUSED -> new PeerMessage.Refused(in.readText());
                    default -> throw in.malformed(start, "a kind of message", "kind " + kind);
                });
    }

    /// The addressee of a hello takes the place of the clock. The sender is empty, so it has no
    /// clock.
    private static VectorClock asClock(ReplicaId addressee) {
        return VectorClock.EMPTY.with(addressee, 1);
    }

    private static PeerMessage.Hello readHello(Role role, CausalReader in) {
        var phase = readPhase(in);
        var configured = in.readAll("names", in::readText);
        var clock = in.readClock();
        return phase == Phase.EMPTY && clock.total() == 1
                ? new PeerMessage.Hello(
                        phase,
                        configured,
                        VectorClock.EMPTY,
                        Optional.of(clock.replicas().getFirst()),
                        role)
                : new PeerMessage.Hello(phase, configured, clock, Optional.empty(), role);
    }

    static void writeTimeOfDay(PeerMessage.TimeOfDay time, CausalWriter out) {
        out.writeTime(HybridTime.at(time.clock()));
        out.writeTime(time.agreed().map(HybridTime::at).orElse(HybridTime.ZERO));
    }

    static PeerMessage.TimeOfDay readTimeOfDay(CausalReader in) {
        var clock = in.readTime().instant();
        var agreed = in.readTime().instant();
        return new PeerMessage.TimeOfDay(
                clock,
                agreed.equals(HybridTime.ZERO.instant()) ? Optional.empty() : Optional.of(agreed));
    }

    private static PeerMessage.AskForRights readAskForRights(CausalReader in) {
        var bucket = in.readBytes();
        var key = in.readBytes();
        var start = in.position();
        var n = in.readVarint(Long.MAX_VALUE, "a number of rights");
        if (n == 0) {
            throw in.malformed(start, "at least one right", "none");
        }
        return new PeerMessage.AskForRights(bucket, key, n, FrameCodec.readEvents(in));
    }

    private static PeerMessage.Subscribers readSubscribers(CausalReader in) {
        var process = in.readLong();
        var since = in.readVarint(Long.MAX_VALUE, "a version");
        var version = in.readVarint(Long.MAX_VALUE, "a version");
        var clients = new TreeMap<Topic, Integer>();
        for (var left = in.readCount("topics"); left > 0; left--) {
            var start = in.position();
            var topic = new Topic(in.readBoolean(), in.readBytes());
            if (!clients.isEmpty() && clients.lastKey().compareTo(topic) >= 0) {
                throw in.malformed(start, "a topic behind " + clients.lastKey(), topic.toString());
            }
            clients.put(topic, (int) in.readVarint(Integer.MAX_VALUE, "a number of clients"));
        }
        return new PeerMessage.Subscribers(process, since, version, clients);
    }

    private static void writeFrames(List<Frame> frames, CausalWriter out) {
        out.writeVarint(frames.size());
        for (var frame : frames) {
            out.writeVarint(frame.first().counter());
            out.writeVarint(frame.dots());
            out.writeBytes(frame.bytes());
        }
    }

    private static Phase readPhase(CausalReader in) {
        return PHASES.get((int) in.readVarint(PHASES.size() - 1L, "a phase"));
    }

    private static int readIndex(CausalReader in) {
        return (int) in.readVarint(Integer.MAX_VALUE, "a chunk's place");
    }

    /// Reads a chunk of a state and checks its seal. The chunks of a state arrive in many messages,
    /// and a changed or exchanged one would not be noticed later.
    private static PeerMessage readState(CausalReader in) {
        var transfer = in.readLong();
        var index = readIndex(in);
        var end = ENDS.get((int) in.readVarint(ENDS.size() - 1L, "what ends with a chunk"));
        var percent = (int) in.readVarint(100, "per cent");
        var start = in.position();
        var checksum = in.readInt();
        var bytes = in.readBytes();
        var right = checksum(place(transfer, index, end, percent), bytes);
        if (right != checksum) {
            throw in.malformed(
                    start,
                    "the checksum %08x of chunk %d with %d bytes"
                            .formatted(right, index, bytes.length()),
                    "%08x".formatted(checksum));
        }
        if (bytes.length() == 0 || bytes.length() > StateChunk.MOST_BYTES) {
            throw in.malformed(
                    start,
                    "from 1 to %d bytes of a state".formatted(StateChunk.MOST_BYTES),
                    Integer.toString(bytes.length()));
        }
        return new PeerMessage.State(transfer, index, new StateChunk(end, percent, bytes));
    }

    /// The position of a chunk in its transfer, as a part of the seal.
    private static Bytes place(long transfer, int index, StateChunk.End end, int percent) {
        var out = new CausalWriter(16);
        out.writeLong(transfer);
        out.writeVarint(index);
        out.writeByte(ENDS.indexOf(end));
        out.writeByte(percent);
        return out.toBytes();
    }

    private static int checksum(Bytes place, Bytes chunk) {
        var crc = new CRC32C();
        place.addTo(crc);
        chunk.addTo(crc);
        return (int) crc.getValue();
    }

    private static PeerMessage readPull(CausalReader in) {
        var origin = in.readReplica();
        var from = in.readCounter();
        return from == PROBE_COUNTER && origin.name().equals(PROBE)
                ? new PeerMessage.Probe(origin.incarnation())
                : new PeerMessage.Pull(origin, from);
    }

    private static PeerMessage readUpdates(int run, CausalReader in) {
        var origin = in.readReplica();
        var end = in.readBoolean();
        var frames = readFrames(origin, in);
        return end && run == PeerMessage.NO_RUN && frames.isEmpty() && origin.name().equals(PROBE)
                ? new PeerMessage.Echo(origin.incarnation())
                : new PeerMessage.Updates(origin, frames, end, false, run);
    }

    private static PeerMessage.Brief readBrief(int run, CausalReader in) {
        var origin = in.readReplica();
        return new PeerMessage.Brief(origin, readFrames(origin, in), run);
    }

    private static List<Frame> readFrames(ReplicaId origin, CausalReader in) {
        var count = in.readCount("frames");
        var frames = new ArrayList<Frame>();
        for (var i = 0; i < count; i++) {
            var start = in.position();
            var first = new Dot(origin, in.readCounter());
            var dots = (int) in.readVarint(Frame.MAX_DOTS_IN_PARTS, "a number of dots");
            if (dots == 0) {
                throw in.malformed(start, "at least one dot", "none");
            }
            frames.add(new Frame(first, dots, in.readBytes()));
        }
        return frames;
    }
}
