package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.base.ScriptHash;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.data.ClusterScan;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.shard.Shard;
import io.minidote.shard.Slots;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/// The questions of clients that look for the right server: CLUSTER, SENTINEL and the like. Every
/// replica takes reads and writes of all keys of its cluster, so without shards the answer is the
/// node that was asked.
public final class Topology {

    private static final ConnectionGroup CLUSTER = new ConnectionGroup("cluster");

    /// In this group, because Redis has it only in a mode of its own.
    private static final ConnectionGroup SENTINEL = new ConnectionGroup("sentinel", Trait.OF_NODE);

    private static final ConnectionGroup SERVER = new ConnectionGroup("server");

    private static final Fact ADMIN = Fact.categories("admin");

    /// Clients compare it word by word.
    private static final Answer DISABLED =
            Answer.error("This instance has cluster support disabled");

    /// The subcommands of CLUSTER that would manage the cluster, with their arguments.
    private static final List<String> REFUSED =
            List.of(
                    "addslots slot …",
                    "addslotsrange first last …",
                    "bumpepoch",
                    "count-failure-reports id",
                    "delslots slot …",
                    "delslotsrange first last …",
                    "failover [mode]",
                    "flushslots",
                    "forget id",
                    "meet host port [bus-port]",
                    "migration action argument …",
                    "replicate id",
                    "reset [mode]",
                    "saveconfig",
                    "set-config-epoch epoch",
                    "setslot slot state [id]",
                    "syncslots action …");

    private static final List<String> HELP =
            List.of(
                    "CLUSTER <subcommand> [<argument> ...]. Subcommands are:",
                    "COUNTKEYSINSLOT <slot>: the number of keys in a slot.",
                    "GETKEYSINSLOT <slot> <count>: some keys of a slot.",
                    "HELP: this list.",
                    "INFO: the numbers of shards and of reachable slots.",
                    "KEYSLOT <key>: the slot of a key.",
                    "LINKS, REPLICAS <id>, SLAVES <id>: an empty list.",
                    "MYID, MYSHARDID: the id of this shard.",
                    "NODES, SHARDS, SLOTS: the shards with their addresses and slots.");

    public static final List<Command> REFUSALS =
            REFUSED.stream().map(usage -> refusal(usage, ADMIN)).toList();

    public static final List<Command> COMMANDS =
            List.of(
                    CLUSTER.container(
                            "cluster",
                            "Shows each shard as one master, or with cluster-enabled a cluster of one. Subcommands that manage a cluster are refused."),
                    ofMasters(
                            "slots",
                            "Lists the ranges of slots with their addresses.",
                            Masters::slots),
                    ofMasters("shards", "Lists the shards.", Masters::shards),
                    ofMasters("nodes", "Lists the shards as text.", Masters::nodes),
                    ofMasters("info", "Counts the shards and the reachable slots.", Masters::info),
                    ofMasters("myid", "Returns the id of this shard.", Masters::ownId),
                    ofMasters("myshardid", "Returns the id of this shard.", Masters::ownId),
                    ofMasters("links", "Returns an empty list.", _ -> Answer.NOTHING),
                    subcommand(
                            "replicas id",
                            "Returns an empty list.",
                            (_, _) -> Answer.NOTHING,
                            ADMIN),
                    subcommand(
                            "slaves id", "Returns an empty list.", (_, _) -> Answer.NOTHING, ADMIN),
                    refusal("slot-stats filter argument …"),
                    subcommand(
                            "keyslot name",
                            "Returns the slot of a key.",
                            (_, request) -> Answer.number(Slots.of(request.word(2)))),
                    subcommand(
                            "countkeysinslot slot",
                            "Counts the keys of a slot.",
                            Topology::inSlot,
                            Trait.OF_CLIENTS),
                    subcommand(
                            "getkeysinslot slot count",
                            "Lists keys of a slot.",
                            Topology::inSlot,
                            Trait.OF_CLIENTS),
                    subcommand("help", "Lists the subcommands.", (_, _) -> Answer.statuses(HELP)),
                    CLUSTER.read(
                            "clusterscan cursor [MATCH pattern] [COUNT count] [TYPE type] [SLOT slot]",
                            Manner.READS,
                            Keys.NONE,
                            "Like SCAN, through all shards: MOVED leads to the shard of a cursor. A scan of one slot reads its whole shard.",
                            (context, request) ->
                                    DoorContext.of(request).options().cluster()
                                            ? ClusterScan.page(context, request)
                                            : DISABLED,
                            Fact.categories("keyspace"),
                            new Fact.Slot(ClusterScan::slot)),
                    readMode(
                            "readonly",
                            "Lets this connection read at its own node until it writes, instead of at the primary of near hubs. Its reads may lag.",
                            true),
                    readMode("readwrite", "Ends READONLY.", false),
                    CLUSTER.talk(
                            "asking",
                            Manner.ANSWERS,
                            "OK with shards or cluster-enabled, and without effect.",
                            (connection, _) -> isCluster(connection) ? Answer.OK : DISABLED,
                            Fact.categories("connection")),
                    SENTINEL.talk(
                            "sentinel subcommand [argument …]",
                            Manner.CONTAINS,
                            "Names this node as the master, while it is ready and takes writes: GET-MASTER-ADDR-BY-NAME,"
                                    + " MASTERS, MASTER, REPLICAS, SENTINELS, CKQUORUM.",
                            Topology::sentinel),
                    SERVER.container("module", "Lists modules."),
                    SERVER.talk(
                            "module|list",
                            Manner.CONTAINS,
                            "Lists the modules of Redis whose commands are built in.",
                            (_, request) -> request.door().commands().modules(),
                            Fact.categories("admin")),
                    SERVER.help("module"),
                    follow("replicaof"),
                    follow("slaveof"));

