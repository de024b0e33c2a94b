package io.minidote.doors.redis.strong;

import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;

/// A command or transaction of a client that may have to run at the leader.
public interface Forwardable {

    /// @param wasDiverted whether a [LocalAttempt] has found that it uses a strong key
    Placement placement(StrongKeys strong, ReadContext context, boolean wasDiverted);

    /// See [Placement#meetsLife].
    default boolean meetsLife(View view) {
        return false;
    }

    /// Whether [#forwarded] must wait until the writer has run the client's earlier requests.
    default boolean awaitsWriter() {
        return false;
    }

    /// Whether it has a condition that [#forwarded] can't express. Its own replica then runs it in
    /// the group, which costs one more round trip. It is final once [#awaitsWriter] is false.
    default boolean needsTurn() {
        return false;
    }

    Forwarded forwarded();

    /// Counts it, and shows it to the monitors of its own door.
    void ranAtLeader(Answer answer);
}
