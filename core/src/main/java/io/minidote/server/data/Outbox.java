package io.minidote.server.data;

import io.minidote.base.Invariant;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.HashChains;
import io.minidote.broadcast.OwnFrame;
import io.minidote.replica.Action;
import io.minidote.state.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// The outgoing actions of a replica, in order.
///
/// One rule keeps promises true across crashes: **nothing leaves before all it could have seen is
/// on disk.** An action made from the working state waits until the log has persisted everything
/// that was appended before it ([#hold]). An action made from the published view leaves at once
/// ([#emit]), because that view moves by the same rule ([#release]).
///
/// A step lists frames for the log. The loop appends them and steps the replica again with the
/// number of persisted frames. That step releases the new view first, then the replies, and then
/// the transactions that peers may get.
final class Outbox {

    /// The maximum that a frame takes in the log beside its bytes.
    static final int FRAME_OVERHEAD = 192;

    /// The held actions of one step, which leave together.
    private record Held(long untilPersisted, List<Action> actions) {}

    private record Unsent(long untilPersisted, OwnFrame own) {}

    /// The result of the current step. This list and [#holding] and [#released] are replaced, not
    /// cleared: adding references to an old list costs the garbage collector more.
    private List<Action> actions = new ArrayList<>();

    /// The hashes of all frames in the log, and of those before it.
    final HashChains chains = new HashChains();

    final TimeMarker timeMarker = new TimeMarker(this);

    private final Deque<Held> held = new ArrayDeque<>();

    /// The held actions of the current step. They wait until the whole step is persisted, because
    /// its changes are published in one view.
    private List<Action> holding = new ArrayList<>();

    /// Actions that were held and may leave.
    private List<Action> released = new ArrayList<>();

    /// Own transactions that are appended, but not given to anti-entropy yet.
    private final Deque<Unsent> unsent = new ArrayDeque<>();

    /// The number of frames appended to the log, and of those that survive a crash: `persisted ≤
    /// appended`.
    private long appended;

    private long persisted;

    /// The bytes that the log can take for certain.
    private long room;

    /// The share of them that is reserved for removals.
    private long reserve;

    /// The bytes of the frames that are listed in [#actions], which the log does not have yet.
    private long listed;

    /// The view that clients read. It covers only persisted transactions.
    private View published;

    /// @param appends the number of frames in the log when `published` was saved
    Outbox(long appends, View published) {
        appended = appends;
        persisted = appends;
        this.published = published;
    }

    View published() {
        return published;
    }

    long appended() {
        return appended;
    }

    long room() {
        return room;
    }

    long reserve() {
        return reserve;
    }

    /// Whether frames are listed that the log does not have yet.
    boolean hasListed() {
        return listed > 0;
    }

    /// @param bytes the room of the log, without the listed frames
    void room(long bytes, long reserve) {
        room = bytes - listed;
        this.reserve = reserve;
    }

    /// Sets the room to its value before frames for which the log will grow.
    void restoreRoom(long bytes) {
        room = bytes;
    }

    /// Publishes the first view, after the replay.
    void begin(View view) {
        published = view;
        actions.add(new Action.Publish(view));
    }

    /// Counts a replayed frame, which is in the log already.
    void replayed() {
        appended++;
        persisted++;
    }

    /// True if nothing waits for the disk, or for the end of a
    /// [io.minidote.server.exchange.PushPause].
    boolean isEmpty() {
        return held.isEmpty() && holding.isEmpty() && unsent.isEmpty();
    }

    void persisted(long appends) {
        Invariant.check(
                appends >= persisted && appends <= appended,
                "%s frames are persisted, but it was %s, and %s were appended",
                appends,
                persisted,
                appended);
        persisted = appends;
    }

    void append(Frame frame) {
        actions.add(new Action.Append(frame));
        chains.add(frame);
        appended++;
        var cost = frame.bytes().length() + FRAME_OVERHEAD;
        listed += cost;
        room -= cost;
    }

    /// Appends an own transaction, which peers get once it is persisted.
    void append(OwnFrame own) {
        append(own.whole());
        unsent.add(new Unsent(appended, own));
    }

    /// The length of the transactions that [#takeSendable] would return.
    long sendableBytes() {
        var bytes = 0L;
        for (var next : unsent) {
            bytes += next.untilPersisted() <= persisted ? next.own().whole().bytes().length() : 0;
        }
        return bytes;
    }

    /// Counts a merged state as one append.
    void countMerge() {
        appended++;
    }

    /// Adds an action that leaves at once. It must not depend on anything that is not persisted.
    void emit(Action action) {
        actions.add(action);
    }

    /// Adds an action that waits until everything appended so far is persisted.
    void hold(Action action) {
        holding.add(action);
    }

    void endBatch() {
        if (!holding.isEmpty()) {
            held.add(new Held(appended, holding));
            holding = new ArrayList<>();
        }
    }

    /// Releases the actions whose frames are persisted. Only the newest view leaves here, so that a
    /// client finds its update in the view when it gets the reply. The others follow with [#flush].
    ///
    /// @return whether there is a newer view
    boolean release() {
        var before = published;
        while (!held.isEmpty() && held.peek().untilPersisted() <= persisted) {
            for (var action : held.remove().actions()) {
                if (action instanceof Action.Publish(var view)) {
                    Invariant.check(
                            view.clock().covers(published.clock()),
                            "the view would go back from %s to %s",
                            published.clock(),
                            view.clock());
                    Invariant.check(
                            view.stable().covers(published.stable()),
                            "the stable clock would go back from %s to %s",
                            published.stable(),
                            view.stable());
                    published = view;
                } else {
                    released.add(action);
                }
            }
        }
        if (published != before) {
            actions.add(new Action.Publish(published));
        }
        return published != before;
    }

    void flush() {
        if (!released.isEmpty()) {
            actions.addAll(released);
            released = new ArrayList<>();
        }
    }

    /// The own transactions that have been persisted since the last call.
    List<OwnFrame> takeSendable() {
        var sendable = new ArrayList<OwnFrame>();
        while (!unsent.isEmpty() && unsent.peek().untilPersisted() <= persisted) {
            sendable.add(unsent.remove().own());
        }
        return sendable;
    }

    List<Action> drain() {
        timeMarker.endStep();
        var drained = actions;
        actions = new ArrayList<>();
        listed = 0;
        return drained;
    }
}
