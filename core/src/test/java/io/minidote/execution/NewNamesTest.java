package io.minidote.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NewNamesTest {

    private static final ReplicaId A = new ReplicaId("a", 1);

    private static VectorClock clock(long events) {
        return VectorClock.EMPTY.with(A, events);
    }

    /// A name that wrongly counts as new would be removed while a silent member still uses it.
    @Test
    void beyondTheMaximumOfSpansNoNameThatAMemberKnewCountsAsNew() {
        var found = 0;
        for (var seed = 0; seed < 20; seed++) {
            var chance = new Random(seed);
            var names = new NewNames(VectorClock.EMPTY);
            var existing = new HashSet<Long>();
            var created = new HashMap<Long, Integer>();
            var silentAt = 1 + chance.nextInt(150);
            for (var event = 1; event <= 200; event++) {
                var name = 1L + chance.nextInt(150);
                if (existing.add(name)) {
                    names.appears(name);
                    created.put(name, event);
                } else {
                    existing.remove(name);
                    names.vanishes(name);
                }
                names.endTransaction();
                names.begin(clock(event));
                if (event == silentAt) {
                    names.keep(clock(event));
                }
            }
            for (var name : existing) {
                for (var known = 1; known <= 200; known++) {
                    if (names.isNew(name, clock(known))) {
                        assertThat(created.get(name)).as("seed %d", seed).isGreaterThan(known);
                        found++;
                    }
                }
            }
        }
        assertThat(found).isPositive();
    }
}
