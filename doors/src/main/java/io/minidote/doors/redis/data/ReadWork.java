package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Estimates the work of reads that may visit many elements before they have their reply.
public final class ReadWork {

    /// The number of elements that a request visits, about.
    @FunctionalInterface
    public interface Estimate {
        long elements(ReadContext context, Request request);
    }

    /// This number of elements takes a millisecond or two. An estimate only has to be on the right
    /// side of it.
    public static final int MANY = 10_000;

    /// This weight takes as long as one element.
    private static final int WEIGHT = 100;

    /// The number of elements at an end of a list that are searched for an estimate.
    private static final int NEAR = 1_000;

    private ReadWork() {}

    /// Null for a command that never takes long to find its reply.
    public static @Nullable Estimate of(Command command) {
        return switch (command.name()) {
            case "keys" -> (context, request) -> context.bucket(request.bucket()).count();
            case "hgetall", "hkeys", "hvals", "smembers", "sort", "sort_ro", "digest" ->
                    ReadWork::whole;
            case "dump" ->
                    (context, request) ->
                            measure(
                                    context,
                                    request,
                                    request.word(1),
                                    object -> object.weight() / WEIGHT);
            case "sunion", "zunion" -> (context, request) -> sizes(command, context, request).sum();
            case "sinter", "sintercard", "zinter", "zintercard" ->
                    (context, request) -> {
                        var sizes = sizes(command, context, request).summaryStatistics();
                        return sizes.getMin() * sizes.getCount();
                    };
            case "sdiff", "zdiff" ->
                    (context, request) -> {
                        var sizes = sizes(command, context, request).toArray();
                        return sizes.length == 0 ? 0 : sizes[0] * sizes.length;
                    };
            case "lcs" ->
                    (context, request) ->
                            (whole(context, request) + 1)
                                    * (size(context, request, request.word(2)) + 1)
                                    * WEIGHT;
            case "srandmember", "hrandfield", "zrandmember" -> ReadWork::selection;
            case "lpos" -> (context, request) -> search(command, context, request);
            case "xpending" -> ReadWork::pending;
            case "xinfo|stream" ->
                    (context, request) ->
                            request.size() > 3 ? size(context, request, request.word(2)) : 0;
            case "geosearch" -> near(GeoSearch.Form.SEARCH);
            case "georadius_ro" -> near(GeoSearch.Form.RADIUS_RO);
            case "georadiusbymember_ro" -> near(GeoSearch.Form.RADIUS_BY_MEMBER_RO);
            default -> null;
        };
    }

    private static long whole(ReadContext context, Request request) {
        return size(context, request, request.word(1));
    }

    private static long selection(ReadContext context, Request request) {
        var count = request.size() > 2 ? request.word(2).integer().orElse(0) : 0;
        return count <= 0 ? -count : Math.min(count, whole(context, request));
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
        if (size <= MANY) {
            return size;
        }
        var words = new ArrayList<>(request.from(0));
        words.addAll(List.of(Bytes.of("MAXLEN"), Bytes.of(NEAR)));
        return command.reading().orElseThrow().answer(context, request.with(words))
                        instanceof Answer.Whole
                ? NEAR
                : size;
    }

    /// XPENDING visits entries only for a range, and stops at its count unless it has IDLE.
    private static long pending(ReadContext context, Request request) {
        if (request.size() < 6) {
            return 0;
        }
        int all =
                context.read(Streams.KIND.key(request, 1))
                        .group(request.word(2))
                        .map(group -> group.pending().size())
                        .orElse(0);
        return request.size() <= 7 ? Math.min(all, request.word(5).integer().orElse(0)) : all;
    }

    private static Estimate near(GeoSearch.Form form) {
        return (context, request) -> {
            var set = context.read(SortedSets.KIND.key(request, 1));
            return set.size() > MANY
                            && GeoSearch.read(request, form, set)
                                    instanceof GeoSearch.Asked.Right(var search)
                    ? search.area().orElseThrow().near(set, MANY)
                    : 0;
        };
    }

    private static LongStream sizes(Command command, ReadContext context, Request request) {
        return RequestKeys.of(command, request.from(0)).orElse(List.of()).stream()
                .mapToLong(key -> size(context, request, key));
    }

    private static long size(ReadContext context, Request request, Bytes key) {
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
        return switch (object) {
            case AddWinsSet set -> set.size();
            case ScoredSet set -> set.size();
            case Sequence list -> list.size();
            case RecursiveResetMap map -> Math.max(map.objects(), map.weight() / WEIGHT);
            default -> object.weight() / WEIGHT;
        };
    }
}
