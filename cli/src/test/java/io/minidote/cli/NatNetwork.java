package io.minidote.cli;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.minidote.local.Shell;
import io.minidote.programs.Child;
import io.minidote.torture.environment.DeadRuns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Three network namespaces in a row: a shop, its router with NAT, and a data centre. The data
/// centre has no route to the shop, and none of them has one to this machine.
final class NatNetwork implements AutoCloseable {

    static final String HUB = "203.0.113.1";
    static final String EDGE = "192.168.1.17";

    private static final Pattern BYTES = Pattern.compile("bytes_(?:sent|received):([0-9]+)");

    /// The router passes only connections that the shop has opened, and that are in its table.
    private static final String RULES =
            """
            table ip router {
                chain nat { type nat hook postrouting priority srcnat; oifname "wan" masquerade random; }
                chain pass {
                    type filter hook forward priority filter; policy drop;
                    ct state established accept
                    iifname "lan" ct state new accept
                }
                chain own { type filter hook input priority filter; meta l4proto tcp drop; }
            }
            """;

    enum Space {
        SHOP,
        ROUTER,
        CENTRE;

        /// [DeadRuns] removes a namespace with such a name after a killed run.
        @Override
        public String toString() {
            return DeadRuns.PREFIX + DeadRuns.number() + "-" + name();
        }

        /// The words that run a command there.
        List<String> prefix() {
            return List.of("ip", "netns", "exec", toString());
        }

        String run(String... command) throws IOException {
            return Child.of(prefix()).and(command).expect(0).strip();
        }

        private void ip(String words) throws IOException {
            Child.of("ip", "-n", toString()).and(words.split(" ")).expect(0);
        }
    }

    private final List<Space> made = new ArrayList<>();

    /// Skips the test on a machine without namespaces or NAT.
    void make() throws IOException, InterruptedException {
        assumeThat(Shell.has("ip") && Shell.has("nft")).as("ip and nft are installed").isTrue();
        for (var space : Space.values()) {
            var added = Child.of("ip", "netns", "add", space.toString()).run();
            assumeThat(added.exitCode()).as(added.output()).isZero();
            made.add(space);
            space.ip("link set lo up");
        }
        var ruled = Child.of(Space.ROUTER.prefix()).and("nft", RULES).run();
        assumeThat(ruled.exitCode()).as(ruled.output()).isZero();
        Space.ROUTER.ip("link add lan type veth peer name eth0 netns " + Space.SHOP);
        Space.ROUTER.ip("link add wan type veth peer name eth0 netns " + Space.CENTRE);
        Space.ROUTER.ip("address add 192.168.1.1/24 dev lan");
        Space.ROUTER.ip("link set lan up");
        Space.ROUTER.ip("link set wan up");
        Space.ROUTER.run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward");
        Space.SHOP.ip("address add %s/24 dev eth0".formatted(EDGE));
        Space.SHOP.ip("link set eth0 up");
        Space.SHOP.ip("route add default via 192.168.1.1");
        Space.CENTRE.ip("address add %s/24 dev eth0".formatted(HUB));
        Space.CENTRE.ip("link set eth0 up");
        redial("203.0.113.17", false);
    }

    /// Gives the router a public address. Linux drops the table's entries with the old one.
    ///
    /// @param isStrict whether the router discards the packets of connections that it has
    ///   forgotten. Otherwise it passes them from a new port, and the hub resets the connection
    void redial(String address, boolean isStrict) throws IOException {
        var loose = isStrict ? 0 : 1;
        Space.ROUTER.run(
                "sh",
                "-c",
                "echo %d >/proc/sys/net/netfilter/nf_conntrack_tcp_loose".formatted(loose));
        Space.ROUTER.ip("address flush dev wan");
        Space.ROUTER.ip("address add %s/24 dev wan".formatted(address));
    }

    /// Lets the router drop larger packets in both directions, without telling their senders.
    void narrow(int bytes) throws IOException {
        Space.ROUTER.run(
                "nft",
                "add chain ip router mute { type filter hook output priority filter; policy drop; }");
        Space.ROUTER.ip("route change 192.168.1.0/24 dev lan mtu lock " + bytes);
        Space.ROUTER.ip("route change 203.0.113.0/24 dev wan mtu lock " + bytes);
    }

    /// The addresses from which the data centre has connections at a port.
    List<String> callers(int port) throws IOException {
        var lines =
                Space.CENTRE.run("ss", "-tnH", "state", "established", "sport", ":" + port).lines();
        return lines.map(line -> line.substring(line.strip().lastIndexOf(' ') + 1).strip())
                .toList();
    }

    /// The bytes of the shop's open connections to a port, both ways, without TCP's headers.
    long bytes(int port) throws IOException {
        var counters = BYTES.matcher(Space.SHOP.run("ss", "-tniH", "dport", ":" + port));
        return counters.results().mapToLong(each -> Long.parseLong(each.group(1))).sum();
    }

    @Override
    public void close() throws IOException {
        for (var space : made) {
            Child.of("ip", "netns", "delete", space.toString()).run();
        }
    }
}
