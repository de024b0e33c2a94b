package io.minidote.link;

import java.time.Duration;

/// The times of the link between an edge and its hub.
///
/// @param beat the time without another frame after which a beat is sent
/// @param silence the time without a frame after which the link is lost
/// @param receipt the same while data waits for its receipt
/// @param handshake the limit for one connection with its TLS handshake and hello. A listening node
///   grants it to each caller, because only the hello shows a role
/// @param longestPause between the beginnings of two rounds of calls
public record EdgePace(
        Duration beat,
        Duration silence,
        Duration receipt,
        Duration handshake,
        Duration longestPause) {

    /// The replica greets every 25 s, so an idle link needs no beat. If the replica is late, a beat
    /// still precedes the 30 s after which balancers close idle connections. The longest pause
    /// leaves time for a handshake within a minute.
    public static final EdgePace USUAL =
            new EdgePace(
                    Duration.ofSeconds(28),
                    Duration.ofSeconds(90),
                    Duration.ofSeconds(15),
                    Duration.ofSeconds(15),
                    Duration.ofSeconds(55));
}
