package io.minidote.engine.failover;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.engine.context.ReplicaContext;
import io.minidote.engine.peers.Availability;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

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

    private final ReplicaContext context;
    private final Availability availability;
    private final Map<ReplicaId, Question> questions = new TreeMap<>();

    Relays(ReplicaContext context, Availability availability) {
        this.context = context;
        this.availability = availability;
    }

    private NavigableMap<ReplicaId, VectorClock> direct() {
        var clocks = new TreeMap<ReplicaId, VectorClock>();
        availability.answering().forEach(it -> clocks.put(it, context.antiEntropy().reported(it)));
        return clocks;
    }

    /// Uses the answers so far, and asks for new ones.
    Reachable search() {
        var members = availability.others();
        var clocks = direct();
        var routes = new ArrayDeque<List<ReplicaId>>();
        clocks.keySet().forEach(peer -> routes.add(List.of(context.self, peer)));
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
            question.next = now.plus(context.settings.limits().reportEvery());
            context.send(route.get(1).name(), new PeerMessage.AskForReach(route));
        }
        return question;
    }

    void received(ReplicaId from, PeerMessage.AskForReach ask) {
        var route = ask.route();
        if (isHop(route, from, context.self)) {
            if (route.getLast().equals(context.self)) {
                context.send(from.name(), new PeerMessage.Reach(route, direct()));
            } else {
                context.send(route.get(route.indexOf(context.self) + 1).name(), ask);
            }
        }
    }

    void received(ReplicaId from, PeerMessage.Reach reach) {
        var route = reach.route();
        if (isHop(route, context.self, from)) {
            var question = questions.get(route.getLast());
            if (!route.getFirst().equals(context.self)) {
                context.send(route.get(route.indexOf(context.self) - 1).name(), reach);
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
