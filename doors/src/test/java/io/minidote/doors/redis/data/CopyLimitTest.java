package io.minidote.doors.redis.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.Replicas;
import io.minidote.replica.Intent;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CopyLimitTest {

    @Test
    void aLargerCopyIsRefusedBeforeTheWork() {
        ReplicaAccess node = Replicas.running("a").node("a");
        var responses = new ArrayList<Response>();
        node.update(
                VectorClock.EMPTY,
                node.now().plusSeconds(60),
                writing ->
                        new Intent.Outcome.Done(
                                CopyLimit.copy(
                                        writing,
                                        CopyLimit.MOST + 1,
                                        () -> {
                                            throw new AssertionError("the work has begun");
                                        })),
                responses::add);
        node.flush();
        assertThat(responses)
                .singleElement()
                .asString()
                .contains("a copy takes at most 1610612736");
    }
}
