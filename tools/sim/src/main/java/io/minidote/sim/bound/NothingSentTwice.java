package io.minidote.sim.bound;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.sim.checker.Checker;
import io.minidote.sim.checker.Event;
import io.minidote.state.StrongFact;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/// A slow link carries each byte once.
///
/// Looked at, in runs without crashes: no transaction or chunk enters a queue that still has a copy
/// of it, unless that copy is behind a gap. And few bytes arrive at a replica that has applied
/// them, from whichever peer: only a silent origin justifies a request to another replica.
public final class NothingSentTwice extends Checker {

    /// The repeated bytes of transactions that a stall or a cut may cause: a window to each of two
    /// peers.
    private static final long BYTES_FOR_SILENCE = 8 << 10;

    /// The same for all other reasons, in percent of the bytes that arrive.
    private static final int PERCENT = 10;

    /// @param of the origin of transactions, or the number of a transfer
    private record Stream(String from, String to, Object of) {}

    /// @param place the first counter of a transaction, or the index of a chunk
    private record Copy(Stream stream, long place) {}

    /// The places of the copies that are on their way.
    private final Map<Stream, NavigableSet<Long>> queued = new HashMap<>(); // never iterated

    /// The first dots of the applied transactions, by the name of the replica.
    private final Map<String, Set<Dot>> applied = new HashMap<>(); // never iterated

    private long arrived;
    private long repeated;
    private long silences;

    public NothingSentTwice() {
        super("nothing sent twice");
    }

    @Override
    public void on(Event event) {

        switch (event) {
            case Event.Queued(var to, var envelope) -> {
                if (envelope.message() instanceof PeerMessage.Pull(var origin, var from)) {
                    requested(new Copy(new Stream(to, envelope.from().name(), origin), from));
                }
                for (var copy : copies(to, envelope)) {
                    if (isOfGroup(copy)) {
                        continue;
                    }
                    var places = placesOf(copy);
                    check(
                            places.add(copy.place()),
                            "%s has sent number %d of %s to %s again while the first copy was on its way",
                            envelope.from(),
                            copy.place(),
                            copy.stream().of(),
                            to);
                    // If there are later ones, this one was lost, and the receiver will drop them.
                    places.tailSet(copy.place(), false).clear();
                }
            }
            case Event.Dequeued(var to, var envelope) -> {
                copies(to, envelope).forEach(copy -> placesOf(copy).remove(copy.place()));
                for (var frame : frames(envelope.message())) {
                    arrived += frame.bytes().length();
                    repeated += appliedAt(to).contains(frame.first()) ? frame.bytes().length() : 0;
                }
            }
            case Event.Dropped(var to, var envelope) ->
                    copies(to, envelope).forEach(copy -> placesOf(copy).remove(copy.place()));
            case Event.Appended(var at, var tagged) -> appliedAt(at.name()).add(tagged.first());
            case Event.Stalled() -> silences++;
            case Event.Ended _ ->
                    check(
                            repeated <= arrived * PERCENT / 100 + silences * BYTES_FOR_SILENCE,
                            "%d of %d bytes of transactions have arrived at a replica that had them, with %d stalls or cuts",
                            repeated,
                            arrived,
                            silences);
            default -> {}
        }
    }

    /// A missing transaction that is not on its way was dropped. Later ones are behind a gap.
    private void requested(Copy missing) {
        var places = placesOf(missing);
        if (!places.contains(missing.place())) {
            places.tailSet(missing.place(), false).clear();
        }
    }

    /// A leader's push and its answer to a request are independent of each other. Only the bound on
    /// bytes holds for them.
    private static boolean isOfGroup(Copy copy) {
        return copy.stream().of() instanceof ReplicaId origin
                && origin.name().equals(StrongFact.GROUP_NAME);
    }

    private NavigableSet<Long> placesOf(Copy copy) {
        return queued.computeIfAbsent(copy.stream(), _ -> new TreeSet<>());
    }

    private Set<Dot> appliedAt(String name) {
        return applied.computeIfAbsent(name, _ -> new HashSet<>());
    }

    private static List<Copy> copies(String to, Envelope envelope) {
        return envelope.message() instanceof PeerMessage.State(var transfer, var index, _)
                ? List.of(new Copy(new Stream(envelope.from().name(), to, transfer), index))
                : frames(envelope.message()).stream()
                        .map(frame ->
                                new Copy(
                                        new Stream(
                                                envelope.from().name(),
                                                to,
                                                frame.first().replica()),
                                        frame.first().counter()))
                        .toList();
    }

    static List<Frame> frames(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Updates updates -> updates.frames();
            case PeerMessage.Brief brief -> brief.frames();
            default -> List.of();
        };
    }
}
