package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.replica.Writing;
import io.minidote.state.ReservedBuckets;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The libraries of FUNCTION LOAD: their texts by name, and for each function the library that has
/// it.
public final class FunctionLibraries {

    public static final Bytes BUCKET = ReservedBuckets.LIBRARIES;

    private static final TextBucket LIBRARIES = new TextBucket(BUCKET);
    private static final TextBucket FUNCTIONS = new TextBucket(ReservedBuckets.FUNCTIONS);

    private FunctionLibraries() {}

    static Optional<Bytes> code(ReadContext context, String library) {
        return LIBRARIES.find(context, Bytes.of(library));
    }

    /// The text of the library that has a function, in any case of its letters.
    static Optional<Bytes> codeWith(ReadContext context, String function) {
        return FUNCTIONS
                .find(context, Bytes.of(function))
                .map(Bytes::text)
                .or(() -> Optional.ofNullable(owners(context).get(function)))
                .flatMap(library -> code(context, library));
    }

    /// The library of each function. The case of a function's name is ignored.
    static SortedMap<String, String> owners(ReadContext context) {
        var owners = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        FUNCTIONS
                .all(context)
                .forEach((function, library) -> owners.put(function.text(), library.text()));
        return owners;
    }

    static void add(Writing writing, String library, Bytes code, Iterable<String> functions) {
        LIBRARIES.put(writing, Bytes.of(library), code);
        for (var function : functions) {
            FUNCTIONS.put(writing, Bytes.of(function), Bytes.of(library));
        }
    }

    static void remove(Writing writing, String library) {
        LIBRARIES.remove(writing, Bytes.of(library));
        FUNCTIONS
                .all(ReadContext.of(writing))
                .forEach((function, owner) -> {
                    if (owner.text().equals(library)) {
                        FUNCTIONS.remove(writing, function);
                    }
                });
    }

    /// The text of each library.
    public static SortedMap<String, Bytes> all(ReadContext context) {
        var all = new TreeMap<String, Bytes>();
        LIBRARIES.all(context).forEach((name, code) -> all.put(name.text(), code));
        return all;
    }
}
