package io.minidote.cli.init;

import io.minidote.node.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Gives out the ports of each host once.
final class Ports {

    static final int LAST = 65_535;

    private static final int BALANCER = 7001;
    private static final List<Integer> USUAL =
            List.of(
                    Setting.PEER_PORT.byDefault(),
                    Setting.REDIS_PORT.byDefault(),
                    Setting.HTTP_PORT.byDefault().orElseThrow());

    /// The name of the machine, by host and port.
    private final Map<String, String> users = new HashMap<>();

    private final List<Member> present;
    private final List<Member> old;

    /// @param present the nodes that the folder has already
    /// @param old the nodes of a database that runs beside them
    Ports(List<Member> present, List<Member> old) {
        this.present = present;
        this.old = old;
        old.forEach(member -> reserve(member.name() + " of the old database", member));
        present.forEach(member -> reserve(member.name(), member));
    }

    private void reserve(String name, Member member) {
        member.ports().forEach(port -> reserve(name, member.host(), port));
        if (member.shard() > 0) {
            reserve(name, balancerHost(member.host()), member.balancer());
        }
    }

    /// Reserves the ports that were given. That precedes [#assign] for any machine.
    void reserve(Machine machine) {
        machine.ports().forEach(port -> reserve(machine.name(), machine.host(), port));
    }

    private void reserve(String name, Host host, int port) {
        var other = users.putIfAbsent(host.at(port), name);
        if (other != null) {
            throw new InitRefused(
                    "%s needs %s, which %s uses already; give it another port",
                    name, host.at(port), other);
        }
    }

    /// The node of a machine in one shard. Ports that were not given are the usual ones, or follow
    /// an unusual port for peers, or those of the old database on that host.
    Member assign(Machine machine, int shard) {
        var given = machine.ports();
        var isMoved = !given.isEmpty() && !given.getFirst().equals(USUAL.getFirst());
        var usual =
                old.reversed().stream()
                        .filter(member -> member.host().equals(machine.host()))
                        .findFirst()
                        .map(Member::ports)
                        .orElse(USUAL);
        var ports = new ArrayList<Integer>();
        for (var i = 0; i < USUAL.size(); i++) {
            var from = i < given.size() ? given.get(i) : isMoved ? given.getFirst() : usual.get(i);
            ports.add(i < given.size() && shard <= 1 ? from : next(machine, machine.host(), from));
        }
        var from = isMoved && machine.host().isLoopback() ? given.getFirst() : balancer(shard);
        var balancer = shard == 0 ? 0 : next(machine, balancerHost(machine.host()), from);
        return new Member(
                machine.name(),
                machine.host(),
                ports.get(0),
                ports.get(1),
                ports.get(2),
                shard,
                balancer,
                machine.site());
    }

    /// Separate machines get the same map, so that clients can adopt that of any node. During a
    /// move, the machines of clients run the balancers of both databases.
    private int balancer(int shard) {
        var free =
                old.stream().mapToInt(member -> member.balancer() + 1).reduce(BALANCER, Math::max);
        return present.stream()
                .filter(member -> member.shard() == shard && !member.host().isLoopback())
                .findFirst()
                .map(Member::balancer)
                .orElse(free);
    }

    private static Host balancerHost(Host host) {
        return host.isLoopback() ? Host.LOOPBACK : host;
    }

    private int next(Machine machine, Host host, int from) {
        for (var port = from; port <= LAST; port++) {
            if (users.putIfAbsent(host.at(port), machine.name()) == null) {
                return port;
            }
        }
        throw new InitRefused(
                "%s needs further ports above %d, and there are too few; give it a lower one",
                machine.name(), from);
    }
}
