package io.minidote.runtime;

import io.minidote.replica.PeerEvictions;
import java.util.Optional;
import java.util.function.Consumer;

/// Logs each new difference between the eviction policies of the members.
final class PolicyWarning {

    private final Consumer<String> warn;
    private Optional<String> logged = Optional.empty();

    PolicyWarning(Consumer<String> warn) {
        this.warn = warn;
    }

    void inspected(PeerEvictions evictions) {
        var warning = evictions.warning();
        if (!warning.equals(logged)) {
            warning.ifPresent(warn);
            logged = warning;
        }
    }
}
