package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.protocol.Answer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// The questions of clients that look for the right server: CLUSTER, SENTINEL and the like. Every
/// replica takes reads and writes of all keys, so the answer is always the node that was asked.
public final class Topology {

    private static final ConnectionGroup CLUSTER = new ConnectionGroup("cluster");

    /// In this group, because Redis has it only in a mode of its own.
    private static final ConnectionGroup SENTINEL = new ConnectionGroup("sentinel");

    private static final ConnectionGroup SERVER = new ConnectionGroup("server");

    private static final int SLOTS = 16_384;

    /// Clients compare it word by word.
    private static final Answer DISABLED =
            Answer.error("This instance has cluster support disabled");

    /// What CLUSTER has in Redis beside what is answered here.
    private static final List<String> OTHERS =
            List.of(
                    "ADDSLOTS",
                    "ADDSLOTSRANGE",
                    "BUMPEPOCH",
                    "COUNT-FAILURE-REPORTS",
                    "DELSLOTS",
                    "DELSLOTSRANGE",
                    "FAILOVER",
                    "FLUSHSLOTS",
                    "FORGET",
                    "HELP",
                    "MEET",
                    "REPLICATE",
                    "RESET",
                    "SAVECONFIG",
                    "SET-CONFIG-EPOCH",
                    "SETSLOT");

    private static final List<String> ANSWERED =
            List.of(
                    "COUNTKEYSINSLOT",
                    "GETKEYSINSLOT",
                    "INFO",
                    "KEYSLOT",
                    "LINKS",
                    "MYID",
                    "MYSHARDID",
                    "NODES",
                    "REPLICAS",
                    "SHARDS",
                    "SLAVES",
                    "SLOTS");

    public static final List<Command> COMMANDS =
            List.of(
                    CLUSTER.talk(
                            "cluster subcommand [argument …]",
                            Manner.CONTAINS,
                            "With cluster-enabled this replica as a cluster of one: SLOTS, SHARDS,"
                                    + " NODES, INFO, MYID, KEYSLOT, … Else that there is none.",
                            Topology::cluster),
                    slotMode("readonly", Manner.TALKS),
                    slotMode("readwrite", Manner.TALKS),
                    slotMode("asking", Manner.ANSWERS),
                    SENTINEL.talk(
                            "sentinel subcommand [argument …]",
                            Manner.CONTAINS,
                            "This replica as the master of every name: GET-MASTER-ADDR-BY-NAME,"
                                    + " MASTERS, MASTER, REPLICAS, SENTINELS, CKQUORUM.",
                            Topology::sentinel),
                    SERVER.container("module", "Manages modules, of which there are none."),
                    SERVER.talk(
                            "module|list",
                            Manner.CONTAINS,
                            "Returns an empty list.",
                            (_, _) -> Answer.NOTHING),
                    SERVER.help("module"),
                    follow("replicaof"),
                    follow("slaveof"));

    private Topology() {}

    private static Command slotMode(String name, Manner manner) {
        return CLUSTER.talk(
                name,
                manner,
                "OK with cluster-enabled: every key is here.",
                (connection, _) -> isCluster(connection) ? Answer.OK : DISABLED);
    }

    private static Command follow(String name) {
        return SERVER.talk(
                name + " host port",
                Manner.SAVES,
                "OK for NO ONE: replicas are equals, and minidote serve --join makes another one.",
                (_, request) ->
                        request.keyword(1).equals("NO") && request.keyword(2).equals("ONE")
                                ? Answer.OK
                                : Errors.notThere(
                                        name,
                                        "replicas are equals; minidote serve --join makes another"
                                                + " one"));
    }

    private static boolean isCluster(Connection connection) {
        return connection.door().options().cluster();
    }

    // --- where this replica is

