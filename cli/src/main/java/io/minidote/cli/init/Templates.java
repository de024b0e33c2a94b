package io.minidote.cli.init;

import io.minidote.scope.FirstGrants;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The texts that follow from a plan. They contain no secret and no absolute path.
record Templates(Plan plan, FirstGrants grants) {

    static final String CLIENTS = "clients.txt";
    static final String PROMETHEUS = "prometheus.yml";
    static final String SERVICE = "service";

    /// The files beside the machines' folders, by name.
    SequencedMap<String, String> common() {
        var files = new LinkedHashMap<String, String>();
        files.put(CLIENTS, clients());
        files.put(PROMETHEUS, prometheus());
        return files;
    }

    /// The files of a machine, by their paths from the cluster's folder.
    SequencedMap<String, String> of(String name) throws IOException {
        var files = new LinkedHashMap<String, String>();
        for (var member : plan.at(name)) {
            files.put(
                    member.settings(),
                    settings(member, plan.of(member.shard()), plan.members()) + firstGrants());
        }
        if (plan.shards() > 0) {
            files.put(name + "/haproxy.cfg", balancer(name));
        }
        files.put(name + "/" + SERVICE, service());
        return files;
    }

    /// The files of an edge, by their paths from the cluster's folder.
    SequencedMap<String, String> of(Member edge, List<Member> neighbours) throws IOException {
        var reachable =
                neighbours.stream()
                        .filter(each -> plan.isOnLoopback() || !each.host().isLoopback());
        var peers = Stream.concat(plan.members().stream(), reachable).toList();
        var files = new LinkedHashMap<String, String>();
        files.put(
                edge.settings(),
                settings(edge, peers, List.of(edge))
                        + """

                        # The certificate has the role and the site, too. They can't change.
                        node.role = "edge"
                        peer.port = %s
                        """
                                .formatted(edge.peers()));
        files.put(edge.name() + "/" + SERVICE, service());
        return files;
    }

    private String firstGrants() {
        return grants.byName().isEmpty()
                ? ""
                : """

                # The scopes of the first edges, until `minidote grant` changes them.
                edge.grants = "%s"
                """
                        .formatted(grants);
    }

    private static String service() throws IOException {
        try (var script = Objects.requireNonNull(Templates.class.getResourceAsStream(SERVICE))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// @param peers the nodes in `nodes`
    /// @param consoles the nodes that its console shows
    private String settings(Member member, List<Member> peers, List<Member> consoles) {
        var text =
                """
                # `minidote serve --help` lists all settings.
                node.name = "%1$s"
                nodes = "%2$s"

                paths.relative-to = "config"
                data.dir = "data"

                peer.host = "%3$s"
                redis.host = "%3$s"
                redis.port = %4$s
                http.host = "%3$s"
                http.port = %5$s
                http.consoles = "%8$s"
                %6$s
                unprotected-ports = "refuse"
                redis.password-file = "%7$spassword"
                redis.tls.certificate = "%7$snode.pem"
                redis.tls.key = "%7$snode.key"
                peer.tls.certificate = "%7$snode.pem"
                peer.tls.key = "%7$snode.key"
                peer.tls.ca = "%7$sca.pem"
                """
                        .formatted(
                                member.name(),
                                peers.stream()
                                        .map(each ->
                                                each.name() + "@" + each.host().at(each.peers()))
                                        .collect(Collectors.joining(",")),
                                member.host().listening(),
                                member.redis(),
                                member.http(),
                                member.host().isName()
                                        ? "http.names = \"%s\"\n".formatted(member.host())
                                        : "",
                                member.shard() == 0 ? "" : "../",
                                consoles(consoles));
        if (!member.site().isEmpty()) {
            text += "\nnode.site = \"%s\"\n".formatted(member.site());
        }
        if (member.shard() == 0) {
            return text;
        }
        return text
                + """

                # The addresses are those of this machine's HAProxy.
                shard.name = "%s"
                shard.map = "%s"
                connect.hand-back = true
                """
                        .formatted(
                                member.shardName(),
                                plan.at(member.name()).stream()
                                        .map(each ->
                                                each.shardName()
                                                        + "@"
                                                        + Host.LOOPBACK.at(each.balancer()))
                                        .collect(Collectors.joining(",")));
    }

    private static String consoles(List<Member> members) {
        return members.stream()
                .map(each -> "https://" + each.host().at(each.http()))
                .collect(Collectors.joining(","));
    }

    private String balancer(String name) {
        var text =
                new StringBuilder(
                        """
                        # Leads to the nodes at %s, and to the next machine while one of them fails. See docs/scaling.md.
                        # Run it on that machine, and on each machine with clients at its site, with ca.pem beside it.

                        global
                            default-path config
                            max-spread-checks 200ms

                        resolvers dns
                            parse-resolv-conf
                            # A name keeps its address while DNS fails.
                            hold timeout 1d
                            hold refused 1d
                            hold other 1d

                        defaults
                            mode tcp
                            timeout connect 5s
                            timeout client 24h
                            timeout server 24h
                            retries 3
                            option redispatch 1
                            option httpchk GET /readyz
                            timeout check 5s
                            default-server check inter 5s fastinter 500ms downinter 1s fall 2 rise 2
                            default-server observe layer4 error-limit 1
                            default-server on-marked-down shutdown-sessions
                            default-server init-addr none resolve-prefer ipv4 resolve-opts allow-dup-ip
                            default-server check-ssl ca-file ca.pem
                        """
                                .formatted(name));
        for (var own : plan.at(name)) {
            text.append(
                    "\nlisten %s\n    bind %s\n"
                            .formatted(own.shardName(), Host.LOOPBACK.at(own.balancer())));
            text.append(server(own, ""));
            // Backups come up later. Otherwise the first clients of a new shard might reach one.
            plan.of(own.shard()).stream()
                    .filter(other -> !other.equals(own))
                    .sorted(Comparator.comparing(other -> !other.site().equals(own.site())))
                    .forEach(other -> text.append(server(other, " backup rise 6")));
        }
        return text.toString();
    }

    private static String server(Member member, String options) {
        var place = member.host().at(member.redis()) + " port " + member.http();
        if (!member.host().isName()) {
            return "    server %s %s%s\n".formatted(member.name(), place, options);
        }
        return """
            server %1$s %2$s%3$s resolvers dns
            # The same node at its first address, in case DNS lacks the name: a short one, or one in /etc/hosts.
            server %1$s:first %2$s%4$s init-addr libc,none
        """
                .formatted(member.name(), place, options, options.isEmpty() ? " backup" : options);
    }

    /// One address a line. A cluster client needs only that of the first shard.
    String clients() {
        return plan.members().stream()
                .filter(member -> member.shard() <= 1)
                .map(member ->
                        member.shard() == 0
                                ? member.host().at(member.redis())
                                : Host.LOOPBACK.at(member.balancer()))
                .distinct()
                .map(address -> "rediss://" + address + "\n")
                .collect(Collectors.joining());
    }

    private String prometheus() {
        return """
        # Keep ca.pem and password beside this file, and deploy/prometheus/minidote.rules.yml for the alerts.
        global: {scrape_interval: 15s, evaluation_interval: 15s}
        rule_files: ['*.rules.yml']
        scrape_configs:
          - job_name: minidote
            scheme: https
            tls_config: {ca_file: ca.pem}
            basic_auth: {username: default, password_file: password}
            static_configs:
              - targets:
        """
                + plan.members().stream()
                        .map(member ->
                                "          - '%s'\n".formatted(member.host().at(member.http())))
                        .collect(Collectors.joining());
    }
}
