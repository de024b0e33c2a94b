package io.minidote.doors.redis.relay;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.VectorClock;
import io.minidote.near.NearGroup;
import io.minidote.near.NearRole;
import io.minidote.near.Tunnel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The end of a tunnel that asks the primary for its clock. The primary closes it.
public final class ClockQuestion extends TunnelEnd {

    private final CompletableFuture<Optional<VectorClock>> answer = new CompletableFuture<>();

    private ClockQuestion(Tunnel tunnel) {
        super(tunnel);
    }

    /// @return empty if the member is not the primary, or the tunnel has failed
    public static CompletableFuture<Optional<VectorClock>> ask(
            NearGroup group, NearRole.Route primary) {
        var question = group.open(primary, ClockQuestion::new);
        RelaySignal.CLOCK.send(question.tunnel);
        return question.answer;
    }

    @Override
    void received(RelaySignal signal, Bytes value) {
        if (signal != RelaySignal.CLOCK) {
            throw new IllegalArgumentException("expected a clock, found " + signal);
        }
        answer.complete(Optional.of(decode(value, CausalReader::readClock)));
    }

    @Override
    public void hasRoom() {}

    @Override
    public void closed() {
        answer.complete(Optional.empty());
    }
}
