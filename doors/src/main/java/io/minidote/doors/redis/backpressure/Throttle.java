package io.minidote.doors.redis.backpressure;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/// Delays the updates of keys whose search index is far behind.
///
/// @param isActive whether there are such keys
/// @param delays by bucket and key
public record Throttle(BooleanSupplier isActive, BiPredicate<Bytes, Bytes> delays) {

    public static final Throttle NONE = new Throttle(() -> false, (_, _) -> false);

    /// A delayed request asks again after this time.
    public static final Duration RETRY = Duration.ofMillis(10);

    public boolean delays(Command command, Request request) {
        return isActive.getAsBoolean()
                && command.action() instanceof Command.Action.Write
                && command.keys().in(request.from(0)).orElse(List.of()).stream()
                        .anyMatch(key -> delays.test(request.bucket(), key));
    }
}
