package io.minidote.migration.move;

import static io.minidote.migration.load.ScriptedServer.BUSY;
import static io.minidote.migration.load.ScriptedServer.NO_HEAP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.client.RespConnection;
import io.minidote.migration.load.ScriptedServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberTest {

    private record Fixed(RespConnection connect, String host, int port) implements Access {
        @Override
        public Access at(String otherHost, int otherPort) {
            return this;
        }
    }

    private static Member member(ScriptedServer server) {
        return new Member(new Fixed(server.connection, "", 0), "s1");
    }

    @Test
    void eachRequestGetsItsOwnReplyAfterAnOverload() throws Exception {
        try (var server = new ScriptedServer(NO_HEAP, "+b", BUSY, BUSY, "+a", "+c");
                var member = member(server)) {
            var words = List.of("a", "b", "c");
            for (var word : words) {
                member.send(List.of(word));
            }
            for (var word : words) {
                assertThat(member.receive().text()).isEqualTo(word);
            }
            assertThat(server.received("[a-c]")).containsExactly("a", "b", "c", "a", "a", "c");
        }
    }

    @Test
    void repetitionsDoNotLengthenAHold() throws Exception {
        try (var server = new ScriptedServer(BUSY, BUSY, "+late");
                var member = member(server)) {
            member.limit(new Deadline("--max-pause", Duration.ofSeconds(1).minusMillis(100)));
            assertThatThrownBy(() -> member.call("a")).hasMessageContaining("s1 answered: BUSY");
        }
    }
}
