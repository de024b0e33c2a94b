package io.minidote.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.spring.Programs.Sites;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.context.ApplicationContext;

class CacheTest {

    record Product(String name, int lookup) {}

    @EnableCaching
    static class Catalogue {
        private final AtomicInteger lookups = new AtomicInteger();

        @Cacheable("products")
        public Product find(String name) {
            return new Product(name, lookups.incrementAndGet());
        }

        @Cacheable("later")
        public CompletableFuture<Product> findLater(String name) {
            return CompletableFuture.completedFuture(new Product(name, lookups.incrementAndGet()));
        }
    }

    @EnableCaching
    static class OnlyCaching {}

    @Test
    void instancesShareTheirEntries() {
        atBothSites((sites, kiel, oslo) -> {
            kiel.getBean(Catalogue.class).find("milk");
            var tea = kiel.getBean(Catalogue.class).find("tea");
            var rice = kiel.getBean(Catalogue.class).findLater("rice").join();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> cache(kiel, "later").get("rice") != null);
            sites.settle();
            assertThat(oslo.getBean(Catalogue.class).find("tea")).isEqualTo(tea);
            assertThat(oslo.getBean(Catalogue.class).findLater("rice").join()).isEqualTo(rice);
        });
    }

    @Test
    void anEvictionWinsOverAConcurrentPut() {
        atBothSites((sites, kiel, oslo) -> {
            products(kiel).put("tea", "old");
            sites.cut();
            products(kiel).evict("tea");
            products(kiel).evict("unseen");
            products(oslo).put("tea", "stale");
            products(oslo).put("unseen", "stale");
            products(oslo).put("milk", "kept");
            sites.heal();
            for (var site : List.of(kiel, oslo)) {
                assertThat(products(site).get("tea")).isNull();
                assertThat(products(site).get("unseen")).isNull();
                assertThat(products(site).get("milk", String.class)).isEqualTo("kept");
            }
            products(oslo).put("tea", "new");
            assertThat(products(oslo).get("tea", String.class)).isEqualTo("new");
        });
    }

    @Test
    void aClearWinsOverConcurrentPutsOfAllKeys() {
        atBothSites((sites, kiel, oslo) -> {
            products(kiel).put("tea", "old");
            cache(kiel, "other").put("tea", "kept");
            sites.cut();
            products(kiel).clear();
            products(kiel).put("rice", "new");
            products(oslo).put("unseen", "stale");
            sites.heal();
            for (var site : List.of(kiel, oslo)) {
                assertThat(products(site).get("tea")).isNull();
                assertThat(products(site).get("unseen")).isNull();
                assertThat(products(site).get("rice", String.class)).isEqualTo("new");
                assertThat(cache(site, "other").get("tea", String.class)).isEqualTo("kept");
            }
        });
    }

    @Test
    void anEvictionDuringASynchronisedLoadWins() {
        caching(Programs.inMemory())
                .run(context -> {
                    var cache = products(context);
                    for (var removal : List.<Runnable>of(() -> cache.evict("tea"), cache::clear)) {
                        assertThat(
                                        cache.get(
                                                "tea",
                                                () -> {
                                                    removal.run();
                                                    return "stale";
                                                }))
                                .isEqualTo("stale");
                        assertThat(cache.get("tea")).isNull();
                    }
                    assertThat(cache.get("tea", () -> "new")).isEqualTo("new");
                    assertThat(cache.get("tea", String.class)).isEqualTo("new");
                });
    }

    @Test
    void threadsLoadAndPutAValueOnce() {
        caching(Programs.inMemory())
                .run(context -> {
                    var cache = products(context);
                    var loads = new AtomicInteger();
                    var puts = new AtomicInteger();
                    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                        for (var i = 0; i < 8; i++) {
                            threads.execute(() -> cache.get("tea", loads::incrementAndGet));
                            threads.execute(() ->
                                    puts.addAndGet(cache.putIfAbsent("milk", 1) == null ? 1 : 0));
                        }
                    }
                    assertThat(loads).hasValue(1);
                    assertThat(puts).hasValue(1);
                    assertThatThrownBy(() -> cache.get("rice", () -> Integer.parseInt("none")))
                            .isInstanceOf(Cache.ValueRetrievalException.class)
                            .hasCauseInstanceOf(NumberFormatException.class);
                });
    }

    @Test
    @SuppressWarnings("JavaUtilDate") // programs use it as a key
    void differentKeysHaveDifferentEntries() {
        record Pair(String a, String b) {}
        caching(Programs.inMemory())
                .run(context -> {
                    var keys =
                            List.of(
                                    1,
                                    1L,
                                    "1",
                                    "",
                                    "\ud800",
                                    "?",
                                    new Date(1),
                                    new Date(2),
                                    SimpleKey.EMPTY,
                                    new SimpleKey("a, b", "c"),
                                    new SimpleKey("a", "b, c"),
                                    new SimpleKey("a", null),
                                    new SimpleKey("a", "null"),
                                    new Pair("a, b=b", "c"),
                                    new Pair("a", "b, b=c"),
                                    List.of("a, b"),
                                    List.of("a", "b"),
                                    new SimpleKey(new int[] {1}, 2));
                    var cache = products(context);
                    keys.forEach(key -> cache.put(key, keys.indexOf(key)));
                    keys.forEach(key ->
                            assertThat(cache.get(key, Integer.class)).isEqualTo(keys.indexOf(key)));
                    assertThat(cache.get(new SimpleKey(new int[] {1}, 2))).isNotNull();
                    var withoutText = new Object();
                    cache.put(withoutText, 1);
                    assertThat(cache.get(withoutText)).isNull();
                    cache.put("none", null);
                    assertThat(requireNonNull(cache.get("none")).get()).isNull();
                });
    }

    @Test
    void aLoadMayChangeItsKey() {
        caching(Programs.inMemory())
                .run(context -> {
                    var names = new ArrayList<>(List.of("tea", "milk"));
                    products(context).get(names, names::removeLast);
                    assertThat(products(context).get(List.of("tea"))).isNull();
                    assertThat(products(context).get(List.of("tea", "milk"))).isNotNull();
                });
    }

    @Test
    void entriesExpireByTheTimeOfTheirCache() {
        caching(
                        Programs.inMemory(
                                "minidote.cache.time-to-live=50ms",
                                "minidote.cache.times-to-live.products=1h",
                                "minidote.cache.times-to-live.lasting=0"))
                .run(context -> {
                    var names = List.of("products", "lasting", "short");
                    names.forEach(name -> cache(context, name).put("tea", 1));
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> cache(context, "short").get("tea") == null);
                    assertThat(cache(context, "lasting").get("tea")).isNotNull();
                    assertThat(
                                    context.getBean(Minidote.class)
                                            .lifetime("spring-cache:products", "tea")
                                            .expires()
                                            .orElseThrow())
                            .isBetween(
                                    Instant.now().plusSeconds(3000),
                                    Instant.now().plusSeconds(3601));
                });
    }

    @Test
    void aNameWithDotsHasItsTimeToLive() {
        caching(Programs.inMemory("minidote.cache.times-to-live.shop.Product=1h"))
                .run(context -> {
                    cache(context, "shop.Product").put("tea", 1);
                    var db = context.getBean(Minidote.class);
                    assertThat(db.lifetime("spring-cache:shop.Product", "tea").expires())
                            .isPresent();
                });
        caching(Programs.inMemory("minidote.cache.times-to-live.shop.Product=soon"))
                .run(context ->
                        assertThat(context)
                                .getFailure()
                                .hasMessageContaining("times-to-live.shop.Product"));
    }

    @Test
    void aValueBeyondTheLimitIsNotCached() {
        caching(Programs.inMemory("minidote.limit.value=1 KiB"))
                .run(context -> {
                    var cache = products(context);
                    cache.put("milk", "old");
                    cache.put("milk", "x".repeat(2_000));
                    assertThat(cache.get("milk")).isNull();
                });
    }

    @Test
    void aFullNodeEvictsOnlyEntriesOfCaches() {
        caching(Programs.inMemory("minidote.memory.max=4 MiB"))
                .run(context -> {
                    var db = context.getBean(Minidote.class);
                    db.set("0", "cart").add("milk");
                    db.set("shop", "cart").add("milk");
                    var cache = products(context);
                    var value = "x".repeat(40_000);
                    for (var i = 0; i < 200; i++) {
                        cache.put(i, value);
                    }
                    assertThat(db.node().eviction().evicted()).isGreaterThan(90);
                    db.set("shop", "cart").add(value);
                    assertThat(db.set("0", "cart").size()).isEqualTo(1);
                    assertThat(db.set("shop", "cart").size()).isEqualTo(2);
                });
    }

    @Test
    void aValueWithoutRoomIsNotCached() {
        caching(Programs.inMemory("minidote.memory.max=2 MiB"))
                .run(context -> {
                    var cache = products(context);
                    cache.put("milk", "old");
                    cache.put("milk", "x".repeat(2_200_000));
                    assertThat(cache.get("milk")).isNull();

                    context.getBean(Minidote.class).node().eviction().lowerLimit(1);
                    assertThat(context.getBean(Catalogue.class).find("tea").name())
                            .isEqualTo("tea");
                });
    }

    @Test
    void aFullNodeCanClearACache() {
        atBothSites((sites, kiel, oslo) -> {
            products(kiel).put("milk", "old");
            sites.cut();
            products(oslo).put("tea", "concurrent");
            var eviction = sites.kiel().node().eviction();
            eviction.lowerLimit(1);
            products(kiel).clear();
            assertThat(sites.kiel().keys("spring-cache:products", "")).isEmpty();

            sites.heal();
            assertThat(products(kiel).get("tea")).isNull();
            eviction.lowerLimit(0);
            products(kiel).put("rice", "new");
            sites.settle();
            assertThat(products(oslo).get("tea")).isNull();
            assertThat(products(oslo).get("rice", String.class)).isEqualTo("new");
        });
    }

    @Test
    void theProgramsOwnChoiceStays() {
        Programs.inMemory().run(context -> assertThat(context).doesNotHaveBean(CacheManager.class));
        caching(Programs.inMemory("spring.cache.type=simple"))
                .withBean(ConcurrentMapCacheManager.class)
                .run(context -> assertThat(context).hasSingleBean(CacheManager.class));
        caching(Programs.inMemory())
                .withBean(ConcurrentMapCacheManager.class)
                .run(context -> assertThat(context).hasSingleBean(CacheManager.class));
    }

    @Test
    void thePropertiesOfAnotherStoreChooseIt() {
        for (var property :
                List.of(
                        "spring.cache.caffeine.spec=expireAfterWrite=10s",
                        "spring.cache.redis.timeToLive=10s",
                        "spring.cache.jcache.config=classpath:ehcache.xml")) {
            // Without Boot's configuration of that store, the program has no caches at all.
            caching(Programs.inMemory(property))
                    .run(context ->
                            assertThat(context).getFailure().hasMessageContaining("CacheManager"));
        }
        caching(Programs.inMemory("spring.cache.cache-names=products"))
                .run(context ->
                        assertThat(products(context).getNativeCache())
                                .isInstanceOf(Minidote.class));
    }

    @Test
    void aShardRefusesCachesAtTheStart(@TempDir Path folder) {
        caching(Programs.plain())
                .withPropertyValues(Programs.shard(folder))
                .run(context ->
                        assertThat(context)
                                .getFailure()
                                .hasMessageContainingAll("without shards", "spring.cache.type"));
    }

    @Test
    void aProgramWithoutJacksonCachesSerializableValues() {
        Programs.inMemory()
                .withUserConfiguration(OnlyCaching.class)
                .withClassLoader(new FilteredClassLoader("tools.jackson", "com.fasterxml"))
                .run(context -> {
                    products(context).put("tea", List.of(1L));
                    assertThat(products(context).get("tea", Object.class)).isEqualTo(List.of(1L));
                    products(context).put("tea", new Product("tea", 1));
                    assertThat(products(context).get("tea")).isNull();
                });
    }

    private interface Scene {
        void play(Sites sites, ApplicationContext kiel, ApplicationContext oslo);
    }

    private static void atBothSites(Scene scene) {
        try (var sites = Sites.open()) {
            var program = caching(Programs.plain());
            program.withBean(Minidote.class, sites::kiel)
                    .run(kiel ->
                            program.withBean(Minidote.class, sites::oslo)
                                    .run(oslo -> scene.play(sites, kiel, oslo)));
        }
    }

    private static ApplicationContextRunner caching(ApplicationContextRunner program) {
        return program.withUserConfiguration(Catalogue.class);
    }

    private static Cache products(ApplicationContext context) {
        return cache(context, "products");
    }

    private static Cache cache(ApplicationContext context, String name) {
        return requireNonNull(context.getBean(CacheManager.class).getCache(name));
    }
}
