package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.minidote.base.Bytes;
import io.minidote.budget.FakeHeap;
import io.minidote.budget.MemoryBudget;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Attempt;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import io.minidote.store.Layout;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/// Each command on large keys is charged for the memory that it holds, and can be refused at each
/// place that charges it.
@Isolated
@Tag("slow")
@Timeout(600)
class ReservationsTest {

    private static final int SIZE = 5_000;
    private static final long HEAP = 1L << 40;

    /// The free MiB before a check, and what other threads keep meanwhile.
    private static final long UNCHARGED = 3 << 19;

    private static final String WITHOUT_DATA = "- ";
    private static final Pattern OF_BUDGET =
            Pattern.compile("(Charges|Reservation|Budget|FakeHeap|Test)$");
    private static final String MEASURED = "measured";

    /// The places that charge the words of a request, whatever its command.
    private static final String BEFORE_COMMANDS = ".*(RequestChecks.rejection|Attempt.answer).*";

    private static final ThreadMXBean THREADS =
            ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private static final List<String> MEMBERS =
            IntStream.range(0, SIZE).mapToObj(i -> i + "m".repeat(300)).toList();

    /// The first run of a request, whose changes were dropped.
    ///
    /// @param places the callers that have asked the budget
    private record Run(String sample, long held, long charged, Set<String> places) {}

    private static final MemoryBudget USUAL = Charges.budget();

    /// It is always full, so each question becomes a trial.
    private static final FakeHeap FULL = new FakeHeap(HEAP, () -> HEAP);

    private static final MemoryBudget BUDGET = new MemoryBudget(FULL);

    private static final List<Run> RUNS = new ArrayList<>();
    private static final Set<String> PLACES = new CopyOnWriteArraySet<>();
    private static volatile String refusedPlace = "";
    private static volatile long largestQuestion;
    private static volatile long charged;
    private static volatile long held;
    private static volatile long allocated;

    private static DoorNode node;
    private static RedisDoor door;
    private static RespClient client;
    private static String dump;

    @BeforeAll
    static void runEachSample() throws IOException {
        FULL.trial = ReservationsTest::hasRoom;
        Charges.use(BUDGET);
        node = Replicas.running(Layout.VALUES, "a").node("a");
        var manner = Commands.TABLE.asked(words(List.of("SET"))).orElseThrow().manner();
        var probe =
                CommandGroup.SERVER.write(
                        "probe live word …", manner, Keys.NONE, "", "", ReservationsTest::probe);
        door = RedisDoor.open(OneDoor.OPTIONS, node, Admin.none(), NodeInfo.none(), List.of(probe));
        client = new RespClient(door.address(), StandardCharsets.ISO_8859_1);
        fill();
        dump = client.askBytes("DUMP", "set");
        for (var sample : samples().toList()) {
            PLACES.clear();
            probe(sample, false);
            if (allocated > charged + UNCHARGED) { // most of it may be garbage
                probe(sample, true);
            }
            RUNS.add(new Run(sample, held, charged, Set.copyOf(PLACES)));
        }
    }

    @AfterAll
    static void close() throws IOException {
        Charges.use(USUAL);
        client.close();
        door.close();
        RUNS.clear();
        node = null;
        door = null;
        dump = null;
    }

    private static void fill() throws IOException {
        var script =
                """
                redis.call('SETRANGE', 'string', 3e6, 'x')
                redis.call('SETRANGE', 'short', 1000, 'x')
                local all = {}
                for i = 0, ARGV[1] - 1 do
                  local member = i .. ('m'):rep(300)
                  all[i + 1] = member
                  redis.call('XADD', 'stream', i + 1 .. '-0', 'f', member)
                end
                redis.call('JSON.SET', 'json', '$', cjson.encode(all))
                redis.call('XGROUP', 'CREATE', 'stream', 'none', 0)
                redis.call('XGROUP', 'CREATE', 'stream', 'all', 0)
                """;
        assertThat(client.ask("EVAL", script, "0", "" + SIZE)).isEqualTo("nil");
        for (var sample :
                List.of(
                        "XREADGROUP GROUP all c STREAMS stream >",
                        "SADD set $all",
                        "RPUSH list $all",
                        "HSET hash $pairs",
                        "ZADD zset $scored")) {
            assertThat(ask(request(sample))).doesNotStartWith("-");
        }
    }

