package io.minidote.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ByteArrayResource;

/// Each setting is applied or refused.
class SettingsTest {

    @Test
    void listsAndSwitchesOfYamlAreAccepted() throws IOException {
        var configuration =
                configuration(
                        Map.of(),
                        """
                        minidote:
                          node.name: kiel
                          nodes:
                            - ${minidote.node.name}@127.0.0.1:7801
                            - oslo@127.0.0.1:7802
                          strong.keys: [0/lock:*, 0/name:*]
                          peer: {compression: on, max-rate: off, banned: []}
                          http.port: off
                          test.faults: on
                          limit.queueBytes: 96 MiB
                        """);
        assertThat(configuration.text(Setting.NODES))
                .isEqualTo("kiel@127.0.0.1:7801,oslo@127.0.0.1:7802");
        assertThat(configuration.get(Setting.STRONG_KEYS)).hasSize(2);
        assertThat(configuration.text(Setting.PEER_COMPRESSION)).isEqualTo("on");
        assertThat(configuration.get(Setting.PEER_BANNED)).isEmpty();
        assertThat(configuration.get(Setting.HTTP_PORT)).isEmpty();
        assertThat(configuration.get(Setting.TEST_FAULTS)).isTrue();
        assertThat(configuration.get(Setting.LIMIT_QUEUE_BYTES)).isEqualTo(96L << 20);
    }

    @Test
    void aListIsReplacedAsAWhole() throws IOException {
        var three = "minidote.peer.banned: [a, b, c]";
        assertThat(
                        configuration(Map.of(), "minidote.peer.banned: [d]", three)
                                .get(Setting.PEER_BANNED))
                .containsExactly("d");
        assertThat(
                        configuration(Map.of(), "minidote.peer.banned: d,e", three)
                                .get(Setting.PEER_BANNED))
                .containsExactly("d", "e");
        assertThat(
                        configuration(Map.of(), three, "minidote.peer.banned: d")
                                .get(Setting.PEER_BANNED))
                .hasSize(3);
        assertThat(
                        configuration(Map.of("MINIDOTE_PEER_BANNED", "f"), three)
                                .get(Setting.PEER_BANNED))
                .containsExactly("f");
    }

    @Test
    void aServiceOfKubernetesHidesNoProperty() throws IOException {
        var configuration =
                configuration(
                        Map.of("MINIDOTE_REDIS_PORT", "tcp://127.0.0.1:6379"),
                        "minidote.redis.port: 7000");
        assertThat(configuration.get(Setting.REDIS_PORT)).isEqualTo(7000);
    }

    @Test
    void aNodeInMemoryHasItsSettingsButNoPeers() {
        Programs.inMemory(
                        "minidote.strong.keys=0/lock:*",
                        "minidote.node.name=kiel",
                        "minidote.nodes=kiel@127.0.0.1:7801,oslo@127.0.0.1:7802",
                        "minidote.write.copies=2",
                        "minidote.strong.voters=oslo")
                .run(context -> {
                    var db = context.getBean(Minidote.class);
                    assertThat(db.node().folder()).isEmpty();
                    try (var lock =
                            db.lock("0", "lock:a", Duration.ofMinutes(1), Duration.ofMinutes(1))) {
                        assertThat(lock.fence()).isOne();
                    }
                });
    }

    @ParameterizedTest
    @CsvSource({
        "redis.password=secret, minidote.redis.port",
        "redis.host=localhost, minidote.redis.port",
        "notify-keyspace-events=KEA, minidote.redis.port",
        "http.origins=https://shop.example, minidote.http.port",
        "log.format=json, logging.structured.format.console",
        "reset-users=true, minidote serve",
        "shard.user=shards, minidote serve",
        "log.snc=always, property minidote.log.snc",
        "log.sync=never, property minidote.log.sync",
        "peer.banned[1]=a, peer.banned[1]",
        "cache.time-to-life=1s, cache.time-to-life",
        "in-memory=ture, ture"
    })
    void aSettingWithoutEffectIsRefusedWithTheRemedy(String property, String remedy) {
        Programs.inMemory("minidote." + property)
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining(remedy));
    }

    @ParameterizedTest
    @CsvSource({
        "redis.port=0, minidote-http",
        "http.port=0, minidote-http",
        "search.timeout=1 s, minidote-search"
    })
    void aMissingDependencyIsNamed(String property, String artifact) {
        Programs.inMemory("minidote." + property)
                .withClassLoader(new FilteredClassLoader("io.minidote.ports", "io.minidote.search"))
                .run(context ->
                        assertThat(context)
                                .getFailure()
                                .rootCause()
                                .hasMessageContainingAll(
                                        property.split("=", -1)[0], "io.minidote:" + artifact));
    }

    @Test
    void aPortThatIsOffNeedsNothing() {
        Programs.inMemory("minidote.http.port=off", "minidote.http.names=shop.example")
                .withClassLoader(new FilteredClassLoader("io.minidote.ports"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void theLevelOfTheLogIsApplied() {
        try {
            Programs.inMemory("minidote.log.level=error")
                    .run(_ ->
                            assertThat(
                                            LoggerFactory.getLogger("io.minidote.node.Node")
                                                    .isWarnEnabled())
                                    .isFalse());
        } finally {
            LoggingSystem.get(getClass().getClassLoader()).setLogLevel("io.minidote", null);
        }
    }

    /// @param files the first overrides the others
    private static Configuration configuration(Map<String, Object> variables, String... files)
            throws IOException {
        var environment = new StandardEnvironment();
        Programs.isolate(environment, variables);
        for (var yaml : files) {
            new YamlPropertySourceLoader()
                    .load(yaml, new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
                    .forEach(environment.getPropertySources()::addLast);
        }
        return new SpringSettings(environment).configuration();
    }
}
