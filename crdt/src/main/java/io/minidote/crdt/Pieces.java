package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Iterators;
import io.minidote.base.Weighed;
import io.minidote.crdt.dots.Sums;
import io.minidote.json.TextValue;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/// How the value of a type travels without its history: as pieces, each a verb with words. Copies,
/// backups and imports create objects from them.
///
/// @param writer lists the pieces of an object that exists
public record Pieces<S, O>(BiConsumer<S, Sink> writer, Reader<O> reader) {

    /// Numbers and stream ids are text. Backups contain the ordinals up to [#CLAIM]. The later
    /// verbs take many elements, laid out as an import finds them in Redis.
    public enum Verb {
        ADD,
        ASSIGN,
        APPEND,
        ENTRY,
        LAST_ID,
        GROUP,
        DELIVERED,
        DELETE_CONSUMER,
        CLAIM,

        /// Members, each with its score in the eight bytes of a `double`.
        SCORES,

        /// Fields, each with its string.
        FIELDS,

        /// Fields, each with its string and its expiry in milliseconds, or 0.
        EXPIRING_FIELDS,

        /// For each entry of a stream: its id, the number of its words, and these words.
        ENTRIES,

        /// For each group: its name, its last delivered id, and the number of entries it has read,
        /// or -1.
        GROUPS,

        /// Groups, each with a consumer.
        CONSUMERS,

        /// For each pending entry: group, consumer, id, time of delivery, number of deliveries.
        PENDING,

        /// The reason why Minidote can't hold an imported value. It cancels the earlier pieces.
        SKIPPED
    }

    /// Takes the pieces of one object.
    public interface Sink {
        void add(Verb verb, List<Bytes> words);

        /// Adds the pieces of an object in a map.
        <S extends Crdt<S, O, E>, O, E> void add(Field<S, O, E> field, S object);

        /// Runs a step for each element. The sink may postpone the steps; their pieces keep their
        /// place.
        default <T> void forEach(Iterator<T> elements, Consumer<T> step) {
            elements.forEachRemaining(step);
        }

        /// The maximum weight of a piece of several elements. A heavier object lists its elements
        /// in the order of its memory.
        default long limit() {
            return Long.MAX_VALUE;
        }

        /// Adds the elements of a collection, in pieces within the [#limit].
        default void addAll(Iterator<Bytes> elements) {
            forEach(
                    Iterators.batches(elements, Bytes::weight, limit()),
                    words -> add(Verb.ADD, words));
        }

        /// Offers the operation that a piece would become, which saves a copy the words.
        ///
        /// @return false if the piece is needed
        boolean offer(Object operation);

        /// The highest format level that an offered operation may need.
        default int level() {
            return Capability.PLAIN_LEVEL;
        }

        /// Whether it takes the verbs that backups lack.
        boolean takesAllVerbs();

        /// Says that only a restore can create this value, but no copy.
        void refuseCopy();
    }

    /// The replica that gets a piece.
    ///
    /// @param level its format level
    /// @param expired content that expires by this time is left out
    public record Target(int level, long expired) {
        public static final Target ANY = new Target(Capability.PLAIN_LEVEL, -1);
    }

    public interface Reader<O> {
        /// The operations that add a piece to an object.
        ///
        /// @throws IllegalArgumentException if the words don't fit the verb, or the verb the type;
        ///   missing words may raise the exceptions of a list or an iterator
        List<O> read(Verb verb, List<Bytes> words, Target target);
    }

    /// A counter beyond 64 bits takes several operations. This size limits them to 65,537.
    private static final int COUNTER_BITS = 79;

    private static final BigInteger LARGEST = BigInteger.valueOf(Long.MAX_VALUE);

    /// A value that is one piece and one operation.
    public static <S, O> Pieces<S, O> one(
            Verb verb, Function<S, List<Bytes>> value, Function<List<Bytes>, O> operation) {
        return new Pieces<>(
                (state, sink) -> sink.add(verb, value.apply(state)),
                (given, words, _) -> {
                    require(given == verb);
                    return List.of(operation.apply(words));
                });
    }

    /// A collection of one or more byte strings.
    public static <S, O> Pieces<S, O> elements(
            Function<S, Collection<Bytes>> value, Function<List<Bytes>, O> add) {
        return one(
                Verb.ADD,
                state -> List.copyOf(value.apply(state)),
                words -> add.apply(some(words)));
    }

    /// The same pieces, except for an object beyond the [limit][Sink#limit] of a sink.
    ///
    /// @param elements lists the words of [Verb#ADD] without a copy of the object
    static <S extends Weighed, O> Pieces<S, O> divisible(
            Pieces<S, O> whole, Function<S, Iterator<Bytes>> elements) {
        return new Pieces<>(
                (state, sink) -> {
                    if (state.weight() > sink.limit()) {
                        sink.addAll(elements.apply(state));
                    } else {
                        whole.writer.accept(state, sink);
                    }
                },
                whole.reader);
    }

    /// A value that is one byte string.
    public static <S, O> Pieces<S, O> word(Function<S, Bytes> value, Function<Bytes, O> assign) {
        return one(
                Verb.ASSIGN,
                state -> List.of(value.apply(state)),
                words -> assign.apply(only(words)));
    }

    static <S, O> Pieces<S, O> flag(O enable) {
        return one(Verb.ASSIGN, _ -> List.of(), _ -> enable);
    }

    /// A counter. Only a restore gives it a value beyond 64 bits, or one that needs rights.
    static <S, O> Pieces<S, O> sum(
            Function<S, Number> value, LongFunction<O> increment, boolean isBounded) {
        return new Pieces<>(
                (state, sink) -> {
                    var sum = value.apply(state);
                    if (isBounded || !(sum instanceof Long)) {
                        sink.refuseCopy();
                    }
                    sink.add(Verb.ASSIGN, List.of(Bytes.owning(Sums.wide(sum).toByteArray())));
                },
                (verb, words, _) -> {
                    var sum = new BigInteger(only(words).toArray());
                    require(verb == Verb.ASSIGN && sum.bitLength() <= COUNTER_BITS);
                    require(!isBounded || sum.signum() >= 0);
                    return summands(sum).stream().map(increment::apply).toList();
                });
    }

    /// One or more numbers of 64 bits with this sum.
    public static List<Long> summands(BigInteger sum) {
        if (sum.bitLength() < Long.SIZE) {
            return List.of(sum.longValue());
        }
        var summands = new ArrayList<Long>();
        for (var left = sum; left.signum() != 0; ) {
            var next = left.min(LARGEST).max(LARGEST.negate());
            summands.add(next.longValue());
            left = left.subtract(next);
        }
        return summands;
    }

    /// Writes the pieces of a document that exists only as compact text.
    public static void writeJson(Bytes text, Sink sink) {
        JsonDocument.JsonDocumentType.JsonPieces.write(new TextValue(text), sink);
    }

    static long number(Bytes word) {
        return word.integer().orElseThrow();
    }

    static long natural(Bytes word) {
        var number = number(word);
        require(number >= 0);
        return number;
    }

    static Bytes only(List<Bytes> words) {
        require(words.size() == 1);
        return words.getFirst();
    }

    static List<Bytes> some(List<Bytes> words) {
        require(!words.isEmpty());
        return words;
    }

    public static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("a piece does not fit its type");
        }
    }
}
