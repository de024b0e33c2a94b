package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ProtocolErrorTest {

    @Test
    void theSocketClosesAlthoughTheClientKeepsSending() throws IOException {
        var node = Replicas.running("a").node("a");
        try (var door = RedisDoor.open(OneDoor.OPTIONS, node, Admin.none(), NodeInfo.none());
                var client = new RespClient(door.address())) {
            client.raw("*1\r\n+PING\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(client.answer()).startsWith("-ERR Protocol error");
            assertThatIOException()
                    .isThrownBy(() -> {
                        for (var i = 0; i < 600; i++) {
                            client.say("PING");
                            Thread.sleep(Duration.ofMillis(50));
                        }
                    });
        }
    }
}
