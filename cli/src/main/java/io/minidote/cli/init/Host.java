package io.minidote.cli.init;

import io.minidote.base.Excerpt;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Locale;

/// A host name or an address, in one spelling. Names are never looked up.
///
/// @param text without brackets
record Host(String text) {

    static final Host LOOPBACK = new Host("127.0.0.1");

    private static final String LABEL = "[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?";
    private static final String BYTE = "(0|[1-9][0-9]?|1[0-9][0-9]|2[0-4][0-9]|25[0-5])";
    private static final int LONGEST_NAME = 253;

    static Host parse(String given) {
        var text =
                given.toLowerCase(Locale.ROOT)
                        .replaceFirst("^\\[(.*:.*)]$", "$1")
                        .replaceFirst("\\.$", "");
        if (isIpv6(text) || text.matches(BYTE + "(\\." + BYTE + "){3}")) {
            var address = InetAddress.ofLiteral(text);
            if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
                throw new InitRefused(
                        "other nodes can't connect to %s; give the address of the machine", given);
            }
            return new Host(shortened(address.getHostAddress()));
        }
        if (text.length() > LONGEST_NAME
                || text.matches("[0-9.]*")
                || !text.matches(LABEL + "(\\." + LABEL + ")*")) {
            throw new InitRefused(
                    "'%s' is no host; expected a name or an address, such as db1.example.org, 10.0.0.1 or [fd00::1]",
                    Excerpt.of(given));
        }
        // Programs differ in whether they resolve this name to IPv4 or to IPv6.
        return text.equals("localhost") ? LOOPBACK : new Host(text);
    }

    static boolean isIpv6(String text) {
        if (!text.contains(":") || !text.matches("[0-9A-Fa-f:.]+")) {
            return false;
        }
        try {
            var _ = Inet6Address.ofLiteral(text);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// Replaces the first run of zero groups in an IPv6 address.
    private static String shortened(String address) {
        return address.replaceFirst("(^|:)0(:0)+(:|$)", "::");
    }

    boolean isName() {
        return !text.contains(":") && !text.matches("[0-9.]+");
    }

    boolean isLoopback() {
        return !isName() && InetAddress.ofLiteral(text).isLoopbackAddress();
    }

    /// The address on which a node listens. A public address may belong to a router, so it is all
    /// addresses of the machine.
    String listening() {
        return isLoopback() ? text : text.contains(":") ? "::" : "0.0.0.0";
    }

    String at(int port) {
        return this + ":" + port;
    }

    @Override
    public String toString() {
        return text.contains(":") ? "[" + text + "]" : text;
    }
}
