package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Databases;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.BlockingRequests;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.statistics.CommandStats;
import io.minidote.doors.redis.statistics.Latency;
import io.minidote.doors.redis.statistics.SlowLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The commands that tell what is slow, what is large, and what is inside.
public final class DiagnosticCommands {

    private static final Logger LOG = LoggerFactory.getLogger(DiagnosticCommands.class);

    private static final ConnectionGroup SERVER = new ConnectionGroup("server");

    /// Number of entries of the slow log that are returned by default.
    private static final long USUALLY = 10;

    private static final String BY_ITSELF = "the JVM gives memory back by itself";
    private static final String NO_DRAWING =
            "LATENCY LATEST, HISTORY and HISTOGRAM have the numbers";

    public static final List<Command> COMMANDS =
            List.of(
                    SERVER.container("slowlog", "Shows slow commands."),
                    SERVER.talk(
                            "slowlog|get [count]",
                            Manner.ADMINISTERS,
                            "Returns the latest commands slower than slowlog-log-slower-than, "
                                    + "without their wait for the disk.",
                            DiagnosticCommands::slow,
                            Fact.OtherKeys.ALL,
                            Trait.OF_CLIENTS),
                    admin(
                            "slowlog|len",
                            "Returns the number of entries, at most slowlog-max-len.",
                            (connection, _) ->
                                    Answer.number(connection.door().commandStats().slow().size()),
                            Trait.OF_CLIENTS),
                    admin(
                            "slowlog|reset",
                            "Deletes the entries.",
                            (connection, _) -> {
                                connection.door().commandStats().slow().clear();
                                return Answer.OK;
                            },
                            Trait.OF_CLIENTS),
                    SERVER.help("slowlog"),
                    SERVER.container("latency", "Shows the latency of commands."),
                    admin(
                            "latency|latest",
                            "Returns the latest event above latency-monitor-threshold, and the "
                                    + "longest.",
                            (connection, _) -> latest(connection.door().commandStats().latency()),
                            Trait.OF_CLIENTS),
                    admin(
                            "latency|history event",
                            "Returns the latest events of a kind: command, or fast-command.",
                            DiagnosticCommands::history,
                            Trait.OF_CLIENTS),
                    admin(
                            "latency|reset [event …]",
                            "Deletes the entries.",
                            DiagnosticCommands::resetLatency,
                            Trait.OF_CLIENTS),
                    admin(
                            "latency|histogram [command …]",
                            "Returns a histogram of each command's duration in microseconds.",
                            DiagnosticCommands::histogram,
                            Trait.OF_CLIENTS),
                    refused("latency|doctor", Manner.ADMINISTERS, NO_DRAWING),
                    refused("latency|graph event", Manner.ADMINISTERS, NO_DRAWING),
                    SERVER.help("latency"),
                    SERVER.container("memory", "Shows the use of memory."),
                    SERVER.read(
                            "memory|usage key [SAMPLES count]",
                            Manner.READS,
                            Keys.SECOND.as(KeyAccess.LOOKED_AT),
                            "Returns the weight of a key in bytes, as memory.max counts it.",
                            DiagnosticCommands::usage,
                            Trait.NO_USE),
                    SERVER.talk(
                            "memory|stats",
                            Manner.LOOKS_INSIDE,
                            "Returns the memory of the server, its data and its clients, in bytes.",
                            (connection, _) -> memory(connection.door()),
                            Trait.OF_NODE),
                    SERVER.talk(
                            "memory|doctor",
                            Manner.LOOKS_INSIDE,
                            "Reports the used part of memory.max.",
                            (connection, _) -> new Answer.Text(doctor(connection.door())),
                            Trait.OF_NODE),
                    refused("memory|purge", Manner.LOOKS_INSIDE, BY_ITSELF),
                    refused("memory|malloc-stats", Manner.LOOKS_INSIDE, BY_ITSELF),
                    SERVER.help("memory"),
                    SERVER.container("debug", "Helps to test clients.", Fact.categories("admin")),
                    SERVER.flow(
                            "debug|sleep seconds",
                            Manner.ADMINISTERS,
                            "Pauses this connection, and no other.",
                            ConnectionStep.waiting(BlockingRequests::sleep)),
                    SERVER.flow(
                            "debug|digest",
                            Manner.ADMINISTERS,
                            "Returns the clock, its stable part, and a digest of each bucket, as"
                                    + " MINIDOTE.ADMIN digest does. Replicas with equal clocks and equal"
                                    + " stable parts have equal digests.",
                            ConnectionStep.waiting((waits, _) -> waits.digest()).withData(),
                            Trait.OF_NODE),
                    SERVER.read(
                            "debug|object key",
                            Manner.READS,
                            Keys.SECOND,
                            "Returns the types of the objects at a key, and their estimated memory.",
                            DiagnosticCommands::object,
                            Trait.NO_USE),
                    admin(
                            "debug|log message",
                            "Writes a line to the server's log.",
                            (connection, request) -> {
                                LOG.info(
                                        "DEBUG LOG by client {}: {}",
                                        connection.clientInfo().id,
                                        Errors.shortened(request.word(2)));
                                return Answer.OK;
                            },
                            Trait.OF_NODE),
                    admin(
                            "debug|set-active-expire 0|1",
                            "Refused except for 1: expired keys are always removed.",
                            (_, request) ->
                                    request.word(2).text().equals("1")
                                            ? Answer.OK
                                            : Errors.notThere(
                                                    "debug|set-active-expire",
                                                    "what has expired is always taken away")),
                    SERVER.help("debug"));

