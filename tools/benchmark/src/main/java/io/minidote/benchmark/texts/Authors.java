package io.minidote.benchmark.texts;

import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.dots.Stamp;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The authors of a text, each with a sequence of its own, and a reader that receives all of it in
/// the end: what replicas do with it, without a node around them.
final class Authors {

    /// After so many updates all is stable that every author has, which is late for a cluster.
    private static final int STABLE_EVERY = 1_000;

    /// Between one character and the next.
    private static final long MILLIS = 100;

    private static final Instant BEGINNING = Instant.parse("2026-01-01T00:00:00Z");

    private static final class Author {
        private final ReplicaId id;
        private final List<Frame> sent = new ArrayList<>();
        private final Map<ReplicaId, Head> heads = new HashMap<>(); // never iterated
        private Sequence text = Sequence.EMPTY;
        private VectorClock clock = VectorClock.EMPTY;

        Author(String name) {
            id = new ReplicaId(name, 1);
        }

        Frame type(Sequence.Operation operation, HybridTime time) throws IOException {
            if (!(text.prepare(operation, id)
                    instanceof Prepared.Effect<Sequence.Effect>(var effect))) {
                throw new IOException(
                        "the trace has %s in a text of %d characters"
                                .formatted(operation, text.size()));
            }
            var tagged =
                    new Tagged<Transaction>(
                            new Dot(id, clock.get(id) + 1),
                            1,
                            clock,
                            clock,
                            time,
                            new Transaction.Changes(List.of(new Effect<>(0, Typing.KEY, effect))));
            var frame = FrameCodec.write(tagged, head(id));
            apply(tagged);
            sent.add(frame);
            return frame;
        }

        private Head head(ReplicaId origin) {
            return heads.getOrDefault(origin, Head.START);
        }

        private void apply(Tagged<Transaction> tagged) {
            var dot = tagged.first();
            var stamp = new Stamp(dot, dot, tagged.seen(), tagged.time());
            for (var effect : tagged.payload().effects()) {
                text = text.apply((Sequence.Effect) effect.effect(), stamp);
            }
            clock = clock.with(dot);
            heads.put(dot.replica(), Head.of(tagged));
        }

        void hear(Frame frame) throws IOException {
            switch (FrameCodec.read(frame, head(frame.first().replica()))) {
                case Decoded.Value<Tagged<Transaction>>(var tagged) -> apply(tagged);
                case Decoded.Malformed<Tagged<Transaction>> malformed ->
                        throw new IOException("an update does not read as written: " + malformed);
            }
        }

        /// The updates that `clock` covers and this author has not received yet.
        void hear(List<Author> others, VectorClock upTo) throws IOException {
            for (var other : others) {
                for (var next = clock.get(other.id); next < upTo.get(other.id); next++) {
                    hear(other.sent.get((int) next));
                }
            }
        }
    }

    private final Trace trace;
    private final List<Author> authors;
    private final Author reader = new Author("reader");

    /// In the order of the trace.
    private final List<Frame> updates = new ArrayList<>();

    /// What was stable each time when there were so many updates more.
    private final List<VectorClock> stable = new ArrayList<>();

    Authors(Trace trace) {
        this.trace = trace;
        authors =
                IntStream.range(0, trace.authors())
                        .mapToObj(number -> new Author("r" + number))
                        .toList();
    }

    /// Each author types on the text it had then.
    void type() throws IOException {
        var clocks = new ArrayList<VectorClock>();
        for (var edit : trace.edits()) {
            var author = authors.get(edit.author());
            for (var parent : edit.parents()) {
                author.hear(authors, clocks.get(parent));
            }
            for (var operation : edit.operations()) {
                var time = HybridTime.at(BEGINNING.plusMillis(MILLIS * updates.size()));
                updates.add(author.type(operation, time));
                if (updates.size() % STABLE_EVERY == 0) {
                    forget();
                }
            }
            clocks.add(author.clock);
        }
    }

    private void forget() {
        var all = VectorClock.meet(authors.stream().map(author -> author.clock).toList());
        authors.forEach(author -> author.text = author.text.stabilize(all));
        stable.add(all);
    }

    /// All authors receive their missing updates, one after the other.
    void hear() throws IOException {
        for (var i = 0; i < updates.size(); i++) {
            reader.hear(updates.get(i));
            if ((i + 1) % STABLE_EVERY == 0) {
                reader.text = reader.text.stabilize(stable.get(i / STABLE_EVERY));
            }
        }
        for (var author : authors) {
            author.hear(authors, reader.clock);
        }
    }

    /// Of all updates.
    long bytes() {
        return updates.stream().mapToLong(frame -> frame.bytes().length()).sum();
    }

    /// The text that all authors have, once all of it is stable.
    Sequence text() throws IOException {
        for (var author : authors) {
            Typing.check(author.id.name(), author.text, trace);
        }
        Typing.check(reader.id.name(), reader.text, trace);
        return reader.text.stabilize(reader.clock);
    }
}
