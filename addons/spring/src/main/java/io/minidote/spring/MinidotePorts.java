package io.minidote.spring;

import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.ports.EmbeddedPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/// The ports that `minidote.redis.port` and `minidote.http.port` have opened. The port 0 stands for
/// any free one, and this bean tells its number.
public final class MinidotePorts implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MinidotePorts.class);

    // No field has a type of minidote-http: Spring inspects them, and that module is optional.
    private final Optional<InetSocketAddress> redis;
    private final Optional<InetSocketAddress> http;
    private final Runnable closing;

    private MinidotePorts(
            Optional<InetSocketAddress> redis, Optional<InetSocketAddress> http, Runnable closing) {
        this.redis = redis;
        this.http = http;
        this.closing = closing;
    }

    /// The settings of the ports that a configuration asks for.
    static List<Setting<?>> wanted(Configuration configuration) {
        var ports = new ArrayList<Setting<?>>();
        if (configuration.isSet(Setting.REDIS_PORT)) {
            ports.add(Setting.REDIS_PORT);
        }
        if (configuration.isSet(Setting.HTTP_PORT)
                && configuration.get(Setting.HTTP_PORT).isPresent()) {
            ports.add(Setting.HTTP_PORT);
        }
        return ports;
    }

    static MinidotePorts open(Node node) throws IOException {
        var configuration = node.configuration();
        if (wanted(configuration).isEmpty()
                || configuration.shards().isPresent()
                || !ClassUtils.isPresent(
                        "io.minidote.ports.EmbeddedPorts", MinidotePorts.class.getClassLoader())) {
            return new MinidotePorts(Optional.empty(), Optional.empty(), () -> {});
        }
        var ports = EmbeddedPorts.open(node);
        ports.redis().ifPresent(address -> LOG.info("Redis clients connect at {}", address));
        ports.http().ifPresent(address -> LOG.info("HTTP clients connect at {}", address));
        return new MinidotePorts(ports.redis(), ports.http(), ports::close);
    }

    public Optional<InetSocketAddress> redis() {
        return redis;
    }

    public Optional<InetSocketAddress> http() {
        return http;
    }

    @Override
    public void close() {
        closing.run();
    }
}
