package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClientGatewayTest {

    @Test
    void aCallerWaitsEachTimeThatTheNodeLoadsItsData() {
        var gateway = new ClientGateway(new ByteBudget(1));
        gateway.open();
        assertThat(gateway.served()).isCompleted();

        gateway.shut("reading the data directory");
        var served = gateway.served();
        gateway.shut("reading the data directory: 50 %");
        assertThat(served).isNotDone();

        gateway.open();
        assertThat(served).isCompleted();
    }
}
