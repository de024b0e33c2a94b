package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongMapTest {

    /// A step of 1,024 gives many keys the same place.
    @ParameterizedTest
    @ValueSource(longs = {1, -1, 1_024, 0x9E37_79B9_7F4A_7C15L})
    void itAgreesWithAHashMapWhileItGrowsAndShrinks(long step) {
        var random = new Random(step);
        var map = new LongMap();
        var model = new HashMap<Long, Long>();
        for (var i = 1L; i <= 20_000; i++) {
            var key = step * random.nextInt(300);
            var value = model.getOrDefault(key, LongMap.NONE);
            assertThat(map.get(key)).isEqualTo(value);
            if (i / 2_500 % 2 == 0 && random.nextInt(4) > 0) {
                assertThat(map.putIfAbsent(key, i)).isEqualTo(model.putIfAbsent(key, i) == null);
            } else {
                assertThat(map.remove(key)).isEqualTo(value);
                model.remove(key);
            }
            assertThat(map.isEmpty()).isEqualTo(model.isEmpty());
        }
    }
}
