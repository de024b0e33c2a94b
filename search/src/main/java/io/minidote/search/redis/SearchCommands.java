package io.minidote.search.redis;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.node.Node;
import io.minidote.search.aggregate.Aggregation;
import io.minidote.search.query.SearchRequest;
import io.minidote.search.schema.SearchException;
import io.minidote.search.service.Lookup;
import io.minidote.search.service.SearchService;
import io.minidote.state.StoredIndex;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The rows of the FT commands for the Redis door of a node.
public final class SearchCommands {

    private static final CommandGroup SEARCH =
            new CommandGroup(
                    "search", Fact.categories("search"), new Fact.OfModule("search", 21_000));

    private final Node node;

    private SearchCommands(Node node) {
        this.node = node;
    }

    /// @param node need not be started yet
    public static List<Command> of(Node node) {
        return Stream.of(
                        new SearchCommands(node).reads(),
                        new EditCommands(node, SEARCH).rows(),
                        SEARCH.refuse(
                                "search has no suggestions",
                                "ft.sugadd",
                                "ft.sugdel",
                                "ft.sugget",
                                "ft.suglen"),
                        SEARCH.refuse("search has no synonyms", "ft.syndump", "ft.synupdate"),
                        SEARCH.refuse(
                                "search does not check spelling; %word% finds similar words",
                                "ft.dictadd", "ft.dictdel", "ft.dictdump", "ft.spellcheck"),
                        SEARCH.refuse(
                                "search does not show its plans",
                                "ft.explain",
                                "ft.explaincli",
                                "ft.profile"),
                        SEARCH.refuse(
                                "combine text and KNN in FT.SEARCH or FT.AGGREGATE", "ft.hybrid"))
                .flatMap(List::stream)
                .toList();
    }

    private List<Command> reads() {
        return List.of(
                lookup(
                        "ft.search index query [option …]",
                        "Returns the documents that match a query.",
                        Lookup.Kind.SEARCH),
                lookup(
                        "ft.aggregate index query [step …]",
                        "Groups, computes and sorts the matches of a query.",
                        Lookup.Kind.AGGREGATE),
                lookup(
                        "ft.tagvals index field",
                        "Returns the tags in a field.",
                        Lookup.Kind.TAGVALS),
                lookup(
                        "ft.info index",
                        "Returns the definition, size and progress of an index.",
                        Lookup.Kind.INFO),
                read(
                        "ft._list",
                        "Returns the names of the indexes.",
                        (context, request) ->
                                new Answer.Distinct(
                                        Answer.bytes(
                                                SearchService.names(
                                                        context.bucket(StoredIndex.BUCKET),
                                                        request.bucket())))),
                SEARCH.readAll(
                        "ft.cursor READ|DEL index cursor [COUNT count]",
                        Manner.READS,
                        "Returns the next rows of an aggregation, or drops them.",
                        new PreparedSearches(node)::cursor,
                        new PreparedSearches(node),
                        new PreparedSearches.ReadsCursor()),
                read(
                        "ft.config GET option [value]",
                        "Returns the defaults and limits of searches.",
                        (_, request) -> config(request)));
    }

    private Command lookup(String usage, String summary, Lookup.Kind kind) {
        return SEARCH.readAll(
                usage,
                Manner.READS,
                summary,
                PreparedSearches::reply,
                new PreparedSearches(node),
                new PreparedSearches.Reads(kind));
    }

    private static Command read(String usage, String summary, Command.Reading reading) {
        return SEARCH.readAll(
                usage,
                Manner.READS,
                summary,
                (context, request) ->
                        SearchReplies.guarded(() -> reading.answer(context, request)));
    }

    private Answer config(Request request) {
        if (!request.isKeyword(1, "GET")) {
            throw SearchException.invalid(
                    "FT.CONFIG %s is not supported; use DIALECT and TIMEOUT in queries, or CONFIG SET search.timeout",
                    request.keyword(1));
        }
        var options = new TreeMap<String, Object>();
        options.put("CURSOR_MAX_IDLE", Aggregation.LONGEST_IDLE.toMillis());
        options.put("DEFAULT_DIALECT", 1);
        options.put("MAXAGGREGATERESULTS", "unlimited");
        options.put("MAXSEARCHRESULTS", SearchRequest.MOST_RESULTS);
        options.put("MINPREFIX", 2);
        options.put("MINSTEMLEN", 4);
        options.put("ON_TIMEOUT", "fail");
        options.put("TIMEOUT", SearchService.of(node).timeout().toMillis());
        var wanted = new Glob(request.word(2).text());
        return new Answer.Named(
                options.entrySet().stream()
                        .filter(each -> wanted.matches(each.getKey()))
                        .map(each ->
                                SearchReplies.entry(
                                        each.getKey(), Answer.bulk(each.getValue().toString())))
                        .toList());
    }
}
