package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.eviction.EvictionPolicy;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
class KeyUseTest {

    @Test
    void everyReadOfAKeyCountsForEviction() {
        try (var web = Web.of("a")) {
            var eviction = web.node(0).node().eviction();
            eviction.policy(EvictionPolicy.ALLKEYS_LFU);
            var unused = eviction.frequency(Bytes.of("0"), Bytes.of("unused"));
            assertThat(Map.of("key", "/v1/keys/0/key", "object", "/v1/objects/0/string/object"))
                    .allSatisfy((key, path) -> {
                        assertThat(web.get(0, path).status()).isEqualTo(200);
                        assertThat(web.get(0, path).status()).isEqualTo(200);
                        assertThat(eviction.frequency(Bytes.of("0"), Bytes.of(key)))
                                .isGreaterThan(unused);
                    });
        }
    }
}
