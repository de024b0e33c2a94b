package io.minidote.sim.time;

import java.util.PriorityQueue;

/// Virtual time, and the events planned in it. Time advances from one event to the next.
public final class Agenda {

    private record Entry(long micros, long number, Runnable what) implements Comparable<Entry> {
        @Override
        public int compareTo(Entry other) {
            var order = Long.compare(micros, other.micros);
            return order != 0 ? order : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Entry> entries = new PriorityQueue<>();
    private long micros;
    private long added;

    /// Virtual microseconds since the run began.
    public long micros() {
        return micros;
    }

    public void in(long delayMicros, Runnable what) {
        entries.add(new Entry(micros + delayMicros, added++, what));
    }

    /// Runs the next event, if there is one.
    public boolean next() {
        var entry = entries.poll();
        if (entry == null) {
            return false;
        }
        micros = entry.micros();
        entry.what().run();
        return true;
    }
}
