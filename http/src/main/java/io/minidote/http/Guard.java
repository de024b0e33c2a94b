package io.minidote.http;

import io.minidote.base.Excerpt;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Refuses requests that a browser sends for a web page of another site.
///
/// Such a page could use the browser to reach a port that is closed to the site itself. Its
/// requests have a foreign `Origin`. A site can also let its own host name resolve to the address
/// of this node, so that both have the same origin (DNS rebinding). Then the `Host` is foreign:
/// this attack needs a public name, so an address or a name without a dot is safe.
final class Guard {

    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-f:.%]+]");
    private static final Pattern PORT = Pattern.compile(":[0-9]*$");
    private static final String LOCAL = ".localhost";

    private final List<String> names;
    private final List<String> origins;

    /// All nodes may share one list of consoles, so its hosts count as names of this node.
    Guard(HttpDoorOptions options) {
        var consoles = Origins.canonical(options.consoles());
        names =
                Stream.concat(options.names().stream(), consoles.stream().map(Origins::host))
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList();
        origins =
                Stream.concat(
                                Origins.canonical(options.origins()).stream(),
                                consoles.stream().flatMap(Origins::aliases))
                        .toList();
    }

    /// @return the other origin whose page may read the reply; empty if there is none
    /// @throws Problem if the request is refused
    Optional<String> check(HttpHeaders headers) {
        var host = headers.get(HttpHeaderNames.HOST);
        if (host != null && !isKnown(host)) {
            throw new Problem(
                    ProblemType.FOREIGN,
                    "%s is no known name of this node; http.names lists further names",
                    Excerpt.of(host));
        }
        var origin = headers.get(HttpHeaderNames.ORIGIN);
        if (origin == null) {
            demandNoForeignInclusion(headers);
            return Optional.empty();
        }
        if (host != null && (origin.equals("http://" + host) || origin.equals("https://" + host))) {
            return Optional.empty();
        }
        if (!origins.contains(origin)) {
            throw new Problem(
                    ProblemType.FOREIGN,
                    "pages of %s may not use this node; http.origins lists the permitted origins",
                    Excerpt.of(origin));
        }
        return Optional.of(origin);
    }

    /// Requests for images and scripts of another page have no `Origin`. A followed link is
    /// harmless.
    private static void demandNoForeignInclusion(HttpHeaders headers) {
        if ("cross-site".equals(headers.get("Sec-Fetch-Site"))
                && !"navigate".equals(headers.get("Sec-Fetch-Mode"))) {
            throw new Problem(
                    ProblemType.FOREIGN, "the page of another site may not include this address");
        }
    }

    private boolean isKnown(String host) {
        var name = PORT.matcher(host).replaceFirst("").toLowerCase(Locale.ROOT);
        return ADDRESS.matcher(name).matches()
                || name.indexOf('.') < 0
                || name.endsWith(LOCAL)
                || names.contains(name)
                || name.equals(Machine.NAME);
    }

    /// The name of this machine, looked up only if a request has an unknown name.
    private static final class Machine {

        static final String NAME = name();

        private static String name() {
            try {
                return InetAddress.getLocalHost().getCanonicalHostName().toLowerCase(Locale.ROOT);
            } catch (UnknownHostException _) {
                return "localhost";
            }
        }
    }
}
