package io.minidote.torture.client;

import io.minidote.history.HistoryWriter;
import io.minidote.history.Operation;
import io.minidote.history.Outcome;
import io.minidote.history.Transaction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Writes the history of all clients, and counts its transactions. Safe for any number of threads.
public final class Recorder implements AutoCloseable {

    private final HistoryWriter writer;
    private final long began = System.nanoTime();
    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
    private final Refusals refusals = new Refusals();
    private final List<Asked> asked = new ArrayList<>();
    private long operations;

    private Recorder(HistoryWriter writer) {
        this.writer = writer;
    }

    /// @param about goes into the header of the history
    public static Recorder create(Path file, Map<String, String> about) throws IOException {
        return new Recorder(HistoryWriter.create(file, about));
    }

    /// The time since the recording began.
    public Duration now() {
        return Duration.ofNanos(System.nanoTime() - began);
    }

    long micros() {
        return now().toNanos() / 1_000;
    }

    void record(
            String session,
            String replica,
            long number,
            long invoked,
            Outcome outcome,
            List<Operation> done)
            throws IOException {
        writer.append(new Transaction(session, replica, number, invoked, micros(), outcome, done));
        synchronized (this) {
            counts.merge(outcome, 1L, Long::sum);
            operations += done.size();
        }
    }

    /// Counts a refusal and its reason.
    void refused(String why) {
        refusals.add(why);
    }

    synchronized void asked(Asked one) {
        asked.add(one);
    }

    /// All requests so far, in no order.
    public synchronized List<Asked> asked() {
        return List.copyOf(asked);
    }

    public synchronized long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    public synchronized long operations() {
        return operations;
    }

    public Refusals refusals() {
        return refusals;
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }
}
