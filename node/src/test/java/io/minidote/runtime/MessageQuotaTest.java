package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.ReplicaId;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageQuotaTest {
    private static final long MILLI = 1_000_000;
    private final MessageQuota quota = new MessageQuota();

    private Mailbox.Mail wholeQuota() {
        var peer = new ReplicaId("b", 1);
        var input = new Input.Received(new Envelope(peer, 1, new PeerMessage.Pull(peer, 1)));
        return new Mailbox.Mail.Message(input, (int) quota.bytes(), 0, false);
    }

    @Test
    void itFollowsTheSpeedOfTheReplica() {
        for (var i = 0; i < 8; i++) {
            quota.stepped(List.of(wholeQuota()), MILLI);
        }
        assertThat(quota.bytes()).isEqualTo(MessageQuota.MOST);
        quota.stepped(List.of(wholeQuota()), 400 * MILLI);
        assertThat(quota.bytes()).isEqualTo(MessageQuota.MOST / 4);
        quota.stepped(List.of(wholeQuota()), 60_000 * MILLI);
        assertThat(quota.bytes()).isEqualTo(MessageQuota.LEAST);
    }

    @Test
    void idleTurnsAndSlowRequestsChangeNothing() {
        quota.stepped(List.of(wholeQuota()), MILLI);
        var before = quota.bytes();
        quota.stepped(List.of(), MILLI);
        var request = new Mailbox.Mail.Request(new Input.Inspect(new CallId() {}), 1, false);
        quota.stepped(List.of(wholeQuota(), request), 5_000 * MILLI);
        assertThat(quota.bytes()).isEqualTo(before).isGreaterThan(MessageQuota.LEAST);
    }
}
