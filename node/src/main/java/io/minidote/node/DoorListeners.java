package io.minidote.node;

import io.minidote.replica.Input;
import io.minidote.replica.KeyChange;
import io.minidote.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Registers the callbacks of doors. Those that come before the data is read wait here for the
/// loop.
final class DoorListeners {

    private final List<Consumer<Loop>> early = new ArrayList<>();
    private @Nullable Loop started;

    synchronized void start(Loop loop) {
        early.forEach(registration -> registration.accept(loop));
        early.clear();
        started = loop;
    }

    synchronized void register(Consumer<Loop> registration) {
        if (started == null) {
            early.add(registration);
        } else {
            registration.accept(started);
        }
    }

    /// @return ends the listening
    Runnable notice(Consumer<KeyChange> listener) {
        register(loop -> {
            loop.gateway().notice(listener);
            loop.tell(new Input.Notify(true));
        });
        return () ->
                register(loop -> {
                    loop.gateway().ignore(listener);
                    loop.tell(new Input.Notify(loop.gateway().isNoticing()));
                });
    }
}
