package io.minidote.sim.time;

import io.minidote.replica.Input;
import java.util.ArrayList;
import java.util.List;

/// The process of a node. While it is frozen, its work waits.
public final class NodeProcess {

    private final List<Runnable> waiting = new ArrayList<>();

    /// The inputs that the next step gets before all queued ones.
    private final List<Input> urgent = new ArrayList<>();

    private boolean isFrozen;

    public boolean isFrozen() {
        return isFrozen;
    }

    public void freeze() {
        isFrozen = true;
    }

    /// Runs the work that has waited, in its order.
    public void thaw() {
        isFrozen = false;
        var due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(this::run);
    }

    /// Runs work now, or after the freeze.
    public void run(Runnable work) {
        if (isFrozen) {
            waiting.add(work);
        } else {
            work.run();
        }
    }

    public void addUrgent(Input input) {
        urgent.add(input);
    }

    public void moveUrgentTo(List<Input> inputs) {
        inputs.addAll(urgent);
        urgent.clear();
    }

    /// The work that has waited finds the node down.
    public void end() {
        urgent.clear();
        thaw();
    }
}
