package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.move.MoveBatches;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A new database keeps the keys of a move that look expired by its clock.
class MoveClockTest extends OneDoor {

    private static final Duration ERROR = Duration.ofHours(2);

    private final Replicas old = Replicas.running("a");
    private final Replicas next = Replicas.running("b");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keysArriveAlthoughTheClockWasAheadForAWhile(boolean duringTheCopy) throws Exception {
        try (var oldDoor = open(old.node("a"));
                var newDoor = open(next.node("b"));
                var from = client(oldDoor);
                var to = client(newDoor);
                var batches = new MoveBatches(old.node("a"))) {
            StrongDoors.check(
                    from,
                    "SET s 1 EX 3600; HSET h a 1 b 2; HEXPIRE h 3600 FIELDS 1 a; SET gone 1 EX 3600",
                    "+OK; :2; [:1]; +OK");
            step(to, "FILLING");
            next.pass(duringTheCopy ? ERROR : Duration.ZERO);
            carry(batches, to);
            next.pass(duringTheCopy ? Duration.ZERO : ERROR);
            for (var i = 0; i < 100; i++) {
                next.pass(Duration.ofSeconds(1));
            }
            StrongDoors.check(from, "DEL gone", ":1");
            carry(batches, to);
            next.pass(next.passed().negated());
            step(to, "CANCELLED");

            StrongDoors.check(to, "GET s; HGET h a; EXISTS gone", "1; 1; :0");
            assertThat(to.ask("PEXPIRETIME", "s")).isEqualTo(from.ask("PEXPIRETIME", "s"));
        }
    }

    private static void step(RespClient to, String phase) throws IOException {
        assertThat(to.ask("MINIDOTE.MOVE", "STEP", phase, "1", "id")).contains("OK");
    }

    private static void carry(MoveBatches batches, RespClient to) throws Exception {
        for (var words : batches.requests()) {
            assertThat(to.ask(words.toArray(Bytes[]::new))).doesNotStartWith("-");
        }
    }
}
