package io.minidote.sim.time;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

/// A record of a run: the last steps of each node for people, and a hash of all steps, which shows
/// whether two runs were equal.
public final class Trace {

    private static final int KEPT = 40;

    /// A step. It becomes text only when it is read.
    private record Step(long micros, String what, Object value) {
        @Override
        public String toString() {
            var text = String.valueOf(value);
            return "%10d µs  %-10s %s"
                    .formatted(
                            micros,
                            what,
                            text.length() > 300 ? text.substring(0, 300) + "…" : text);
        }
    }

    private final Agenda agenda;
    private final Map<String, Deque<Step>> steps = new TreeMap<>();
    private long hash = 1;

    public Trace(Agenda agenda) {
        this.agenda = agenda;
    }

    /// @param fingerprint the same for the same value in another run
    public void step(String node, String what, Object value, long fingerprint) {
        var latest = steps.computeIfAbsent(node, _ -> new ArrayDeque<>());
        if (latest.size() == KEPT) {
            latest.remove();
        }
        latest.add(new Step(agenda.micros(), what, value));
        mix(agenda.micros());
        mix(node.hashCode());
        mix(what.hashCode());
        mix(fingerprint);
    }

    private void mix(long value) {
        hash = (hash ^ value) * 0x9E3779B97F4A7C15L;
        hash ^= hash >>> 29;
    }

    public long hash() {
        return hash;
    }

    public String lastSteps() {
        var text = new StringBuilder();
        steps.forEach((node, latest) -> {
            text.append("the last steps of ").append(node).append(":\n");
            latest.forEach(step -> text.append("  ").append(step).append('\n'));
        });
        return text.toString();
    }
}
