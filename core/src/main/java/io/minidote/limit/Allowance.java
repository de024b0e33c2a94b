package io.minidote.limit;

import java.time.Duration;
import java.time.Instant;

/// The answer to a request under a [Limit].
///
/// @param remaining the unused rights of all replicas in this window, as far as this one knows
/// @param retryAfter zero if the request is allowed; otherwise the time until a retry may succeed
/// @param resetAfter the time until the window ends
/// @param window the beginning of the window in which the request counts
public record Allowance(
        boolean allowed,
        long remaining,
        Duration retryAfter,
        Duration resetAfter,
        Instant window) {}
