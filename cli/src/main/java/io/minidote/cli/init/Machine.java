package io.minidote.cli.init;

import io.minidote.base.Excerpt;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// An entry of `--nodes`: `NAME@HOST[:PEERS[:REDIS[:HTTP]]][/SITE]`.
///
/// @param name of its folder, and of its node in each shard
/// @param ports those that were given, in the order above
/// @param site empty if none was given
record Machine(String name, Host host, List<Integer> ports, String site) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern WITH_PORTS =
            Pattern.compile("(\\[[^]]*]|[^:\\[\\]]*)((?::[0-9]*){0,3})");

    /// Reads entries with commas or spaces between them.
    static List<Machine> parseList(String text) {
        return Arrays.stream(text.split("[,\\s]+"))
                .filter(entry -> !entry.isEmpty())
                .map(Machine::parse)
                .toList();
    }

    static Machine parse(String entry) {
        var parts = entry.split("/", -1);
        return parts.length == 2 && parts[0].contains("@")
                ? parse(parts[0], site(parts[1]))
                : parse(entry, "");
    }

    /// A site begins with a letter, so that `10.0.0.1/24` names none.
    static String site(String text) {
        if (!NAME.matcher(text).matches() || !Character.isLetter(text.charAt(0))) {
            throw new InitRefused(
                    "'%s' is no name of a site; expected 1 to 64 letters, digits, dots, dashes and underscores, with a letter first",
                    Excerpt.of(text));
        }
        return text.toLowerCase(Locale.ROOT);
    }

    private static Machine parse(String entry, String site) {
        var at = entry.indexOf('@');
        if (at < 0) {
            throw new InitRefused(
                    "'%s' is not NAME@HOST, such as a@10.0.0.1 or a@db1.example.org:7800",
                    Excerpt.of(entry));
        }
        var name = entry.substring(0, at);
        if (!NAME.matcher(name).matches()) {
            throw new InitRefused(
                    "'%s' is no name of a node; expected 1 to 64 letters, digits, dots, dashes and underscores, with a letter or digit first",
                    Excerpt.of(name));
        }
        var address = entry.substring(at + 1);
        if (Host.isIpv6(address)) {
            if (address.matches(".*[^:]:[0-9]{4}")) {
                throw new InitRefused(
                        "the end of '%s' may be a port; put the IPv6 address in brackets, as in a@[fd00::1]:7800",
                        entry);
            }
            return new Machine(name, Host.parse(address), List.of(), site);
        }
        var parts = WITH_PORTS.matcher(address);
        if (!parts.matches()) {
            throw new InitRefused(
                    "'%s' is not HOST[:PEERS[:REDIS[:HTTP]]], such as 10.0.0.1, 10.0.0.1:7800:6380 or [fd00::1]:7800",
                    Excerpt.of(address));
        }
        return new Machine(
                name,
                Host.parse(parts.group(1)),
                Arrays.stream(parts.group(2).split(":", -1)).skip(1).map(Machine::port).toList(),
                site);
    }

    static int port(String text) {
        if (!text.matches("[1-9][0-9]{0,4}") || Integer.parseInt(text) > Ports.LAST) {
            throw new InitRefused(
                    "'%s' is no port; expected 1 to %d", Excerpt.of(text), Ports.LAST);
        }
        return Integer.parseInt(text);
    }
}
