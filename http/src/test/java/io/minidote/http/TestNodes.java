package io.minidote.http;

import io.minidote.api.Minidote;
import java.util.List;

/// Clusters in memory, in each layout of buckets.
enum TestNodes {
    /// Every bucket is a table, as large buckets are in production. Freed memory is poisoned.
    TABLES,

    /// The production layout: small buckets are on the heap.
    HEAP;

    private static final String STRICT = "POISON_FREED_MEMORY";

    List<Minidote> start(List<String> names) {
        synchronized (TestNodes.class) {
            System.setProperty(STRICT, Boolean.toString(this == TABLES));
            try {
                return Minidote.inMemory(names);
            } finally {
                System.clearProperty(STRICT);
            }
        }
    }
}
