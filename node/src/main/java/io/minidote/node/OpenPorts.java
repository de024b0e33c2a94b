package io.minidote.node;

import java.util.Arrays;

/// Ports that all programs on other machines can use.
public final class OpenPorts {

    /// The treatment of such ports.
    public enum Policy {
        WARN,
        REFUSE,
        ALLOW
    }

    private OpenPorts() {}

    /// Whether an address, or one of several, is beyond loopback. A name may be: it is not looked
    /// up.
    public static boolean isReachable(String hosts) {
        return Arrays.stream(hosts.strip().split("[ ,]+"))
                .map(host -> host.startsWith("-") ? host.substring(1) : host)
                .anyMatch(host -> !host.matches("127\\.[0-9.]+|::1|\\[::1]|localhost"));
    }
}
