package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.node.Configuration;
import io.minidote.node.OptionsInTest;
import io.minidote.node.Setting;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.turn.Mail;
import io.minidote.turn.PendingCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The hold of clients before a merge in place.
class FailoverGateTest {
    private final FailoverGate gate = new FailoverGate();
    private final Mailbox mailbox = new Mailbox(16, 1_000);
    private final SteadyClock clock = new SteadyClock();
    private final List<Input> told = new ArrayList<>();
    private final CompletableFuture<Boolean> admitted = new CompletableFuture<>();

    @BeforeEach
    void hold() {
        var patient =
                Configuration.defaults().with(Setting.SHUTDOWN_TIMEOUT, Duration.ofMinutes(10));
        gate.begin(OptionsInTest.of(patient), mailbox, clock);
        gate.perform(new Action.Admit(false, false), told::add);
        gate.perform(new Action.HoldClients(true), told::add);
        gate.admit(admitted::complete);
    }

    @Test
    void clientsWaitFromTheAcceptedRequestsToTheEndOfTheDrain() {
        var fence = ((Mail.Request) mailbox.drain().getFirst()).input();
        assertThat(fence).isInstanceOf(Input.Settle.class);
        assertThat(told).isEmpty();
        ((PendingCall) fence.id()).answer(new Response.Acknowledged(0));
        assertThat(((Input.ClientsHeld) told.getFirst()).deadline())
                .isBetween(clock.now().plusSeconds(200), clock.now().plusSeconds(300));

        gate.perform(new Action.Admit(true, false), told::add);
        assertThat(admitted).isNotDone();
        gate.endMergeHold();
        assertThat(admitted).isCompletedWithValue(true);
        assertThat(mailbox.requests()).as("barriers that no replica would answer").isZero();
    }

    @Test
    void clientsContinueIfTheMergeIsCancelled() {
        gate.perform(new Action.HoldClients(false), told::add);
        assertThat(admitted).isCompletedWithValue(true);
    }

    @Test
    void aStopKeepsTheHold() {
        var _ = gate.beginStop(clock.now());
        gate.endMergeHold();
        assertThat(admitted).isNotDone();
    }
}
