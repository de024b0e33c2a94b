package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.replica.ReplicaAccess;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundEndTest {

    private final List<String> calls = new ArrayList<>();

    /// It lets updates wait for two further rounds.
    private final ReplicaAccess replica =
            (ReplicaAccess)
                    Proxy.newProxyInstance(
                            ReplicaAccess.class.getClassLoader(),
                            new Class<?>[] {ReplicaAccess.class},
                            (_, method, arguments) -> {
                                calls.add(method.getName());
                                return arguments != null && (int) arguments[0] < 2;
                            });

    @Test
    void updatesThatWaitStartOnceWithoutAFurtherRequest() {
        var channel = new EmbeddedChannel();
        var end = new RoundEnd(channel.eventLoop(), replica);
        for (var turn = 0; turn < 2; turn++) {
            calls.clear();
            end.run();
            end.run(); // a further request has come meanwhile
            assertThat(calls).containsExactly("gather");

            channel.runScheduledPendingTasks();
            channel.runScheduledPendingTasks();
            assertThat(calls).containsExactly("gather", "gather", "gather", "flushHere");
        }
    }
}
