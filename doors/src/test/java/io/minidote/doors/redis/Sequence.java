package io.minidote.doors.redis;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Random requests in a row, made from the table of commands and one seed.
///
/// @param keys the keys that the requests are about
record Sequence(int seed, List<String> keys, List<List<String>> requests) {

    private static final int LONGEST = 20;

    /// In seconds.
    private static final double MOMENT = 0.01;

    /// A time in seconds longer than any wait.
    private static final double AN_ERROR = 1e16;

    /// Too many of them for INCRBYFLOAT.
    static final String MANY_DIGITS = Long.toString(Long.MAX_VALUE);

    /// Some of these are no text, or nothing at all.
    private static final List<String> ODD_KEYS = List.of("a", "b", Usage.ZERO_BYTE, "");

    private static final List<String> PLAIN_KEYS = List.of("a", "b", "c", "d");

    /// The group whose commands find something only where others have put it.
    private static final String OF_ANY_TYPE = "generic";

    /// The group whose objects are strings in Redis, and a type of their own here.
    static final String COUNTERS = "hyperloglog";

    /// What may stand beside its commands: what refuses those objects at both.
    private static final Set<String> BESIDE_COUNTERS =
            Set.of(COUNTERS, "hash", "set", "sorted-set", "geo", "list", OF_ANY_TYPE);

    /// What tells how much time has passed.
    private static final Set<String> OF_TIME =
            Stream.concat(Comparison.TIMES.keySet().stream(), Stream.of("XPENDING"))
                    .collect(Collectors.toSet());

    /// Between WATCH and MULTI: of these commands, an update at one server is an update at the
    /// other.
    private static final Set<String> SURE =
            Set.of("SET", "SETNX", "DEL", "UNLINK", "INCR", "SADD", "SREM");

    private static final Set<String> TRANSACTIONS =
            Set.of("MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH");

    /// No key is watched behind these.
    private static final Set<List<String>> ENDS =
            Set.of(List.of("EXEC"), List.of("DISCARD"), List.of("UNWATCH"));

    /// Returns a connection to its first state.
    static final List<List<String>> ENDING =
            List.of(List.of("DISCARD"), List.of("UNWATCH"), List.of("SELECT", "0"));

    private static final Set<String> READS =
            Commands.ALL.stream()
                    .filter(command -> command.action() instanceof Command.Action.Read)
                    .map(command -> command.name().toUpperCase(Locale.ROOT))
                    .collect(Collectors.toSet());

    /// Commands about the connection and the server that change what others find.
    private static final Set<String> ALSO = Set.of("select", "swapdb", "echo");

    /// About how things are kept, which is not as in Redis, or about what is left to chance.
    private static final Set<String> OWN =
            Set.of(
                    "object|encoding",
                    "object|freq",
                    "object|idletime",
                    "object|refcount",
                    "dbsize",
                    "dump",
                    "randomkey",
                    "xsetid",
                    "xidmprecord",
                    "xinfo|stream",
                    "xinfo|groups",
                    "xinfo|consumers");

    /// What these answer depends on which other replicas there are.
    private static final Set<String> OF_OTHERS = Set.of("wait", "waitaof");

    /// Run another command, and answer what it has answered.
    static final String CALL = "return redis.pcall(unpack(ARGV))";

    /// The same, and more about it.
    private static final List<String> CALLS =
            List.of(
                    "local r = {} for i = 1, 2 do r[i] = redis.pcall(unpack(ARGV)) end return r",
                    "local r = redis.pcall(unpack(ARGV)) return {type(r), r, r == false}",
                    "local r = redis.pcall(unpack(ARGV)) if type(r) == 'table' then return #r end"
                            + " return cjson.encode({r})",
                    "local a, b = redis.call(unpack(ARGV)) return {a, b, 1}",
                    "redis.pcall(unpack(ARGV)) return redis.error_reply('NOT now')",
                    "redis.setresp(3) local r = redis.pcall(unpack(ARGV)) return {type(r), r}",
                    "local ok, r = pcall(redis.call, unpack(ARGV)) return {tostring(ok), r}",
                    "return cmsgpack.unpack(cmsgpack.pack(redis.pcall(unpack(ARGV))))");