    private DiagnosticCommands() {}

    private static Answer slow(Connection connection, Request request) {
        if (request.size() > 3) {
            return Errors.wrongSubcommand(request);
        }
        var count = USUALLY;
        if (request.size() == 3) {
            var asked = request.word(2).integer();
            if (asked.isEmpty() || asked.getAsLong() < -1) {
                return Answer.error("count should be greater than or equal to -1");
            }
            count = asked.getAsLong() == -1 ? SlowLog.LONGEST : asked.getAsLong();
        }
        var most = (int) Math.min(count, SlowLog.LONGEST);
        return Answer.list(
                connection.door().commandStats().slow().entries(most),
                entry ->
                        Answer.many(
                                Answer.number(entry.number()),
                                Answer.number(entry.at()),
                                Answer.number(entry.micros()),
                                Answer.bulks(entry.words()),
                                Answer.bulk(entry.client()),
                                Answer.bulk(entry.name())));
    }

    private static Answer latest(Latency latency) {
        return Answer.list(
                latency.latest(),
                event ->
                        Answer.many(
                                Answer.bulk(event.name()),
                                Answer.number(event.latest().at()),
                                Answer.number(event.latest().millis()),
                                Answer.number(event.longest())));
    }

    private static Answer history(Connection connection, Request request) {
        var spikes = connection.door().commandStats().latency().history(request.word(2).text());
        return Answer.list(
                spikes,
                spike -> Answer.many(Answer.number(spike.at()), Answer.number(spike.millis())));
    }

    private static Answer histogram(Connection connection, Request request) {
        var told = new LinkedHashMap<String, Answer>();
        var asked =
                request.size() == 2
                        ? request.door().commands().all().stream()
                        : request.from(2).stream()
                                .flatMap(name -> request.door().commands().named(name).stream());
        asked.forEach(command -> {
            var calls = connection.door().commandStats().of(command);
            if (calls.calls() > 0) {
                told.put(command.name(), histogram(calls));
            }
        });
        return Answer.pairs(told);
    }

    /// How many took at most so long, wherever there are more than took less.
    private static Answer histogram(CommandStats.Of calls) {
        var buckets = new ArrayList<Map.Entry<Answer, Answer>>();
        var count = 0L;
        for (var i = 0; i < CommandStats.BUCKETS; i++) {
            if (calls.took(i) > 0) {
                count += calls.took(i);
                buckets.add(Map.entry(Answer.number(1L << i), Answer.number(count)));
            }
        }
        var told = new LinkedHashMap<String, Answer>();
        told.put("calls", Answer.number(count));
        told.put("histogram_usec", new Answer.Pairs(buckets));
        return Answer.pairs(told);
    }

    private static Answer usage(ReadContext context, Request request) {
        if (request.size() != 3 && (request.size() != 5 || !request.keyword(3).equals("SAMPLES"))) {
            return Errors.SYNTAX;
        }
        if (request.size() == 5 && request.word(4).integer().isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var key = request.word(2);
        var types = context.types(request.bucket(), key);
        var weight = key.weight();
        for (var type : types) {
            weight += context.read(new Key<>(request.bucket(), key, type)).weight();
        }
        return types.isEmpty() ? Answer.NIL : Answer.number(weight);
    }

    private static Answer object(ReadContext context, Request request) {
        var key = request.word(2);
        var text = new StringJoiner(" ");
        for (var type : context.types(request.bucket(), key)) {
            var weight = context.read(new Key<>(request.bucket(), key, type)).weight();
            text.add("type:" + type.name() + " weight:" + weight);
        }
        return text.length() == 0
                ? Answer.error("no such key")
                : new Answer.Status(text.toString());
    }

    private static Answer memory(DoorContext door) {
        var told = new LinkedHashMap<String, Answer>();
        told.put("total.allocated", Answer.number(ServerInfo.usedMemory()));
        told.put("clients.normal", Answer.number(door.output().bytes()));
        var objects = door.replica().view().objects();
        told.put(
                "keys.count",
                Answer.number(
                        IntStream.range(0, door.options().databases())
                                .map(index -> objects.count(Databases.bucket(index)).keys())
                                .sum()));
        var dataset = door.nodeInfo().section("memory").get("used_memory_dataset");
        if (dataset != null) {
            told.put("dataset.bytes", Answer.number(Long.parseLong(dataset)));
        }
        return Answer.pairs(told);
    }

    private static String doctor(DoorContext door) {
        var memory = door.nodeInfo().section("memory");
        return memory.containsKey("maxmemory")
                ? "The data weighs %s bytes; memory.max is %s. The Java machine has %d bytes in use.\n"
                        .formatted(
                                memory.get("used_memory_dataset"),
                                memory.get("maxmemory"),
                                ServerInfo.usedMemory())
                : "The Java machine has %d bytes in use.\n".formatted(ServerInfo.usedMemory());
    }

    private static Answer resetLatency(Connection connection, Request request) {
        var events = request.from(2).stream().map(Bytes::text).toList();
        return Answer.number(connection.door().commandStats().latency().reset(events));
    }

    private static Command admin(
            String usage, String summary, ConnectionGroup.Talking talking, Fact... facts) {
        return SERVER.talk(usage, Manner.ADMINISTERS, summary, talking, facts);
    }

    private static Command refused(String usage, Manner manner, String why) {
        var refusal = Errors.notThere(usage.split(" ", 2)[0], why);
        return SERVER.talk(usage, manner, "Refused: " + why + ".", (_, _) -> refusal);
    }
}