    private static Stream<String> lines() throws IOException {
        return Files.readAllLines(Path.of("src/test/large-requests.txt")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"));
    }

    private static Stream<String> samples() throws IOException {
        return lines().filter(line -> !line.startsWith(WITHOUT_DATA))
                .flatMap(line -> Stream.of(line.split("; ", -1)));
    }

    private static List<String> request(String sample) {
        return Stream.of(sample.split(" ", -1)).flatMap(ReservationsTest::expand).toList();
    }

    private static Stream<String> expand(String word) {
        return switch (word) {
            case "$all" -> MEMBERS.stream();
            case "$pairs" -> MEMBERS.stream().flatMap(member -> Stream.of(member, "v"));
            case "$scored" -> MEMBERS.stream().flatMap(member -> Stream.of("1", member));
            case "$ids" -> IntStream.rangeClosed(1, SIZE).mapToObj(i -> i + "-0");
            case "$first" -> MEMBERS.stream().limit(1);
            case "$n" -> Stream.of("" + SIZE);
            case "$dump" -> Stream.of(String.valueOf(dump));
            default ->
                    Stream.of(
                            word.contains("$long")
                                    ? word.replace("$long", "v".repeat(1 << 20))
                                    : word.replace('~', ' '));
        };
    }

    private static Bytes[] words(List<String> request) {
        return request.stream().map(Bytes::of).toArray(Bytes[]::new);
    }

    private static String ask(List<String> request) throws IOException {
        return client.ask(request.toArray(String[]::new));
    }

    private static boolean hasRoom(long bytes) {
        var place =
                StackWalker.getInstance()
                        .walk(frames ->
                                frames.filter(frame ->
                                                frame.getMethodName().equals("measure")
                                                        || !OF_BUDGET
                                                                .matcher(frame.getClassName())
                                                                .find())
                                        .findFirst()
                                        .map(frame ->
                                                frame.getMethodName().equals("measure")
                                                        ? MEASURED
                                                        : frame.toString())
                                        .orElseThrow());
        PLACES.add(place);
        largestQuestion = Math.max(largestQuestion, bytes);
        return !place.equals(refusedPlace);
    }

    private static void probe(String sample, boolean collects) throws IOException {
        var request = new ArrayList<>(List.of("PROBE", "" + collects));
        request.addAll(request(sample));
        assertThat(ask(request)).as(sample).startsWith("-ERR");
    }

    /// Runs the command behind its second word. The error drops its changes.
    private static Answer probe(Writing writing, Request request) {
        var inner = request.behind(2);
        var command = inner.command();
        var collects = request.isKeyword(1, "TRUE");
        var attempt = (Attempt) writing;
        Supplier<Answer> work =
                () ->
                        command.reading().isPresent()
                                ? command.reading().get().answer(ReadContext.of(writing), inner)
                                : attempt.answer(command.changing().orElseThrow(), inner);
        var before = collects ? live() : 0;
        var allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
        var chargedBefore = Charges.current().total();
        largestQuestion = 0;
        var answer = work.get();
        var made = answer instanceof Answer.Apart(var reading) ? reading.get() : answer;
        allocated = THREADS.getCurrentThreadAllocatedBytes() - allocatedBefore;
        var admitted = inner.weight(); // the backpressure of the door counts these bytes
        charged = admitted + Charges.current().total() - chargedBefore + largestQuestion;
        try {
            held = collects ? live() - before : allocated;
        } finally {
            Reference.reachabilityFence(made);
        }
        return Answer.error("dropped");
    }

    private static long live() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getCollectionUsage() != null)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    @Test
    void eachRowHasASample() throws IOException {
        var sampled =
                samples()
                        .map(sample -> Stream.of(sample.split(" ", -1)).toList())
                        .map(request -> Commands.TABLE.asked(words(request)).orElseThrow().name())
                        .collect(Collectors.toSet());
        var withoutData =
                lines().filter(line -> line.startsWith(WITHOUT_DATA))
                        .flatMap(line -> Stream.of(line.split(" ", -1)))
                        .collect(Collectors.toSet());
        var lacking =
                Commands.ALL.stream()
                        .filter(Command::isThere)
                        .filter(row ->
                                !row.name().endsWith("|help")
                                        && !(row.action() instanceof Command.Action.Contain));
        assertThat(
                        lacking.filter(row ->
                                        !(isOnData(row) ? sampled : withoutData)
                                                .contains(row.name()))
                                .map(row -> (isOnData(row) ? "" : WITHOUT_DATA) + row.name())
                                .toList())
                .isEmpty();
    }

    private static boolean isOnData(Command row) {
        return row.reading().isPresent() || row.changing().isPresent();
    }

    @Test
    void aRequestHoldsNoMoreThanItWasCharged() {
        assertThat(RUNS).filteredOn(run -> run.held() > run.charged() + UNCHARGED).isEmpty();
        assertThat(RUNS).filteredOn(run -> run.charged() > UNCHARGED).hasSizeGreaterThan(30);
    }

    @Test
    void aRefusalAtAnyPlaceChangesNothing() throws IOException {
        var softly = new SoftAssertions();
        var refusals = 0;
        var tried = new HashSet<String>();
        for (var run : RUNS) {
            for (var place : run.places()) {
                if (place.matches(BEFORE_COMMANDS) && !tried.add(place)) {
                    continue;
                }
                var before = node.view().clock();
                PLACES.clear();
                refusedPlace = place;
                var reply = ask(request(run.sample()));
                refusedPlace = "";
                var what = run.sample() + " at " + place;
                if (PLACES.contains(place)) {
                    refusals++;
                    softly.assertThat(reply.substring(0, Math.min(200, reply.length())))
                            .as(what)
                            .contains("not enough memory");
                    softly.assertThat(node.view().clock()).as(what).isEqualTo(before);
                } else if (!node.view().clock().equals(before)) { // allocations vary a little
                    client.ask("FLUSHALL");
                    fill();
                }
                softly.assertThat(client.ask("PING")).as(what).isEqualTo("+PONG");
                softly.assertThat(BUDGET.reserved()).as(what).isZero();
            }
        }
        softly.assertAll();
        assertThat(refusals).isGreaterThan(30);
    }
}
