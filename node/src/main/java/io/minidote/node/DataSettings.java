package io.minidote.node;

import static io.minidote.node.SettingType.GIB;
import static io.minidote.node.SettingType.MIB;
import static io.minidote.node.SettingType.MOST;

import io.minidote.memory.MemoryPlan;
import io.minidote.storage.LogOptions;
import io.minidote.storage.SyncMode;
import java.nio.file.Path;
import java.time.Duration;

/// The settings about data on disk and in memory.
interface DataSettings {

    Setting<Path> DATA_DIR =
            new Setting<>(
                    "data.dir",
                    SettingType.PATH,
                    Path.of("minidote-data"),
                    "directory of this node's data, readable by its owner only");

    Setting<SyncMode> LOG_SYNC =
            new Setting<>(
                    "log.sync",
                    SettingType.oneOf(SyncMode.class),
                    SyncMode.ALWAYS,
                    "when an update counts as stored: always (synced before the answer), "
                            + "everysec (synced each second) or os (synced by the system)");

    Setting<Long> LOG_SEGMENT_BYTES =
            new Setting<>(
                    "log.segment.bytes",
                    SettingType.bytes(LogOptions.MIN_SEGMENT_BYTES, LogOptions.MAX_SEGMENT_BYTES),
                    (long) LogOptions.DEFAULT_SEGMENT_BYTES,
                    "size of one log file, at least twice `limit.transaction`");

    Setting<Long> SNAPSHOT_LOG_BYTES =
            new Setting<>(
                    "snapshot.log-bytes",
                    SettingType.bytes(MIB, MOST),
                    256 * MIB,
                    "size of the log after which the next snapshot is written; if not set, at least twice"
                            + " the size of the last snapshot, but less after many small updates");

    Setting<Duration> SNAPSHOT_EVERY =
            new Setting<>(
                    "snapshot.every",
                    SettingType.duration(Duration.ofSeconds(1)),
                    Duration.ofMinutes(10),
                    "maximum time between an update and the next snapshot");

    Setting<Long> LOG_RETENTION_BYTES =
            new Setting<>(
                    "log.retention.bytes",
                    SettingType.bytes(0, MOST),
                    4 * GIB,
                    "maximum size of the log kept for an absent member; beyond it the member needs "
                            + "a state transfer when it returns");

    Setting<Duration> LOG_RETENTION_TIME =
            Setting.duration(
                    "log.retention.time",
                    Duration.ofDays(7),
                    "maximum time for which the log is kept for an absent member; after it the member needs "
                            + "a state transfer when it returns. Own updates that no other member has stay longer");

    Setting<Long> LOG_HISTORY_BYTES =
            new Setting<>(
                    "log.history.bytes",
                    SettingType.bytes(0, MOST),
                    0L,
                    "size of the log kept for reads of earlier moments");

    Setting<Duration> LOG_HISTORY_TIME =
            Setting.duration(
                    "log.history.time",
                    Duration.ZERO,
                    "time for which the log is kept for reads of earlier moments");

    Setting<Amount> MEMORY_TOTAL =
            new Setting<>(
                    "memory.total",
                    SettingType.amount(MemoryPlan.LEAST_TOTAL, "the machine's memory"),
                    new Amount.Share(100),
                    "memory of the whole process, in bytes or as a percentage of the container or machine; "
                            + "a server stays below 90 % of it");

    Setting<Amount> MEMORY_MAX =
            new Setting<>(
                    "memory.max",
                    SettingType.amount(MIB),
                    new Amount.Share(50),
                    "maximum memory of the data; updates of clients that would exceed it are refused. "
                            + "A percentage refers to half of memory.total, and the default is 25 to 50 % of the whole. "
                            + "With -Xmx and in an embedded node, a percentage refers to the heap, and the default is 50 %");

    Setting<Amount> MEMORY_RESERVE =
            new Setting<>(
                    "memory.reserve",
                    SettingType.amount(0),
                    new Amount.Share(10),
                    "additional memory for removals and for updates of other replicas, in bytes or "
                            + "as a percentage like `memory.max`");
}
