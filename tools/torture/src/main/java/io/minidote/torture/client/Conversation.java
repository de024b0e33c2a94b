package io.minidote.torture.client;

import io.minidote.history.Operation;
import java.util.List;

/// A client's requests to one node, and its replies.
public interface Conversation extends AutoCloseable {

    /// The result of a request.
    sealed interface Answer {

        /// @param operations the requested operations, with the values read
        /// @param clock everything seen and done in this conversation and before it; empty if the
        ///   node did not return it
        record Done(List<Operation> operations, String clock) implements Answer {}

        /// The request has not happened, and never will.
        record Refused(String why) implements Answer {}

        /// The request has not happened, and never will: updates that the client had seen elsewhere
        /// did not arrive in time.
        record Late(String why) implements Answer {}

        /// The outcome is unknown.
        record Unclear(String why) implements Answer {}
    }

    /// Continues a session from another node.
    ///
    /// @param clock of an earlier reply; empty for a new session
    Answer goOnFrom(String clock);

    /// Sends these operations as one transaction.
    Answer ask(List<Ask> asks);

    @Override
    void close();
}
