package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.api.NotDone;
import io.minidote.node.Administration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Strong keys by HTTP and Java, at embedded nodes without a Redis door.
@Tag("slow")
class StrongKeysTest {

    private static final String INCREMENT = "{\"increment\": 1}";

    private static Web web;

    @BeforeAll
    static void start() {
        web = Web.of("n1", "n2", "n3");
        web.node(0).makeStrong("shop", "s:*");
        awaitGroup(2, "leads; 3 of 3");
    }

    @AfterAll
    static void stop() {
        web.close();
    }

    private static String admin(int node, String... words) {
        var answer = new CompletableFuture<Administration.Answer>();
        web.node(node).node().administration().run(List.of(words), answer::complete);
        assertThat(answer.join()).isInstanceOf(Administration.Answer.Told.class);
        return answer.join().toString();
    }

    private static void awaitGroup(int node, String state) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(admin(node, "strong", "list")).contains(state));
    }

    private static String counter(String key) {
        return "/v1/objects/shop/counter_pn/" + key;
    }

    @Test
    void oneOfSeveralConditionalPatchesOfADocumentSucceeds() throws Exception {
        assertThat(web.node(0).json("shop", "s:seat").setIfAbsent("$", "{\"by\":null,\"n\":0}"))
                .isTrue();
        var requests = new ArrayList<Callable<Integer>>();
        var counts = new ConcurrentSkipListSet<Long>();
        for (var i = 0; i < 6; i++) {
            var node = i % 3;
            var patch =
                    "[{'op':'test','path':'/by','value':null},{'op':'add','path':'/by','value':%d}]"
                            .formatted(i)
                            .replace('\'', '"')
                            .getBytes(StandardCharsets.UTF_8);
            requests.add(() -> {
                counts.add(
                        web.node(node)
                                .json("shop", "s:seat")
                                .increment("$.n", 1)
                                .getFirst()
                                .longValue());
                return web.send(node, "PATCH", "/v1/documents/shop/s:seat", patch).status();
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads.invokeAll(requests).stream().map(Future::resultNow))
                    .containsExactlyInAnyOrder(200, 409, 409, 409, 409, 409);
        }
        assertThat(counts).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void concurrentIncrementsGetDifferentNumbers() throws Exception {
        var requests = new ArrayList<Callable<Web.Got>>();
        for (var i = 0; i < 30; i++) {
            var node = i % 3;
            var headers = i % 2 == 0 ? new String[] {"Idempotency-Key", "id" + i} : new String[0];
            requests.add(() -> web.post(node, counter("s:n"), INCREMENT, headers));
        }
        var numbers = new ArrayList<Integer>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var reply : threads.invokeAll(requests)) {
                assertThat(reply.get().status()).as(reply.get().response().body()).isEqualTo(200);
                assertThat(reply.get().header(ObjectUpdate.REPEATED)).isEmpty();
                numbers.add(reply.get().json().path("value").asInt());
            }
        }
        assertThat(numbers)
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 30).boxed().toList());
        var again = web.post(1, counter("s:n"), INCREMENT, "Idempotency-Key", "id0");
        assertThat(again.header(ObjectUpdate.REPEATED)).isEqualTo("true");
        assertThat(again.json().path("value").asInt()).isEqualTo(numbers.getFirst());
        assertThat(web.get(2, counter("s:n"), Call.CLOCK, "now").json().path("value").asInt())
                .isEqualTo(30);
    }

    @Test
    void ofTwoTransactionsThatFindANameFreeOneCommits() {
        try (var first = web.node(1).transaction();
                var second = web.node(2).transaction()) {
            for (var each : List.of(first, second)) {
                assertThat(each.set("shop", "s:names").contains("ada")).isFalse();
                each.set("shop", "s:names").add("ada");
                each.counter("shop", "users").increment(1);
            }
            first.commit();
            assertThatThrownBy(second::commit).isInstanceOf(NotDone.Changed.class);
        }
        web.node(0).awaitNewest();
        assertThat(web.get(0, counter("users")).json().path("value").asInt()).isEqualTo(1);
    }

    @Test
    void theMinorityRefusesOnlyStrongUpdates() {
        admin(2, "cut", "n1");
        admin(2, "cut", "n2");
        try {
            awaitGroup(2, "1 of 3");
            for (var refused :
                    List.of(
                            web.post(2, counter("s:cut"), INCREMENT),
                            web.delete(2, "/v1/keys/shop/s:unseen"),
                            web.delete(2, "/v1/keys/shop/s:unseen/expiry"),
                            web.get(2, counter("s:cut"), Call.CLOCK, "now"))) {
                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.response().body()).contains("/problems/no-quorum");
            }
            assertThatThrownBy(() -> web.node(2).counter("shop", "s:cut").increment(1))
                    .isInstanceOf(NotDone.NoQuorum.class)
                    .hasMessageContaining("1 of 3 voters");
            assertThatThrownBy(web.node(2)::awaitNewest).isInstanceOf(NotDone.NoQuorum.class);
            assertThat(web.get(2, counter("s:cut")).status()).isEqualTo(200);
            assertThat(web.post(2, counter("other"), INCREMENT).status()).isEqualTo(200);
            assertThat(web.post(1, counter("s:cut"), INCREMENT).json().path("value").asInt())
                    .isEqualTo(1);
        } finally {
            admin(2, "heal", "all");
            awaitGroup(2, "leads; 3 of 3");
        }
    }
}
