package io.minidote.turn;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Input;
import java.time.Duration;

/// An input that waits for a turn.
public sealed interface Mail {
    /// Whether it keeps its place among the requests of a client.
    default boolean isOfClient() {
        return this instanceof Request || this instanceof Event(_, Input.GiveUp _);
    }

    /// Whether it keeps its place among the messages.
    default boolean isOfPeer() {
        return this instanceof Message
                || this instanceof Event(_, var input)
                        && (input instanceof Input.Connected
                                || input instanceof Input.Disconnected);
    }

    /// @param count how many requests it contains
    /// @param isBrief whether each of them is done in microseconds
    record Request(Input.Request input, int count, boolean isBrief) implements Mail {}

    /// @param at the time of its arrival, in nanoseconds
    /// @param canWait whether it needs no turn of its own
    record Message(Input.Received input, int bytes, long at, boolean canWait) implements Mail {
        /// The message as its sender would send it now: meanwhile its clock has gone on.
        public Input.Received asOf(long now) {
            var envelope = input.envelope();
            var message =
                    switch (envelope.message()) {
                        case PeerMessage.TimeOfDay time -> time.after(Duration.ofNanos(now - at));
                        case PeerMessage.Report report -> report.after(Duration.ofNanos(now - at));
                        default -> null;
                    };
            return message == null
                    ? input
                    : new Input.Received(
                            new Envelope(envelope.from(), envelope.cluster(), message));
        }
    }

    /// An input from the node itself.
    ///
    /// @param incarnation the number of the incarnation that the input is for
    record Event(int incarnation, Input input) implements Mail {}
}
