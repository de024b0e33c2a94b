package io.minidote.reissue;

import io.minidote.base.Invariant;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Key;
import io.minidote.membership.ArchivedRuns;
import io.minidote.membership.Bans;
import io.minidote.membership.CommonPast;
import io.minidote.membership.LevelHold;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.replica.ReissueResult;
import io.minidote.replica.ReissueResult.Remark;
import io.minidote.state.ArchivedKeys;
import io.minidote.state.Move;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import io.minidote.storage.ArchivedLog;
import io.minidote.transaction.Divergence;
import io.minidote.transaction.Effect;
import io.minidote.transaction.ReissuedDots;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import io.minidote.transaction.UnsentUpdate;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the updates of one origin after its cut into batches, and stores the replica's remarks on
/// them.
final class OriginReissue implements Closeable {

    /// A batch ends with this many bytes of frames.
    private static final int BATCH_BYTES = 1 << 18;

    private static final String UNDECIDED =
            "the disk was a copy, and the cluster may have this change from its original";

    private static final String COMMAND =
            "it is a command of an operator; give it again if it is still needed";

    private static final String TORN = "an earlier entry lists only a part of it";

    /// The keys that such commands change. All other reserved keys describe the forgotten replica.
    private static final List<Key<?, ?, ?>> OF_COMMANDS =
            List.of(Move.KEY, Bans.KEY, LevelHold.KEY, StrongKeys.KEY);

    private final ReplicaId origin;
    private final ArchiveNotes notes;

    /// The membership before this attempt has reissued anything of the origin.
    private final Membership membership;

    private final CommonPast.Bounds common;
    private final Optional<Divergence> divergence;
    private final List<Divergence> inherited;
    private final Optional<LostCluster> lostCluster;

    /// The replicas that may have reissued the updates before.
    private final List<ReplicaId> since;

    /// The replicas whose updates are in an archive.
    private final List<ReplicaId> archived;

    /// Both have followed exactly the updates before the batch.
    private final ArchivedKeys keys;

    private final ReissuedDots dots;

    private final ArchivedRuns runs;

    private final ArchivedLog.Cursor cursor;

    /// The updates that are read and not passed, in the order of the log: the batch, the other
    /// sections of its last frame, and a frame for which it had no room.
    private final List<UnsentUpdate> batch = new ArrayList<>();

    private final Deque<Tagged<Transaction>> sections = new ArrayDeque<>();
    private ArchivedLog.@Nullable Entry ahead;

    /// The length of the frame with the [#sections], and of the longest one in the batch.
    private int frameBytes;

    private int longestFrame;

    /// An empty update with the last dot of the latest transaction after the cut; null once it is
    /// in a batch.
    private @Nullable Tagged<Transaction> end;

    OriginReissue(
            ReplicaId origin,
            CommonPast.Bounds common,
            ArchivedLog log,
            Lineage lineage,
            ArchiveNotes notes,
            ReissuedDots dots,
            View view)
            throws IOException {
        this.origin = origin;
        this.notes = notes;
        this.dots = dots;
        membership = view.membership();
        this.common = common;
        lostCluster = lineage.lostCluster(origin);
        Invariant.check(
                lostCluster.isPresent()
                        || common.certain()
                                <= Math.min(view.clock().get(origin), common.possible()),
                "the cluster has %d events of %s, and shares %s with it",
                view.clock().get(origin),
                origin,
                common);
        divergence = lineage.divergence(origin).map(point -> point.after(common.certain()));
        inherited = lineage.inherited(origin);
        since = lineage.since(origin);
        archived = lineage.allOrigins();
        keys = log.keysSeen(origin, common.certain());
        runs = keys.unsentChanges() == 0 ? new ArchivedRuns() : log.runs();
        cursor = log.open(origin);
    }

    /// The request for the updates that are not passed yet; empty if none is left.
    ///
    /// @param most the number of updates in a batch
    Optional<Return.Step.Reissue> request(int most) throws IOException {
        if (batch.isEmpty()) {
            fill(most);
        }
        return batch.isEmpty()
                ? Optional.empty()
                : Optional.of(new Return.Step.Reissue(batch, dots, keys, runs, longestFrame));
    }

    /// A full batch ends at once, so that a large update is not kept while the next is read.
    private void fill(int most) throws IOException {
        longestFrame = 0;
        var bytes = 0L;
        while (batch.size() < most) {
            if (!sections.isEmpty()) {
                longestFrame = Math.max(longestFrame, frameBytes);
                addSection(sections.remove());
                continue;
            }
            if (!batch.isEmpty() && bytes >= BATCH_BYTES) {
                return;
            }
            var next = ahead == null ? nextAfterCut() : ahead;
            if (next == null) {
                addEnd();
                return;
            }
            bytes += next.frameBytes();
            if (!batch.isEmpty() && bytes > BATCH_BYTES) {
                ahead = next;
                return;
            }
            ahead = null;
            frameBytes = next.frameBytes();
            split(next.whole());
        }
    }

