package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.programs.RedisServer;
import io.minidote.store.Layout;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The same commands at Minidote and at each [Reference] are answered in the same way.
///
/// Requests are made of what the table says of each command, in sequences from one seed each. A
/// sequence that is answered differently is shown without all that it can do without. With
/// `-Dminidote.differential=100000` there are so many sequences, with
/// `-Dminidote.differential.seed=7` it begins at that seed, and with
/// `-Dminidote.differential.group=stream` all of them are about commands of that group.
///
/// Half of the sequences run in a cluster of two members, which writes in another way than a lone
/// node. In half of these no update becomes stable before the sequence ends.
///
/// What is known to differ is left out: INCRBYFLOAT of more digits than 17, where Redis rounds and
/// Minidote does not; scores that it rounds whenever they are increased; the score -0, which
/// Minidote shows as 0; bounds of scores with a zero byte, at which Redis ends them; bounds on
/// members of different scores, which mean nothing in particular; the last digit of distances that
/// are stored as scores; updates of watched keys that leave all as it was, which are a change to
/// the one and none to the other; the greatest integer in a script, where Redis makes the least one
/// of it; string commands on a HyperLogLog, which is one of them in Redis; generated ids of
/// streams, and last ids that go back; and what would keep its client waiting for longer than a
/// moment: who is served when something comes is tested by itself.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class DifferentialTest {

    private static final int SEQUENCES = Integer.getInteger("minidote.differential", 150);
    private static final int FIRST_SEED = Integer.getInteger("minidote.differential.seed", 0);
    private static final String GROUP = System.getProperty("minidote.differential.group", "");

    private static final int NUMBERS = 400;

    /// So many sequences that are answered differently are enough to be told.
    private static final int MOST = 5;

    private final ScheduledExecutorService time = Executors.newSingleThreadScheduledExecutor();
    private final Map<Reference, RedisServer> servers = new EnumMap<>(Reference.class);
    private RedisDoor door;
    private TwoMembers cluster;

    private interface Judge {
        List<?> differences(Sequence sequence) throws IOException;
    }

    @BeforeAll
    void open(@TempDir Path folder) throws IOException {
        for (var each : Reference.values()) {
            servers.put(each, new RedisServer(each.program, folder.resolve(each.name())));
        }
        var replicas = Replicas.running(Layout.TINY, "a"); // a table from two keys on
        var _ =
                time.scheduleWithFixedDelay(
                        () -> replicas.tick(Instant.now()), 1, 1, TimeUnit.MILLISECONDS);
        door =
                RedisDoor.open(
                        RedisDoorOptions.at(0), replicas.node("a"), Admin.none(), NodeInfo.none());
        cluster = new TwoMembers(time);
    }

    @AfterAll
    void close() {
        time.shutdown();
        if (door != null) {
            door.close();
        }
        if (cluster != null) {
            cluster.close();
        }
        servers.values().forEach(RedisServer::close);
    }

    @ParameterizedTest
    @EnumSource
    void minidoteAnswersAsTheServerDoes(Reference reference) throws IOException {
        var judges = new ArrayList<Judge>();
        for (var isStable : List.of(true, false)) {
            for (var protocol : List.of(RespWriter.RESP2, RespWriter.RESP3)) {
                judges.add(pair(reference, protocol, door.address())::of);
                judges.add(inCluster(reference, protocol, isStable));
            }
        }
        assertNoDifferences(judges, reference);
    }

    /// Compares the answers of the first member, and then the data of the second one.
    private Judge inCluster(Reference reference, int protocol, boolean isStable)
            throws IOException {
        var first = pair(reference, protocol, cluster.first());
        var second = pair(reference, protocol, cluster.second());
        return all -> {
            var sequence =
                    all.with(all.requests().stream().filter(each -> !generatesId(each)).toList());
            var found = new ArrayList<Object>(cluster.run(isStable, () -> first.of(sequence)));
            second.ofData(sequence).forEach(each -> found.add("at the second member: " + each));
            found.addAll(cluster.differentDigests());
            return found;
        };
    }

    /// Each member generates sequence numbers of its own.
    private static boolean generatesId(List<String> request) {
        return request.contains("XADD") && request.stream().anyMatch(word -> word.endsWith("-*"));
    }

    /// Requests of a pipeline share transactions, and single requests don't. The events of single
    /// requests are compared with Redis in [KeyEventsTest].
    @Test
    void aPipelineHasTheKeyEventsOfItsSingleRequests() throws IOException {
        try (var alone = new HeardEvents(door.address());
                var both = new HeardEvents(cluster.first(), cluster.second())) {
            assertNoDifferences(
                    List.of(alone::differences, both::differences, both::differences),
                    Reference.REDIS);
        }
    }

    /// The judges take turns.
    private static void assertNoDifferences(List<Judge> judges, Reference reference)
            throws IOException {
        var found = new ArrayList<String>();
        for (var seed = FIRST_SEED; seed < FIRST_SEED + SEQUENCES && found.size() < MOST; seed++) {
            var judge = judges.get(seed % judges.size());
            var all = Sequence.of(seed, GROUP);
            var sequence = all.with(reference.comparable(all.requests()));
            var differences = judge.differences(sequence);
            if (!differences.isEmpty()) {
                found.add(report(judge, sequence, differences));
            }
        }
        assertThat(found).isEmpty();
    }

    /// The shortest sequence that shows a difference, if it shows by itself.
    private static String report(Judge judge, Sequence sequence, List<?> differences)
            throws IOException {
        var shortest = shortened(judge, sequence);
        var shown = judge.differences(shortest);
        return Stream.of(
                        Stream.of("seed %d".formatted(sequence.seed())),
                        (shown.isEmpty() ? sequence : shortest)
                                .requests().stream().map(words -> "> " + String.join(" ", words)),
                        (shown.isEmpty() ? differences : shown).stream().map(Object::toString))
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n"));
    }

    private static Sequence shortened(Judge judge, Sequence sequence) throws IOException {
        var shortest = sequence;
        for (var i = sequence.requests().size() - 1; i >= 0; i--) {
            var without = new ArrayList<>(shortest.requests());
            without.remove(i);
            var shorter = sequence.with(without);
            if (!judge.differences(shorter).isEmpty()) {
                shortest = shorter;
            }
        }
        return shortest;
    }

    @Test
    void scoresHaveTheValuesThatTheyHaveInRedis() throws IOException {
        var random = new Random(1);
        for (var protocol : List.of(RespWriter.RESP2, RespWriter.RESP3)) {
            var pair = pair(protocol);
            for (var i = 0; i < NUMBERS; i++) {
                var score = Double.toString(score(random));
                var expected = pair.redis().ask("ZADD", "spelled", "INCR", score, "m" + i);
                assertThat(pair.minidote().ask("ZADD", "spelled", "INCR", score, "m" + i))
                        .as(score)
                        .isEqualTo(Comparison.shortest(expected));
            }
            var all = new String[] {"ZRANGE", "spelled", "0", "-1", "WITHSCORES"};
            assertThat(pair.minidote().ask(all))
                    .isEqualTo(Comparison.shortest(pair.redis().ask(all)));
            pair.redis().ask("DEL", "spelled");
            pair.minidote().ask("DEL", "spelled");
        }
    }

    /// Small numbers are spelled alike. Of greater ones Redis also shows what it has rounded:
    /// 100000 and 0.1 are 100000.10000000000000142 there, and 100000.1 here.
    @Test
    void numbersWithAFractionAreAddedAsRedisAddsThem() throws IOException {
        var random = new Random(3);
        var pair = pair(RespWriter.RESP2);
        for (var greatest : List.of(16, 1_000_000)) {
            for (var i = 0; i < NUMBERS; i++) {
                var number =
                        BigDecimal.valueOf(random.nextInt(greatest * 100), 2 + random.nextInt(3));
                var more =
                        BigDecimal.valueOf(
                                random.nextInt(greatest * 100) - 5, 2 + random.nextInt(7));
                var key = "added" + greatest + " " + i;
                for (var client : List.of(pair.redis(), pair.minidote())) {
                    client.ask("SET", key, number.toString());
                }
                for (var ask :
                        List.of(more.toString(), more.negate().toString(), "1.50", "0.1e1")) {
                    var expected = pair.redis().ask("INCRBYFLOAT", key, ask);
                    var happened = pair.minidote().ask("INCRBYFLOAT", key, ask);
                    if (greatest == 16) {
                        assertThat(happened).as("%s %s", number, ask).isEqualTo(expected);
                    }
                    assertThat(number(happened))
                            .isCloseTo(number(expected), within(new BigDecimal("1e-9")));
                }
            }
        }
    }

    private static BigDecimal number(String answer) {
        return new BigDecimal(answer.replace("\"", ""));
    }

    /// Few elements, and so many that Redis stores them in another way.
    @Test
    void differentElementsAreCountedAsRedisCountsThem() throws IOException {
        var random = new Random(2);
        var pair = pair(RespWriter.RESP2);
        for (var step = 1; step <= 40; step++) {
            var request = new ArrayList<>(List.of("PFADD", "counted" + step % 3));
            for (var i = 0; i < step * 50; i++) {
                var letters = new byte[random.nextInt(20)];
                random.nextBytes(letters);
                request.add(new String(letters, StandardCharsets.ISO_8859_1));
            }
            for (var ask :
                    List.of(
                            request,
                            List.of("PFCOUNT", "counted" + step % 3),
                            List.of("PFCOUNT", "counted0", "counted1", "counted2"))) {
                var words = ask.toArray(String[]::new);
                assertThat(pair.minidote().ask(words)).isEqualTo(pair.redis().ask(words));
            }
        }
    }

    private static double score(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> {
                var any = Double.longBitsToDouble(random.nextLong());
                yield Double.isFinite(any) ? any : 0.3;
            }
            case 1 -> -Math.pow(10, random.nextInt(40) - 20);
            case 2 -> random.nextInt(1_000_000) / 100.0;
            default -> random.nextLong();
        };
    }

    private Comparison pair(int protocol) throws IOException {
        return pair(Reference.REDIS, protocol, door.address());
    }

    private Comparison pair(Reference reference, int protocol, InetSocketAddress minidote)
            throws IOException {
        var pair =
                new Comparison(
                        reference,
                        new RespClient(
                                servers.get(reference).address(), StandardCharsets.ISO_8859_1),
                        new RespClient(minidote, StandardCharsets.ISO_8859_1));
        pair.redis().ask("HELLO", Integer.toString(protocol));
        pair.minidote().ask("HELLO", Integer.toString(protocol));
        return pair;
    }
}
