package io.minidote.crdt.dots;

import io.minidote.base.FewElements;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// A dot store (Almeida, Shoker, Baquero 2018): dots, each with the value it brought.
///
/// Made for few dots: there is one for each concurrent update, and nearly always just one. So a
/// single [Entry] is a whole store.
public sealed interface DotFun<V extends Weighed> extends Weighed {

    /// A value with a time, which tells the newest of several.
    interface Timed extends Weighed {
        HybridTime time();
    }

    /// There are millions of these, so the dot is kept in its parts.
    ///
    /// @param replica the origin of the value
    /// @param counter the event of that replica which brought the value
    record Entry<V extends Weighed>(ReplicaId replica, long counter, V value) implements DotFun<V> {

        public Entry(Dot dot, V value) {
            this(dot.replica(), dot.counter(), value);
        }

        public Dot dot() {
            return new Dot(replica, counter);
        }

        public int compareDots(Entry<?> other) {
            var order = replica.compareTo(other.replica);
            return order != 0 ? order : Long.compare(counter, other.counter);
        }

        @Override
        public long weight() {
            return Weighed.object(16) + value.weight();
        }
    }

    /// @param entries none, or at least two in ascending order of dots
    record Several<V extends Weighed>(List<Entry<V>> entries) implements DotFun<V> {

        private static final Several<?> NONE = new Several<>(List.of());

        public Several {
            entries = List.copyOf(entries);
        }

        @Override
        public long weight() {
            return entries.isEmpty() ? 0 : Weighed.object(4) + Weighed.list(entries);
        }
    }

    @SuppressWarnings("unchecked") // holds nothing, so it holds only Vs
    static <V extends Weighed> DotFun<V> empty() {
        return (DotFun<V>) Several.NONE;
    }

    private static <V extends Weighed> DotFun<V> of(List<Entry<V>> entries) {
        return switch (entries.size()) {
            case 0 -> empty();
            case 1 -> entries.getFirst();
            default -> new Several<>(entries);
        };
    }

    /// In ascending order of dots.
    default List<Entry<V>> entries() {
        return this instanceof Entry<V> only ? List.of(only) : ((Several<V>) this).entries;
    }

    default DotSet dots() {
        if (this instanceof Entry<V> only) {
            return only.dot();
        }
        var dots = DotSet.EMPTY;
        for (var entry : entries()) {
            dots = dots.with(entry.dot());
        }
        return dots;
    }

    default boolean isEmpty() {
        return this == Several.NONE || this instanceof Several<V>(var entries) && entries.isEmpty();
    }

    default boolean anyMatch(Predicate<Entry<V>> condition) {
        return switch (this) {
            case Entry<V> entry -> condition.test(entry);
            case Several<V>(var entries) -> FewElements.anyMatch(entries, condition);
        };
    }

    default DotFun<V> with(Dot dot, V value) {
        var added = new Entry<>(dot, value);
        if (isEmpty()) {
            return added;
        }
        var entries = entries();
        var at = 0;
        while (at < entries.size() && entries.get(at).compareDots(added) < 0) {
            at++;
        }
        var replaces = at < entries.size() && entries.get(at).compareDots(added) == 0;
        return of(FewElements.replace(entries, at, replaces ? at + 1 : at, added));
    }

    /// Silences the dots that `saw` names.
    default DotFun<V> without(Predicate<Dot> saw) {
        return switch (this) {
            case Entry<V> entry -> saw.test(entry.dot()) ? empty() : this;
            case Several<V>(var entries) -> {
                var left =
                        entries.isEmpty()
                                ? entries
                                : FewElements.without(entries, entry -> saw.test(entry.dot()));
                yield left == entries ? this : of(left);
            }
        };
    }

    /// Silences the dots that an effect has seen.
    default DotFun<V> withoutSeen(Stamp stamp) {
        if (this == Several.NONE) {
            return this;
        }
        if (this instanceof Entry<V> only) {
            return stamp.seen().get(only.replica()) >= only.counter() || stamp.saw(only.dot())
                    ? empty()
                    : this;
        }
        var entries = entries();
        var left = new ArrayList<Entry<V>>(entries.size());
        for (var i = 0; i < entries.size(); i++) {
            if (!stamp.saw(entries.get(i).dot())) {
                left.add(entries.get(i));
            }
        }
        return left.size() == entries.size() ? this : of(left);
    }

