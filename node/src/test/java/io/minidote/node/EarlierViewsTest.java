package io.minidote.node;

import static io.minidote.node.Nodes.LONG;
import static io.minidote.node.Nodes.added;
import static io.minidote.node.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.replica.Response;
import io.minidote.state.PointInTime;
import io.minidote.state.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Earlier moments of nodes that run: how far they reach, and what they may take.
@Tag("slow")
class EarlierViewsTest {

    private static final String PADDING = "x".repeat(200_000);

    @TempDir private Path folder;

    private static Response ask(Node node, PointInTime then, Scope scope) {
        var answer = new CompletableFuture<Response>();
        node.earlier(then, scope, Instant.now().plus(LONG), answer::complete);
        return join(answer);
    }

    private static List<String> elements(Node node, PointInTime then) {
        return elements(ask(node, then, Scope.ALL));
    }

    private static List<String> elements(Response answer) {
        if (answer instanceof Response.Covered(var view)) {
            return view.read(Nodes.SET).value().stream().map(Bytes::text).toList();
        }
        throw new AssertionError("no view: " + answer);
    }

    /// Appends several segments and snapshots.
    private static List<VectorClock> write(Node node) {
        var clocks = new ArrayList<VectorClock>();
        for (var i = 0; i < 300; i++) {
            clocks.add(added(node, i % 3 + PADDING));
        }
        return clocks;
    }

    private Nodes nodes(String... names) {
        return new Nodes(folder, names).with(Setting.SNAPSHOT_LOG_BYTES, 4L << 20);
    }

    @Test
    void callbackThatThrowsDoesNotStopTheNode() throws IOException, InterruptedException {
        try (var nodes = nodes("a").openAll()) {
            var node = nodes.get("a");
            var first = added(node, "first");
            added(node, "second");
            var caller = new CompletableFuture<Thread>();
            node.earlier(
                    new PointInTime.Had(first),
                    Scope.ALL,
                    Instant.now().plus(LONG),
                    _ -> {
                        caller.complete(Thread.currentThread());
                        throw new IllegalStateException("a mistake of the caller");
                    });
            assertThat(join(caller).join(LONG)).isTrue();
            added(node, "third");
            assertThat(node.failure()).isEmpty();
        }
    }

    @Test
    void historyReachesBackToTheBeginningAlsoAfterARestart() throws IOException {
        try (var nodes = nodes("a").with(Setting.LOG_HISTORY_TIME, Duration.ofDays(1)).openAll()) {
            var first = added(nodes.get("a"), "first");
            var time = nodes.get("a").view().time().instant();
            write(nodes.get("a"));
            assertThat(elements(nodes.get("a"), new PointInTime.Had(first)))
                    .containsExactly("first");
            nodes.close("a");
            nodes.openAll();
            assertThat(elements(nodes.get("a"), new PointInTime.Had(first)))
                    .containsExactly("first");
            assertThat(elements(nodes.get("a"), new PointInTime.At(time))).contains("first");
            assertThat(ask(nodes.get("a"), new PointInTime.At(time.minusSeconds(60)), Scope.ALL))
                    .isInstanceOfSatisfying(
                            Response.Refused.class,
                            refused -> assertThat(refused.why()).contains("there was no data at"));
        }
    }

    @Test
    void whatIsPrunedIsTooEarlyAndTheOldestThatIsLeftIsNamed() throws IOException {
        try (var nodes = nodes("a").openAll()) {
            var node = nodes.get("a");
            var first = added(node, "first");
            var oldestSegment = nodes.data("a").resolve("log/segment-0000000001.log");
            for (var i = 0; i < 20 && Files.exists(oldestSegment); i++) {
                write(node);
            }
            Response answer;
            Response byClock;
            Response byTime;
            Response justBefore;
            do { // the last snapshots may still prune
                answer = ask(node, new PointInTime.Had(first), Scope.ALL);
                if (!(answer instanceof Response.TooEarly(var oldest, var since))) {
                    throw new AssertionError("not too early: " + answer);
                }
                byClock = ask(node, new PointInTime.Had(oldest), Scope.ALL);
                byTime = ask(node, new PointInTime.At(since), Scope.ALL);
                justBefore = ask(node, new PointInTime.At(since.minusMillis(1)), Scope.ALL);
            } while (!ask(node, new PointInTime.Had(first), Scope.ALL).equals(answer));
            assertThat(elements(byClock)).contains("first");
            assertThat(elements(byTime)).contains("first");
            assertThat(justBefore).isEqualTo(answer);
        }
    }

    @Test
    void anotherReplicaShowsTheSameForAClock() throws IOException {
        try (var nodes = nodes("a", "b").openAll()) {
            var first = added(nodes.get("a"), "first");
            added(nodes.get("a"), "second");
            assertThat(elements(nodes.get("b"), new PointInTime.Had(first)))
                    .containsExactly("first");
        }
    }

    @Test
    void updateCountsFromItsArrivalAlsoAfterARestart() throws IOException, InterruptedException {
        try (var nodes = nodes("a", "b").with(Setting.LOG_HISTORY_TIME, Duration.ofDays(1))) {
            nodes.openAll();
            var first = new PointInTime.Had(added(nodes.get("a"), "first"));
            assertThat(elements(nodes.get("b"), first)).containsExactly("first");
            nodes.close("b");
            var second = new PointInTime.Had(added(nodes.get("a"), "second"));
            Thread.sleep(5);
            var absent = new PointInTime.At(Instant.now());
            Thread.sleep(5);
            Nodes.awaitServing(nodes.open("b"));
            assertThat(elements(nodes.get("b"), second)).containsExactly("first", "second");
            var back = new PointInTime.At(Instant.now());
            nodes.close("b");
            Nodes.awaitServing(nodes.open("b"));
            assertThat(elements(nodes.get("a"), absent)).containsExactly("first", "second");
            assertThat(elements(nodes.get("b"), absent)).containsExactly("first");
            assertThat(elements(nodes.get("b"), back)).containsExactly("first", "second");
        }
    }

    @Test
    void onlyWhatFitsIsSeenWhole() throws IOException {
        try (var nodes =
                nodes("a").with(Setting.LIMIT_EARLIER_VIEW, new Amount.Fixed(100_000)).openAll()) {
            var node = nodes.get("a");
            added(node, PADDING);
            var then = new PointInTime.Had(node.view().clock());
            assertThat(ask(node, then, Scope.ALL))
                    .isInstanceOfSatisfying(
                            Response.Busy.class,
                            busy -> {
                                assertThat(busy.limit()).isEqualTo("limit.earlier-view");
                                assertThat(busy.why()).contains("ask for fewer keys");
                            });
            assertThat(ask(node, then, Scope.of(List.of(Bytes.of("another")))))
                    .isInstanceOf(Response.Covered.class);
        }
    }

    @Test
    void futureIsRefusedAndThePresentIsShownAtOnce() throws IOException {
        try (var nodes = nodes("a").openAll()) {
            var node = nodes.get("a");
            assertThat(ask(node, new PointInTime.At(node.now().plusSeconds(5)), Scope.ALL))
                    .isInstanceOfSatisfying(
                            Response.Refused.class,
                            refused -> assertThat(refused.why()).contains("is in the future"));
            added(node, "first");
            assertThat(elements(node, new PointInTime.At(node.now().plusMillis(900))))
                    .containsExactly("first");
        }
    }
}
