package io.minidote.broadcast;

import java.time.Duration;

/// The limits of the exchange with peers, each with the name of its setting.
///
/// @param transactionBytes `limit.transaction`: maximum bytes of one transaction
/// @param unannouncedBytes the same for a member that has not announced its limit
/// @param waitingBytes `limit.waiting`: maximum bytes of transactions that wait for others
/// @param windowBytes `limit.window`: maximum bytes sent to one peer and not yet acknowledged; the
///   last transaction may exceed it
/// @param tailBytes `limit.tail`: maximum bytes of this replica's transactions in memory, for peers
///   that are nearly up to date
/// @param messageBytes `limit.message`: maximum bytes of frames in one message, unless one frame is
///   larger
/// @param transfers `limit.transfers`: maximum peers that receive this replica's state at a time
/// @param reportEvery time between two reports of the clock while it changes
/// @param helloEvery time between two greetings, which are sent with all reports, changed or not
/// @param retryAfter time without progress after which a request or a probe is repeated
public record ExchangeLimits(
        int transactionBytes,
        int unannouncedBytes,
        long waitingBytes,
        long windowBytes,
        long tailBytes,
        int messageBytes,
        int transfers,
        Duration reportEvery,
        Duration helloEvery,
        Duration retryAfter) {

    public static final ExchangeLimits DEFAULT =
            new ExchangeLimits(
                    8 << 20,
                    8 << 20,
                    64 << 20,
                    16 << 20,
                    32 << 20,
                    256 << 10,
                    2,
                    Duration.ofMillis(50),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(1));

    public ExchangeLimits {
        atLeast("limit.waiting", waitingBytes, transactionBytes);
        atLeast("limit.window", windowBytes, 1024);
        atLeast("limit.tail", tailBytes, transactionBytes);
        atLeast("limit.transaction", transactionBytes, 1024);
        atLeast("limit.message", messageBytes, 1024);
        if (transfers < 1) {
            throw new IllegalArgumentException(
                    ("limit.transfers is %d, but must be at least 1: otherwise no node could "
                                    + "join")
                            .formatted(transfers));
        }
    }

    public static void atLeast(String name, long bytes, long least) {
        if (bytes < least) {
            throw new IllegalArgumentException(
                    "%s is %d bytes, but must be at least %d: the next transaction would not fit"
                            .formatted(name, bytes, least));
        }
    }
}
