package io.minidote.http;

import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.crdt.Key;
import io.minidote.doors.heap.OutputBudget;
import io.minidote.replica.ReplicaAccess;
import io.minidote.replica.Response;
import io.minidote.replica.WatchEvent;
import io.minidote.replica.Watcher;
import io.minidote.state.View;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The changes sent to one client.
///
/// The replica's thread only adds events to a queue. If the queue is full because the client is too
/// slow, the feed ends. The client reconnects and resumes from the last event that it received.
final class ChangeFeed implements HttpFeed, Watcher {

    private static final int QUEUED = 1_000;

    /// Text of this length is sent at once; shorter text waits for the next event.
    private static final int ENOUGH = 1 << 16;

    /// A text of this length is sent without copying it.
    private static final int LONG = 1 << 13;

    /// Approximate memory of a queued event without its objects, and of an object without its key.
    private static final int EVENT_BYTES = 200;

    private static final int OBJECT_BYTES = 40;

    /// Seconds without an event after which a sign of life is sent. Proxies close silent
    /// connections, and a failed write shows that the client has disconnected.
    private static final long QUIET_SECONDS = 15;

    private static final String SOON = "retry: 1000\n";

    private final ReplicaAccess replica;
    private final OutputBudget output;
    private final PrintedChange printed;
    private final Supplier<Optional<Problem>> refusal;
    private final boolean values;
    private final VectorClock from;
    private final BlockingQueue<WatchEvent> queue = new ArrayBlockingQueue<>(QUEUED);

    /// The memory of the queued events.
    private final OutputBudget.Share queued;

    private volatile boolean over;

    /// Whether events were removed from the queue.
    private volatile boolean dropped;

    private long number;

    /// @param refusal the reason why the user may no longer receive the changes; empty if it may
    /// @param from changes that this clock covers are not reported
    ChangeFeed(
            ReplicaAccess replica,
            OutputBudget output,
            PrintedChange printed,
            Supplier<Optional<Problem>> refusal,
            boolean values,
            VectorClock from) {
        this.replica = replica;
        this.output = output;
        this.printed = printed;
        this.refusal = refusal;
        this.values = values;
        this.from = from;
        queued = output.share(_ -> drop());
    }

    /// @param watch the replica's number of the watch
    ChangeFeed numbered(long watch) {
        number = watch;
        queued.enter();
        return this;
    }

    @Override
    public boolean told(WatchEvent event) {
        if (!over) {
            queued.waits(weight(event));
            over |= !queue.offer(event);
        }
        return !over;
    }

    @Override
    public void ended(Response why) {
        over = true;
    }

    /// Discards all events. The client receives them when it reconnects.
    private void drop() {
        over = true;
        dropped = true;
        queue.clear();
        queued.close();
    }

    private static long weight(WatchEvent event) {
        return event instanceof WatchEvent.Happened(_, var objects)
                ? EVENT_BYTES
                        + objects.stream()
                                .mapToLong(object -> OBJECT_BYTES + object.key().weight())
                                .sum()
                : EVENT_BYTES;
    }

    @Override
    public void run(Events events) throws InterruptedException {
        try {
            var text = new Text(events);
            text.append(SOON + "id: " + ClockText.print(from) + "\n\n");
            text.send();
            for (var quiet = 0; !over || !queue.isEmpty(); quiet++) {
                var next = queue.poll(1, TimeUnit.SECONDS);
                if (next != null) {
                    if (refusal.get().isPresent()) {
                        return;
                    }
                    while (next != null && !dropped) {
                        queued.taken(weight(next));
                        print(next, text);
                        next = text.isEmpty() ? null : queue.poll();
                    }
                    text.send();
                    quiet = 0;
                } else if (quiet == QUIET_SECONDS) {
                    text.append(":\n\n");
                    text.send();
                    quiet = 0;
                }
            }
        } finally {
            drop();
            replica.unwatch(number);
        }
    }

    /// Text for the client. It is sent in chunks, so that a feed holds little more than one value.
    private final class Text {

        private final Events events;
        private final List<byte[]> chunks = new ArrayList<>();

        /// Collects short texts into the next chunk.
        private ByteArrayOutputStream shortTexts = new ByteArrayOutputStream();

        private int length;

        private Text(Events events) {
            this.events = events;
        }

        boolean isEmpty() {
            return length == 0;
        }

        void append(String more) {
            append(more.getBytes(StandardCharsets.UTF_8));
        }

        /// Appends a text; a long one is not copied.
        void append(byte[] more) {
            length += more.length;
            if (more.length < LONG) {
                shortTexts.writeBytes(more);
            } else {
                endChunk();
                chunks.add(more);
            }
        }

        private void endChunk() {
            chunks.add(shortTexts.toByteArray());
            shortTexts = new ByteArrayOutputStream();
        }

        void sendIfEnough() throws InterruptedException {
            if (length >= ENOUGH) {
                send();
            }
        }

        void send() throws InterruptedException {
            if (!isEmpty()) {
                events.send(take());
                output.awaitRoom();
            }
        }

        /// Returns the chunks and releases them here, so that only the network holds them while the
        /// client reads.
        private byte[][] take() {
            endChunk();
            var all = chunks.toArray(byte[][]::new);
            chunks.clear();
            length = 0;
            return all;
        }
    }

    private void print(WatchEvent event, Text text) throws InterruptedException {
        var view = replica.view();
        text.append("id: " + ClockText.print(view.membership().abridged(event.clock())));
        switch (event) {
            case WatchEvent.Happened(_, var objects) ->
                    print(objects.stream().map(object -> changed(object, view)).toList(), text);
            case WatchEvent.Gap _ -> text.append("\nevent: gap\ndata: {}\n\n");
        }
        text.sendIfEnough();
    }

    /// Takes the value from the view at once. So the view can be released while the client reads
    /// the text.
    private Supplier<byte[]> changed(Key<?, ?, ?> object, View view) {
        if (!values) {
            return () -> Json.write(ObjectName.json(object));
        }
        var state = view.read(object);
        return () -> printed.json(object, state);
    }

    private static void print(List<Supplier<byte[]>> changes, Text text)
            throws InterruptedException {
        var before = "\ndata: {\"changes\":[";
        for (var change : changes) {
            text.sendIfEnough();
            text.append(before);
            text.append(change.get());
            before = ",";
        }
        text.append("]}\n\n");
    }

    static byte[][] tryAgain(Problem problem) {
        var text = SOON + "event: problem\ndata: " + Json.read(problem.reply().body()) + "\n\n";
        return new byte[][] {text.getBytes(StandardCharsets.UTF_8)};
    }
}
