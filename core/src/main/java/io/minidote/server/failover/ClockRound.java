package io.minidote.server.failover;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.server.data.Contents;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Asks members for their clocks, and is complete when the published view covers the answers. The
/// first answer of each member counts, so constant writes can't prolong a round.
final class ClockRound {
    /// A question is repeated after this number of intervals between reports.
    private static final int REPORTS = 4;

    final long number;
    final Instant began;
    private final Times time;
    private final Contents data;
    private final ReplicaOutput output;
    private final Map<ReplicaId, Instant> asked = new TreeMap<>();
    private final Map<ReplicaId, VectorClock> answers = new TreeMap<>();

    /// @param number higher than that of all earlier rounds
    ClockRound(Times time, Contents data, ReplicaOutput output, long number, Instant now) {
        this.time = time;
        this.data = data;
        this.output = output;
        this.number = number;
        began = now;
    }

    /// Asks the members that have not answered, unless they were asked a moment ago.
    void ask(List<ReplicaId> members, Instant now) {
        for (var member : silent(members)) {
            var before = asked.get(member);
            if (before != null && !isLate(before, now)) {
                continue;
            }
            asked.put(member, now);
            output.send(member.name(), new PeerMessage.AskForClock(number));
        }
    }

    private boolean isLate(Instant then, Instant now) {
        return !now.isBefore(then.plus(time.reports(REPORTS)));
    }

    /// An answer to a later round counts for this one, too.
    ///
    /// @param latest the number of the latest round; higher ones are from before a restart
    void received(ReplicaId from, PeerMessage message, long latest) {
        if (message instanceof PeerMessage.ShownClock(var round, var clock)
                && round >= number
                && round <= latest) {
            answers.putIfAbsent(from, clock);
        }
    }

    boolean isComplete(List<ReplicaId> members) {
        return silent(members).isEmpty() && lacking(members).isEmpty();
    }

    /// The members that have not answered.
    List<ReplicaId> silent(List<ReplicaId> members) {
        return members.stream().filter(member -> !answers.containsKey(member)).toList();
    }

    /// The entries of their answers that the published view does not cover.
    VectorClock lacking(List<ReplicaId> members) {
        var shown = VectorClock.EMPTY;
        for (var member : members) {
            shown = shown.join(answers.getOrDefault(member, VectorClock.EMPTY));
        }
        return data.published().clock().lacking(shown);
    }
}
