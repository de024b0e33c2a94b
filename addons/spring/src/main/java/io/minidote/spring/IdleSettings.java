package io.minidote.spring;

import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.node.WrongConfiguration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/// Finds the settings that would have no effect in this program.
///
/// @param classes of the program
record IdleSettings(Configuration configuration, @Nullable ClassLoader classes) {

    private static final Logger LOG = LoggerFactory.getLogger(IdleSettings.class);

    private static final Pattern OF_HTTP = Pattern.compile("http\\..*|limit\\.http-.*");
    private static final Pattern OF_REDIS =
            Pattern.compile("redis\\.host|limit\\.(clients|inline)");
    private static final Pattern OF_BOTH_PORTS =
            Pattern.compile(
                    "(redis|connect|script)\\..*|notify-keyspace-events|slowlog-.*|latency-.*"
                            + "|cluster-enabled|sentinel-masters|limit\\.(arguments|bulk|query"
                            + "|pipeline|client-output|output|input|script-memory)");
    private static final Pattern OF_SERVER =
            Pattern.compile("reset-users|shard\\.(user|password-file|tls\\.ca)");

    /// The sources of values that are meant for this program. A `minidote.toml` may also configure
    /// a server.
    private static final Pattern OF_PROGRAM =
            Pattern.compile("flag .*|environment MINIDOTE_(?!DEFAULT_).*");

    /// @throws WrongConfiguration with each such property or variable and its remedy
    void refuse() {
        var refused = new ArrayList<String>();
        for (var setting : Setting.ALL) {
            if (configuration.isSet(setting)) {
                obstacle(setting)
                        .ifPresent(why -> {
                            var source = configuration.source(setting);
                            if (OF_PROGRAM.matcher(source).matches()) {
                                refused.add("minidote.%s %s".formatted(setting, why));
                            } else {
                                LOG.warn("{} ({}) {}", setting, source, why);
                            }
                        });
            }
        }
        if (!refused.isEmpty()) {
            throw new WrongConfiguration(String.join("; ", refused));
        }
    }

    private Optional<String> obstacle(Setting<?> setting) {
        var key = setting.key();
        var ports = MinidotePorts.wanted(configuration);
        if (ports.contains(setting)) {
            return unless(
                            configuration.shards().isEmpty(),
                            "works in a shard only with minidote serve")
                    .or(() -> missing("io.minidote.ports.EmbeddedPorts", "minidote-http"));
        } else if (OF_HTTP.matcher(key).matches()) {
            return unless(
                    configuration.isSet(Setting.HTTP_PORT),
                    "has no effect without minidote.http.port");
        } else if (OF_REDIS.matcher(key).matches()) {
            return unless(
                    ports.contains(Setting.REDIS_PORT),
                    "has no effect without minidote.redis.port");
        } else if (key.startsWith("redis.password") && configuration.linked()) {
            return Optional.empty(); // peers prove it
        } else if (OF_BOTH_PORTS.matcher(key).matches()) {
            return unless(
                    !ports.isEmpty(),
                    "has no effect without minidote.redis.port or minidote.http.port");
        } else if (key.startsWith("search.")) {
            return missing("io.minidote.search.service.SearchService", "minidote-search");
        } else if (setting == Setting.LOG_FORMAT) {
            return Optional.of(
                    "has no effect, because Boot writes the log: use logging.structured.format.console");
        }
        return unless(!OF_SERVER.matcher(key).matches(), "works only with minidote serve");
    }

    private Optional<String> missing(String type, String artifact) {
        return unless(
                ClassUtils.isPresent(type, classes),
                "needs the dependency io.minidote:" + artifact);
    }

    private static Optional<String> unless(boolean applies, String obstacle) {
        return applies ? Optional.empty() : Optional.of(obstacle);
    }
}
