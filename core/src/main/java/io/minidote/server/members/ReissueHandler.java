package io.minidote.server.members;

import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.execution.ArchiveReplay;
import io.minidote.execution.Parts;
import io.minidote.execution.ReissueDraft;
import io.minidote.membership.RunHistory;
import io.minidote.replica.Input;
import io.minidote.replica.ReissueResult;
import io.minidote.replica.ReissueResult.Remark;
import io.minidote.replica.Response;
import io.minidote.server.data.Contents;
import io.minidote.server.data.EdgeRights;
import io.minidote.server.data.Evictor;
import io.minidote.server.data.ReplicaOutput;
import io.minidote.server.data.Writer;
import io.minidote.server.life.LifeState;
import io.minidote.server.life.Work;
import io.minidote.server.time.Times;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.SealedAnswer;
import io.minidote.transaction.Divergence;
import io.minidote.transaction.Effect;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Transaction;
import io.minidote.transaction.UnsentUpdate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reissues updates of earlier replicas of this node, unless the cluster has them: from the earlier
/// replica itself, or because they have been reissued before.
///
/// That is certain once the earlier replica is retired here, and so are all later ones that may
/// have reissued the update. What another side of a partition reissued does not count.
///
/// Each update of a request gets a transaction of its own, and all share one sync. The request ends
/// at the first update with an obstacle, so the order is kept.
///
/// A listing or note that is not on disk yet is such an obstacle. The later updates are then
/// drafted ahead of their turn, as far as their keys are settled, so that many listings share a
/// sync, too.
final class ReissueHandler {

    private sealed interface Obstacle {}

    private record NotNow(Response response) implements Obstacle {}

    private record Unstored(Remark remark) implements Obstacle {}

    /// What a request knows about the archive from which its updates come.
    ///
    /// @param divergences the points behind which the cluster has other events of other nodes
    private record Archive(ReissuedDots dots, ArchivedKeys keys, List<Divergence> divergences) {}

    private final ReplicaId self;
    private final LifeState life;
    private final Times time;
    private final Contents data;
    private final ReplicaOutput output;
    private final RemovalDecision removalDecision;
    private final Writer writer;
    private final Evictor evictor;
    private final ReissueFloor floor;

    ReissueHandler(
            ReplicaId self,
            LifeState life,
            Times time,
            Contents data,
            ReplicaOutput output,
            RemovalDecision removalDecision,
            Writer writer,
            Evictor evictor,
            ReissueFloor floor) {
        this.floor = floor;
        this.evictor = evictor;
        this.self = self;
        this.life = life;
        this.time = time;
        this.data = data;
        this.output = output;
        this.removalDecision = removalDecision;
        this.writer = writer;
    }

    void reissue(Input.Reissue request) {
        if (!life.may(Work.MAINTAIN)) {
            output.reply(request.id(), life.loading());
            return;
        }
        var divergences =
                request.runs()
                        .divergences(
                                self.name(),
                                data.delivered(),
                                origin -> RunHistory.stored(origin, data::get));
        var archive = new Archive(request.dots(), request.keys(), divergences);
        var updates = request.updates();
        var replay = new ArchiveReplay(request.keys());
        var passed = 0;
        Obstacle obstacle = null;
        for (var unsent : updates) {
            if (isMissing(unsent)) {
                if (passed > 0 && writer.mustAppendFirst()) {
                    break;
                }
                obstacle = reissue(archive, unsent);
                if (obstacle != null) {
                    break;
                }
            }
            replay.pass(unsent.archived(), unsent.update().time());
            passed++;
        }
        if (passed == 0 && obstacle instanceof NotNow(var response)) {
            output.reply(request.id(), response);
            return;
        }
        var remarks =
                obstacle instanceof Unstored(var first)
                        ? preview(archive, first, updates.subList(passed + 1, updates.size()))
                        : List.<Remark>of();
        writer.replyUpdated(request.id(), new ReissueResult(passed, remarks));
    }

    private boolean isMissing(UnsentUpdate unsent) {
        return unsent.isOpen()
                && !has(unsent.update().last())
                && !has(ReissuedDots.original(unsent.update()));
    }

    private boolean has(Dot last) {
        return data.delivered().contains(last) || data.membership().hasReissued(last);
    }

