package io.minidote.spring.cache;

import io.minidote.api.Minidote;
import io.minidote.spring.MinidoteAutoConfiguration;
import io.minidote.spring.values.StoredValues;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/// Keeps the caches of `@EnableCaching` in the node, unless the program has chosen another store.
@AutoConfiguration(
        after = MinidoteAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
        })
@ConditionalOnBean(CacheAspectSupport.class)
@ConditionalOnSingleCandidate(Minidote.class)
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
@Conditional(MinidoteCacheAutoConfiguration.NoOtherStore.class)
public class MinidoteCacheAutoConfiguration {

    @Bean
    CacheManager cacheManager(Minidote minidote, ApplicationContext context) {
        if (minidote.node().configuration().shards().isPresent()) {
            throw new IllegalStateException(
                    "Minidote's caches need a database without shards; choose another store by spring.cache.type");
        }
        var properties = Binder.get(context.getEnvironment());
        var usual =
                properties
                        .bind("minidote.cache.time-to-live", Duration.class)
                        .orElseGet(() -> Duration.ZERO);
        var byCache = timesToLive(properties);
        if (usual.isNegative() || byCache.values().stream().anyMatch(Duration::isNegative)) {
            throw new IllegalArgumentException(
                    "a time to live in minidote.cache is negative; 0 stands for no expiry");
        }
        return new MinidoteCacheManager(
                minidote, StoredValues.of(context), name -> byCache.getOrDefault(name, usual));
    }

    /// Binds texts, because a map of durations would drop each name that has a dot.
    private static Map<String, Duration> timesToLive(Binder properties) {
        var prefix = "minidote.cache.times-to-live";
        var texts =
                properties
                        .bind(prefix, Bindable.mapOf(String.class, String.class))
                        .orElseGet(Map::of);
        var times = new HashMap<String, Duration>();
        texts.forEach((name, text) -> {
            try {
                times.put(name, DurationStyle.detectAndParse(text));
            } catch (IllegalArgumentException wrong) {
                throw new IllegalArgumentException(
                        "%s.%s must be a duration such as 30s, not '%s'"
                                .formatted(prefix, name, text),
                        wrong);
            }
        });
        return times;
    }

    /// Boot's properties choose a store by its type, or configure one.
    static final class NoOtherStore implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            var environment = context.getEnvironment();
            var properties = Binder.get(environment);
            var any = Bindable.mapOf(String.class, String.class);
            return !environment.containsProperty("spring.cache.type")
                    && Stream.of("caffeine", "couchbase", "infinispan", "jcache", "redis")
                            .noneMatch(store ->
                                    properties.bind("spring.cache." + store, any).isBound());
        }
    }
}
