package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class EvictionUseTest {

    private static Key<?, ?, ?> key(String name) {
        return new Key<>(Bytes.of("0"), Bytes.of(name), StringValue.TYPE);
    }

    /// The frequency shows the same uses as the order of `allkeys-lru`, and depends on no timing.
    @Test
    void everyReadCountsAsUse() {
        var cache = Configuration.defaults().with(Setting.MAXMEMORY_POLICY, "allkeys-lfu");
        try (var db = Minidote.inMemory(cache);
                var transaction = db.transaction()) {
            var earlier = db.at(Instant.now());
            var reads = new LinkedHashMap<String, Consumer<String>>();
            reads.put("handle", name -> db.string("0", name).value());
            reads.put("field", name -> db.map("0", name).counter("f").value());
            reads.put("session", name -> db.session().set("0", name).size());
            reads.put("transaction", name -> transaction.string("0", name).value());
            reads.put("earlier", name -> earlier.string("0", name).value());
            reads.put("several", name -> db.readObjects(List.of(key(name)), VectorClock.EMPTY));
            reads.put(
                    "async",
                    name -> db.readObjectsAsync(List.of(key(name)), VectorClock.EMPTY).join());
            var eviction = db.node().eviction();
            var unused = eviction.frequency(Bytes.of("0"), Bytes.of("unused"));
            assertThat(reads)
                    .allSatisfy((name, read) -> {
                        read.accept(name);
                        read.accept(name);
                        assertThat(eviction.frequency(Bytes.of("0"), Bytes.of(name)))
                                .isGreaterThan(unused);
                    });
        }
    }
}
