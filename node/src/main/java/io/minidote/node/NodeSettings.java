package io.minidote.node;

import io.minidote.replica.EdgeSettings;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.FailoverSettings;
import io.minidote.scope.FirstGrants;
import io.minidote.state.DedupWindow;
import java.time.Duration;

/// The settings about a node as a whole: its name, its timeouts and its own log, and what one start
/// alone may say.
interface NodeSettings {

    Setting<String> NODE_NAME =
            new Setting<>(
                    "node.name", SettingType.NAME, "minidote", "name of this node in the cluster");

    Setting<String> NODE_SITE =
            new Setting<>(
                    "node.site",
                    SettingType.SITE,
                    "",
                    "name of this node's data centre or zone, for routes, write.sites and the choice of voters");

    Setting<String> NODE_ROLE =
            new Setting<>(
                    "node.role",
                    SettingType.word("hub", "edge"),
                    "hub",
                    "an edge dials out only, serves without a link, and has no vote; hubs never wait for it");

    Setting<Duration> EDGE_FORGET_AFTER =
            Setting.duration(
                    "edge.forget-after",
                    EdgeSettings.USUAL.forgetAfter(),
                    "running time after which this hub forgets an absent edge that is alone at its site; 0 s: never");

    Setting<FirstGrants> EDGE_GRANTS =
            new Setting<>(
                    "edge.grants",
                    new SettingType<>(
                            "names of edges with their scopes, such as shop17 write shop17:* read product:*; depot all",
                            FirstGrants::parse,
                            FirstGrants::toString),
                    FirstGrants.NONE,
                    "scopes with which this hub admits edges that never had a grant by minidote grant; the name * admits every edge");

    Setting<String> PATHS_RELATIVE_TO =
            new Setting<>(
                    "paths.relative-to",
                    SettingType.word("current-folder", "config"),
                    "current-folder",
                    "base of relative paths in the settings file: current-folder, or config for the folder of that file");

    Setting<Duration> TRANSACTION_TIMEOUT =
            Setting.duration(
                    "transaction.timeout",
                    Duration.ofSeconds(60),
                    "maximum duration of an interactive transaction");

    Setting<Duration> DEDUP_WINDOW_TIME =
            Setting.duration(
                    "dedup.window.time",
                    DedupWindow.USUAL.time(),
                    "time for which request ids are remembered");

    Setting<Integer> DEDUP_WINDOW_COUNT =
            new Setting<>(
                    "dedup.window.count",
                    SettingType.count(0),
                    DedupWindow.USUAL.count(),
                    "maximum number of remembered request ids; beyond it, or beyond a quarter of memory.max, requests with new ids are refused");

    Setting<Duration> EXPIRY_DELAY =
            Setting.duration(
                    "expiry.delay",
                    ExpirySettings.USUAL.delay(),
                    "delay between the expiry of a key at every member and its removal");

    Setting<Duration> CLOCK_MAX_DRIFT =
            Setting.duration(
                    "clock.max-drift",
                    Duration.ofSeconds(60),
                    "maximum difference between the machines' clocks; a clock beyond it is reported as wrong");

    Setting<Duration> START_CATCH_UP =
            Setting.duration(
                    "start.catch-up",
                    FailoverSettings.USUAL.catchUp(),
                    "maximum wait for missed updates before a node serves; 0 s: none. With the default, the node stays not ready while they still arrive");

    Setting<FailoverSettings.BarrierMode> CONNECT_BARRIER =
            new Setting<>(
                    "connect.barrier",
                    SettingType.oneOf(FailoverSettings.BarrierMode.class),
                    FailoverSettings.USUAL.barrier(),
                    "when a new connection waits for the updates of other members; changes: for 30 s"
                            + " after a member starts, stops or stalls");

    Setting<Boolean> CONNECT_HAND_BACK =
            Setting.switchedOff(
                    "connect.hand-back",
                    "when a member returns, closes the connections that were opened in its absence, so that a "
                            + "load balancer can send their clients back to it");

    Setting<Duration> SHUTDOWN_TIMEOUT =
            Setting.duration(
                    "shutdown.timeout",
                    Duration.ofSeconds(10),
                    "maximum duration of a clean stop; up to half is for handing updates over");

    Setting<Setting.Level> LOG_LEVEL =
            new Setting<>(
                    "log.level",
                    SettingType.oneOf(Setting.Level.class),
                    Setting.Level.INFO,
                    "least severe messages that are logged");

    Setting<Setting.Format> LOG_FORMAT =
            new Setting<>(
                    "log.format",
                    SettingType.oneOf(Setting.Format.class),
                    Setting.Format.TEXT,
                    "format of log lines");

    Setting<Boolean> TEST_FAULTS =
            Setting.switchedOff("test.faults", "allows MINIDOTE.ADMIN cut and heal, for tests");

    Setting<Boolean> RELEASE_LEVEL =
            Setting.switchedOff(
                    "release-level",
                    "ends a hold of the format level at this start, and so the way back to the earlier release");

    Setting<Boolean> NEW_REPLICA =
            Setting.switchedOff(
                    "new-replica",
                    "starts as a new replica on the existing data, for a restored or "
                            + "copied disk");

    Setting<Boolean> RESET_USERS =
            Setting.switchedOff(
                    "reset-users",
                    "deletes all users of the cluster, for operators who have locked themselves out");

    Setting<Boolean> FOUND =
            Setting.switchedOff(
                    "found",
                    "stops waiting for nodes that are empty or lost: this node creates the cluster, or "
                            + "continues with its own data");
}