    private Topology() {}

    /// A lone node refuses it, as Redis does.
    private static Command readMode(String name, String summary, boolean readsAtHome) {
        return CLUSTER.talk(
                name,
                summary,
                (connection, _) -> {
                    var door = connection.door();
                    if (!isCluster(connection)
                            && door.replica().view().membership().members().size() < 2) {
                        return DISABLED;
                    }
                    connection.clientInfo().readsAtHome = readsAtHome;
                    return Answer.OK;
                },
                Fact.categories("connection"));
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
        return connection.door().options().cluster()
                || connection.door().replica().view().move().hasMoved();
    }

    // --- where this replica is

    private static List<Answer> hostAndPort(String address) {
        return List.of(
                Answer.bulk(ReplicationRole.host(address)),
                Answer.bulk(ReplicationRole.port(address)));
    }

    private static Optional<String> masterAddress(Connection connection) {
        return SentinelClients.of(connection.door()).master(connection.clientInfo());
    }

    /// Forty digits, as in Redis, that follow from where the door listens.
    private static String id(Connection connection) {
        return id(connection.clientInfo().local());
    }

    private static String id(String address) {
        var seed = address.hashCode() & 0xffffffffL;
        return String.format(Locale.ROOT, "%08x", seed).repeat(5);
    }

    // --- CLUSTER

    private static Command subcommand(
            String usage, String summary, ConnectionGroup.Talking talking, Fact... facts) {
        return CLUSTER.talk(
                "cluster|" + usage,
                Manner.CONTAINS,
                summary,
                (connection, request) ->
                        isCluster(connection) ? talking.answer(connection, request) : DISABLED,
                facts);
    }

    private static Command ofMasters(
            String usage, String summary, Function<Masters, Answer> answer) {
        return subcommand(
                usage,
                summary,
                (connection, _) -> answer.apply(masters(connection)),
                Trait.OF_NODE);
    }

    private static Command refusal(String usage, Fact... facts) {
        return subcommand(
                usage,
                "Refused: shard.map fixes the shards and their slots.",
                (connection, request) ->
                        Errors.notThere(
                                request.command().name(),
                                connection.door().shards() == null
                                        ? "this replica is a cluster of one, with all slots"
                                        : "shard.map fixes the shards and their slots"),
                facts);
    }

    private static Masters masters(Connection connection) {
        var door = connection.door();
        var shards = door.shards();
        var move = door.replica().view().move();
        if (shards != null && !move.hasMoved()) {
            return new Masters(shards.all(), shards.own(), Topology::id, door.nodeInfo()::isDown);
        }
        var local = connection.clientInfo().local();
        var only =
                new Shard(
                        "all",
                        local.substring(0, local.lastIndexOf(':')),
                        door.address().getPort(),
                        0,
                        Slots.COUNT - 1);
        if (move.hasMoved()) {
            var own = new Shard("moved " + local, only.host(), only.port(), 0, 0);
            return new Masters(move.successors(), own, Topology::id, _ -> false);
        }
        return new Masters(List.of(only), only, _ -> id(connection), _ -> false);
    }

    private static String id(Shard shard) {
        return ScriptHash.of(Bytes.of(shard.name())).text();
    }

    private static Answer inSlot(Connection connection, Request request) {
        var lists = request.keyword(1).equals("GETKEYSINSLOT");

        var slot = request.word(2).integer();
        var most = lists ? request.word(3).integer() : request.word(2).integer();
        if (slot.isEmpty() || most.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        if (slot.getAsLong() < 0 || slot.getAsLong() >= Slots.COUNT || most.getAsLong() < 0) {
            return Answer.error("Invalid slot" + (lists ? " or number of keys" : ""));
        }
        var context = connection.session().readContext();
        var keys =
                Databases.keys(context.bucket(request.bucket())).stream()
                        .filter(key -> Slots.of(key) == slot.getAsLong());
        return lists
                ? new Answer.Many(
                        keys.filter(request.readableKeys(context))
                                .limit(most.getAsLong())
                                .<Answer>map(Answer.Bulk::new)
                                .toList())
                : Answer.number(keys.count());
    }

    // --- a sentinel that knows this replica

    private static Answer sentinel(Connection connection, Request request) {
        var named = request.size() == 3;
        return switch (request.keyword(1)) {
            case "MASTERS" ->
                    Answer.list(
                            connection.door().masterNames(),
                            name -> master(connection, name, false));
            case "MYID" -> Answer.bulk(id(connection));
            case "GET-MASTER-ADDR-BY-NAME" ->
                    named
                            ? masterAddress(connection)
                                    .<Answer>map(address -> new Answer.Many(hostAndPort(address)))
                                    .orElse(Answer.NO_ARRAY)
                            : wrongArity(request);
            case "MASTER" ->
                    named ? master(connection, request.word(2).text(), true) : wrongArity(request);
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

    /// @param mayBeProbe whether the client may read only the flags, and stay at this node if they
    ///   are just `master`. The recipes of the manual do so
    private static Answer master(Connection connection, String name, boolean mayBeProbe) {
        var client = connection.clientInfo();
        var ready = masterAddress(connection);
        var place = ready.orElseGet(client::local);
        var address = hostAndPort(place);
        var mustMove =
                mayBeProbe
                        && !place.equals(client.local())
                        && !SentinelClients.needsAddress(client);
        var flags = mustMove ? "master,failover_in_progress" : "master";
        var told = new LinkedHashMap<String, Answer>();
        told.put("name", Answer.bulk(name));
        told.put("ip", address.getFirst());
        told.put("port", address.getLast());
        told.put("runid", Answer.bulk(id(place)));
        told.put("flags", Answer.bulk(ready.isPresent() ? flags : "s_down,o_down,master"));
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