    /// Fill a key with more than Redis keeps in its small encodings.
    private static final List<String> FILLINGS =
            List.of(
                    "for i = 1, 600 do redis.call('RPUSH', KEYS[1], i % 50) end",
                    "for i = 1, 200 do redis.call('RPUSH', KEYS[1], ('x'):rep(i)) end",
                    "for i = 1, 600 do redis.call('SADD', KEYS[1], i) end",
                    "for i = 1, 200 do redis.call('SADD', KEYS[1], 'm' .. i) end",
                    "for i = 1, 200 do redis.call('HSET', KEYS[1], i, 'v' .. i) end",
                    "for i = 1, 200 do redis.call('ZADD', KEYS[1], i % 7, i) end",
                    "for i = 1, 200 do redis.call('XADD', KEYS[1], i .. '-1', 'f', i) end",
                    "redis.call('SET', KEYS[1], ('hello world'):rep(50))");

    /// Give each key something for the commands of a group to find.
    private static final Map<String, List<String>> BEGINNINGS =
            Map.of(
                    "string", List.of("SET key 10"),
                    "hash", List.of("HSET key x 1 y 2 z 3 1 4", "HEXPIRE key 500005 FIELDS 2 x 1"),
                    "geo", List.of("GEOADD key 10 10 x -50 20 y 100 -40 z 0.5 -3 1"),
                    "stream",
                            List.of(
                                    "XADD key 1 f 1",
                                    "XADD key 1-1 f 2",
                                    "XADD key 2 f 3",
                                    "XADD key 2-1 f 4",
                                    "XGROUP CREATE key g 0",
                                    "XREADGROUP GROUP g g COUNT 3 STREAMS key >"));

    /// Those that [Usage] can make requests for.
    static final List<Command> COMMANDS =
            Commands.ALL.stream()
                    .filter(command ->
                            CommandTableTest.isOfRedis(command) || ALSO.contains(command.name()))
                    .filter(Command::isThere)
                    .filter(command -> !(command.action() instanceof Command.Action.Contain))
                    .filter(command -> !command.name().endsWith("|help"))
                    .filter(command -> !OWN.contains(command.name()))
                    .filter(command -> !OF_OTHERS.contains(command.name()))
                    .toList();

    /// @param of the group that its commands are from, most of them; any one if it is empty
    static Sequence of(int seed, String of) {
        var random = new Random(seed);
        var keys = random.nextInt(6) == 0 ? ODD_KEYS : PLAIN_KEYS;
        var usage = new Usage(random, keys);
        var any = COMMANDS.get(random.nextInt(COMMANDS.size())).group();
        var group = of.isEmpty() ? any : of;
        var ofOne = COMMANDS.stream().filter(command -> command.group().equals(group)).toList();
        var ofOthers =
                COMMANDS.stream()
                        .filter(command ->
                                group.equals(COUNTERS)
                                        ? BESIDE_COUNTERS.contains(command.group())
                                                && !command.name().equals("scan")
                                        : !command.group().equals(COUNTERS))
                        .toList();
        var others = group.equals(OF_ANY_TYPE) ? 2 : 4;
        var requests = new ArrayList<List<String>>();
        if (random.nextInt(10) == 0) {
            requests.add(
                    List.of(
                            "EVAL",
                            FILLINGS.get(random.nextInt(FILLINGS.size())),
                            "1",
                            keys.get(random.nextInt(keys.size()))));
        }
        if (random.nextBoolean()) {
            for (var key : keys) {
                for (var line : BEGINNINGS.getOrDefault(group, List.of())) {
                    requests.add(List.of(line.replace("key", key).split(" ")));
                }
            }
        }
        var untilExec = -1;
        for (var length = 1 + random.nextInt(LONGEST); length > 0; length--) {
            if (untilExec-- == 0) {
                requests.add(List.of("EXEC"));
            } else if (random.nextInt(40) == 0) {
                requests.add(List.of("MULTI"));
                untilExec = 1 + random.nextInt(4);
            }
            var from = random.nextInt(others) == 0 ? ofOthers : ofOne;
            var command = from.get(random.nextInt(from.size()));
            var request = usage.request(command);
            if (command.waits() && waitsLong(request)) {
                continue;
            }
            if (request.getFirst().equals("INCRBYFLOAT") && request.size() > 1) {
                requests.add(List.of("SET", request.get(1), "10.5"));
            }
            if (request.getFirst().equals("HINCRBYFLOAT") && request.size() > 2) {
                requests.add(List.of("HSET", request.get(1), request.get(2), "10.5"));
            }
            if (Usage.ofMembers(request) && request.size() > 2) {
                requests.add(ofOneScore(request));
            }
            if (!leftOut(request)) {
                requests.add(
                        switch (random.nextInt(32)) {
                            case 0, 1, 2, 3 -> scripted(command, request, random);
                            case 4 -> isAskable(request) ? asked(request) : request;
                            default -> request;
                        });
            }
        }
        return new Sequence(seed, keys, surely(requests));
    }

