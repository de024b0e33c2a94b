package io.minidote.doors.redis;

import static io.minidote.near.NearRole.Kind.FOLLOWER;
import static io.minidote.near.NearRole.Kind.GATHERING;
import static io.minidote.near.NearRole.Kind.PRIMARY;
import static io.minidote.near.NearRole.Kind.SEEKING;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.doors.redis.options.RedisDoorOptions;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A tool at the follower b, which lacks a write, while a is the primary.
@Tag("slow")
class ToolsAtAFollowerTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    /// @param writer the hub that has run the write
    private static HeldGroup lagging(String writer, Duration timeout) throws IOException {
        var group = new HeldGroup(RedisDoorOptions.at(0).with(it -> it.sessionTimeout = timeout));
        group.replicas.lag("b");
        assertThat(group.client(writer).ask("SET", "k", "1")).isEqualTo("+OK");
        group.become("a", PRIMARY);
        group.become("b", FOLLOWER);
        return group;
    }

    private static RespClient beginExport(HeldGroup group) throws IOException {
        var tool = group.client("b");
        tool.say("MINIDOTE.EXPORT", "BEGIN");
        return tool;
    }

    private static void assertExportsTheWrite(RespClient tool) throws IOException {
        assertThat(tool.answer()).startsWith("[");
        assertThat(tool.ask("MINIDOTE.EXPORT", "NEXT")).contains("\"k\"");
    }

    /// The write is no event of the primary, as after a hand-over.
    @Test
    void itWaitsForAllThatThePrimaryHas() throws Exception {
        try (var group = lagging("c", LONG)) {
            var tool = beginExport(group);
            group.nextTunnel().run();
            Thread.sleep(50); // an early reply has come by now
            group.replicas.heal();
            assertExportsTheWrite(tool);
        }
    }

    @Test
    void itWaitsThroughAChangeOfThePrimary() throws Exception {
        try (var group = lagging("a", LONG)) {
            group.become("a", GATHERING);
            group.become("b", SEEKING);
            var tool = beginExport(group);
            Thread.sleep(50); // an early reply has come by now
            group.become("b", FOLLOWER);
            group.nextTunnel().run(); // a claimant may lack writes, and does not answer
            var second = group.nextTunnel();
            group.become("a", PRIMARY);
            second.run();
            group.replicas.heal();
            assertExportsTheWrite(tool);
        }
    }

    @Test
    void itIsRefusedEachTimeWhileTheFollowerStandsStill() throws Exception {
        try (var group = lagging("a", Duration.ofMillis(50))) {
            var tool = beginExport(group);
            group.nextTunnel().run();
            assertThat(tool.answer()).startsWith("-TIMEOUT").contains("its primary a");
            assertThat(tool.ask("SYNC")).startsWith("-TIMEOUT");
        }
    }

    @Test
    void aFollowerThatIsCutOffGivesTheDataThatItHas() throws Exception {
        try (var group = lagging("a", LONG)) {
            var tool = beginExport(group);
            var _ = group.nextTunnel();
            group.become("b", PRIMARY);
            assertThat(tool.answer()).startsWith("[");
            assertThat(tool.ask("MINIDOTE.EXPORT", "NEXT")).doesNotContain("\"k\"");
        }
    }
}
