package io.minidote.node;

import io.minidote.replica.Input;
import io.minidote.replica.KeyChange;
import io.minidote.runtime.Loop;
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
    private @Nullable Loop loop;

    synchronized void start(Loop started) {
        earlyListeners.forEach(started.gateway()::listen);
        earlyNoticing.forEach(listener -> notice(started, listener));
        evaluation.ifPresent(started::evaluateWith);
        earlyListeners.clear();
        earlyNoticing.clear();
        loop = started;
    }

    synchronized void listen(Consumer<Announcement> listener) {
        var here = loop;
        if (here == null) {
            earlyListeners.add(listener);
        } else {
            here.gateway().listen(listener);
        }
    }

    synchronized Runnable notice(Consumer<KeyChange> listener) {
        var here = loop;
        if (here == null) {
            earlyNoticing.add(listener);
        } else {
            notice(here, listener);
        }
        return () -> ignore(listener);
    }

    private static void notice(Loop here, Consumer<KeyChange> listener) {
        here.gateway().notice(listener);
        here.tell(new Input.Notify(true));
    }

    private synchronized void ignore(Consumer<KeyChange> listener) {
        var here = loop;
        if (here == null) {
            earlyNoticing.remove(listener);
        } else {
            var gateway = here.gateway();
            gateway.ignore(listener);
            here.tell(new Input.Notify(gateway.isNoticing()));
        }
    }

    synchronized void evaluateWith(Input.Evaluate intents) {
        evaluation = Optional.of(intents);
        if (loop != null) {
            loop.evaluateWith(intents);
        }
    }
}
