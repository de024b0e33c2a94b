package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.minidote.base.Bytes;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.store.Layout;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Long strong calls at replicas with a full heap. The leader is a.
class StrongMemoryTest extends StrongScenario {

    private static final ThreadLocal<BooleanSupplier> HAS_ROOM =
            ThreadLocal.withInitial(() -> () -> false);

    StrongMemoryTest() {
        super(full());
    }

    private static Cluster full() {
        var cluster = Cluster.running("a", "b", "c");
        cluster.layout =
                Layout.TINY.within(bytes -> bytes < 1 << 20 || HAS_ROOM.get().getAsBoolean());
        cluster.machines.values().forEach(Cluster.Machine::restart);
        cluster.settle();
        return cluster;
    }

    private void evaluate(Intent intent) {
        cluster.machines.values().forEach(each -> each.step(new Input.Evaluate(_ -> intent)));
    }

    @Test
    void onlyTheLargeCallOfAPipelineIsRefused() {
        evaluate(count("s:count"));
        var answer = send(b, "short", "v".repeat(4 << 20), "short");
        pass(500);
        assertThat(answer.get()).isEqualTo("1 Refused 2");
    }

    @Test
    void longCallsFollowAsTheEarlierOnesAreAnswered() {
        evaluate(count("s:count"));
        var command = "v".repeat(1 << 20);
        var answer = send(b, command, command, command, command);
        pass(500);
        assertThat(answer.get()).isEqualTo("1 2 3 4");

        answer = send(b, command, command, command, command);
        cluster.pass(6_000); // without a commit
        assertThat(answer.get())
                .as("two were never sent")
                .isEqualTo("Unknown Unknown NoQuorum NoQuorum");
    }

    @Test
    void repliesBeyondTheHeapAreDropped() {
        evaluate(_ -> new Intent.Outcome.Done(Bytes.of("v".repeat(1 << 20))));
        var answer = send(a, Stream.generate(() -> "get").limit(17).toArray(String[]::new));
        pass(500);
        assertThat(answer.get().replaceAll("v+", "v")).isEqualTo("v ".repeat(16) + "Unknown");
    }

    @Test
    void garbageDropsNoReplies() {
        evaluate(_ -> new Intent.Outcome.Done(Bytes.of("v".repeat(1 << 20))));
        var answer = send(a, Stream.generate(() -> "get").limit(17).toArray(String[]::new));
        var shortage = a.replica.shortage();
        Runnable ofOthers = () -> fail("the writer has waited for another request's relief");
        shortage.relief = ofOthers;
        HAS_ROOM.set(() -> shortage.report(() -> HAS_ROOM.set(() -> true)));
        try {
            pass(500);
        } finally {
            HAS_ROOM.remove();
        }
        assertThat(answer.get().replaceAll("v+", "v")).isEqualTo("v ".repeat(16) + "v");
        assertThat(shortage.relief).isSameAs(ofOthers);
    }
}
