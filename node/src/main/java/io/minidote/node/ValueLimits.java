package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.runtime.Readable;
import java.util.Optional;
import java.util.stream.LongStream;

/// The limits that follow from `limit.value`, so that one setting is enough for larger values.
///
/// What is set by hand stays as it is. Where `limit.value` itself is not set, it gives way to the
/// limits that are.
final class ValueLimits {

    /// What a transaction may take beside a value: its key, its clocks, other small changes.
    private static final long BESIDES = 1 << 20;

    /// How much heap a value needs, as a multiple of its size: several copies of it exist while it
    /// is received, logged and sent on, and the collector needs room to move them.
    private static final int COPIES = 16;

    /// How many times a value needs room on the disk: four times in the log's last file and in the
    /// next one, which each have room for two, and twice in snapshots. The rest is a margin.
    private static final int COPIES_ON_DISK = 8;

    private ValueLimits() {}

    /// With a `limit.value` that the heap has room for. Other members are told of it, so they
    /// refuse what this node could not take.
    static Configuration within(long heap, Configuration configuration) {
        return lowered(
                configuration,
                heap / COPIES,
                "the heap has only %s; MINIDOTE_JAVA_OPTS=-Xmx sets it"
                        .formatted(Readable.bytes(heap)));
    }

    /// The same for a disk of so many bytes.
    static Configuration onDisk(long size, Configuration configuration) {
        return lowered(
                configuration,
                size / COPIES_ON_DISK,
                "the disk of data.dir has only %s".formatted(Readable.bytes(size)));
    }

    private static Configuration lowered(Configuration configuration, long room, String why) {
        var most = Math.max(Setting.LIMIT_VALUE.byDefault(), room);
        if (!configuration.isSet(Setting.LIMIT_VALUE)
                || configuration.get(Setting.LIMIT_VALUE) <= most) {
            return configuration;
        }
        LOG.warn(
                "values may have {} here, not {} as limit.value says: {}",
                Readable.bytes(most),
                Readable.bytes(configuration.get(Setting.LIMIT_VALUE)),
                why);
        return configuration.with(Setting.LIMIT_VALUE, most);
    }

    /// The value of a setting that follows; nothing where its own default is enough, or it is no
    /// such setting.
    static Optional<Long> follow(Configuration configuration, Setting<?> setting) {
        var bytes = needed(configuration, setting);
        return bytes == 0 || setting.byDefault().equals(bytes)
                ? Optional.empty()
                : Optional.of(bytes);
    }

    private static long needed(Configuration configuration, Setting<?> setting) {
        if (setting == Setting.LIMIT_TRANSACTION) {
            return transaction(configuration);
        } else if (setting == Setting.LOG_SEGMENT_BYTES) {
            return atLeast(setting, 2 * configuration.get(Setting.LIMIT_TRANSACTION));
        } else if (setting == Setting.LIMIT_WINDOW
                || setting == Setting.LIMIT_TAIL
                || setting == Setting.LIMIT_WAITING) {
            return atLeast(setting, configuration.get(Setting.LIMIT_TRANSACTION));
        } else if (setting == Setting.LIMIT_INBOX) {
            // One from each of two peers, beside their other messages.
            return atLeast(setting, 3 * configuration.get(Setting.LIMIT_TRANSACTION));
        } else if (setting == Setting.LIMIT_BULK) {
            return bulk(configuration);
        } else if (setting == Setting.LIMIT_QUERY) {
            return least(
                    atLeast(setting, configuration.get(Setting.LIMIT_BULK) + BESIDES),
                    set(configuration, Setting.LIMIT_INPUT));
        } else if (setting == Setting.LIMIT_INPUT) {
            return atLeast(setting, 2 * configuration.get(Setting.LIMIT_QUERY));
        } else if (setting == Setting.LIMIT_CLIENT_OUTPUT) {
            return atLeast(setting, configuration.get(Setting.LIMIT_BULK) + BESIDES);
        } else if (setting == Setting.LIMIT_HTTP_BODY) {
            // In base64 four bytes stand for three.
            return atLeast(setting, 2 * configuration.get(Setting.LIMIT_VALUE));
        } else if (setting == Setting.LIMIT_HTTP_INPUT || setting == Setting.LIMIT_HTTP_OUTPUT) {
            return atLeast(setting, 2 * configuration.get(Setting.LIMIT_HTTP_BODY));
        } else if (setting == Setting.LIMIT_OUTPUT) {
            return atLeast(setting, configuration.get(Setting.LIMIT_CLIENT_OUTPUT));
        }
        return 0;
    }

    private static long atLeast(Setting<?> setting, long bytes) {
        return Math.max((Long) setting.byDefault(), bytes);
    }

    private static long transaction(Configuration configuration) {
        var bytes = configuration.get(Setting.LIMIT_VALUE) + BESIDES;
        return configuration.isSet(Setting.LIMIT_VALUE)
                ? bytes
                : least(
                        bytes,
                        set(configuration, Setting.LOG_SEGMENT_BYTES) / 2,
                        set(configuration, Setting.LIMIT_WINDOW),
                        set(configuration, Setting.LIMIT_TAIL),
                        set(configuration, Setting.LIMIT_WAITING));
    }

    private static long bulk(Configuration configuration) {
        return configuration.isSet(Setting.LIMIT_VALUE)
                ? configuration.get(Setting.LIMIT_VALUE)
                : least(
                        configuration.get(Setting.LIMIT_VALUE),
                        set(configuration, Setting.LIMIT_QUERY),
                        set(configuration, Setting.LIMIT_INPUT),
                        set(configuration, Setting.LIMIT_CLIENT_OUTPUT),
                        set(configuration, Setting.LIMIT_OUTPUT));
    }

    private static long set(Configuration configuration, Setting<Long> setting) {
        return configuration.isSet(setting) ? configuration.get(setting) : Long.MAX_VALUE;
    }

    private static long least(long... bytes) {
        return LongStream.of(bytes).min().orElseThrow();
    }

    /// The limit of a member that has announced none: 8 MiB, unless an operator has set it for all.
    static int unannounced(Configuration configuration) {
        var own = configuration.get(Setting.LIMIT_TRANSACTION);
        return (int)
                (configuration.isSet(Setting.LIMIT_TRANSACTION) ? own : Math.min(own, 8 << 20));
    }
}
