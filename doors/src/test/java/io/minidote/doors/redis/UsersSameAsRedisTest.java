package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.programs.Program;
import io.minidote.programs.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Random rules give a user the same rights as in Redis, and ACL shows them in the same way.
///
/// Minidote lists rules on commands in the order in which they were given, as Redis does from 7.2
/// on. Earlier ones list an equivalent: so Redis is asked for the equivalent of what Minidote
/// shows.
///
/// `-Dminidote.differential=100000` tries a twentieth as many users, and
/// `-Dminidote.differential.seed=7` begins at another seed.
@Timeout(300)
@Tag("slow")
class UsersSameAsRedisTest extends OneDoor {

    private static final int USERS = Integer.getInteger("minidote.differential", 400) / 20;
    private static final int FIRST_SEED = Integer.getInteger("minidote.differential.seed", 0);

    /// So many differences are enough to be told.
    private static final int MOST = 5;

    private static final List<String> COMMANDS =
            List.of(
                    "get",
                    "set",
                    "del",
                    "sort",
                    "SELECT",
                    "client",
                    "client|list",
                    "config|get",
                    "object",
                    "object|freq",
                    "script|load",
                    "memory|usage",
                    "xadd",
                    "publish",
                    "select|0",
                    "select|0|1",
                    "get|x",
                    "client|list|x",
                    "config|unknown",
                    "unknown",
                    "@unknown",
                    "@ALL",
                    "@",
                    "");

    private static final List<String> CATEGORIES =
            List.of(
                    "@keyspace",
                    "@read",
                    "@write",
                    "@set",
                    "@sortedset",
                    "@list",
                    "@hash",
                    "@string",
                    "@stream",
                    "@pubsub",
                    "@admin",
                    "@fast",
                    "@slow",
                    "@blocking",
                    "@dangerous",
                    "@connection",
                    "@transaction",
                    "@scripting",
                    "@all",
                    "@all");

    private static final List<String> KEYS_AND_CHANNELS =
            List.of(
                    "~*",
                    "~a",
                    "~a*",
                    "~b)",
                    "~é",
                    "~",
                    "%R~a",
                    "%w~a",
                    "%RW~b",
                    "%R~*",
                    "%RR~a",
                    "%~a",
                    "%a",
                    "allkeys",
                    "RESETKEYS",
                    "&*",
                    "&a",
                    "&b*",
                    "&",
                    "allchannels",
                    "resetchannels");

    private static final List<String> OTHERS =
            List.of(
                    "on",
                    "OFF",
                    "nopass",
                    "resetpass",
                    "sanitize-payload",
                    "Skip-Sanitize-Payload",
                    "reset",
                    "clearselectors",
                    "allcommands",
                    "nocommands",
                    "",
                    " ",
                    "unknown",
                    "<none",
                    "#abc",
                    "(+get",
                    "()",
                    "( +get  ~a )",
                    "(on)",
                    "(reset)",
                    "(+get ~a))");

    private static final String NEEDS_ALL_KEYS =
            "\"User u has no permissions to access the '*' key\"";

    private static final Pattern ON_COMMANDS = Pattern.compile("[-+]@all(?: [-+][^ )\"]*)*");

    @Test
    void rulesMeanAndShowTheSame(@TempDir Path folder) throws IOException {
        var found = new ArrayList<String>();
        try (var server = new RedisServer(Program.REDIS_8, folder);
                var door = open(Replicas.running("a").node("a"))) {
            var both =
                    new Comparison(
                            Reference.REDIS,
                            new RespClient(server.address(), StandardCharsets.ISO_8859_1),
                            new RespClient(door.address(), StandardCharsets.ISO_8859_1));
            for (var seed = FIRST_SEED; seed < FIRST_SEED + USERS && found.size() < MOST; seed++) {
                difference(both, new Random(seed)).ifPresent(found::add);
            }
        }
        assertThat(found).isEmpty();
    }

