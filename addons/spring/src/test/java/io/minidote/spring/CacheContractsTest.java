package io.minidote.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import io.minidote.programs.Ports;
import io.minidote.spring.Programs.Sites;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.context.ApplicationContext;

/// Loads, and caches at a node that can't do everything.
class CacheContractsTest {

    @EnableCaching
    static class Caching {}

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final ApplicationContextRunner program =
            Programs.plain().withUserConfiguration(Caching.class);
    private final ApplicationContextRunner alone =
            program.withPropertyValues("minidote.in-memory=true");

    @Test
    void aLoadMayTakeLongerThanATransaction() {
        alone.withPropertyValues("minidote.transaction.timeout=10ms")
                .run(context -> {
                    things(context)
                            .get(
                                    "tea",
                                    () -> {
                                        Thread.sleep(300);
                                        return "slow";
                                    });
                    assertThat(things(context).get("tea", String.class)).isEqualTo("slow");
                });
    }

    @Test
    void aChangeAtAnotherInstanceWinsOverARunningLoad() {
        atBothSites(
                Configuration.defaults(),
                (sites, kiel, oslo) -> {
                    var changes =
                            Map.<String, Runnable>of(
                                    "put", () -> oslo.put("put", "newer"),
                                    "evicted", () -> oslo.evict("evicted"),
                                    "cleared", oslo::clear);
                    changes.forEach((key, change) -> {
                        kiel.get(
                                key,
                                () -> {
                                    change.run();
                                    sites.settle();
                                    return "older";
                                });
                        assertThat(kiel.get(key, String.class))
                                .isEqualTo(key.equals("put") ? "newer" : null);
                    });
                });
    }

    @Test
    void aLaterLoadAtAnotherInstanceLetsTheFirstOneStore() {
        atBothSites(
                Configuration.defaults(),
                (sites, kiel, oslo) -> {
                    var first = new CompletableFuture<String>();
                    var loaded = kiel.retrieve("tea", () -> first);
                    sites.settle();
                    var _ = oslo.retrieve("tea", CompletableFuture::new);
                    sites.settle();
                    first.complete("first");
                    loaded.join();
                    assertThat(kiel.get("tea", String.class)).isEqualTo("first");
                });
    }

    @Test
    void asynchronousLoadsBeginOnTheCallersThreadAndAreShared() {
        alone.run(context -> {
            var cache = things(context);
            var caller = Thread.currentThread();
            var running = new CompletableFuture<String>();
            var first =
                    cache.retrieve(
                            "tea",
                            () ->
                                    caller.equals(Thread.currentThread())
                                            ? running
                                            : CompletableFuture.completedFuture("elsewhere"));
            var second = cache.retrieve("tea", () -> CompletableFuture.completedFuture("again"));
            cache.evict("tea");
            var third = cache.retrieve("tea", () -> CompletableFuture.completedFuture("newer"));
            running.complete("older");
            assertThat(List.of(first.join(), second.join(), third.join()))
                    .containsExactly("older", "older", "newer");
            assertThat(cache.get("tea", String.class)).isEqualTo("newer");

            var failed =
                    cache.retrieve(
                            "rice",
                            () -> CompletableFuture.failedFuture(new IllegalStateException()));
            assertThatThrownBy(failed::join).hasCauseInstanceOf(IllegalStateException.class);
            assertThat(context.getBean(Minidote.class).keys("spring-cache:things", ""))
                    .containsOnly("tea");
        });
    }

