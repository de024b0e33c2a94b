package io.minidote.server.failover;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Settings;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.knowledge.Known;
import io.minidote.server.peers.Availability;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the clocks of the members that a stopping replica reaches only through others. It asks its
/// peers which members they reach, then these members, and so on.
final class Relays {
    /// The maximum wait for the first answer of a member, in greetings. During an upgrade it may
    /// have returned to a release that gives none.
    private static final int PATIENCE = 3;

    /// @param clocks those of all members that are reachable, directly or not
    /// @param isComplete false while an answer may name further members
    record Reachable(Map<ReplicaId, VectorClock> clocks, boolean isComplete) {}

    private static final class Question {
        final Instant first;
        Instant next = Instant.MIN;
        @Nullable Map<ReplicaId, VectorClock> answer;

        Question(Instant first) {
            this.first = first;
        }
    }

    private final ReplicaId self;
    private final Settings settings;
    private final Known knowledge;
    private final ReplicaOutput output;
    private final Availability availability;
    private final Map<ReplicaId, Question> questions = new TreeMap<>();

    Relays(
            ReplicaId self,
            Settings settings,
            Known knowledge,
            ReplicaOutput output,
            Availability availability) {
        this.self = self;
        this.settings = settings;
        this.knowledge = knowledge;
        this.output = output;
        this.availability = availability;
    }

    private NavigableMap<ReplicaId, VectorClock> direct() {
        var clocks = new TreeMap<ReplicaId, VectorClock>();
        availability.answering().forEach(it -> clocks.put(it, knowledge.reported(it)));
        return clocks;
    }

    /// Uses the answers so far, and asks for new ones.
    Reachable search() {
        var members = availability.others();
        var clocks = direct();
        var routes = new ArrayDeque<List<ReplicaId>>();
        clocks.keySet().forEach(peer -> routes.add(List.of(self, peer)));
        var isAnswered = true;
        while (!routes.isEmpty() && clocks.size() < members.size()) {
            var route = routes.remove();
            var question = ask(route);
            if (question.answer == null) {
                isAnswered &= availability.isOlder(question.first, PATIENCE);
                continue;
            }
            question.answer.forEach((member, clock) -> {
                if (members.contains(member) && clocks.putIfAbsent(member, clock) == null) {
                    routes.add(Stream.concat(route.stream(), Stream.of(member)).toList());
                }
            });
        }
        return new Reachable(clocks, isAnswered || clocks.size() == members.size());
    }

    private Question ask(List<ReplicaId> route) {
        var now = availability.now();
        var question = questions.computeIfAbsent(route.getLast(), _ -> new Question(now));
        if (!now.isBefore(question.next)) {
            question.next = now.plus(settings.limits().reportEvery());
            output.send(route.get(1).name(), new PeerMessage.AskForReach(route));
        }
        return question;
    }

    void received(ReplicaId from, PeerMessage.AskForReach ask) {
        var route = ask.route();
        if (isHop(route, from, self)) {
            if (route.getLast().equals(self)) {
                output.send(from.name(), new PeerMessage.Reach(route, direct()));
            } else {
                output.send(route.get(route.indexOf(self) + 1).name(), ask);
            }
        }
    }

    void received(ReplicaId from, PeerMessage.Reach reach) {
        var route = reach.route();
        if (isHop(route, self, from)) {
            var question = questions.get(route.getLast());
            if (!route.getFirst().equals(self)) {
                output.send(route.get(route.indexOf(self) - 1).name(), reach);
            } else if (question != null) {
                question.answer = reach.clocks();
            }
        }
    }

    /// Only the first place of a replica counts, so no message can travel in a circle.
    private static boolean isHop(List<ReplicaId> route, ReplicaId from, ReplicaId to) {
        return route.contains(from) && route.indexOf(to) == route.indexOf(from) + 1;
    }
}
