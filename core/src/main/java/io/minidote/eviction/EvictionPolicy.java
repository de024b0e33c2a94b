package io.minidote.eviction;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// `maxmemory-policy`: which keys are evicted when memory is full.
public enum EvictionPolicy {
    NOEVICTION,
    ALLKEYS_LRU,
    ALLKEYS_LFU,
    ALLKEYS_RANDOM,
    VOLATILE_LRU,
    VOLATILE_LFU,
    VOLATILE_RANDOM,
    VOLATILE_TTL;

    /// Its name in Redis.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Optional<EvictionPolicy> of(String name) {
        return Stream.of(values())
                .filter(each -> each.toString().equalsIgnoreCase(name))
                .findFirst();
    }

    public static List<String> names() {
        return Stream.of(values()).map(EvictionPolicy::toString).toList();
    }

    /// Whether only keys are evicted that expire.
    public boolean onlyExpiring() {
        return compareTo(VOLATILE_LRU) >= 0;
    }

    public boolean byFrequency() {
        return this == ALLKEYS_LFU || this == VOLATILE_LFU;
    }

    /// Whether it goes by how keys are used.
    boolean byUse() {
        return byFrequency() || this == ALLKEYS_LRU || this == VOLATILE_LRU;
    }
}
