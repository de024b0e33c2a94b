package io.minidote.search;

import io.minidote.base.Bytes;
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
        return new SearchQuery(bytes(text, "DIALECT", "2"), List.of(), VectorClock.EMPTY);
    }

    static List<Bytes> bytes(String... words) {
        return Stream.of(words).map(Bytes::of).toList();
    }

    private static List<Bytes> joined(List<Bytes> first, List<Bytes> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /// The value of `$name`. It is never parsed as a query, so it may come from a user.
    public SearchQuery parameter(String name, Bytes value) {
        return new SearchQuery(words, joined(parameters, List.of(Bytes.of(name), value)), clock);
    }

    public SearchQuery parameter(String name, String value) {
        return parameter(name, Bytes.of(value));
    }

    public SearchQuery parameter(String name, double value) {
        return parameter(name, Value.print(value, 17));
    }

    /// For a vector field of the type `FLOAT32`.
    public SearchQuery parameter(String name, float[] vector) {
        return parameter(name, vector(vector));
    }

    /// The bytes of a `FLOAT32` vector, as a hash stores them.
    public static Bytes vector(float... elements) {
        var bytes =
                ByteBuffer.allocate(Float.BYTES * elements.length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(elements);
        return Bytes.owning(bytes.array());
    }

    /// For [Search#find].
    public SearchQuery sortBy(String field) {
        return with("SORTBY", field);
    }

    /// For [Search#find].
    public SearchQuery sortByDescending(String field) {
        return with("SORTBY", field, "DESC");
    }

    /// For [Search#find]: only these fields or paths.
    public SearchQuery returning(String... fields) {
        return with("RETURN", Integer.toString(fields.length)).with(fields);
    }

    /// Without it, a search returns the first ten matches.
    public SearchQuery limit(int offset, int count) {
        return with("LIMIT", Integer.toString(offset), Integer.toString(count));
    }

    /// Any option of FT.SEARCH or step of FT.AGGREGATE, word by word.
    public SearchQuery with(String... option) {
        return new SearchQuery(joined(words, bytes(option)), parameters, clock);
    }

    /// Waits until the replica has everything that this clock covers.
    public SearchQuery after(VectorClock seen) {
        return new SearchQuery(words, parameters, clock.join(seen));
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
