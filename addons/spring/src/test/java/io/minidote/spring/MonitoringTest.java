package io.minidote.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.search.MeterNotFoundException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minidote.api.Minidote;
import io.minidote.link.MemoryNetwork;
import io.minidote.link.PeerAddress;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;

class MonitoringTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void healthAndReadinessFollowTheNode() throws IOException {
        var db = waitingForItsPeer();
        Programs.plain()
                .withBean(Minidote.class, () -> db)
                .run(context -> {
                    var health = context.getBean(HealthIndicator.class);
                    var availability = context.getBean(ApplicationAvailability.class);
                    AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
                    AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
                    assertThat(requireNonNull(health.health()).getStatus())
                            .isEqualTo(Status.OUT_OF_SERVICE);
                    assertThat(requireNonNull(health.health()).getDetails())
                            .containsOnlyKeys("loading");
                    assertThat(availability.getReadinessState())
                            .isEqualTo(ReadinessState.REFUSING_TRAFFIC);
                    assertThat(availability.getLivenessState()).isEqualTo(LivenessState.CORRECT);

                    db.node().found();
                    await().atMost(PATIENCE)
                            .untilAsserted(() -> {
                                assertThat(requireNonNull(health.health()).getStatus())
                                        .isEqualTo(Status.UP);
                                assertThat(availability.getReadinessState())
                                        .isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
                            });

                    db.close();
                    assertThat(requireNonNull(health.health()).getStatus()).isEqualTo(Status.DOWN);
                    assertThat(availability.getReadinessState())
                            .isEqualTo(ReadinessState.REFUSING_TRAFFIC);
                    assertThat(availability.getLivenessState()).isEqualTo(LivenessState.BROKEN);
                });
    }

    @Test
    void aReadyNodeDoesNotOverruleTheProgram() {
        Programs.inMemory()
                .run(context -> {
                    AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
                    assertThat(context.getBean(ApplicationAvailability.class).getReadinessState())
                            .isEqualTo(ReadinessState.REFUSING_TRAFFIC);
                });
    }

    @Test
    void boot3GetsItsOwnKindOfIndicator() {
        Programs.inMemory()
                .withClassLoader(new FilteredClassLoader(HealthIndicator.class))
                .run(context -> {
                    var health =
                            context.getBean(
                                    org.springframework.boot.actuate.health.HealthIndicator.class);
                    assertThat(health.health().getStatus().getCode()).isEqualTo("UP");
                    context.getBean(Minidote.class).close();
                    assertThat(health.health().getStatus().getCode()).isEqualTo("DOWN");
                });
    }

    @Test
    void metricsAppearInMicrometer() {
        try (var sites = Programs.Sites.open()) {
            Programs.plain()
                    .withBean(Minidote.class, sites::kiel)
                    .run(context -> {
                        var registry = new SimpleMeterRegistry();
                        context.getBean(MeterBinder.class).bindTo(registry);
                        sites.kiel().counter("shop", "visits").increment(1);
                        eventually(() -> {
                            assertThat(gauge(registry, "minidote.ready")).isOne();
                            assertThat(gauge(registry, "minidote.members")).isEqualTo(2);
                            assertThat(gauge(registry, "minidote.link.up", "member", "oslo"))
                                    .isOne();
                            assertThat(
                                            registry.get("minidote.update.duration")
                                                    .functionTimer()
                                                    .count())
                                    .isPositive();
                            assertThat(
                                            registry.get("minidote.log.appended.bytes")
                                                    .functionCounter()
                                                    .count())
                                    .isPositive();
                        });
                        sites.kiel().close();
                        eventually(() -> assertThat(gauge(registry, "minidote.ready")).isZero());
                    });
        }
    }

    private static void eventually(Runnable assertions) {
        await().atMost(PATIENCE)
                .ignoreException(MeterNotFoundException.class)
                .untilAsserted(assertions::run);
    }

    private static double gauge(MeterRegistry registry, String name, String... tags) {
        return registry.get(name).tags(tags).gauge().value();
    }

    private static Minidote waitingForItsPeer() throws IOException {
        var nodes =
                List.of(new PeerAddress("kiel", "memory", 1), new PeerAddress("oslo", "memory", 2));
        var configuration =
                Configuration.defaults().with(Setting.NODE_NAME, "kiel").with(Setting.NODES, nodes);
        return Minidote.over(Node.inMemory(configuration, new MemoryNetwork()));
    }
}
