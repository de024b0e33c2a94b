package io.minidote.sim;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.stream.StreamReaders;
import io.minidote.replica.CallId;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.sim.checker.Event;
import io.minidote.sim.random.Chance;
import io.minidote.sim.workload.Journal;
import io.minidote.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/// A client that writes the [Journal], distributes entries to its group, and reads from the id of
/// the last entry that it has read. Replies get lost, it continues from the middle of one, and it
/// returns to a stored id. When it moves to another node, it takes its clock along.
final class JournalReader {

    /// The positions of readers that doors remember until their nodes stop.
    static final class Memories {
        private record Memory(long start, StreamReaders readers) {}

        private final Map<SimulatedNode, Memory> memories = new HashMap<>();

        StreamReaders at(SimulatedNode node) {
            return memories.merge(
                            node,
                            new Memory(node.starts(), new StreamReaders(100)),
                            (known, fresh) -> known.start() == fresh.start() ? known : fresh)
                    .readers();
        }
    }

    /// The entries that it knows.
    private record Known(StreamId last, Set<Dot> read, VectorClock clock) {
        private static final Known NOTHING = new Known(StreamId.ZERO, Set.of(), VectorClock.EMPTY);

        Known with(List<StreamEntry> entries, VectorClock seen) {
            var more = new HashSet<>(read);
            entries.forEach(entry -> more.add(entry.dot()));
            return new Known(entries.getLast().id(), more, clock.join(seen));
        }
    }

    private final int number;
    private final Nodes nodes;
    private final Run run;
    private final Chance chance;
    private final Memories memories;
    private SimulatedNode at;
    private int connections;
    private int tries;
    private Known known = Known.NOTHING;
    private Known stored = Known.NOTHING;
    private boolean done;

    JournalReader(int number, Nodes nodes, Run run, Chance chance, Memories memories) {
        this.number = number;
        this.nodes = nodes;
        this.run = run;
        this.chance = chance;
        this.memories = memories;
        at = nodes.pick(chance);
        goOn();
    }

    void stop() {
        done = true;
    }

    private void goOn() {
        run.agenda.in(chance.between(5_000, 100_000), this::act);
    }

    private void act() {
        if (done) {
            return;
        }
        if (chance.percent(10) || !nodes.contains(at)) {
            at = nodes.pick(chance);
            connections++;
        }
        var name = "f%d.%d".formatted(number, ++tries);
        switch (chance.below(10)) {
            case 0, 1, 2 -> update(name, Journal.add(Bytes.of(name)));
            case 3 -> update(name, Journal.deliver(Bytes.of(name), (int) chance.between(1, 3)));
            case 4 ->
                    update(name, chance.percent(30) ? Journal.trim() : Journal.add(Bytes.of(name)));
            default ->
                    ask(
                            name,
                            Event.Kind.READ,
                            (id, deadline) -> new Input.Await(id, known.clock(), deadline));
        }
    }

    private void update(String name, Intent intent) {
        ask(
                name,
                Event.Kind.UPDATE,
                (id, deadline) -> new Input.Update(id, VectorClock.EMPTY, deadline, intent));
    }

    private void ask(
            String name, Event.Kind kind, BiFunction<CallId, Instant, Input.Request> input) {
        var asked = at;
        var reader = "%d.%d".formatted(number, connections);
        asked.ask(
                name,
                kind,
                kind == Event.Kind.READ ? known.clock() : VectorClock.EMPTY,
                Duration.ofSeconds(1),
                List.of(),
                List.of(),
                input,
                new Asker() {
                    @Override
                    public void answered(Response response) {
                        if (response instanceof Response.Covered(var view)) {
                            read(asked, reader, view);
                        } else if (response instanceof Response.Refused
                                && kind == Event.Kind.READ) {
                            known = Known.NOTHING; // what it has seen is gone for ever
                            stored = known;
                        }
                        goOn();
                    }

                    @Override
                    public void lost() {
                        connections++;
                        goOn();
                    }
                });
    }

    private void read(SimulatedNode asked, String reader, View view) {
        var key = Journal.ENTRIES;
        var stream = view.read(key);
        var readers = memories.at(asked);
        var before =
                readers.read(
                        reader,
                        key.bucket(),
                        key.key(),
                        known.last(),
                        stream,
                        view.clock()::replicas);
        var answer = stream.unread(before, (int) chance.between(1, 8));
        if (!answer.isEmpty()) {
            readers.answered(reader, key.bucket(), key.key(), before, answer);
        }
        if (chance.percent(8)) {
            known = stored; // the answer is lost, and so is what it had not stored
            connections++;
            return;
        }
        run.tell(
                new Event.Followed(
                        asked.self(), "f" + number, known.read(), answer.isEmpty(), view));
        if (!answer.isEmpty()) {
            var processed = new ArrayList<>(answer);
            if (chance.percent(15)) {
                processed.subList((int) chance.between(1, answer.size()), answer.size()).clear();
            }
            known = known.with(processed, view.clock());
            stored = chance.percent(60) ? known : stored;
        }
    }
}
