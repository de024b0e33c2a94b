package io.minidote.node;

import io.minidote.state.KeyPrefix;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The settings about clients of Redis and of HTTP.
interface DoorSettings {

    Setting<String> REDIS_HOST =
            new Setting<>(
                    "redis.host",
                    SettingType.HOSTS,
                    "127.0.0.1",
                    "addresses that accept Redis clients, written as in Redis's `bind`");

    Setting<Integer> REDIS_PORT =
            new Setting<>("redis.port", SettingType.PORT, 6379, "port for Redis clients");

    Setting<String> REDIS_PASSWORD =
            new Setting<>(
                    "redis.password",
                    SettingType.SECRET,
                    "",
                    "the password of the user default, which clients use unless they log in as another;"
                            + " best set in the environment or in redis.password-file, because all"
                            + " users of the machine can read flags");

    Setting<Optional<Path>> REDIS_PASSWORD_FILE =
            Setting.file(
                    "redis.password-file",
                    "a file whose first line is that password; read again when it changes");

    Setting<Optional<Path>> REDIS_TLS_CERTIFICATE =
            Setting.file(
                    "redis.tls.certificate",
                    "a file in PEM with the certificate of the Redis port and the HTTP port, which then"
                            + " speak TLS only (rediss://, https://); read again when it changes");

    Setting<Optional<Path>> REDIS_TLS_KEY =
            Setting.file(
                    "redis.tls.key",
                    "a file in PEM with the private key of that certificate, without a password");

    Setting<Optional<Path>> REDIS_TLS_CA =
            Setting.file(
                    "redis.tls.ca",
                    "PEM file with certificate authorities; if set, each client needs a certificate signed by one of them");

    Setting<OpenPorts.Policy> UNPROTECTED_PORTS =
            new Setting<>(
                    "unprotected-ports",
                    SettingType.oneOf(OpenPorts.Policy.class),
                    OpenPorts.Policy.REFUSE,
                    "what to do if other machines can reach a port that asks for neither a password"
                            + " nor a certificate: refuse to start, warn, or allow");

    Setting<Integer> DATABASES =
            new Setting<>(
                    "databases",
                    SettingType.count(1, 10_000),
                    16,
                    "number of databases that SELECT accepts; the same at every node");

    Setting<String> NOTIFY_KEYSPACE_EVENTS =
            new Setting<>(
                    "notify-keyspace-events",
                    SettingType.letters("AKEg$lshzxetdmn"),
                    "",
                    "key events sent to subscribers, in Redis's letters; CONFIG SET "
                            + "changes it until the node stops");

    Setting<Integer> SLOWLOG_LOG_SLOWER_THAN =
            new Setting<>(
                    "slowlog-log-slower-than",
                    SettingType.count(-1),
                    10_000,
                    "duration in microseconds from which SLOWLOG records a command; -1: "
                            + "none. CONFIG SET changes it until the node stops");

    Setting<Integer> SLOWLOG_MAX_LEN =
            new Setting<>(
                    "slowlog-max-len",
                    SettingType.count(0, 10_000),
                    128,
                    "maximum commands in SLOWLOG; CONFIG SET changes it until the node " + "stops");

    Setting<Integer> LATENCY_MONITOR_THRESHOLD =
            new Setting<>(
                    "latency-monitor-threshold",
                    SettingType.count(0),
                    0,
                    "duration in milliseconds from which LATENCY records a command; 0: "
                            + "none. CONFIG SET changes it until the node stops");

    Setting<List<KeyPrefix>> REDIS_DELETE_WINS =
            new Setting<>(
                    "redis.delete-wins",
                    SettingType.KEY_PREFIXES,
                    List.of(),
                    "keys whose deletion wins over concurrent updates, by database and "
                            + "prefix: `0/sess:*,3/*`; in a partition such a DEL also removes what "
                            + "the other side writes to the key");

    Setting<String> HTTP_HOST =
            new Setting<>("http.host", SettingType.HOST, "127.0.0.1", "address of the HTTP port");

    Setting<Optional<Integer>> HTTP_PORT =
            new Setting<>(
                    "http.port",
                    SettingType.PORT_OR_OFF,
                    Optional.of(8080),
                    "port for HTTP: console, API, metrics and health checks; off: none. If it was not"
                            + " set and is taken, the node starts without it");

    Setting<List<String>> HTTP_NAMES =
            new Setting<>(
                    "http.names",
                    SettingType.HOST_NAMES,
                    List.of(),
                    "further names by which HTTP clients reach this node, with commas between; addresses,"
                            + " localhost and the machine's name need no mention");

    Setting<List<String>> HTTP_ORIGINS =
            new Setting<>(
                    "http.origins",
                    SettingType.ORIGINS,
                    List.of(),
                    "origins of other web pages that may use the HTTP port, such as"
                            + " https://shop.example, with commas between");

    Setting<List<String>> HTTP_CONSOLES =
            new Setting<>(
                    "http.consoles",
                    SettingType.ORIGINS,
                    List.of(),
                    "HTTP ports of other nodes as browsers reach them, such as https://n2.example:8080,"
                            + " with commas between; each console then shows the others beside itself");

    Setting<String> MAXMEMORY_POLICY =
            new Setting<>(
                    "maxmemory-policy",
                    SettingType.word(
                            "noeviction",
                            "allkeys-lru",
                            "allkeys-lfu",
                            "allkeys-random",
                            "volatile-lru",
                            "volatile-lfu",
                            "volatile-random",
                            "volatile-ttl"),
                    "noeviction",
                    "which keys of the Redis databases are evicted when the data reaches"
                            + " memory.max. CONFIG SET changes it until the node stops");

    Setting<Boolean> CLUSTER_ENABLED =
            Setting.switchedOff(
                    "cluster-enabled",
                    "whether CLUSTER shows each node as a cluster of one that has all keys, for"
                            + " clients that are set to a Redis Cluster");

    Setting<List<String>> SENTINEL_MASTERS =
            new Setting<>(
                    "sentinel-masters",
                    SettingType.WORDS,
                    List.of("mymaster"),
                    "names under which SENTINEL MASTERS lists this node, with commas between;"
                            + " CONFIG SET changes them until the node stops");

    Setting<Duration> SESSION_TIMEOUT =
            Setting.duration(
                    "session.timeout",
                    Duration.ofSeconds(5),
                    "maximum time that a request waits for updates that its client has seen at another node");

    Setting<Duration> SCRIPT_TIMEOUT =
            Setting.duration(
                    "script.timeout",
                    Duration.ofSeconds(5),
                    "time after which a running script lets other clients get BUSY and "
                            + "use SCRIPT KILL");
}
