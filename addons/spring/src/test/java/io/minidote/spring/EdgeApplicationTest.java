package io.minidote.spring;

import static io.minidote.spring.Sessions.logIn;
import static io.minidote.spring.Sessions.sessions;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.programs.Ports;
import io.minidote.storage.FileDisk;
import io.minidote.storage.side.TimeFloorFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;

/// An application whose node is an edge.
@Tag("slow")
class EdgeApplicationTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final int hubPort = Ports.free();

    @TempDir Path folder;

    @Test
    void itRestartsWithoutItsHubAndMergesItsSessionsAndCachesLater() {
        var centre =
                application("centre")
                        .withPropertyValues(
                                "minidote.peer.port=" + hubPort,
                                "minidote.edge.grants=shop17 write spring-*/* signing-keys");
        var shop = application("shop17").withPropertyValues("minidote.node.role=edge");
        centre.run(hub -> {
            awaitHealth(hub);
            logIn(hub, "ada");
            prices(hub).put("tea", 3);
            prices(hub).put("rice", 2);
            shop.run(edge -> {
                awaitHealth(edge);
                await().atMost(PATIENCE).until(() -> prices(edge).get("rice") != null);
            });
        });

        shop.run(edge -> {
            awaitHealth(edge);
            assertThat(edge.getBean(Minidote.class).edgeState().uplink()).isEmpty();
            assertThat(prices(edge).get("tea", Integer.class)).isEqualTo(3);
            assertThat(sessions(edge).findByPrincipalName("ada")).hasSize(1);
            sessions(edge).findByPrincipalName("ada").keySet().forEach(sessions(edge)::deleteById);
            prices(edge).evict("tea");
            var grace = logIn(edge, "grace");

            centre.run(hub -> {
                awaitHealth(hub);
                await().atMost(PATIENCE).until(() -> sessions(hub).findById(grace) != null);
                assertThat(sessions(hub).findByPrincipalName("ada")).isEmpty();
                assertThat(prices(hub).get("tea")).isNull();
                assertThat(prices(hub).get("rice", Integer.class)).isEqualTo(2);
            });
        });
    }

    /// An edge that has lost its date starts with the latest time that it knew.
    @Test
    void sessionsAndCachesUseTheTimeOfTheNode() throws IOException {
        var shop =
                application("shop17")
                        .withPropertyValues(
                                "minidote.node.role=edge", "minidote.cache.time-to-live=10m");
        application("centre")
                .withPropertyValues("minidote.peer.port=" + hubPort)
                .run(_ -> shop.run(EdgeApplicationTest::awaitHealth));
        var later = Instant.now().plus(Duration.ofMinutes(40));
        TimeFloorFile.write(FileDisk.in(folder.resolve("shop17/log")), later);
        shop.run(edge -> {
            awaitHealth(edge);
            assertThat(edge.getBean(Minidote.class).node().now()).isAfter(later.minusSeconds(1));
            prices(edge).put("tea", 3);
            assertThat(prices(edge).get("tea", Integer.class)).isEqualTo(3);
            var id = logIn(edge, "ada");
            var session = Sessions.find(edge, id);
            session.setLastAccessedTime(Instant.now()); // as Spring's filter does
            assertThat(session.isExpired()).isFalse();
            assertThat(session.getLastAccessedTime()).isAfter(later.minusSeconds(2));
            sessions(edge).save(session);
            assertThat(sessions(edge).findById(id)).isNotNull();
        });
    }

    private WebApplicationContextRunner application(String name) {
        return Programs.withStarter(new WebApplicationContextRunner(), Map.of())
                .withUserConfiguration(CacheTest.OnlyCaching.class)
                .withPropertyValues(
                        "minidote.node.name=" + name,
                        "minidote.data.dir=" + folder.resolve(name),
                        "minidote.nodes=centre@127.0.0.1:" + hubPort);
    }

    private static void awaitHealth(ApplicationContext context) {
        var indicator = context.getBean(HealthIndicator.class);
        await().atMost(PATIENCE)
                .until(() -> requireNonNull(indicator.health()).getStatus().equals(Status.UP));
    }

    private static Cache prices(ApplicationContext context) {
        return requireNonNull(context.getBean(CacheManager.class).getCache("prices"));
    }
}
