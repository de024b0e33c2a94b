package io.minidote.node;

import io.minidote.memory.MemoryPlan;
import io.minidote.runtime.Readable;
import java.util.Optional;

/// The limits that follow from `memory.total` unless they are set.
final class TotalLimits {

    private static final long MIB = 1 << 20;

    private TotalLimits() {}

    /// The value of such a setting; empty if its own default holds.
    static Optional<Object> follow(Configuration configuration, Setting<?> setting) {
        if (setting == Setting.MEMORY_MAX) {
            return data(configuration, configuration.memoryPlan());
        } else if (setting == Setting.LIMIT_OLD_VERSIONS) {
            return oldVersions(configuration, configuration.memoryPlan());
        } else if (setting == Setting.LIMIT_QUEUE_BYTES) {
            return queue(configuration, Setting.LIMIT_QUEUE_BYTES, 64);
        } else if (setting == Setting.LIMIT_INBOX) {
            return queue(configuration, Setting.LIMIT_INBOX, 16);
        }
        return Optional.empty();
    }

    private static Optional<Object> data(Configuration configuration, MemoryPlan plan) {
        var reserve = configuration.get(Setting.MEMORY_RESERVE).bytes(plan.base());
        var data = plan.dataBeside(reserve, Runtime.getRuntime().maxMemory());
        return data == Setting.MEMORY_MAX.byDefault().bytes(plan.base())
                ? Optional.empty()
                : Optional.of(new Amount.Fixed(data));
    }

    /// A warning if a percentage in `memory.max` gives less than the default. It refers to half of
    /// `memory.total`, and an operator may have meant the whole.
    static Optional<String> smallPercentage(Configuration configuration, MemoryPlan plan) {
        var given = configuration.get(Setting.MEMORY_MAX);
        var bytes = given.bytes(plan.base());
        if (!configuration.isSet(Setting.MEMORY_MAX)
                || given instanceof Amount.Fixed
                || plan.base() != plan.total() / 2
                || bytes + MIB > plan.data()) {
            return Optional.empty();
        }
        return Optional.of(
                ("memory.max is %s (%s) of half of memory.total, so the data gets %s instead of the"
                                + " default of %s; remove the setting, or give a size")
                        .formatted(
                                configuration.text(Setting.MEMORY_MAX),
                                configuration.source(Setting.MEMORY_MAX),
                                Readable.bytes(bytes),
                                Readable.bytes(plan.data())));
    }

    /// Transactions end before their old versions make updates wait.
    private static Optional<Object> oldVersions(Configuration configuration, MemoryPlan plan) {
        var most =
                plan.oldVersions(configuration.get(Setting.MEMORY_MAX).bytes(plan.base()))
                        / MIB
                        * 3
                        / 4
                        * MIB;
        return plan.total() > 0 && most < Setting.LIMIT_OLD_VERSIONS.byDefault().bytes(plan.base())
                ? Optional.of(new Amount.Fixed(most))
                : Optional.empty();
    }

    /// These queues accept a single item of any size, so they may be smaller than a value.
    private static Optional<Object> queue(
            Configuration configuration, Setting<Long> setting, int divisor) {
        var total = configuration.memoryPlan().total();
        var most = Math.max(total, MemoryPlan.LEAST_TOTAL) / divisor / MIB * MIB;
        return total > 0 && most < setting.byDefault() ? Optional.of(most) : Optional.empty();
    }
}