    /// The host and port that the client has reached it by.
    private static List<Answer> address(Connection connection) {
        var local = connection.clientInfo().local();
        var colon = local.lastIndexOf(':');
        return List.of(
                Answer.bulk(local.substring(0, colon)), Answer.bulk(local.substring(colon + 1)));
    }

    private static Answer port(Connection connection) {
        return Answer.number(connection.door().address().getPort());
    }

    /// Forty digits, as in Redis, that follow from where the door listens.
    private static String id(Connection connection) {
        var seed = connection.clientInfo().local().hashCode() & 0xffffffffL;
        return String.format(Locale.ROOT, "%08x", seed).repeat(5);
    }

    // --- a cluster of one

    private static Answer cluster(Connection connection, Request request) {
        var asked = request.keyword(1);
        if (!ANSWERED.contains(asked) && !OTHERS.contains(asked)) {
            return Errors.unknownSubcommand(request);
        }
        if (!isCluster(connection)) {
            return DISABLED;
        }
        return switch (asked) {
            case "SLOTS" ->
                    new Answer.Many(
                            List.of(
                                    new Answer.Many(
                                            List.of(
                                                    Answer.ZERO,
                                                    Answer.number(SLOTS - 1L),
                                                    node(connection)))));
            case "SHARDS" -> new Answer.Many(List.of(shard(connection)));
            case "NODES" -> new Answer.Text(line(connection) + "\n");
            case "INFO" -> new Answer.Text(info());
            case "MYID", "MYSHARDID" -> Answer.bulk(id(connection));
            case "LINKS", "REPLICAS", "SLAVES" -> Answer.NOTHING;
            case "KEYSLOT" ->
                    request.size() == 3
                            ? Answer.number(slot(request.word(2)))
                            : Errors.wrongArity("cluster|keyslot");
            case "COUNTKEYSINSLOT", "GETKEYSINSLOT" -> inSlot(connection, request);
            default ->
                    Errors.notThere(
                            "cluster|" + asked.toLowerCase(Locale.ROOT),
                            "this replica is a cluster of one, with all slots");
        };
    }

    private static Answer node(Connection connection) {
        return new Answer.Many(
                List.of(
                        address(connection).getFirst(),
                        port(connection),
                        Answer.bulk(id(connection)),
                        Answer.NOTHING));
    }

    private static Answer shard(Connection connection) {
        var node = new LinkedHashMap<String, Answer>();
        node.put("id", Answer.bulk(id(connection)));
        node.put("port", port(connection));
        node.put("ip", address(connection).getFirst());
        node.put("endpoint", address(connection).getFirst());
        node.put("role", Answer.bulk("master"));
        node.put("replication-offset", Answer.ZERO);
        node.put("health", Answer.bulk("online"));
        var shard = new LinkedHashMap<String, Answer>();
        shard.put("slots", new Answer.Many(List.of(Answer.ZERO, Answer.number(SLOTS - 1L))));
        shard.put("nodes", new Answer.Many(List.of(Answer.pairs(node))));
        return Answer.pairs(shard);
    }

    private static String line(Connection connection) {
        return "%s %s@0 myself,master - 0 0 1 connected 0-%d"
                .formatted(id(connection), connection.clientInfo().local(), SLOTS - 1);
    }

    private static String info() {
        return """
        cluster_state:ok
        cluster_slots_assigned:16384
        cluster_slots_ok:16384
        cluster_slots_pfail:0
        cluster_slots_fail:0
        cluster_known_nodes:1
        cluster_size:1
        cluster_current_epoch:1
        cluster_my_epoch:1
        """
                .replace("\n", "\r\n");
    }

