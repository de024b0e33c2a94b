package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// One document at two replicas. A later operation has a later time.
public final class JsonSites {

    record Sent(JsonEffect effect, Stamp stamp) {
        int bytes() {
            var out = new CausalWriter();
            effect.write(out);
            return out.length();
        }
    }

    final class Site {
        final ReplicaId id;
        final List<Sent> unsent = new ArrayList<>();
        JsonDocument state = JsonDocument.EMPTY;
        VectorClock clock;

        /// Its counter is that of a replica that has been busy for a while.
        private Site(String name) {
            id = new ReplicaId(name, 1);
            clock = VectorClock.EMPTY.with(id, name.equals("a") ? 5_000_000 : 90_000_000);
        }

        Prepared<JsonEffect> update(JsonOperation operation) {
            var prepared = state.prepare(operation, id, level);
            if (prepared instanceof Prepared.Effect<JsonEffect>(var effect)) {
                var dot = new Dot(id, clock.get(id) + 1);
                var stamp = new Stamp(dot, dot, clock, new HybridTime(++time));
                unsent.add(new Sent(state.underRules(effect, stamp, level), stamp));
                apply(unsent.getLast());
            }
            return prepared;
        }

        /// Runs operations that semicolons separate.
        void run(String operations) {
            for (var words : operations.isEmpty() ? new String[0] : operations.split("; ")) {
                if (update(operation(words)) instanceof Prepared.Refused<JsonEffect>(var why)) {
                    throw new AssertionError(words + ": " + why);
                }
            }
        }

        void apply(Sent sent) {
            state = state.apply(sent.effect, sent.stamp);
            clock = clock.with(sent.stamp.dot());
        }

        void stabilize() {
            state = state.stabilize(clock);
        }

        String text() {
            return state.value().text();
        }
    }

    final Site a = new Site("a");
    final Site b = new Site("b");
    private long time;
    int level = Capability.NEWEST_LEVEL;

    /// An operation by name, with spaces between its arguments. An apostrophe stands for a quote.
    public static JsonOperation operation(String words) {
        var all = Stream.of(words.replace('\'', '"').split(" ")).map(Bytes::of).toList();
        var parsed =
                PlaceSyntax.ALL.stream()
                        .filter(syntax -> syntax.name().equals(all.getFirst().text()))
                        .findFirst()
                        .orElseThrow()
                        .parse()
                        .apply(all.subList(1, all.size()));
        if (parsed instanceof Syntax.Parsed.Operation<JsonOperation>(var operation)) {
            return operation;
        }
        throw new IllegalArgumentException(parsed.toString());
    }

    void exchange() {
        a.unsent.forEach(b::apply);
        b.unsent.forEach(a::apply);
        a.unsent.clear();
        b.unsent.clear();
    }

    void settle() {
        exchange();
        a.stabilize();
        b.stabilize();
    }
}
