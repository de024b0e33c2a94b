package io.minidote.doors.redis.strong;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.state.StrongKeys;
import io.minidote.state.View;
import java.util.List;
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

    /// @param wasDiverted whether a [LocalAttempt] has found that the request uses a strong key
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
        if (command.has(Trait.ONLY_ADDS, context, request)) {
            return EITHER;
        }
        return command.has(Trait.NEEDS_NO_ORDER, context, request)
                        || command.has(Trait.ONLY_READS, context, request)
                        || command.has(Trait.STORES_SCRIPTS)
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
        if (command.keys().isOne()) {
            return wanted.test(request.bucket(), request.word(1));
        }
        var bucket = command.keys().bucket(request, command.keys().first());
        for (var key : command.keys().in(request.from(0)).orElse(List.of())) {
            if (wanted.test(bucket, key)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hidesKeys(Command command) {
        return command.runsScripts()
                || command.has(Trait.ACROSS_DATABASES)
                || !command.hasKeys() && command.manner() != Command.Manner.PUBLISHES;
    }
}
