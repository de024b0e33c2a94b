package io.minidote.replica;

import java.util.Optional;

/// The state of the [CopyRule] at one replica.
///
/// @param shortage the reason why updates are refused now
/// @param waiting number of replies that wait for copies
/// @param refused number of [Response.NoReplicas] since the start
/// @param unknown number of replies whose wait has expired since the start
public record CopyStatus(
        CopyRule rule, Optional<String> shortage, int waiting, long refused, long unknown) {}
