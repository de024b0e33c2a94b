package io.minidote.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minidote.clock.VectorClock;
import io.minidote.replica.Input;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/// Strong writes at a leader whose log has little room. The leader is a.
class StrongRoomTest extends StrongScenario {

    @Test
    void aCallWaitsIfOtherFramesOfItsStepHaveTakenTheRoom() {
        var strong = new Cluster.Asked("strong");
        a.step(
                new Input.Room(300),
                new Input.Update(strong, VectorClock.EMPTY, Instant.MAX, count("s:count")),
                new Input.Update(
                        new Cluster.Asked("causal"),
                        VectorClock.EMPTY,
                        Instant.MAX,
                        count("causal")));
        pass(500);

        assertEquals("1", b.value(string("s:count")).toString());
    }

    @Test
    void aFullDiskRefusesIt() {
        a.room = 10;
        var answer = update(a, count("s:count"));
        a.room = 1 << 20;
        pass(500);

        assertEquals("NoRoom", answer.get());
    }
}
