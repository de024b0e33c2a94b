package io.minidote.cli.init;

import io.minidote.base.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// All nodes of a database. Each machine runs one node of each shard.
///
/// @param shards 0 without shards
/// @param members by machine, and then by shard
record Plan(int shards, List<Member> members) {

    static final String FILE = "machines.txt";

    private static final String HEADING =
            "# The nodes of this folder. After a change here, `minidote init FOLDER` updates the other files.\n";

    /// Reads [#FILE].
    static Plan parse(String text) {
        var members = parseLines(text);
        if (members.isEmpty()) {
            throw new InitRefused("it has no nodes");
        }
        var plan = new Plan(members.stream().mapToInt(Member::shard).max().orElseThrow(), members);
        for (var name : plan.names()) {
            var own = plan.at(name);
            if (!own.stream().map(Member::shard).toList().equals(plan.shardNumbers())
                    || own.stream().map(Member::host).distinct().count() > 1
                    || own.stream().map(Member::site).distinct().count() > 1) {
                throw new InitRefused(
                        "%s needs one line%s",
                        name,
                        plan.shards == 0
                                ? ""
                                : " for each shard, in their order and with one host and site");
            }
        }
        return plan.with(List.of(), List.of(), List.of());
    }

    static List<Member> parseLines(String text) {
        return text.replace("\uFEFF", "")
                .lines()
                .map(line -> line.replaceFirst("#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .map(Plan::parseLine)
                .toList();
    }

    private static Member parseLine(String whole) {
        var parts = whole.split("(?i)\\s+site\\s*=\\s*", 2);
        var line = parts[0];
        if (!line.matches("\\S+(\\s+\\S+){4}(\\s+s[1-9][0-9]{0,2}\\s+\\S+)?")) {
            throw new InitRefused(
                    "expected a name, a host and three ports, and with shards a shard and a port, not '%s'; site=NAME may follow",
                    Excerpt.of(line));
        }
        var words = line.split("\\s+", -1);
        var machine = Machine.parse(words[0] + "@" + words[1]);
        var hasShard = words.length > 5;
        return new Member(
                machine.name(),
                machine.host(),
                Machine.port(words[2]),
                Machine.port(words[3]),
                Machine.port(words[4]),
                hasShard ? Integer.parseInt(words[5].substring(1)) : 0,
                hasShard ? Machine.port(words[6]) : 0,
                parts.length > 1 ? Machine.site(parts[1]) : "");
    }

    /// The text of [#FILE].
    String print() {
        return HEADING + table("# name");
    }

    String table(String corner) {
        var names = members.stream().mapToInt(each -> each.name().length()).max().orElse(0);
        var hosts =
                members.stream().mapToInt(each -> each.host().toString().length()).max().orElse(0);
        var row =
                "%%-%ds  %%-%ds  %%5s  %%5s  %%5s"
                                .formatted(Math.max(names, corner.length()), Math.max(hosts, 4))
                        + (shards == 0 ? "\n" : "  %5s  %8s\n");
        return row.formatted(corner, "host", "peers", "Redis", "HTTP", "shard", "balancer")
                + members.stream()
                        .map(each ->
                                row.formatted(
                                                        each.name(),
                                                        each.host(),
                                                        each.peers(),
                                                        each.redis(),
                                                        each.http(),
                                                        each.shardName(),
                                                        each.balancer())
                                                .stripTrailing()
                                        + (each.site().isEmpty()
                                                ? "\n"
                                                : "  site=" + each.site() + "\n"))
                        .collect(Collectors.joining());
    }

    /// The same with those of the machines that it lacks.
    ///
    /// @param old the nodes of another database, whose ports are taken
    /// @param edges those on this machine, whose ports are taken
    Plan with(List<Machine> machines, List<Member> old, List<Member> edges) {
        var added = new ArrayList<Machine>();
        var names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (var machine : machines) {
            if (!names.add(machine.name())) {
                throw new InitRefused(
                        "--nodes has '%s' twice; each node needs a name of its own",
                        machine.name());
            }
            var known =
                    members.stream()
                            .filter(each -> each.name().equalsIgnoreCase(machine.name()))
                            .findFirst();
            known.ifPresentOrElse(member -> requireSame(member, machine), () -> added.add(machine));
        }
        var ports = new Ports(Stream.concat(members.stream(), edges.stream()).toList(), old);
        added.forEach(ports::reserve);
        var all = new ArrayList<>(members);
        added.forEach(
                machine -> shardNumbers().forEach(shard -> all.add(ports.assign(machine, shard))));
        check(all);
        return new Plan(shards, List.copyOf(all));
    }

    private static void requireSame(Member member, Machine machine) {
        if (!machine.site().isEmpty() && !machine.site().equals(member.site())) {
            throw new InitRefused(
                    "the folder has %s already; to change its site, end its lines in %s with site=%s",
                    member.name(), FILE, machine.site());
        }
        if (!member.name().equals(machine.name())
                || !member.host().equals(machine.host())
                || !member.ports().subList(0, machine.ports().size()).equals(machine.ports())) {
            throw new InitRefused(
                    "the folder has %s@%s:%d:%d already; give a further node another name, or edit %s to move this one",
                    member.name(),
                    member.host().at(member.peers()),
                    member.redis(),
                    member.http(),
                    FILE);
        }
    }

    static void requireNoFile(String name) {
        var files =
                Set.of(
                        FILE,
                        EdgePlan.FILE,
                        EdgeGrants.FILE,
                        Secrets.CA,
                        Secrets.CA_KEY,
                        Secrets.PASSWORD,
                        Secrets.CERTIFICATE,
                        Templates.CLIENTS,
                        Templates.PROMETHEUS);
        if (files.contains(name.toLowerCase(Locale.ROOT))) {
            throw new InitRefused(
                    "'%s' is the name of a file in the folder; give the node another one", name);
        }
    }

    private static void check(List<Member> members) {
        for (var member : members) {
            requireNoFile(member.name());
            var first = members.getFirst();
            if (member.host().isLoopback() != first.host().isLoopback()) {
                throw new InitRefused(
                        "%s is at %s and %s at %s, but other machines can't reach loopback; give each node an address that all reach",
                        first.name(), first.host(), member.name(), member.host());
            }
        }
    }

    private List<Integer> shardNumbers() {
        return IntStream.rangeClosed(Math.min(1, shards), shards).boxed().toList();
    }

    /// Whether all nodes run on one machine, which no other one reaches.
    boolean isOnLoopback() {
        return members.getFirst().host().isLoopback();
    }

    /// Of the machines.
    List<String> names() {
        return members.stream().map(Member::name).distinct().toList();
    }

    /// The first node of each machine.
    List<Member> machines() {
        return names().stream().map(name -> at(name).getFirst()).toList();
    }

    /// The nodes of a machine.
    List<Member> at(String name) {
        return members.stream().filter(member -> member.name().equals(name)).toList();
    }

    /// The nodes of a shard.
    List<Member> of(int shard) {
        return members.stream().filter(member -> member.shard() == shard).toList();
    }
}
