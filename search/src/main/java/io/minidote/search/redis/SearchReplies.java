package io.minidote.search.redis;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchRequest;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import io.minidote.search.service.Cursors;
import io.minidote.search.service.ReplicaFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Results and errors in the shapes of Redis, for RESP2 and RESP3.
final class SearchReplies {

    private static final Logger LOG = LoggerFactory.getLogger(SearchReplies.class);

    private SearchReplies() {}

    /// The reply, or its error.
    static Answer guarded(Supplier<Answer> reply) {
        try {
            return reply.get();
        } catch (HeapFull full) {
            throw full; // it ends the whole transaction
        } catch (RuntimeException failed) {
            return failure(failed);
        }
    }

    static Answer failure(Throwable failed) {
        return switch (failed) {
            case SearchException refused ->
                    new Answer.Failure(
                            switch (refused.reason()) {
                                        case DENIED -> "NOPERM ";
                                        case NOT_READY -> "TRYAGAIN ";
                                        case INVALID, NO_INDEX, EXISTS, LIMIT -> "";
                                    }
                                    + refused.getMessage());
            case ReplicaFailure refused -> Errors.of(refused.response());
            default -> {
                LOG.error("a search command failed", failed);
                yield Answer.error("the command failed: " + SearchException.shortened(failed));
            }
        };
    }

    static Map.Entry<Answer, Answer> entry(String name, Answer value) {
        return Map.entry(new Answer.Status(name), value);
    }

    static Answer search(SearchRequest request, Page page) {
        return results(
                page,
                row -> {
                    var parts = new ArrayList<Map.Entry<Answer, Answer>>();
                    parts.add(entry("id", new Answer.Bulk(row.key())));
                    if (request.showsScores()) {
                        parts.add(entry("score", new Answer.Real(row.score())));
                    }
                    if (request.showsSortKeys()) {
                        parts.add(entry("sortkey", sortKey(row.order())));
                    }
                    if (request.hasContent()) {
                        parts.add(fields(row));
                    }
                    return parts;
                });
    }

    static Answer rows(Page page) {
        return results(page, row -> List.of(fields(row)));
    }

    /// @param portion null after a deletion
    static Answer cursor(Cursors.@Nullable Portion portion) {
        return portion == null
                ? Answer.OK
                : Answer.many(rows(portion.page()), Answer.number(portion.cursor()));
    }

    private static Answer results(
            Page page, Function<Row, List<Map.Entry<Answer, Answer>>> describe) {
        var results = page.rows().stream().map(describe).toList();
        var flat = new ArrayList<Answer>();
        flat.add(Answer.number(page.total()));
        results.forEach(parts -> parts.forEach(part -> flat.add(part.getValue())));
        var maps =
                new Answer.Each<>(
                        results,
                        parts ->
                                new Answer.Pairs(
                                        Stream.concat(
                                                        parts.stream(),
                                                        Stream.of(entry("values", Answer.NOTHING)))
                                                .toList()));
        return new Answer.ByProtocol(
                new Answer.Many(flat),
                new Answer.Pairs(
                        List.of(
                                entry("attributes", Answer.NOTHING),
                                entry("format", new Answer.Status("STRING")),
                                entry("results", maps),
                                entry("total_results", flat.getFirst()),
                                entry("warning", Answer.NOTHING))));
    }

    private static Map.Entry<Answer, Answer> fields(Row row) {
        var pairs = new ArrayList<Map.Entry<Answer, Answer>>(row.fields().size());
        row.fields()
                .forEach(
                        (name, value) -> pairs.add(Map.entry(new Answer.Bulk(name), value(value))));
        return entry("extra_attributes", new Answer.Pairs(pairs));
    }

    private static Answer value(Value value) {
        return switch (value) {
            case Value.Null _ -> Answer.NIL;
            case Value.Many(var values) -> new Answer.Each<>(values, SearchReplies::value);
            case Value.Text _, Value.Real _ -> new Answer.Bulk(value.bytes());
        };
    }

    private static Answer sortKey(@Nullable Value order) {
        return switch (order) {
            case Value.Real(var number) -> Answer.bulk("#" + Value.print(number, 17));
            case Value.Text(var bytes) -> new Answer.Bulk(ByteWriter.joined(Bytes.of("$"), bytes));
            case null, default -> Answer.NIL;
        };
    }
}
