package io.minidote.node;

import io.minidote.state.StrongRule;
import java.time.Duration;
import java.util.List;

/// The settings of strong keys.
interface StrongSettings {
    Setting<List<StrongRule>> STRONG_KEYS =
            new Setting<>(
                    "strong.keys",
                    SettingType.STRONG_RULES,
                    List.of(),
                    "patterns that this node makes strong at each start, such as 0/lock:*; "
                            + "only `minidote strong remove` ends one");

    Setting<List<String>> STRONG_VOTERS =
            new Setting<>(
                    "strong.voters",
                    SettingType.NAMES,
                    List.of(),
                    "names of the nodes that may vote on strong writes, the same at all nodes; "
                            + "default: all");

    Setting<Duration> STRONG_TIMEOUT =
            new Setting<>(
                    "strong.timeout",
                    SettingType.duration(Duration.ofMillis(100)),
                    Duration.ofSeconds(5),
                    "maximum time for which a strong write waits for its result");
}
