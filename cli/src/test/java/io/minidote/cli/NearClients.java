package io.minidote.cli;

import static io.minidote.cli.NearHubs.FOLLOWER;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;

/// The set-up of tests that share a group: no keys, and two new clients at followers.
abstract class NearClients {

    final NearHubs hubs;

    /// A client at [NearHubs#FOLLOWER].
    InlineClient one;

    /// A client at [#otherNode].
    InlineClient other;

    NearClients(NearHubs hubs) {
        this.hubs = hubs;
    }

    abstract int otherNode();

    @BeforeEach
    final void connect() throws IOException {
        assertThat(hubs.ask(hubs.primary(), "FLUSHALL")).isEqualTo("+OK");
        one = hubs.client(FOLLOWER);
        other = hubs.client(otherNode());
    }
}
