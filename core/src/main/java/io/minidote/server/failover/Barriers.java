package io.minidote.server.failover;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.CallId;
import io.minidote.replica.Response;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.peers.Availability;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// The new connections that wait for a [ClockRound]. Each needs a round that began after its
/// request; those that come together share one.
final class Barriers {
    /// The least time between two open rounds. It limits their number and their messages.
    private static final Duration APART = Duration.ofMillis(10);

    private record Shared(ClockRound round, List<CallId> requests) {}

    private final Contents data;
    private final ReplicaOutput output;
    private final Availability availability;
    private final Supplier<ClockRound> rounds;

    /// The oldest first.
    private final Deque<Shared> open = new ArrayDeque<>();

    private final List<CallId> next = new ArrayList<>();

    Barriers(
            Contents data,
            ReplicaOutput output,
            Availability availability,
            Supplier<ClockRound> rounds) {
        this.data = data;
        this.output = output;
        this.availability = availability;
        this.rounds = rounds;
    }

    boolean isEmpty() {
        return open.isEmpty() && next.isEmpty();
    }

    void add(CallId request) {
        next.add(request);
    }

    void received(ReplicaId from, PeerMessage message, long latest) {
        for (var each : open) {
            each.round().received(from, message, latest);
        }
    }

    /// @param skipped the members whose answers are not needed
    void step(Set<ReplicaId> skipped) {
        var now = availability.now();
        if (!next.isEmpty()
                && (open.isEmpty() || !now.isBefore(open.getLast().round().began.plus(APART)))) {
            open.add(new Shared(rounds.get(), List.copyOf(next)));
            next.clear();
        }
        var members = availability.answering();
        var needed = members.stream().filter(member -> !skipped.contains(member)).toList();
        while (!open.isEmpty()) {
            var round = open.getFirst().round();
            if (round.isComplete(members)) {
                answerFirst(new Response.Covered(data.published()));
            } else if (round.isComplete(needed)) {
                answerFirst(new Response.Acknowledged(needed.size()));
            } else if (availability.isOlder(round.began, 1)) {
                round.silent(members).forEach(member -> availability.mute(member, round.began));
                answerFirst(new Response.Late(round.lacking(members)));
            } else {
                open.getLast().round().ask(members, now);
                return;
            }
        }
    }

    private void answerFirst(Response response) {
        open.remove().requests().forEach(id -> output.replyNow(id, response));
    }
}