    /// The replicas that have issued an update, or may have reissued it, and are not retired.
    ///
    /// No member has the updates of a copy. They wait for the copied replica only while they depend
    /// on events that its removal may yet bring.
    private SortedSet<ReplicaId> unretired(Archive archive, UnsentUpdate unsent) {
        var update = unsent.update();
        var earlier = new TreeSet<>(unsent.since());
        for (var author :
                List.of(update.last().replica(), ReissuedDots.original(update).replica())) {
            var real = archive.dots().nameInEffects(author);
            if (real.equals(author) || !data.delivered().covers(update.after().cutTo(author, 0))) {
                earlier.add(real);
            }
        }
        earlier.removeIf(data.membership().retired()::containsKey);
        return earlier;
    }

    private @Nullable Obstacle reissue(Archive archive, UnsentUpdate unsent) {
        var awaited = unretired(archive, unsent);
        if (!awaited.isEmpty()) {
            awaited.forEach(this::forget);
            return new NotNow(new Response.Loading("an earlier replica is being forgotten"));
        }
        return reissue(archive, unsent, unsent.update().dots() > Frame.MAX_DOTS, true);
    }

    private void forget(ReplicaId earlier) {
        if (!data.membership().isForgotten(earlier)
                && removalDecision.judge(earlier.toString(), false, data.membership())
                        instanceof RemovalDecision.Verdict.Forget) {
            var _ = writer.issue(new Transaction.Forgotten(earlier));
        }
    }

    /// @param mayLeave whether lost lives have yet to be left
    private @Nullable Obstacle reissue(
            Archive archive, UnsentUpdate unsent, boolean inParts, boolean mayLeave) {
        if (inParts && !writer.parts.arePossible()) {
            return new NotNow(new Response.Loading(writer.notYet()));
        }
        writer.endShared();
        var update = unsent.update();
        var first = data.nextDot().plus(inParts ? Parts.DOTS : 0);
        var draft = draft(archive, unsent, first);
        var obstacle = obstacle(unsent, draft);
        if (!(obstacle instanceof NotNow)) {
            floor.hold();
        }
        if (obstacle != null) {
            return obstacle;
        }
        if (mayLeave && !draft.lostLives().isEmpty() && writer.mayWrite(draft.lostLives())) {
            var refusal = leave(draft.lostLives(), archive.dots());
            return refusal.isPresent()
                    ? new NotNow(refusal.get())
                    : reissue(archive, unsent, inParts, false);
        }
        var original = ReissuedDots.original(update);
        var reissued =
                new Transaction.Reissued(
                        original.replica(),
                        original.counter(),
                        ReissuedDots.originalTime(update),
                        draft.effects(),
                        isAnswered(update) ? Optional.empty() : update.payload().once());
        var refusal =
                inParts
                        ? writer.parts.issue(reissued, update.dots(), before(first))
                        : writer.issue(reissued, update.dots()).orElse(null);
        if (refusal instanceof Response.Refused && !inParts && writer.parts.arePossible()) {
            return reissue(archive, unsent, true, false); // it is too long for a frame
        }
        if (refusal instanceof Response.Refused(var tooLong)) {
            // Each further attempt would fail too, and hold up all later updates.
            var why = new TreeMap<Integer, String>();
            why.put(0, tooLong);
            return new Unstored(new Remark(unsent, why, true));
        }
        if (refusal != null) {
            return new NotNow(refusal);
        }
        var last = first.plus(update.dots() - 1L);
        // Otherwise later updates would name other events, or this one would be reissued again.
        Invariant.check(
                data.nextDot().counter() == last.counter() + 1
                        && data.membership().hasReissued(original),
                "the reissue of %s does not end at %s",
                original,
                last);
        archive.dots().add(new ReissuedDots.Span(original, last, update.dots()));
        evictor.afterPeers();
        return null;
    }

    /// If the client has meanwhile repeated the request at another replica, the draft has no
    /// effects: they are there, and its transaction only records that nothing is missing.
    private ReissueDraft draft(Archive archive, UnsentUpdate unsent, Dot first) {
        var update = unsent.update();
        for (var point : archive.divergences()) {
            if (update.after().get(point.of()) > point.common()) {
                archive.dots().copied(point.of(), point.copy());
                update = point.renamed(update);
            }
        }
        return new ReissueDraft(
                writer.basis(),
                isAnswered(update) ? update.with(update.payload().only(_ -> false)) : update,
                unsent.archived(),
                archive.dots(),
                archive.keys(),
                new Stamp(first, first, before(first), ReissuedDots.originalTime(update)),
                time.expiry(),
                effect ->
                        data.membership().isEdge(self)
                                && !EdgeRights.of(self, data.membership()).allows(effect));
    }