    Sequence with(List<List<String>> others) {
        return new Sequence(seed, keys, others);
    }

    /// Without the updates behind WATCH of which it is not sure that they are any, and without what
    /// can't be compared between MULTI and EXEC.
    private static List<List<String>> surely(List<List<String>> requests) {
        var sure = new ArrayList<List<String>>();
        var watching = false;
        var queueing = false;
        for (var request : requests) {
            var name = request.getFirst();
            queueing |= name.equals("MULTI");
            if (queueing
                    && (Comparison.IN_PARTS.contains(name)
                            || request.contains("CLAIM")
                            || OF_TIME.contains(Comparison.meant(request).getFirst()))) {
                continue;
            }
            if (!watching
                    || queueing
                    || READS.contains(name)
                    || SURE.contains(name)
                    || TRANSACTIONS.contains(name)) {
                sure.add(request);
            }
            watching = (watching || name.equals("WATCH")) && !ENDS.contains(request);
            // Behind MULTI an UNWATCH waits for EXEC as well.
            queueing &= !ENDS.contains(request) || name.equals("UNWATCH");
        }
        return sure;
    }

    /// Without a source, Redis does not name the destination of PFMERGE.
    private static boolean isAskable(List<String> request) {
        return !request.getFirst().equals("PFMERGE") || request.size() > 2;
    }

    /// Asks which keys a request has.
    private static List<String> asked(List<String> request) {
        var words = new ArrayList<>(List.of("COMMAND", "GETKEYS"));
        words.addAll(request);
        return words;
    }

    /// A script that does what a request asks for; the request itself where scripts may not, or
    /// where it is answered in parts.
    private static List<String> scripted(Command command, List<String> request, Random random) {
        var name = request.getFirst();
        if (command.manner().flags().contains("noscript")
                || command.changing().isEmpty() && command.reading().isEmpty()
                || command.waits()
                || request.contains(Usage.ZERO_BYTE)
                || Comparison.IN_PARTS.contains(name)) {
            return request;
        }
        var words = new ArrayList<>(List.of("EVAL"));
        words.add(
                Comparison.isInterpreted(name) || random.nextBoolean()
                        ? CALL
                        : CALLS.get(random.nextInt(CALLS.size())));
        words.add("0");
        words.addAll(request);
        return words;
    }

    /// Whether it is known to be answered differently.
    static boolean leftOut(List<String> request) {
        var name = request.getFirst();
        return name.endsWith("INCRBYFLOAT") && request.contains(MANY_DIGITS)
                // Redis answers a malformed digest twice here.
                || request.contains("GET")
                        && String.join(" ", request).matches("(?s).* IFD(EQ|NE) (?!\\w{16} ).*")
                // Minidote accepts these, as its earlier releases and Redis 7.0 did.
                || Comparison.IN_PARTS.contains(name)
                        && (request.contains("") || request.contains(Usage.ZERO_BYTE))
                || name.startsWith("H") && request.contains("9223372036854775")
                // Redis drops CLAIM for all streams behind one whose history is read.
                || request.contains("CLAIM") && request.size() - request.indexOf("STREAMS") > 3
                || name.equals("XADD")
                        && !Collections.disjoint(request, List.of("*", "IDMP", "IDMPAUTO"))
                || name.startsWith("Z") && request.contains(Usage.ZERO_BYTE);
    }

    /// Gives all members of the sorted set that a request is about the same score.
    private static List<String> ofOneScore(List<String> request) {
        var key = request.get(request.getFirst().equals("ZRANGESTORE") ? 2 : 1);
        return List.of("ZUNIONSTORE", key, "1", key, "WEIGHTS", "0");
    }

    /// Whether a command that may wait would do so for longer than a moment.
    private static boolean waitsLong(List<String> request) {
        if (request.getFirst().startsWith("X")) {
            var at = request.indexOf("BLOCK") + 1;
            var milliseconds = at == 0 ? -1 : Bytes.of(request.get(at)).number().orElse(-1);
            return milliseconds == 0 || milliseconds > 10;
        }
        var timeout =
                request.getFirst().endsWith("MPOP") && request.size() > 1
                        ? request.get(1)
                        : request.getLast();
        var seconds = Bytes.of(timeout).number().orElse(-1);
        return seconds == 0 || seconds > MOMENT && seconds < AN_ERROR;
    }
}
