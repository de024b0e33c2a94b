package io.minidote.node;

import io.minidote.replica.CopyRule;
import java.time.Duration;

/// The settings of sites, and of the copies that a write needs.
interface CopySettings {
    Setting<String> NODE_SITE =
            new Setting<>(
                    "node.site",
                    SettingType.SITE,
                    "",
                    "name of this node's data centre or zone, for write.sites and the choice of voters");

    Setting<Integer> WRITE_COPIES =
            new Setting<>(
                    "write.copies",
                    SettingType.count(1),
                    CopyRule.LOCAL.copies(),
                    "number of nodes, including this one, that have a write on disk before its reply");

    Setting<Integer> WRITE_SITES =
            new Setting<>(
                    "write.sites",
                    SettingType.count(1),
                    CopyRule.LOCAL.sites(),
                    "number of sites, including this one, that have a write on disk before its reply");

    Setting<Duration> WRITE_TIMEOUT =
            new Setting<>(
                    "write.timeout",
                    SettingType.duration(Duration.ofMillis(100)),
                    CopyRule.LOCAL.timeout(),
                    "maximum time for which a reply waits for write.copies and write.sites");
}
