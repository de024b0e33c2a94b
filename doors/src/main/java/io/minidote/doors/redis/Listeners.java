package io.minidote.doors.redis;

import io.minidote.doors.sockets.PortProbe;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The addresses at which a door listens, named as in Redis's `bind`.
final class Listeners implements AutoCloseable {

    private static final String ALL = "0.0.0.0";
    private static final String ALL_V6 = "::";

    /// @param optional whether to do without it where this machine does not have it
    private record Host(String name, boolean optional) {

        static Host of(String word) {
            var optional = word.startsWith("-");
            var name = optional ? word.substring(1) : word;
            return new Host(name.equals("*") ? ALL : name.equals("::*") ? ALL_V6 : name, optional);
        }

        boolean isAllV6() {
            return name.equals(ALL_V6);
        }
    }

    private final List<Channel> channels = new ArrayList<>();

    /// Listens nowhere.
    Listeners() {}

    /// @param hosts with spaces or commas between them: see `RedisDoorOptions#host`
    /// @param port 0 takes one that is free, the same at all
    Listeners(ServerBootstrap bootstrap, String hosts, int port) throws IOException {
        // All addresses of IPv6 are first, because they bring those of IPv4 along.
        var inOrder =
                Stream.of(hosts.strip().split("[ ,]+"))
                        .map(Host::of)
                        .distinct()
                        .sorted(Comparator.comparing(host -> !host.isAllV6()))
                        .toList();
        for (var host : inOrder) {
            requireFree(host, port);
        }
        var all = false;
        for (var host : inOrder) {
            if (!all || !host.name().equals(ALL)) {
                all |= listen(bootstrap, host, port) && host.isAllV6();
            }
        }
        if (channels.isEmpty()) {
            throw new IOException(
                    "the Redis API cannot listen at %s: this machine has none of them"
                            .formatted(hosts));
        }
    }

    private boolean listen(ServerBootstrap bootstrap, Host host, int port) throws IOException {
        var at = channels.isEmpty() ? port : address().getPort();
        var bound = bootstrap.bind(host.name(), at).awaitUninterruptibly();
        if (bound.isSuccess()) {
            channels.add(bound.channel());
        } else if (!host.optional()) {
            close();
            throw refusal(host, at, bound.cause());
        }
        return bound.isSuccess();
    }

    private static void requireFree(Host host, int port) throws IOException {
        try {
            PortProbe.requireFree(host.name(), port);
        } catch (BindException taken) {
            throw refusal(host, port, taken);
        }
    }

    private static IOException refusal(Host host, int port, Throwable cause) {
        return new IOException(
                "the Redis API cannot listen at %s:%d: %s"
                        .formatted(host.name(), port, cause.getMessage()),
                cause);
    }

    /// The first of them; port 0 if there is none.
    InetSocketAddress address() {
        return channels.isEmpty()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)
                : (InetSocketAddress) channels.getFirst().localAddress();
    }

    @Override
    public void close() {
        channels.forEach(channel -> channel.close().awaitUninterruptibly());
    }
}
