package io.minidote.doors.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import org.junit.jupiter.api.Test;

class ScriptCacheTest {

    private final ScriptCache cache = new ScriptCache();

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
}