    private VectorClock before(Dot first) {
        return data.delivered().with(self, first.counter() - 1);
    }

    /// Finds further remarks, so that the caller stores many with one sync. An update is drafted
    /// ahead of its turn only if no update before it may still change one of its keys.
    ///
    /// @param later the updates behind that of `first`
    private List<Remark> preview(Archive archive, Remark first, List<UnsentUpdate> later) {
        var remarks = new ArrayList<>(List.of(first));
        var met = new HashSet<>(locations(first.on())); // never iterated
        var changing = new HashSet<Location>(); // never iterated
        if (!first.isListed() && changesKeys(blindDraft(archive, first.on()))) {
            changing.addAll(locations(first.on()));
        }
        for (var unsent : later) {
            var keys = locations(unsent);
            var isFirstOfKeys = Collections.disjoint(met, keys);
            met.addAll(keys);
            if (!isMissing(unsent)) {
                continue;
            }
            if (!Collections.disjoint(changing, keys)
                    || !unretired(archive, unsent).isEmpty()
                    || !unsent.beginPreview()) {
                changing.addAll(keys);
                continue;
            }
            var draft =
                    isFirstOfKeys
                            ? draft(archive, unsent, data.nextDot())
                            : blindDraft(archive, unsent);
            if (changesKeys(draft)) {
                changing.addAll(keys);
            }
            if (isFirstOfKeys || !changesKeys(draft)) {
                remark(unsent, draft).ifPresent(remarks::add);
            }
        }
        return remarks;
    }

    /// A draft without the archived keys, which follow only the updates that are passed.
    private ReissueDraft blindDraft(Archive archive, UnsentUpdate unsent) {
        var withoutKeys = new Archive(archive.dots(), new ArchivedKeys(), archive.divergences());
        return draft(withoutKeys, unsent, data.nextDot());
    }

    private static boolean changesKeys(ReissueDraft draft) {
        return draft.refusals().isEmpty()
                && !(draft.effects().isEmpty() && draft.lostLives().isEmpty());
    }

    private static List<Location> locations(UnsentUpdate unsent) {
        return unsent.archived().effects().stream().map(it -> Location.of(it.key())).toList();
    }

    /// Returns the refusal, if there is one. Each life has its own transaction, so that it fits a
    /// frame.
    private Optional<Response> leave(List<Effect<?, ?, ?>> lives, ReissuedDots dots) {
        for (var lost : lives) {
            var dot = data.nextDot();
            var refusal = writer.issue(new Transaction.Changes(List.of(lost)));
            if (refusal.isPresent()) {
                return refusal;
            }
            dots.addLostLife(dot);
        }
        return Optional.empty();
    }

    private boolean isAnswered(Tagged<Transaction> update) {
        return update.payload()
                .once()
                .flatMap(once ->
                        data.answers().find(once.request(), SealedAnswer.user(once.answer())))
                .isPresent();
    }

    private @Nullable Obstacle obstacle(UnsentUpdate unsent, ReissueDraft draft) {
        var notNow = draft.refusals().isEmpty() ? notNow(draft) : null;
        return notNow != null
                ? new NotNow(notNow)
                : remark(unsent, draft).map(Unstored::new).orElse(null);
    }

    /// A move carries no update that follows the confirmation of its hold.
    private @Nullable Response notNow(ReissueDraft draft) {
        var move = data.move();
        if (!move.takesWrites() && !move.hasMoved()) {
            return new Response.Loading(move.obstacle().orElseThrow() + Move.IF_NONE_SERVES);
        }
        if (!writer.mayWrite(draft.effects())) {
            return new Response.Loading(writer.notYet());
        }
        return evictor.admitsReissued(draft.effects(), draft.growth()) ? null : evictor.refusal();
    }

    private static Optional<Remark> remark(UnsentUpdate unsent, ReissueDraft draft) {
        if (!draft.refusals().isEmpty()) {
            return Optional.of(new Remark(unsent, draft.refusals(), true));
        }
        var notes = new TreeMap<>(draft.notes());
        notes.keySet().removeIf(unsent::isNoted);
        return notes.isEmpty() ? Optional.empty() : Optional.of(new Remark(unsent, notes, false));
    }
}
