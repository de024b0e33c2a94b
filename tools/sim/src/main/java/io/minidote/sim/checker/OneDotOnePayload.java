package io.minidote.sim.checker;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.ReportState;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One dot never has two payloads, over all logs and all messages of a run.
///
/// Updates that a crash took from a log before any other replica could have seen them do not count:
/// their dots are issued again. So a replica must not send an own event before that is persisted,
/// or even report it.
final class OneDotOnePayload extends Checker {

    /// A report of an edge on which its later reports can be based.
    private record Greeting(ReplicaId edge, int number) {}

    private final Map<Dot, Frame> frames = new HashMap<>();

    private final Set<String> edges = new HashSet<>();

    /// The number of own events that each replica has synced.
    private final Map<ReplicaId, Long> synced = new HashMap<>();

    private final Map<Greeting, ReportState> greetings = new HashMap<>();

    OneDotOnePayload() {
        super("one dot, one payload");
    }

    @Override
    public void on(Event event) {
        switch (event) {
            case Event.EdgeAdded(var node) -> edges.add(node);
            case Event.Started(var at, _, var recovered, _) -> synced.put(at, recovered.get(at));
            case Event.Adopted(var at, var clock) -> synced.merge(at, clock.get(at), Math::max);
            case Event.Persisted(var at, var frame) -> {
                if (frame.first().replica().equals(at)) {
                    synced.merge(at, frame.last(), Math::max);
                }
                // A filtered frame is a payload only if it is sent.
                if (!FrameCodec.isFiltered(frame)) {
                    look(frame);
                }
            }
            case Event.Sent(var at, var envelope) -> {
                requireSynced(at, envelope.message());
                if (envelope.message() instanceof PeerMessage.Updates(_, var sent, _, _, _)) {
                    sent.forEach(this::look);
                }
            }
            default -> {}
        }
    }

    private void requireSynced(ReplicaId at, PeerMessage message) {
        var named =
                switch (message) {
                    case PeerMessage.Updates updates -> last(at, updates.frames());
                    case PeerMessage.Brief brief -> last(at, brief.frames());
                    case PeerMessage.Hello hello -> hello.clock().get(at);
                    case PeerMessage.Delivered report -> report.clock().get(at);
                    case PeerMessage.Report report when edges.contains(at.name()) ->
                            read(at, report).clock().get(at);
                    case PeerMessage.Contacts contacts -> contacts.clock().get(at);
                    default -> 0;
                };
        require(
                named <= synced.getOrDefault(at, 0L),
                "%s has synced %s own events, and sends %s",
                at,
                synced.getOrDefault(at, 0L),
                message);
    }

    private ReportState read(ReplicaId edge, PeerMessage.Report report) {
        var base = greetings.getOrDefault(new Greeting(edge, report.base()), ReportState.EMPTY);
        if (!(base.with(report.changes()) instanceof Decoded.Value<ReportState>(var state))) {
            require(false, "the edge %s sends a report that can't be read: %s", edge, report);
            return base;
        }
        if (report.greeting().isPresent()) {
            greetings.put(new Greeting(edge, report.number()), state);
        }
        return state;
    }

    private static long last(ReplicaId origin, List<Frame> frames) {
        return frames.isEmpty() || !frames.getLast().first().replica().equals(origin)
                ? 0
                : frames.getLast().last();
    }

    private void look(Frame frame) {
        for (var i = 0; i < frame.dots(); i++) {
            var dot = frame.first().plus(i);
            var known = frames.putIfAbsent(dot, frame);
            check(
                    known == null || known == frame || known.equals(frame),
                    "%s has two payloads: %s and %s",
                    dot,
                    known,
                    frame);
        }
    }
}
