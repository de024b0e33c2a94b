package io.minidote.http;

import io.minidote.base.Durations;
import io.minidote.doors.redis.options.DoorTls;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The address, the clients and the limits of the HTTP door.
///
/// @param port 0 for any free port
/// @param names further host names by which clients reach the node
/// @param origins of other web pages that may use the door
/// @param consoles HTTP ports of other nodes, whose pages may use the door too
/// @param tls the encryption of the port; empty for plain text
/// @param sessionTimeout how long a request waits until the node has everything that the clock
///   covers
/// @param shutdownTimeout how long [HttpDoor#close] waits for requests that have begun
/// @param version of the program, for the OpenAPI document
public record HttpDoorOptions(
        String host,
        int port,
        List<String> names,
        List<String> origins,
        List<String> consoles,
        Limits limits,
        Optional<DoorTls> tls,
        Duration sessionTimeout,
        Duration shutdownTimeout,
        String version) {

    /// @param clients maximum connections
    /// @param body maximum bytes of the body of one request
    /// @param input maximum bytes of all unanswered requests
    /// @param output maximum bytes of replies and feeds that clients have not taken
    /// @param arrival maximum time in which a request must arrive completely
    /// @param idle maximum time without a request, or for which a client takes nothing
    public record Limits(
            int clients, int body, long input, long output, Duration arrival, Duration idle) {

        public static final Limits DEFAULT =
                new Limits(
                        10_000,
                        64 << 20,
                        256L << 20,
                        256L << 20,
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(60));
    }

    public HttpDoorOptions {
        names = List.copyOf(names);
        origins = List.copyOf(origins);
        consoles = List.copyOf(consoles);
    }

    /// The default options for a port on loopback.
    public static HttpDoorOptions at(int port) {
        return new HttpDoorOptions(
                "127.0.0.1",
                port,
                List.of(),
                List.of(),
                List.of(),
                Limits.DEFAULT,
                Optional.empty(),
                Duration.ofSeconds(5),
                Duration.ofSeconds(5),
                "0");
    }

    /// The options in a node's configuration; [Setting#HTTP_PORT] must have a port.
    public static HttpDoorOptions of(Configuration configuration, String version) {
        return new HttpDoorOptions(
                configuration.get(Setting.HTTP_HOST),
                configuration.get(Setting.HTTP_PORT).orElseThrow(),
                configuration.get(Setting.HTTP_NAMES),
                configuration.get(Setting.HTTP_ORIGINS),
                configuration.get(Setting.HTTP_CONSOLES),
                new Limits(
                        configuration.get(Setting.LIMIT_HTTP_CLIENTS),
                        Math.toIntExact(configuration.get(Setting.LIMIT_HTTP_BODY)),
                        configuration.get(Setting.LIMIT_HTTP_INPUT),
                        configuration.get(Setting.LIMIT_HTTP_OUTPUT),
                        Limits.DEFAULT.arrival(),
                        Limits.DEFAULT.idle()),
                Optional.empty(),
                configuration.get(Setting.SESSION_TIMEOUT),
                // The node gets the other half of the time.
                Durations.fraction(configuration.get(Setting.SHUTDOWN_TIMEOUT), 2),
                version);
    }

    public HttpDoorOptions withConsoles(List<String> some) {
        return with(some, limits, tls);
    }

    public HttpDoorOptions withLimits(Limits other) {
        return with(consoles, other, tls);
    }

    public HttpDoorOptions withTls(Optional<DoorTls> other) {
        return with(consoles, limits, other);
    }

    private HttpDoorOptions with(
            List<String> newConsoles, Limits newLimits, Optional<DoorTls> newTls) {
        return new HttpDoorOptions(
                host,
                port,
                names,
                origins,
                newConsoles,
                newLimits,
                newTls,
                sessionTimeout,
                shutdownTimeout,
                version);
    }
}
