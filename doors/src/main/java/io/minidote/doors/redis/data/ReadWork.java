package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Extent;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Fact.Work;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/// Estimates the work of reads that may visit many elements before they have their reply.
public final class ReadWork {

    /// This weight takes as long as one element.
    private static final int WEIGHT = 100;

    /// The number of elements at an end of a list that are searched for an estimate.
    private static final int NEAR = 1_000;

    /// Visits all elements at the key in word 1.
    public static final Work WHOLE = (_, context, request) -> whole(context, request);

    /// Visits the weight of the key in word 1.
    static final Work WEIGHED =
            (_, context, request) ->
                    measure(context, request, request.word(1), object -> object.weight() / WEIGHT);

    /// Visits all elements at all keys.
    public static final Work ALL_KEYS =
            (command, context, request) -> sizes(command, context, request).sum();

    public static final Work INTERSECTION =
            (command, context, request) -> {
                var sizes = sizes(command, context, request).summaryStatistics();
                return sizes.getMin() * sizes.getCount();
            };

    public static final Work DIFFERENCE =
            (command, context, request) -> {
                var sizes = sizes(command, context, request).toArray();
                return sizes.length == 0 ? 0 : sizes[0] * sizes.length;
            };

    /// Compares each byte of one key with each byte of another.
    static final Work PRODUCT =
            (_, context, request) ->
                    (whole(context, request) + 1)
                            * (size(context, request, request.word(2)) + 1)
                            * WEIGHT;

    /// Chooses the number of elements in word 2.
    public static final Work SELECTION =
            (_, context, request) -> {
                var count = request.size() > 2 ? request.word(2).integer().orElse(0) : 0;
                return count <= 0 ? -count : Math.min(count, whole(context, request));
            };

    static final Work SEARCH = ReadWork::search;

    private ReadWork() {}

    private static long whole(ReadContext context, Request request) {
        return size(context, request, request.word(1));
    }

    /// LPOS is short if it finds its element near the end at which it begins.
    private static long search(Command command, ReadContext context, Request request) {
        var size = whole(context, request);
        for (var i = 3; i + 1 < request.size(); i += 2) {
            var most = request.word(i + 1).integer().orElse(0);
            if (request.keyword(i).equals("MAXLEN") && most > 0) {
                size = Math.min(size, most);
            }
        }
        if (size <= Work.MANY) {
            return size;
        }
        var words = new ArrayList<>(request.from(0));
        words.addAll(List.of(Bytes.of("MAXLEN"), Bytes.of(NEAR)));
        return command.reading().orElseThrow().answer(context, request.with(words))
                        instanceof Answer.Whole
                ? NEAR
                : size;
    }

    private static LongStream sizes(Command command, ReadContext context, Request request) {
        return command.keys().in(request.from(0)).orElse(List.of()).stream()
                .mapToLong(key -> size(context, request, key));
    }

    public static long size(ReadContext context, Request request, Bytes key) {
        return measure(context, request, key, ReadWork::size);
    }

    private static long measure(
            ReadContext context,
            Request request,
            Bytes key,
            ToLongFunction<Crdt<?, ?, ?>> measure) {
        var sum = 0L;
        var types = context.types(request.bucket(), key);
        for (var i = 0; i < types.size(); i++) {
            sum +=
                    measure.applyAsLong(
                            context.read(new Key<>(request.bucket(), key, types.get(i))));
        }
        return sum;
    }

    private static long size(Crdt<?, ?, ?> object) {
        return Math.max(Extent.elements(object), object.weight() / WEIGHT);
    }
}
