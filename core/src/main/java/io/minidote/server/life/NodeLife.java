package io.minidote.server.life;

import io.minidote.base.Invariant;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Input.FetchFailed.Cause;
import io.minidote.replica.Status;
import io.minidote.transfer.StateRetries.DiskAttempt;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The life of a node's process, from one incarnation to the next. Each incarnation has a replica
/// with a [Life] of its own. A real node and a simulated one drive this class in the same way:
///
/// ```text
/// start ─► steps ─► end ─► takeReload ─────────────► start
///                     └──► takeMerge ─► merged ────► start
/// ```
///
/// The node carries out an ending after the turn, when no caller holds the earlier data.
public final class NodeLife {

    public static final String NO_ROOM = "the disk has no room for the merged data";

    /// The ending that the node has yet to carry out: a [Ending.Reload] or a [Ending.Merge].
    private @Nullable Ending ending;

    /// The result of the latest merge, until the next start has reported it.
    private @Nullable Input result;

    /// The updates that have failed in this process, by origin. The next process tries them again.
    private final Map<ReplicaId, Input.Hold> holds = new TreeMap<>();

    private final MergeRoom mergeRoom = new MergeRoom();

    /// The latest report of the link, which the replica has been told.
    private boolean isExpelled;

    /// The inputs of an incarnation's first step.
    ///
    /// The tick may issue transactions, such as evictions. So it follows the room, the listeners
    /// and all reasons against issuing.
    public List<Input> start(Start start) {
        Invariant.check(ending == null, "a start before the node has carried out its ending");
        var inputs = new ArrayList<Input>();
        inputs.add(new Input.Room(start.room()));
        inputs.add(new Input.Notify(start.notifies()));
        inputs.add(new Input.Expelled(isExpelled));
        start.link().ifPresent(link -> inputs.add(new Input.CheckIdentity(link.identityCheck())));
        inputs.add(start.tick());
        inputs.add(new Input.StrongTimeout(start.strongTimeout()));
        inputs.add(new Input.WantRules(start.strongKeys()));
        inputs.add(new Input.RequireCopies(start.copies()));
        inputs.add(new Input.Ban(start.bans()));
        inputs.addAll(start.found());
        inputs.addAll(holds.values());
        if (result != null) {
            inputs.add(result);
            result = null;
        }
        start.evaluation().ifPresent(inputs::add);
        start.link()
                .ifPresent(link -> {
                    link.failover().map(Input.CatchUp::new).ifPresent(inputs::add);
                    inputs.add(new Input.Compare(link.comparisons()));
                });
        return inputs;
    }

    /// Adds the reports of the link about this node to the inputs of a turn.
    ///
    /// @param isNameInUse whether members hear another node under its name. Only a replica that
    ///   does not serve asks
    /// @param isRefused whether they refuse it as expelled
    public void followLink(
            Permits permits, BooleanSupplier isNameInUse, boolean isRefused, List<Input> inputs) {
        if (!permits.allow(Work.SERVE)) {
            inputs.add(new Input.NameInUse(isNameInUse.getAsBoolean()));
        }
        if (isRefused != isExpelled) {
            isExpelled = isRefused;
            inputs.add(new Input.Expelled(isRefused));
        }
    }

    /// The report that the donor of an interrupted transfer is gone. A donor is worth a long wait
    /// only if its process may still exist.
    ///
    /// @param isDown whether the port of a peer refuses connections
    public static Optional<Input> checkDonor(Status status, Predicate<String> isDown) {
        return status.states()
                .fetching()
                .filter(it -> it.stage() == Status.Transfer.Stage.INTERRUPTED)
                .filter(it -> isDown.test(it.peer().name()))
                .map(it -> new Input.DonorDown(it.peer()));
    }

    /// Decides whether a peer's state is worth fetching, after merges that had no room.
    ///
    /// @param room the size of the largest snapshot that fits
    /// @return the refusal for the replica, if it is not
    public Optional<Input> refuse(Action.OpenState open, Status status, long room, Instant now) {
        var attempt =
                new DiskAttempt(
                        open.donor(),
                        now,
                        room,
                        status.memory().used(),
                        status.states().bytesDue());
        return mergeRoom.admits(attempt)
                ? Optional.empty()
                : Optional.of(new Input.FetchFailed(open.attempt(), Cause.DISK_FULL, NO_ROOM));
    }

    // --- endings

    /// Notes the ending that the replica asks for. It asks for at most one.
    public void end(Action.End action) {
        Invariant.check(ending == null, "a replica has asked for a second ending");
        ending =
                switch (action) {
                    case Action.Renew(var why) -> new Ending.Renewal(why);
                    case Action.StartOver startOver -> new Ending.StartOver(startOver);
                    case Action.MergeInPlace merge -> new Ending.Merge(merge);
                };
    }

    /// The disk had no room for an [Action.Adopt]. No later action may be carried out. This
    /// replaces an ending of the replica, which may rest on the merged state.
    public void lackRoom(Action.Adopt adopt, Instant now) {
        var attempt = mergeRoom.fail();
        var merged = adopt.saved().view().clock();
        ending = new Ending.NoRoom(merged);
        result =
                new Input.NotAdopted(
                        attempt.donor(), merged, NO_ROOM, Duration.between(attempt.began(), now));
    }

    /// A step has thrown. All later incarnations hold the origin of that update. This replaces an
    /// ending of the replica, too.
    public void fail(Ending.FailedUpdate failed) {
        ending = failed;
        holds.put(failed.held().update().replica(), new Input.Hold(failed.held()));
    }

    public boolean hasEnded() {
        return ending != null;
    }

    /// The ending, if it is a reload. The node carries it out now.
    public Optional<Ending.Reload> takeReload() {
        if (ending instanceof Ending.Reload reload) {
            ending = null;
            return Optional.of(reload);
        }
        return Optional.empty();
    }

    /// The same for a merge in place. The caller must drop its data before it merges.
    public Optional<Ending.Merge> takeMerge() {
        if (ending instanceof Ending.Merge merge) {
            ending = null;
            return Optional.of(merge);
        }
        return Optional.empty();
    }

    /// Notes the result of that merge for the next start.
    public void merged(Input outcome) {
        if (outcome instanceof Input.NotMerged failed && failed.cause() == Cause.DISK_FULL) {
            var _ = mergeRoom.fail();
        }
        result = outcome;
    }
}