    @Test
    void aLoadReplacesAnEntryThatCannotBeRead() {
        alone.run(context -> {
            var damaged = ByteBuffer.allocate(12).putLong(0).put((byte) 1).array();
            context.getBean(Minidote.class)
                    .update(
                            new Key<>(
                                    Bytes.of("spring-cache:things"),
                                    Bytes.of("tea"),
                                    StringValue.TYPE),
                            new StringValue.Operation.Assign(Bytes.copyOf(damaged)));
            things(context).get("tea", () -> "new");
            assertThat(things(context).get("tea", String.class)).isEqualTo("new");
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void anUnfitValueIsLoggedOnceAndRemovesTheOlderOne(CapturedOutput log) {
        alone.run(context -> {
            things(context).put("tea", "older");
            things(context).put("tea", Thread.currentThread());
            things(context).get("tea", Thread::currentThread);
            assertThat(things(context).get("tea")).isNull();
            assertThat(log.getAll()).containsOnlyOnce("the cache things skips a value");
        });
    }

    /// Its text needs a lazy field, as that of an entity may.
    static final class Lazy {
        boolean isDetached;

        @Override
        public String toString() {
            if (isDetached) {
                throw new IllegalStateException("detached");
            }
            return "tea";
        }
    }

    @Test
    void aKeyWhoseTextFailsIsSkippedAndStillEvicted() {
        var cycle = new ArrayList<Object>();
        cycle.add(cycle);
        alone.run(context -> {
            var cache = things(context);
            assertThat(cache.get(cycle, () -> "computed")).isEqualTo("computed");
            var key = new Lazy();
            for (var change :
                    List.<Runnable>of(() -> cache.evict(key), () -> cache.put(key, "newer"))) {
                key.isDetached = false;
                cache.put(key, "older");
                key.isDetached = true;
                assertThat(cache.get(key, () -> "computed")).isEqualTo("computed");
                change.run();
                key.isDetached = false;
                assertThat(cache.get(key)).isNull();
            }
        });
    }

    /// Its text omits the tenant.
    static final class Account {
        private final String name;
        private final Object tenant;
        private final List<Account> group = new ArrayList<>(List.of(this));
        private int hash;

        Account(String name, Object tenant) {
            this.name = name;
            this.tenant = tenant;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Account it && it.name.equals(name) && it.tenant.equals(tenant);
        }

        @Override
        public int hashCode() {
            hash = name.hashCode() + group.size();
            return hash;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @SuppressWarnings("serial")
    private static final class Orders extends ArrayList<String> {
        @SuppressWarnings("UnusedVariable") // the cache reads it
        private final String tenant;

        Orders(String tenant) {
            super(List.of("first"));
            this.tenant = tenant;
        }
    }

    private static final class Filter extends AbstractMap<String, String> {
        @SuppressWarnings("UnusedVariable") // the cache reads it
        private final String tenant;

        Filter(String tenant) {
            this.tenant = tenant;
        }

        @Override
        public Set<Entry<String, String>> entrySet() {
            return Map.of("state", "open").entrySet();
        }
    }

    @SuppressWarnings("serial")
    private static final class TenantKey extends SimpleKey {
        @SuppressWarnings("UnusedVariable") // the cache reads it
        private final String tenant;

        TenantKey(String tenant) {
            super(1, 2);
            this.tenant = tenant;
        }
    }

    @Test
    void keysWithTheSameTextDoNotShareTheirValues() {
        var makers =
                List.<Function<String, Object>>of(
                        tenant -> new Account("ada", tenant),
                        tenant -> new Account("eve", new Account("shop", List.of(tenant))),
                        tenant -> new SimpleKey(1, Set.of(new Account("ada", tenant))),
                        Orders::new,
                        Filter::new,
                        TenantKey::new,
                        tenant -> new Account("bob", new Orders(tenant)),
                        tenant -> ByteBuffer.wrap(Bytes.of(tenant).toArray()));
        atBothSites(
                Configuration.defaults(),
                (sites, kiel, oslo) -> {
                    for (var key : makers) {
                        for (var value : Arrays.asList(null, "secret")) {
                            kiel.put(key.apply("Aa"), value);
                            sites.settle();
                            assertThat(oslo.get(key.apply("BB"))).isNull();
                            assertThat(requireNonNull(oslo.get(key.apply("Aa"))).get())
                                    .isEqualTo(value);
                        }
                        assertThat(oslo.get(key.apply("BB"), () -> "own")).isEqualTo("own");
                        assertThat(oslo.get(key.apply("BB"), String.class)).isEqualTo("own");
                        oslo.evict(key.apply("BB"));
                        assertThat(oslo.get(key.apply("BB"))).isNull();

                        var _ = oslo.retrieve(key.apply("Aa"), CompletableFuture::new);
                        assertThat(
                                        oslo.retrieve(
                                                key.apply("BB"),
                                                () -> CompletableFuture.completedFuture("own")))
                                .isCompletedWithValue("own");
                        sites.settle();
                    }
                });
    }

    @Test
    void anEvictionThatIsOwedAtAStopReachesThePeers(@TempDir Path folder) {
        var member =
                program.withPropertyValues(
                        "minidote.nodes=kiel@127.0.0.1:%d,oslo@127.0.0.1:%d"
                                .formatted(Ports.free(), Ports.free()),
                        "minidote.data.dir=" + folder + "/${minidote.node.name}");
        var inKiel = member.withPropertyValues("minidote.node.name=kiel");
        // Without its peer, the node loads beyond the end of the program.
        inKiel.withPropertyValues("minidote.shutdown.timeout=1s")
                .run(kiel -> things(kiel).evict("tea"));
        member.withPropertyValues("minidote.node.name=oslo")
                .run(oslo ->
                        inKiel.run(_ -> {
                            var db = oslo.getBean(Minidote.class);
                            db.awaitServing(PATIENCE);
                            await().atMost(PATIENCE)
                                    .until(() ->
                                            db.counter("spring-cache-clears", "things").value()
                                                    == 1);
                        }));
        assertThat(folder.resolve("kiel")).isDirectoryNotContaining("glob:**/spring-cache-owed-*");
    }

    @Test
    void aStopWaitsForAnOwedClear(@TempDir Path folder) throws IOException {
        var nodes = "kiel@127.0.0.1:%d,oslo@127.0.0.1:%d".formatted(Ports.free(), Ports.free());
        var settings = Map.of("nodes", nodes, "node.name", "oslo", "data.dir", folder + "/oslo");
        var peer = Configuration.load(folder, Optional.empty(), Map.of(), settings);
        var opened = new ArrayList<Minidote>();
        program.withPropertyValues(
                        "minidote.nodes=" + nodes,
                        "minidote.node.name=kiel",
                        "minidote.shutdown.timeout=1min",
                        "minidote.data.dir=" + folder + "/kiel")
                .run(kiel -> {
                    things(kiel).clear();
                    opened.add(Minidote.open(peer));
                });
        try (var oslo = opened.getFirst()) {
            oslo.awaitServing(PATIENCE);
            await().atMost(PATIENCE)
                    .until(() -> oslo.counter("spring-cache-clears", "things").value() == 1);
        }
    }

    @Test
    void aKeyThatIsTooLongLeavesTheCacheUsable() {
        alone.withPropertyValues("minidote.limit.value=1 MiB")
                .run(context -> {
                    var cache = things(context);
                    var key = "x".repeat(1_100_000);
                    cache.put("tea", "kept");
                    cache.put(key, "skipped");
                    cache.evict(key);
                    assertThat(cache.get("tea", String.class)).isEqualTo("kept");
                });
    }

    /// A class of an optional library is missing.
    static final class Unlinked implements Serializable {
        private void writeObject(ObjectOutputStream out) {
            throw new NoClassDefFoundError("optional/Library");
        }
    }

    @Test
    void aValueWithAMissingClassIsSkipped() {
        var value = new Unlinked();
        alone.run(context -> assertThat(things(context).get("tea", () -> value)).isSameAs(value));
    }

    @Test
    void aCacheNeedsNoCopies() {
        atBothSites(
                Configuration.defaults().with(Setting.WRITE_COPIES, 2),
                (sites, kiel, _) -> {
                    sites.oslo().close();
                    assertThat(kiel.get("tea", () -> "loaded")).isEqualTo("loaded");
                    kiel.put("rice", "put");
                    assertThat(kiel.evictIfPresent("tea")).isTrue();
                    assertThat(kiel.get("tea")).isNull();
                    assertThat(kiel.get("rice", String.class)).isEqualTo("put");
                    kiel.clear();
                    assertThat(kiel.get("rice")).isNull();
                });
    }

    @Test
    void anInstanceKnowsTheCachesOfOthers() {
        try (var db = Minidote.inMemory()) {
            var sharing = program.withBean(Minidote.class, () -> db);
            sharing.run(first -> {
                things(first).put("tea", 1);
                sharing.run(second ->
                        assertThat(second.getBean(CacheManager.class).getCacheNames())
                                .containsOnly("things"));
            });
        }
    }

    /// The node waits for a peer that has not started.
    @Test
    void aLoadingNodeMissesAndEvictsLater(@TempDir Path folder) throws Exception {
        var nodes =
                "minidote.nodes=kiel@127.0.0.1:%d,oslo@127.0.0.1:%d"
                        .formatted(Ports.free(), Ports.free());
        var member =
                program.withPropertyValues(
                        nodes,
                        "minidote.data.dir=" + folder + "/${minidote.node.name}",
                        "minidote.session.timeout=1h");
        member.withPropertyValues("minidote.node.name=kiel")
                .run(kiel -> {
                    assertThat(things(kiel).get("tea", () -> "computed")).isEqualTo("computed");
                    things(kiel).put("tea", "computed");
                    things(kiel).evict("rice");
                    things(kiel).clear();
                    assertThat(things(kiel).get("tea")).isNull();
                    member.withPropertyValues("minidote.node.name=oslo")
                            .run(oslo -> {
                                var db = oslo.getBean(Minidote.class);
                                db.awaitServing(Duration.ofMinutes(1));
                                await().atMost(Duration.ofMinutes(1))
                                        .until(() ->
                                                db.counter("spring-cache-clears", "things").value()
                                                        == 1);
                            });
                });
    }

    @Test
    void variablesSetTimesToLive() {
        var variables =
                Map.<String, Object>of(
                        "MINIDOTE_CACHE_TIMES_TO_LIVE_THINGS", "1h",
                        "MINIDOTE_CACHE_TIMESTOLIVE_USER_DETAILS", "1h",
                        "MINIDOTE_CACHE_TIMES_TO_LIVE_LASTING", "1h");
        Programs.withVariables(variables)
                .withUserConfiguration(Caching.class)
                .withPropertyValues(
                        "minidote.in-memory=true", "minidote.cache.times-to-live.lasting=0")
                .run(context -> {
                    var db = context.getBean(Minidote.class);
                    for (var name :
                            List.of("things", "userDetails", "user-details", "lasting", "other")) {
                        requireNonNull(context.getBean(CacheManager.class).getCache(name))
                                .put("tea", 1);
                        var expires = db.lifetime("spring-cache:" + name, "tea").expires();
                        assertThat(
                                        expires.filter(Instant.now().plusSeconds(3000)::isBefore)
                                                .isPresent())
                                .as(name)
                                .isEqualTo(!List.of("lasting", "other").contains(name));
                    }
                });
    }

    private interface Scene {
        void play(Sites sites, Cache kiel, Cache oslo);
    }

    private void atBothSites(Configuration configuration, Scene scene) {
        try (var sites = Sites.open(configuration)) {
            program.withBean(Minidote.class, sites::kiel)
                    .run(kiel ->
                            program.withBean(Minidote.class, sites::oslo)
                                    .run(oslo -> scene.play(sites, things(kiel), things(oslo))));
        }
    }

    private static Cache things(ApplicationContext context) {
        return requireNonNull(context.getBean(CacheManager.class).getCache("things"));
    }
}
