package io.minidote.server.life;

import io.minidote.comparison.ComparisonSettings;
import io.minidote.membership.Bans;
import io.minidote.replica.CopyRule;
import io.minidote.replica.FailoverSettings;
import io.minidote.replica.Input;
import io.minidote.state.StrongRule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The facts with which a node begins an incarnation. [NodeLife#start] makes inputs of them.
///
/// @param room the bytes for which the log has room
/// @param notifies whether changes of keys have listeners
/// @param found the inputs for the small files of the data directory
/// @param evaluation runs forwarded commands; empty without a Redis door
/// @param link empty for a node that can have no peers
public record Start(
        long room,
        Input.Tick tick,
        boolean notifies,
        Duration strongTimeout,
        List<StrongRule> strongKeys,
        CopyRule copies,
        Bans bans,
        List<Input> found,
        Optional<Input.Evaluate> evaluation,
        Optional<Linked> link) {

    /// The settings of a node with a link. Such a node always checks its identity.
    ///
    /// @param identityCheck the time for which it waits for the members if it hears none
    /// @param failover empty if no clients change nodes
    public record Linked(
            Duration identityCheck,
            Optional<FailoverSettings> failover,
            ComparisonSettings comparisons) {}
}
