package io.minidote.server.members;

import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Settings;
import io.minidote.server.data.Contents;
import io.minidote.server.data.OwnWrites;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.life.Life;
import io.minidote.server.time.Times;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/// Delays the start over of a forgotten replica until its successor could repeat its writes.
/// Meanwhile it serves its old data, and is not ready.
///
/// A successor repeats nothing before the removal is complete, which needs every member. So the
/// forgotten replica answers each claim with a [PeerMessage.Accepts], and the member answers that
/// with a [PeerMessage.Removal]. Without an answer, the claim is obeyed after a moment.
///
/// The wait is not stored. It lapses when the claims stop, and begins again with the next one.
///
/// A replica does not wait if the member has all its writes, nor for a removal that only its
/// successor can end.
final class RemovalWait {

    /// Times, in greetings: for the members to answer, and until an answer or a claim lapses.
    private static final int ANSWERING = 3;

    private static final int LAPSE = 5;

    private static final int MOST_ANSWERS = 256;

    private record Answer(PeerMessage.Removal removal, Instant at) {}

    /// The upheld claims without a pause.
    private record Verdict(String why, Instant first, Instant last) {}

    private final ReplicaId self;
    private final Settings settings;
    private final Life life;
    private final Times time;
    private final Contents data;
    private final ReplicaOutput output;
    private final OwnWrites ownWrites;
    private final Map<ReplicaId, Answer> answers = new TreeMap<>();
    private Optional<Verdict> verdict = Optional.empty();

    RemovalWait(
            ReplicaId self,
            Settings settings,
            Life life,
            Times time,
            Contents data,
            ReplicaOutput output,
            OwnWrites ownWrites) {
        this.self = self;
        this.settings = settings;
        this.life = life;
        this.time = time;
        this.data = data;
        this.output = output;
        this.ownWrites = ownWrites;
    }

    // --- at the forgotten replica

    /// Handles an upheld claim that the cluster continues without this replica.
    ///
    /// @param remaining the members, as `peer` knows them
    void startOverWhenDue(ReplicaId peer, SortedSet<ReplicaId> remaining, String why) {
        if (!life.isComplete() || remaining.contains(self)) {
            life.startOver(why);
            return;
        }
        var now = time.steady();
        var first = verdict.map(Verdict::first).orElse(now);
        verdict = Optional.of(new Verdict(why, first, now));
        if (answers.isEmpty() && isOver(first, ANSWERING)) {
            life.startOver(why);
        } else {
            output.send(
                    peer.name(),
                    new PeerMessage.Accepts(level(), settings.limits().transactionBytes()));
        }
    }

    void answered(ReplicaId member, PeerMessage.Removal removal) {
        if (verdict.isEmpty() || !removal.of().equals(self)) {
            return;
        }
        if (removal.requiredLevel() <= level() && (!removal.isOpen() || hasAllWrites(removal))) {
            if (!life.isLeaving()) {
                life.startOver(verdict.get().why());
            }
        } else if (answers.size() < MOST_ANSWERS || answers.containsKey(member)) {
            answers.put(member, new Answer(removal, time.steady()));
        }
    }

    private boolean hasAllWrites(PeerMessage.Removal removal) {
        return ownWrites.all(data.delivered()).filter(removal.has()::covers).isPresent();
    }

    void tick() {
        if (verdict.isPresent()) {
            answers.values().removeIf(answer -> isOver(answer.at(), LAPSE));
            if (isOver(verdict.get().last(), LAPSE)) {
                verdict = Optional.empty();
                answers.clear();
            }
        }
    }

    /// The reason why this replica is not ready, while it waits.
    Optional<String> obstacle() {
        if (verdict.isEmpty()) {
            return Optional.empty(); // nearly always
        }
        var isTooOld =
                !answers.isEmpty()
                        && answers.values().stream()
                                .allMatch(answer -> answer.removal().requiredLevel() > level());
        return Optional.of(
                isTooOld
                        ? "this node was forgotten, and must be upgraded before it can join again"
                        : "this node was forgotten, and joins again when all members have taken"
                                + " part in its removal");
    }

    // --- at a member

    /// Answers the question of a forgotten replica. A scoped edge answers no hub: its clock covers
    /// events that it has only skipped.
    void asked(ReplicaId forgotten, PeerMessage.Accepts accepts) {
        var view = data.published();
        if (!data.scope().isAll() && !view.membership().isOrWasEdge(forgotten)) {
            return;
        }
        output.send(
                forgotten.name(),
                new PeerMessage.Removal(
                        forgotten,
                        view.membership().leaving().containsKey(forgotten)
                                && endsWithout(forgotten),
                        Math.min(data.upgrade().requiredToJoin(), level()),
                        OwnWrites.ofNode(view.clock(), forgotten.name())));
    }

    /// Whether the removal can end while `forgotten` waits. Only its successor would forget another
    /// replica of its name. A member that waits itself may wait for `forgotten` in turn.
    private boolean endsWithout(ReplicaId forgotten) {
        return verdict.isEmpty()
                && data.membership().remaining().stream()
                        .noneMatch(member -> member.name().equals(forgotten.name()));
    }

    private int level() {
        return settings.release().level();
    }

    private boolean isOver(Instant since, int greetings) {
        return !time.steady().isBefore(since.plus(time.greetings(greetings)));
    }
}
