package io.minidote.api;

import static io.minidote.node.Nodes.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.node.Administration;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.replica.ReplicaAccess.Serving;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An embedded node is forgotten while its program runs, and returns.
@Tag("slow")
class ReturnApiTest {

    @Test
    void handlesContinueAndAnOpenTransactionEnds() {
        var nodes =
                Minidote.inMemory(
                        List.of("hub", "shop"),
                        Configuration.defaults().with(Setting.TEST_FAULTS, true));
        try (var hub = nodes.getFirst();
                var shop = nodes.getLast()) {
            var sales = shop.counter("shop", "sales");
            var session = shop.session();
            var old = shop.node().view().membership().remaining().getLast();
            assertThat(isDone(shop, "cut", "hub")).isTrue();
            session.counter("shop", "sales").increment(7);
            var open = shop.transaction();
            open.counter("shop", "sales").increment(100);
            hub.counter("shop", "sales").increment(1);
            await().atMost(LONG).until(() -> isDone(hub, "forget", "shop", "--force"));
            await().atMost(LONG)
                    .until(() -> hub.node().view().membership().retired().containsKey(old));

            assertThat(isDone(shop, "heal", "all", "--timeout", "0s")).isTrue();

            await().atMost(LONG)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> !shop.node().view().membership().remains(old));
            shop.awaitServing(LONG);
            assertThat(shop.node().serving()).isInstanceOf(Serving.Yes.class);
            await().atMost(LONG).until(() -> sales.value() == 8);
            assertThatThrownBy(open::commit).isInstanceOf(NotDone.class);
            assertThat(session.counter("shop", "sales").value()).isEqualTo(8);
            session.counter("shop", "sales").increment(2);
            await().atMost(LONG).until(() -> hub.counter("shop", "sales").value() >= 8);
            assertThat(hub.session(session.clock()).counter("shop", "sales").value()).isEqualTo(10);
        }
    }

    private static boolean isDone(Minidote db, String... words) {
        var answer = new CompletableFuture<Administration.Answer>();
        db.node().administration().run(List.of(words), answer::complete);
        return answer.join() instanceof Administration.Answer.Told;
    }
}
