package io.minidote.search;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.clock.VectorClock;
import io.minidote.search.schema.Value;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.Stream;

/// A query with its options, in dialect 2 of FT.SEARCH. Each method returns a new value.
public final class SearchQuery {

    private final List<Bytes> words;
    private final List<Bytes> parameters;
    private final VectorClock clock;

    private SearchQuery(List<Bytes> words, List<Bytes> parameters, VectorClock clock) {
        this.words = words;
        this.parameters = parameters;
        this.clock = clock;
    }

    /// @param text such as `@brand:{$brand} @price:[0 100]`
    public static SearchQuery of(String text) {
        return new SearchQuery(
                List.of(NullCheck.bytes(text, "text"), Bytes.of("DIALECT"), Bytes.of("2")),
                List.of(),
                VectorClock.EMPTY);
    }

    private static List<Bytes> joined(List<Bytes> first, List<Bytes> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /// The value of `$name`. It is never parsed as a query, so it may come from a user.
    public SearchQuery parameter(String name, Bytes value) {
        var pair = List.of(NullCheck.bytes(name, "name"), NullCheck.of(value, "value"));
        return new SearchQuery(words, joined(parameters, pair), clock);
    }

    public SearchQuery parameter(String name, String value) {
        return parameter(name, NullCheck.bytes(value, "value"));
    }

    public SearchQuery parameter(String name, double value) {
        return parameter(name, Value.print(value, 17));
    }

    /// For a vector field of the type `FLOAT32`.
    public SearchQuery parameter(String name, float[] vector) {
        return parameter(name, vector(NullCheck.of(vector, "vector")));
    }

    /// The bytes of a `FLOAT32` vector, as a hash stores them.
    public static Bytes vector(float... elements) {
        NullCheck.of(elements, "elements");
        var bytes =
                ByteBuffer.allocate(Float.BYTES * elements.length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(elements);
        return Bytes.owning(bytes.array());
    }

    /// For [Search#find].
    public SearchQuery sortBy(String field) {
        return with("SORTBY", NullCheck.of(field, "field"));
    }

    /// For [Search#find].
    public SearchQuery sortByDescending(String field) {
        return with("SORTBY", NullCheck.of(field, "field"), "DESC");
    }

    /// For [Search#find]: only these fields or paths.
    public SearchQuery returning(String... fields) {
        var names = NullCheck.bytes(fields, "fields");
        var counted = with("RETURN", Integer.toString(names.size()));
        return new SearchQuery(joined(counted.words, names), parameters, clock);
    }

    /// Without it, a search returns the first ten matches.
    public SearchQuery limit(int offset, int count) {
        return with("LIMIT", Integer.toString(offset), Integer.toString(count));
    }

    /// Any option of FT.SEARCH or step of FT.AGGREGATE, word by word.
    public SearchQuery with(String... option) {
        return new SearchQuery(joined(words, NullCheck.bytes(option, "option")), parameters, clock);
    }

    /// Waits until the replica has everything that this clock covers.
    public SearchQuery after(VectorClock seen) {
        return new SearchQuery(words, parameters, clock.join(NullCheck.of(seen, "seen")));
    }

    public VectorClock clock() {
        return clock;
    }

    /// The arguments of the command after the name of the index.
    public List<Bytes> words() {
        return parameters.isEmpty()
                ? words
                : joined(with("PARAMS", Integer.toString(parameters.size())).words, parameters);
    }
}
