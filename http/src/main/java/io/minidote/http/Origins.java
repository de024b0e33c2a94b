package io.minidote.http;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Spellings of the origins in `http.origins` and `http.consoles`.
final class Origins {

    private Origins() {}

    /// The origins as browsers send them: in small letters, and without the port of their scheme.
    static List<String> canonical(List<String> origins) {
        return origins.stream()
                .map(origin ->
                        origin.toLowerCase(Locale.ROOT)
                                .replaceFirst("^(http://.*):80$|^(https://.*):443$", "$1$2"))
                .toList();
    }

    static String host(String origin) {
        return origin.replaceAll("^https?://|:[0-9]+$", "");
    }

    /// The origin under both names of loopback, if it has one of them.
    static Stream<String> aliases(String origin) {
        var loopback = List.of("localhost", "127.0.0.1");
        return loopback.contains(host(origin))
                ? loopback.stream().map(name -> withHost(origin, name))
                : Stream.of(origin);
    }

    /// The origin in a content security policy. A policy cannot name an IPv6 address or a host with
    /// an underscore, so only their scheme and port remain.
    static String inPolicy(String origin) {
        return host(origin).matches("[a-z0-9.-]+") ? origin : withHost(origin, "*");
    }

    private static String withHost(String origin, String host) {
        return origin.replace("//" + host(origin), "//" + host);
    }
}
