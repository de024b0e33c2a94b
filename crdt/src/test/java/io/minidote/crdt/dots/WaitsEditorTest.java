package io.minidote.crdt.dots;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WaitsEditorTest {

    @Test
    void anyNumberOfChangesHasTheResultOfSingleOnes() {
        var random = new Random(1);
        var awaited = new HashMap<Bytes, DotSet>();
        var waits = Waits.<Bytes>none();
        for (var round = 0; round < 100; round++) {
            var editor = new WaitsEditor<>(waits);
            for (var left = 1 << random.nextInt(9); left > 0; left--) {
                var key = Bytes.of(random.nextInt(200));
                var before = awaited.getOrDefault(key, DotSet.EMPTY);
                var after = DotSet.EMPTY;
                for (var name : List.of("a", "b")) {
                    if (random.nextBoolean()) {
                        after = after.with(new Dot(new ReplicaId(name, 1), 1 + random.nextInt(3)));
                    }
                }
                awaited.put(key, after);
                editor.change(key, before, after);
                waits = waits.with(key, before, after);
            }
            var built = editor.build();
            assertThat(built.waits().slice(0, built.waits().size()))
                    .isEqualTo(waits.waits().slice(0, waits.waits().size()));
            assertThat(built.weight()).isEqualTo(waits.weight());
        }
    }
}