    /// The first one about a user that a few ACL SETUSER make.
    private static Optional<String> difference(Comparison both, Random random) throws IOException {
        var usage = new Usage(random, List.of("a", "ab", "b)", "c"));
        var requests = new ArrayList<List<String>>();
        requests.add(List.of("ACL", "DELUSER", "u"));
        for (var times = 1 + random.nextInt(3); times > 0; times--) {
            requests.add(joined(List.of("ACL", "SETUSER", "u"), rules(random)));
            requests.add(List.of("ACL", "GETUSER", "u"));
            requests.add(List.of("ACL", "LIST"));
            for (var i = 0; i < 5; i++) {
                var request = usage.request(one(Sequence.COMMANDS, random));
                if (!Sequence.leftOut(request) && !request.getFirst().equals("DELIFEQ")) {
                    requests.add(joined(List.of("ACL", "DRYRUN", "u"), request));
                }
            }
        }
        for (var request : requests) {
            var words = request.toArray(String[]::new);
            var expected = both.redis().ask(words);
            var happened = equivalent(both.redis(), both.minidote().ask(words));
            if (!normal(happened).equals(normal(expected))) {
                return Optional.of(
                        requests.stream().filter(each -> each.get(1).equals("SETUSER")).toList()
                                + "\n"
                                + new Comparison.Difference(request, expected, happened));
            }
        }
        return Optional.empty();
    }

    private static List<String> joined(List<String> first, List<String> others) {
        return Stream.of(first, others).flatMap(List::stream).toList();
    }

    private static List<String> rules(Random random) {
        var rules = new ArrayList<String>();
        for (var more = 1 + random.nextInt(6); more > 0; more--) {
            rules.add(
                    switch (random.nextInt(5)) {
                        case 0 -> one(OTHERS, random);
                        case 1 -> "(%s)".formatted(String.join(" ", rulesOfSelector(random)));
                        default -> rule(random);
                    });
        }
        return rules;
    }

    private static List<String> rulesOfSelector(Random random) {
        var rules = new ArrayList<String>();
        for (var more = random.nextInt(5); more > 0; more--) {
            rules.add(rule(random));
        }
        return rules;
    }

    private static String rule(Random random) {
        var sign = random.nextInt(3) == 0 ? "-" : "+";
        return switch (random.nextInt(4)) {
            case 0 -> sign + one(COMMANDS, random);
            case 1, 2 -> sign + one(CATEGORIES, random);
            default -> one(KEYS_AND_CHANNELS, random);
        };
    }

    private static <T> T one(List<T> of, Random random) {
        return of.get(random.nextInt(of.size()));
    }

    /// The same with rules on commands as Redis shows them. Its SORT refuses patterns that read
    /// other keys only when it runs.
    private static String equivalent(RespClient redis, String shown) throws IOException {
        if (shown.startsWith("-")) {
            return shown;
        }
        if (shown.equals(NEEDS_ALL_KEYS)) {
            return "+OK";
        }
        var matcher = ON_COMMANDS.matcher(shown);
        var all = new StringBuilder();
        while (matcher.find()) {
            var rules = Arrays.asList(matcher.group().toLowerCase(Locale.ROOT).split(" "));
            redis.ask("ACL", "DELUSER", "same");
            assertThat(
                            redis.ask(
                                    joined(List.of("ACL", "SETUSER", "same"), rules)
                                            .toArray(String[]::new)))
                    .isEqualTo("+OK");
            var same = ON_COMMANDS.matcher(redis.ask("ACL", "GETUSER", "same"));
            assertThat(same.find()).isTrue();
            matcher.appendReplacement(all, same.group());
        }
        redis.ask("ACL", "DELUSER", "same");
        return matcher.appendTail(all).toString();
    }

    /// Minidote shows this flag only if it was given.
    static String withoutDefaultFlag(String answer) {
        return answer.replace(", \"sanitize-payload\"", "").replace(" sanitize-payload", "");
    }

    private static String normal(String answer) {
        return answer.startsWith("-") ? Comparison.texts(answer) : withoutDefaultFlag(answer);
    }
}
