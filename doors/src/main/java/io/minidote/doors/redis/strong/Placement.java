package io.minidote.doors.redis.strong;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.AnyTypeCommands;
import io.minidote.doors.redis.data.RequestKeys;
import io.minidote.doors.redis.script.Scripts;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;

/// The replica at which a request runs if some keys are strong. A transaction has the last
/// placement of its commands, in this order.
public enum Placement {
    /// A small read, or an addition to a strong list or stream. It runs at its own replica, but
    /// between strong commands of a pipeline it travels with them.
    EITHER,

    LOCAL,

    /// It may use keys that it does not name. It begins at its own replica, and is forwarded at its
    /// first use of a strong key.
    TRIED,

    LEADER;

    /// Commands that use a key of another database.
    private static final Set<String> ACROSS_DATABASES = Set.of("copy", "move");

    /// @param wasDiverted whether a [Probe] has found that the request uses a strong key
    public static Placement of(
            Command command,
            Request request,
            StrongKeys strong,
            ReadContext context,
            boolean wasDiverted) {
        if (command.changing().isEmpty()) {
            return command.isSmall() ? EITHER : LOCAL;
        }
        if (!wasDiverted && !namesKey(command, request, strong::covers)) {
            return hidesKeys(command) ? TRIED : LOCAL;
        }
        if (onlyAdds(command, request)) {
            return EITHER;
        }
        return needsNoOrder(command, request) || Scripts.onlyReads(command, request, context)
                ? LOCAL
                : LEADER;
    }

    public Placement and(Placement other) {
        return compareTo(other) >= 0 ? this : other;
    }

    public boolean isLocal() {
        return this == EITHER || this == LOCAL;
    }

    /// Whether a request writes a strong key that has a time to live. Even a local write wants the
    /// group if the key has expired when it runs.
    public static boolean meetsLife(Command command, Request request, View view) {
        return command.changing().isPresent()
                && namesKey(
                        command,
                        request,
                        (bucket, key) ->
                                view.strong().covers(bucket, key)
                                        && view.objects().slot(bucket, key).lives());
    }

    private static boolean namesKey(
            Command command, Request request, BiPredicate<Bytes, Bytes> wanted) {
        if (command.keys() == Command.Keys.ONE) {
            return wanted.test(request.bucket(), request.word(1));
        }
        var bucket = command.usage().startsWith("bucket") ? request.word(1) : request.bucket();
        for (var key : RequestKeys.of(command, request.from(0)).orElse(List.of())) {
            if (wanted.test(bucket, key)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hidesKeys(Command command) {
        return command.runsScripts()
                || ACROSS_DATABASES.contains(command.name())
                || !command.hasKeys() && command.manner() != Command.Manner.PUBLISHES;
    }

    /// Whether a request adds new elements, so that its reply decides nothing.
    private static boolean onlyAdds(Command command, Request request) {
        return switch (command.name()) {
            case "lpush", "rpush" -> true;
            case "xadd" -> request.keyword(2).equals("*");
            default -> false;
        };
    }

    /// Whether one of Minidote's own commands has an operation that is [local][StrongKeys#isLocal].
    private static boolean needsNoOrder(Command command, Request request) {
        return switch (command.name()) {
            case "minidote.limit" -> true;
            case "minidote.update" ->
                    AnyTypeCommands.operation(request).filter(StrongKeys::isLocal).isPresent();
            default -> false;
        };
    }
}