    private static Answer inSlot(Connection connection, Request request) {
        var lists = request.keyword(1).equals("GETKEYSINSLOT");
        if (request.size() != (lists ? 4 : 3)) {
            return Errors.wrongArity("cluster|" + request.word(1).text().toLowerCase(Locale.ROOT));
        }
        var slot = request.word(2).integer();
        var most = lists ? request.word(3).integer() : request.word(2).integer();
        if (slot.isEmpty() || most.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        if (slot.getAsLong() < 0 || slot.getAsLong() >= SLOTS || most.getAsLong() < 0) {
            return Answer.error("Invalid slot" + (lists ? " or number of keys" : ""));
        }
        var keys =
                Databases.keys(connection.session().readContext().bucket(request.bucket())).stream()
                        .filter(key -> slot(key) == slot.getAsLong());
        return lists
                ? new Answer.Many(
                        keys.limit(most.getAsLong()).<Answer>map(Answer.Bulk::new).toList())
                : Answer.number(keys.count());
    }

    /// The slot of a key: of what stands between its first braces, if anything does.
    static int slot(Bytes key) {
        var open = indexOf(key, '{', 0);
        var close = open < 0 ? -1 : indexOf(key, '}', open + 1);
        var hashed = close > open + 1 ? key.slice(open + 1, close) : key;
        var checksum = 0; // CRC16 with the polynomial 0x1021
        for (var i = 0; i < hashed.length(); i++) {
            checksum ^= (hashed.at(i) & 0xff) << 8;
            for (var bit = 0; bit < 8; bit++) {
                checksum =
                        (checksum & 0x8000) == 0
                                ? checksum << 1
                                : (checksum << 1 ^ 0x1021) & 0xffff;
            }
        }
        return (checksum & 0xffff) % SLOTS;
    }

    private static int indexOf(Bytes key, char letter, int from) {
        return IntStream.range(from, key.length())
                .filter(i -> key.at(i) == letter)
                .findFirst()
                .orElse(-1);
    }

    // --- a sentinel that knows this replica

    private static Answer sentinel(Connection connection, Request request) {
        var named = request.size() == 3;
        return switch (request.keyword(1)) {
            case "MASTERS" ->
                    new Answer.Many(
                            connection.door().masterNames().stream()
                                    .map(name -> master(connection, name))
                                    .toList());
            case "MYID" -> Answer.bulk(id(connection));
            case "GET-MASTER-ADDR-BY-NAME" ->
                    named ? new Answer.Many(address(connection)) : wrongArity(request);
            case "MASTER" ->
                    named ? master(connection, request.word(2).text()) : wrongArity(request);
            case "REPLICAS", "SLAVES", "SENTINELS" -> named ? Answer.NOTHING : wrongArity(request);
            case "CKQUORUM" ->
                    named
                            ? new Answer.Status(
                                    "OK 1 usable Sentinels. Quorum and failover"
                                            + " authorization can be reached")
                            : wrongArity(request);
            default -> Errors.unknownSubcommand(request);
        };
    }

    private static Answer wrongArity(Request request) {
        return Errors.wrongArity("sentinel|" + request.word(1).text().toLowerCase(Locale.ROOT));
    }

    private static Answer master(Connection connection, String name) {
        var told = new LinkedHashMap<String, Answer>();
        told.put("name", Answer.bulk(name));
        told.put("ip", address(connection).getFirst());
        told.put("port", address(connection).getLast());
        told.put("runid", Answer.bulk(id(connection)));
        told.put("flags", Answer.bulk("master"));
        told.put("role-reported", Answer.bulk("master"));
        for (var none :
                List.of(
                        "link-pending-commands",
                        "last-ping-sent",
                        "last-ok-ping-reply",
                        "last-ping-reply",
                        "info-refresh",
                        "role-reported-time",
                        "config-epoch",
                        "num-slaves",
                        "num-other-sentinels")) {
            told.put(none, Answer.bulk("0"));
        }
        told.put("link-refcount", Answer.bulk("1"));
        told.put("down-after-milliseconds", Answer.bulk("30000"));
        told.put("quorum", Answer.bulk("1"));
        told.put("failover-timeout", Answer.bulk("180000"));
        told.put("parallel-syncs", Answer.bulk("1"));
        return Answer.pairs(told);
    }
}
