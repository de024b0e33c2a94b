package io.minidote.link;

import java.time.Duration;
import java.util.Optional;

/// The measurements of the line to one peer.
///
/// @param roundTrip smoothed, with the wait behind data in flight; empty without a connection, and
///   for a peer that sends no receipts
/// @param isCompressed whether this node compresses what it sends
/// @param plainBytes all bytes sent, before compression
/// @param wireBytes the same after compression, without what TLS and TCP add
/// @param receivedWireBytes all bytes received, counted in the same way
/// @param unfinishedBytes the rest of the messages whose beginning has been sent
/// @param bytesPerSecond of messages, before compression, in the last seconds
/// @param keptBytes of begun messages in both directions, which outlast a connection
/// @param resumedBytes of sent messages that a new connection did not have to carry again
public record LineStatus(
        Optional<Duration> roundTrip,
        boolean isCompressed,
        long plainBytes,
        long wireBytes,
        long receivedWireBytes,
        long unfinishedBytes,
        long bytesPerSecond,
        long keptBytes,
        long resumedBytes) {

    public static final LineStatus NONE =
            new LineStatus(Optional.empty(), false, 0, 0, 0, 0, 0, 0, 0);
}
