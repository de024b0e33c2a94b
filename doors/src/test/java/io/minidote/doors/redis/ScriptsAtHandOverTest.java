package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.near.NearRole;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ScriptsAtHandOverTest {

    @Test
    void theClaimantWaitsUntilItHasTheScriptsOfTheOldPrimary() throws Exception {
        try (var group = new HeldGroup(RedisDoorOptions.at(0))) {
            assertThat(group.client("a").ask("EVAL", "return 1", "0")).isEqualTo(":1");
            group.become("a", NearRole.Kind.ENDING);
            var settled = new CompletableFuture<Boolean>();
            group.sessions("a").settle(() -> settled.complete(true));
            var scripts = group.nextTunnel();
            settled.get(1, TimeUnit.MINUTES);

            group.become("a", NearRole.Kind.FOLLOWER);
            var gathered = new CompletableFuture<Boolean>();
            group.sessions("a").gather(() -> gathered.complete(true));
            assertThatThrownBy(() -> gathered.get(100, TimeUnit.MILLISECONDS))
                    .isInstanceOf(TimeoutException.class);

            scripts.run();
            gathered.get(1, TimeUnit.MINUTES);
            var hash = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
            assertThat(group.client("b").ask("EVALSHA", hash, "0")).isEqualTo(":1");
        }
    }
}
