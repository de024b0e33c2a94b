package io.minidote.torture.client;

import java.time.Duration;

/// A client's request to a node, for the judgement of availability.
///
/// @param from the time of the request, since the beginning of the run
/// @param to the time of the reply, or of the client's timeout
/// @param trouble the error or timeout; empty if the request was done, or if the node only lacked
///   updates that the client had seen elsewhere
public record Asked(String node, Duration from, Duration to, String trouble) {

    public boolean answered() {
        return trouble.isEmpty();
    }
}
