package io.minidote.runtime;

import io.minidote.replica.Input;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells a sleep of the machine from a clock that is set ahead. In both cases the time of day moves
/// further than the [SteadyClock]. But a replica must follow only the sleep without a majority.
///
/// The uptime of Linux includes sleep. On other systems each such jump counts as sleep.
///
/// For one thread.
final class Suspensions {

    /// A smaller jump is followed in any case.
    private static final long NOTICED_MILLIS = 1_000;

    private final Supplier<Optional<Duration>> uptime;

    /// How far the time of day was ahead of the steady time at the latest tick.
    private long clockAhead;

    /// The same for the uptime, when it was last read.
    private @Nullable Duration uptimeAhead;

    private boolean hasTicked;

    Suspensions(Supplier<Optional<Duration>> uptime) {
        this.uptime = uptime;
    }

    /// The sleep between the previous tick and this one.
    Optional<Input> before(Input.Tick tick) {
        var steady = tick.now().toEpochMilli();
        var jump = tick.clock().toEpochMilli() - steady - clockAhead;
        clockAhead += jump;
        if (hasTicked && jump <= NOTICED_MILLIS) {
            return Optional.empty();
        }
        var before = uptimeAhead;
        uptimeAhead = uptime.get().map(it -> it.minusMillis(steady)).orElse(null);
        var slept =
                before == null || uptimeAhead == null
                        ? jump
                        : Math.min(jump, uptimeAhead.minus(before).toMillis());
        var isSleep = hasTicked && slept > NOTICED_MILLIS;
        hasTicked = true;
        return isSleep ? Optional.of(new Input.Slept(Duration.ofMillis(slept))) : Optional.empty();
    }

    /// The time since the boot, if the system tells it.
    static Optional<Duration> uptime() {
        try {
            var text = Files.readString(Path.of("/proc/uptime"));
            var seconds = Double.parseDouble(text.substring(0, Math.max(0, text.indexOf(' '))));
            return Optional.of(Duration.ofMillis((long) (1_000 * seconds)));
        } catch (IOException | NumberFormatException unknown) {
            return Optional.empty();
        }
    }
}
