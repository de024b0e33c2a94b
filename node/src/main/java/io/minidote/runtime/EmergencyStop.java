package io.minidote.runtime;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.link.HeapShortage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The steps that stop a node after a failure. No step can prevent a later one. They are prepared
/// at the start, because the failure may be a full heap.
final class EmergencyStop {

    interface Step {
        void run() throws IOException;
    }

    private record Attempts(Runnable step, long most) {}

    private final List<Attempts> steps = new ArrayList<>();

    /// Adds a step that is repeated until the heap has room for it.
    EmergencyStop then(Step step) {
        steps.add(new Attempts(() -> quietly(step), Long.MAX_VALUE));
        return this;
    }

    /// Adds a step that is skipped if the heap stays full.
    EmergencyStop ifPossible(Step step) {
        steps.add(new Attempts(() -> quietly(step), 3));
        return this;
    }

    void run() {
        for (var i = 0; i < steps.size(); i++) { // an iterator would need heap
            var next = steps.get(i);
            for (var left = next.most(); left > 0 && !HeapShortage.attempt(next.step()); left--) {}
        }
    }

    private static void quietly(Step step) {
        try {
            step.run();
        } catch (OutOfMemoryError full) {
            throw full;
        } catch (Throwable another) {
            warn(another);
        }
    }

    private static void warn(Throwable another) {
        try {
            LOG.warn("on the way out: {}", another.getMessage());
        } catch (Throwable _) {
            // A full heap can leave a class of the logging uninitialised for good.
        }
    }
}