    private ArchivedLog.@Nullable Entry nextAfterCut() throws IOException {
        var next = cursor.next();
        while (next != null && next.whole().first().counter() <= common.certain()) {
            next = cursor.next();
        }
        return next;
    }

    /// A reissue is passed over if its original is in an archive, which was read before.
    private void split(Tagged<Transaction> whole) throws IOException {
        end = emptyEnd(whole);
        if (whole.payload() instanceof Transaction.Reissued reissue
                && archived.contains(dots.nameInEffects(reissue.of()))) {
            add(whole, reissue).close();
            return;
        }
        if (whole.payload() instanceof Transaction.Assembled(var parts) && parts > 0) {
            notes.listIncomplete(whole);
        }
        sections.addAll(Sections.split(whole));
    }

    /// The notes may have only a part of an update: a crash has torn its entry, or an earlier
    /// release has listed single changes. Unless that release has reissued the rest, it is listed
    /// again as a whole.
    private void addSection(Tagged<Transaction> section) throws IOException {
        var named =
                divergence
                        .map(point -> point.renamed(section))
                        .or(() -> lostCluster.map(lost -> lost.moved(section)))
                        .orElse(section);
        for (var point : inherited) {
            named = point.renamed(named);
        }
        var first = named.first();
        var changes =
                named.payload()
                        .only(effect -> !Upgrade.isAnnouncement(effect.key()) || isCommand(effect))
                        .only(effect -> !effect.isRemark());
        var update = named.with(changes);
        var all = changes.effects().size();
        var listed = changes.only(it -> notes.lists(first.plus(it.offset()))).effects().size();
        var unsent = add(update, section.payload());
        if (all == 0) {
            unsent.close();
        } else if (listed == all || listed > 0 && membership.hasReissued(update.last())) {
            notes.foundListed(origin, update, listed);
            unsent.close();
        } else if (listed > 0) {
            list(unsent, TORN);
        } else if (update.first().counter() <= common.possible()) {
            list(unsent, UNDECIDED);
        } else if (update.payload().effects().stream().anyMatch(OriginReissue::isCommand)) {
            list(unsent, COMMAND);
        }
    }

    private void list(UnsentUpdate unsent, String why) throws IOException {
        notes.store(origin, new Remark(unsent, new TreeMap<>(Map.of(0, why)), true));
    }

    /// If the last event is not reissued, an empty update takes its place. So the members can
    /// accept each clock that the forgotten replica has given to a client.
    private void addEnd() {
        if (end != null && divergence.isEmpty()) {
            var _ = add(end, end.payload());
        }
        end = null;
    }

    private UnsentUpdate add(Tagged<Transaction> update, Transaction inArchive) {
        batch.add(new UnsentUpdate(update, inArchive, since));
        return batch.getLast();
    }

    /// Takes the answer to the latest request.
    void take(ReissueResult result) throws IOException {
        Invariant.check(
                result.passed() <= batch.size(),
                "the replica has passed %d of %d updates",
                result.passed(),
                batch.size());
        var passed = batch.subList(0, result.passed());
        for (var unsent : passed) {
            if (unsent.isOpen()) {
                notes.countReissued(unsent.update());
            }
        }
        passed.clear();
        for (var remark : result.remarks()) {
            notes.store(origin, remark);
        }
        notes.addCreated(keys.takeCreated());
    }

    /// The number of changes that are not passed yet.
    long changesLeft() {
        return keys.unsentChanges();
    }

    /// Lists the updates after the cut that the log no longer has.
    ///
    /// @param view has all reissues
    void finish(View view) throws IOException {
        Invariant.check(
                batch.isEmpty() && sections.isEmpty() && ahead == null && end == null,
                "the reissue of %s ends before its log",
                origin);
        var first = common.certain() + 1;
        if (cursor.wholeFrom() > first) {
            notes.listPruned(new Dot(origin, first), cursor.wholeFrom() - 1, view);
        }
    }

    private static Tagged<Transaction> emptyEnd(Tagged<Transaction> update) {
        var dot = update.last();
        var before = update.after().with(dot.replica(), dot.counter() - 1);
        Transaction empty = new Transaction.Changes(List.of());
        return new Tagged<>(dot, 1, before, before, update.time(), empty);
    }

    private static boolean isCommand(Effect<?, ?, ?> effect) {
        return OF_COMMANDS.contains(effect.key());
    }

    @Override
    public void close() throws IOException {
        cursor.close();
    }
}
