package io.minidote.migration.backup;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;

/// The reply to MINIDOTE.EXPORT LIMITS.
///
/// @param argument maximum bytes of one argument
/// @param part maximum bytes of one part of a key
/// @param isUpgraded whether every member accepts all types and winning deletions
/// @param mayEverything whether the user has every right
public record ImportLimits(int argument, long part, boolean isUpgraded, boolean mayEverything) {

    /// For a node of an earlier release, or a user that may only import. Data is sent as it is.
    static final ImportLimits UNKNOWN =
            new ImportLimits(Integer.MAX_VALUE, Long.MAX_VALUE, false, false);

    /// @param isNeeded whether to fail if the node does not tell
    public static ImportLimits ask(RespConnection connection, boolean isNeeded) throws IOException {
        var reply = connection.call("MINIDOTE.EXPORT", "LIMITS");
        if (reply instanceof Reply.Failure(var error)) {
            if (isNeeded) {
                throw RestoreCommand.refused(
                        reply.failsWith("ERR ")
                                ? "the node runs an earlier release; ask an upgraded node, or use the program of that release"
                                : error);
            }
            return UNKNOWN;
        }
        var numbers = reply.many().stream().mapToLong(Reply::number).toArray();
        return new ImportLimits((int) numbers[0], numbers[1], numbers[2] == 1, numbers[3] == 1);
    }
}
