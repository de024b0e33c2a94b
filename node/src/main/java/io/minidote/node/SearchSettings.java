package io.minidote.node;

import java.time.Duration;

/// The settings of search.
interface SearchSettings {

    Setting<Amount> SEARCH_MEMORY =
            new Setting<>(
                    "search.memory",
                    SettingType.amount(4 * SettingType.MIB),
                    new Amount.Share(10),
                    "maximum memory for indexing and for the results of searches, "
                            + "in bytes or as a percentage like `memory.max`. Merges of vector graphs take as much again, if it is free");

    Setting<Duration> SEARCH_TIMEOUT =
            new Setting<>(
                    "search.timeout",
                    SettingType.duration(Duration.ofMillis(1)),
                    Duration.ofMillis(500),
                    "maximum processor time of a search without the option TIMEOUT; CONFIG SET changes it until the node stops");
}
