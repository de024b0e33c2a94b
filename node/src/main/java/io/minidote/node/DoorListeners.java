package io.minidote.node;

import io.minidote.replica.Input;
import io.minidote.replica.KeyChange;
import io.minidote.transaction.Announcement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The callbacks of doors. Those that come before the data is read wait here for the loop.
final class DoorListeners {

    private final List<Consumer<Announcement>> earlyListeners = new ArrayList<>();
    private final List<Consumer<KeyChange>> earlyNoticing = new ArrayList<>();
    private Optional<Input.Evaluate> evaluation = Optional.empty();
    private @Nullable NodeRuntime runtime;

    synchronized void start(NodeRuntime started) {
        earlyListeners.forEach(started.loop().gateway()::listen);
        earlyNoticing.forEach(listener -> notice(started, listener));
        evaluation.ifPresent(started.loop()::evaluateWith);
        earlyListeners.clear();
        earlyNoticing.clear();
        runtime = started;
    }

    synchronized void listen(Consumer<Announcement> listener) {
        var here = runtime;
        if (here == null) {
            earlyListeners.add(listener);
        } else {
            here.loop().gateway().listen(listener);
        }
    }

    synchronized Runnable notice(Consumer<KeyChange> listener) {
        var here = runtime;
        if (here == null) {
            earlyNoticing.add(listener);
        } else {
            notice(here, listener);
        }
        return () -> ignore(listener);
    }

    private static void notice(NodeRuntime here, Consumer<KeyChange> listener) {
        here.loop().gateway().notice(listener);
        here.loop().tell(new Input.Notify(true));
    }

    private synchronized void ignore(Consumer<KeyChange> listener) {
        var here = runtime;
        if (here == null) {
            earlyNoticing.remove(listener);
        } else {
            var gateway = here.loop().gateway();
            gateway.ignore(listener);
            here.loop().tell(new Input.Notify(gateway.isNoticing()));
        }
    }

    synchronized void evaluateWith(Input.Evaluate intents) {
        evaluation = Optional.of(intents);
        if (runtime != null) {
            runtime.loop().evaluateWith(intents);
        }
    }
}
