package io.minidote.spring.cache;

import io.minidote.api.Minidote;
import io.minidote.spring.MinidoteAutoConfiguration;
import io.minidote.spring.values.StoredValues;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ConfigurableApplicationContext;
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
    CacheManager cacheManager(Minidote minidote, ConfigurableApplicationContext context)
            throws IOException {
        if (minidote.node().configuration().shards().isPresent()) {
            throw new IllegalStateException(
                    "Minidote's caches need a database without shards; choose another store by spring.cache.type");
        }
        var environment = context.getEnvironment();
        var names =
                Binder.get(environment)
                        .bind("spring.cache.cache-names", Bindable.listOf(String.class))
                        .orElseGet(List::of);
        return new MinidoteCacheManager(
                minidote, StoredValues.of(context), new TimesToLive(environment), names);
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
