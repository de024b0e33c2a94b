package io.minidote.doors.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.budget.FakeHeap;
import io.minidote.budget.Headroom;
import io.minidote.budget.MemoryBudget;
import org.junit.jupiter.api.Test;

class ScriptCacheTest {

    private final FakeHeap heap = new FakeHeap(12L << 30, () -> 0);
    private final MemoryBudget budget = new MemoryBudget(heap);
    private final ScriptCache cache = new ScriptCache(budget);

    @Test
    void libraryIsParsedOnceAndIsNoScript() {
        var code = "#!lua name=l\nlocal a = 1";

        assertThat(cache.library(Bytes.of(code))).isSameAs(cache.library(Bytes.of(code)));
        assertThat(cache.find(ScriptCache.hash(Bytes.of(code)))).isEmpty();
    }

    @Test
    void scriptThatIsSentAgainOutlivesOthers() {
        var used = cache.add(Bytes.of("return 'used'"));
        var unused = cache.add(Bytes.of("return 'unused'"));
        for (var i = 0; i < 1_000; i++) {
            cache.add(Bytes.of("return " + i));
            assertThat(cache.add(Bytes.of("return 'used'"))).isSameAs(used);
        }

        assertThat(cache.find(unused.hash())).isEmpty();
        assertThat(cache.find(cache.add(unused.text()).hash())).isPresent();
    }

    @Test
    void cacheFollowsTheBudgetAndYieldsToData() {
        heap.size = 16 << 20;
        var small = new ScriptCache(budget);
        for (var i = 0; i < 100; i++) {
            small.add(Bytes.of("return '" + "x".repeat(25_000) + i + "'"));
        }
        var latest = small.add(Bytes.of("return 1"));
        assertThat(held()).isBetween(900_000L, 1L << 20);

        heap.latest = new Headroom(12L << 30, 16 << 20, 0, 2 << 20, 15 << 20);
        small.trim();
        assertThat(held()).isLessThanOrEqualTo(1L << 17);
        assertThat(small.find(latest.hash())).isPresent();

        small.close();
        assertThat(held()).isZero();
    }

    private long held() {
        return budget.held().getOrDefault(MemoryBudget.Holder.SCRIPTS, 0L);
    }
}
