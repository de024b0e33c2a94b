package io.minidote.turn;

import io.minidote.replica.CallId;
import io.minidote.replica.ClientCallback;
import io.minidote.replica.Response;
import java.util.function.Consumer;

/// A client's request that the replica has not answered yet. Compared by identity: two requests are
/// never equal.
public final class PendingCall implements CallId {

    private Consumer<Response> answer;

    /// See [ClientCallback].
    final Object client;

    /// Its neighbours in the list of waiting requests that the node keeps; itself if it is not in
    /// the list.
    private PendingCall previous = this;

    private PendingCall next = this;

    private boolean isAnswered;

    /// Whether it, or the first update of its batch, has waited for memory.
    boolean wasPostponed;

    /// The memory that it holds until it is answered.
    private long bytes;

    /// Whether it may wait until another client writes something.
    private final boolean blocks;

    /// Its begin in nanoseconds; 0 if its duration is not measured.
    private final long began;

    public PendingCall(Consumer<Response> answer) {
        this(answer, 0, 0, false);
    }

    /// @param bytes the memory that it holds until it is answered
    /// @param began in nanoseconds; 0 if its duration is not measured
    public PendingCall(Consumer<Response> answer, long bytes, long began) {
        this(answer, bytes, began, false);
    }

    /// @param blocks whether it may wait until another client writes something
    public PendingCall(Consumer<Response> answer, long bytes, long began, boolean blocks) {
        this.answer = answer;
        client = answer instanceof ClientCallback named ? named.client() : PendingCall.class;
        this.blocks = blocks;
        this.bytes = bytes;
        this.began = began;
    }

    /// Makes this the call for the first `done` updates of its batch.
    ///
    /// @return the call for the `left` other ones, which takes over the memory
    PendingCall divide(int done, int left) {
        var joined = new DividedBatch(answer, done, left);
        var rest = new PendingCall(new ClientCallback(client, joined::answerRest), bytes, began);
        answer = joined::answerFirst;
        bytes = 0;
        return rest;
    }

    public long bytes() {
        return bytes;
    }

    /// Stops counting the memory of a request that waits for another client's write. It comes from
    /// the budget for updates, which that client needs.
    ///
    /// @return the bytes to give back
    public long releaseBlocked() {
        var taken = blocks ? bytes : 0;
        bytes -= taken;
        return taken;
    }

    public long began() {
        return began;
    }

    public boolean isAnswered() {
        return isAnswered;
    }

    public void answer(Response response) {
        isAnswered = true;
        answer.accept(response);
    }

    /// Adds it at the end of a list.
    ///
    /// @param head stands before the first and behind the last
    public void join(PendingCall head) {
        previous = head.previous;
        next = head;
        previous.next = this;
        head.previous = this;
    }

    public void leaveList() {
        previous.next = next;
        next.previous = previous;
        previous = this;
        next = this;
    }

    /// Of the head: the first of its list, or the head itself if the list is empty.
    public PendingCall first() {
        return next;
    }
}