    default DotFun<V> map(UnaryOperator<V> change) {
        return switch (this) {
            case Entry<V> entry -> new Entry<>(entry.dot(), change.apply(entry.value()));
            case Several<V>(var entries) ->
                    of(
                            entries.stream()
                                    .map(entry ->
                                            new Entry<>(entry.dot(), change.apply(entry.value())))
                                    .toList());
        };
    }

    /// Changes the values of those dots that `saw` names.
    default DotFun<V> map(Predicate<Dot> saw, UnaryOperator<V> change) {
        if (this instanceof Entry<V> only) {
            return saw.test(only.dot())
                    ? new Entry<>(only.replica, only.counter, change.apply(only.value))
                    : this;
        }
        return of(
                entries().stream()
                        .map(entry ->
                                saw.test(entry.dot())
                                        ? new Entry<>(entry.dot(), change.apply(entry.value()))
                                        : entry)
                        .toList());
    }

    default DotFun<V> merge(VectorClock mine, DotFun<V> other, VectorClock theirs) {
        if (equals(other)) {
            return this;
        }
        var merged = without(dot -> theirs.contains(dot) && !other.contains(dot));
        for (var entry : other.entries()) {
            if (!mine.contains(entry.dot())) {
                merged = merged.with(entry.dot(), entry.value());
            }
        }
        return merged;
    }

    default boolean contains(Dot dot) {
        return anyMatch(entry -> entry.dot().equals(dot));
    }

    /// The entry with the greatest time; of equal times, the greatest dot.
    static <V extends Timed> Optional<Entry<V>> newest(DotFun<V> store) {
        if (store instanceof Entry<V> entry) {
            return Optional.of(entry);
        }
        var entries = store.entries();
        Entry<V> newest = null;
        for (var i = 0; i < entries.size(); i++) {
            if (newest == null
                    || entries.get(i).value().time().compareTo(newest.value().time()) >= 0) {
                newest = entries.get(i);
            }
        }
        return Optional.ofNullable(newest);
    }

    /// The time of the newest value here that `origin` has brought.
    static <V extends Timed> Optional<HybridTime> newestOf(DotFun<V> store, ReplicaId origin) {
        return store.entries().stream()
                .filter(entry -> entry.replica().equals(origin))
                .map(entry -> entry.value().time())
                .max(Comparator.naturalOrder());
    }

    static <V extends Timed> boolean hasNewer(DotFun<V> store, HybridTime time) {
        return store.anyMatch(entry -> entry.value().time().compareTo(time) >= 0);
    }

    /// Drops the stable entries that another one beats. None of them can become the newest again:
    /// an effect that silences the winner has seen both.
    static <V extends Timed> DotFun<V> withoutBeaten(DotFun<V> store, VectorClock stable) {
        if (store instanceof Entry<V>) {
            return store;
        }
        return newest(store)
                .map(best -> store.without(dot -> stable.contains(dot) && !dot.equals(best.dot())))
                .orElse(store);
    }

    /// The dots that [#withoutBeaten] would drop once they are stable.
    static <V extends Timed> DotSet beaten(DotFun<V> store) {
        if (!(store instanceof Several<V>(var entries)) || entries.isEmpty()) {
            return DotSet.EMPTY; // nearly always
        }
        var best = newest(store).orElseThrow();
        var dots = new ArrayList<Dot>(entries.size() - 1);
        for (var entry : entries) {
            if (entry != best) {
                dots.add(entry.dot());
            }
        }
        return DotSet.of(dots);
    }

    default void write(CausalWriter out, BiConsumer<CausalWriter, V> writeValue) {
        if (this instanceof Entry<V>(var replica, var counter, var value)) { // nearly always
            out.writeVarint(1);
            out.writeReplica(replica);
            out.writeVarint(counter);
            writeValue.accept(out, value);
            return;
        }
        out.writeVarint(entries().size());
        for (var entry : entries()) {
            out.writeDot(entry.dot());
            writeValue.accept(out, entry.value());
        }
    }

    static <V extends Weighed> DotFun<V> read(
            CausalReader in, Function<CausalReader, V> readValue) {
        if (in.skip(1)) { // nearly always
            return new Entry<>(in.readReplica(), in.readCounter(), readValue.apply(in));
        }
        if (in.skip(0)) {
            return empty();
        }
        return of(
                in.readAscending(
                        "dots",
                        reader -> new Entry<>(reader.readDot(), readValue.apply(reader)),
                        Entry::dot));
    }
}
