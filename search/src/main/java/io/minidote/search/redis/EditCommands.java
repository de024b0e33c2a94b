package io.minidote.search.redis;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.CommandGroup;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.UserData;
import io.minidote.node.Node;
import io.minidote.replica.Writing;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import io.minidote.search.service.IndexEdit;
import io.minidote.search.service.IndexEdit.Kind;
import io.minidote.search.service.SearchService;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The commands that change indexes and aliases, and the one by which shards ask each other.
record EditCommands(Node node, CommandGroup group) {

    private static final String CONCURRENT =
            "the newest definition wins whole, and survives a concurrent drop";

    private record Outcome(Answer reply, VectorClock wrote) {}

    List<Command> rows() {
        var dangerous =
                new EditCommands(
                        node, new CommandGroup(group, Fact.categories("dangerous", "slow")));
        return Stream.of(
                        rows(
                                "create",
                                "ifnx",
                                "index [option …] SCHEMA field type [option …] …",
                                Manner.ADDS,
                                "Creates an index at all replicas.",
                                request -> edit(Kind.CREATE, request, 2)),
                        rows(
                                "alter",
                                "ifnx",
                                "index SCHEMA ADD field [type option …]",
                                Manner.ADDS,
                                "Adds fields to an index.",
                                EditCommands::alter),
                        dangerous.rows(
                                "dropindex",
                                "ifx",
                                "index [DD]",
                                Manner.TAKES,
                                "Drops an index; with DD also its keys.",
                                request -> drop(request, false)),
                        dangerous.rows(
                                "drop",
                                "ifx",
                                "index [KEEPDOCS]",
                                Manner.TAKES,
                                "Drops an index and its keys.",
                                request -> drop(request, true)),
                        rows(
                                "aliasadd",
                                "ifnx",
                                "alias index",
                                Manner.ADDS,
                                "Gives an index another name.",
                                request -> edit(Kind.ADD_ALIAS, request, 2)),
                        rows(
                                "aliasdel",
                                "ifx",
                                "alias",
                                Manner.TAKES,
                                "Removes an alias.",
                                request -> edit(Kind.DELETE_ALIAS, request, 2)),
                        List.of(
                                row(
                                        "ft.aliasupdate alias index",
                                        Manner.ADDS,
                                        "Adds an alias, or moves it to another index.",
                                        request -> edit(Kind.UPDATE_ALIAS, request, 2),
                                        false),
                                shardRow()))
                .flatMap(List::stream)
                .toList();
    }

    /// A command, and the form that Redis sends to its replicas.
    private List<Command> rows(
            String name,
            String suffix,
            String usage,
            Manner manner,
            String summary,
            Function<Request, IndexEdit> parse) {
        return List.of(
                row("ft." + name + " " + usage, manner, summary, parse, false),
                row(
                        "ft._" + name + suffix + " " + usage,
                        manner,
                        summary + " A repetition is no error.",
                        parse,
                        true));
    }

    private Command row(
            String usage,
            Manner manner,
            String summary,
            Function<Request, IndexEdit> parse,
            boolean mayRepeat) {
        var step =
                inBackground(request ->
                                apply(
                                        parse.apply(request),
                                        mayRepeat,
                                        edit -> everywhere(edit, request)))
                        .writing()
                        .changing((writing, request) ->
                                SearchReplies.guarded(() ->
                                        apply(
                                                        parse.apply(request),
                                                        mayRepeat,
                                                        edit -> here(edit, request, writing))
                                                .reply));
        return group.flow(usage, manner, summary, CONCURRENT, step, Trait.FOR_EVERY_SHARD);
    }

    private static Outcome apply(
            IndexEdit edit, boolean mayRepeat, Function<IndexEdit, VectorClock> action) {
        try {
            return new Outcome(Answer.OK, action.apply(edit));
        } catch (SearchException refused) {
            return new Outcome(
                    mayRepeat && refused.reason() == edit.reasonOfRepetition()
                            ? Answer.OK
                            : SearchReplies.failure(refused),
                    VectorClock.EMPTY);
        }
    }

    private VectorClock everywhere(IndexEdit edit, Request request) {
        var author = SearchRights.author(request, UserData.of(node.view()));
        return SearchService.of(node).edit(edit, SearchRights.caller(request), author);
    }

    private static VectorClock here(IndexEdit edit, Request request, Writing writing) {
        edit.apply(writing, SearchRights.author(request, UserData.of(writing)));
        return VectorClock.EMPTY;
    }

    private Command shardRow() {
        return new CommandGroup("search")
                .flow(
                        "ft._shard message",
                        Manner.SAVES,
                        "For nodes of other shards: runs this shard's part of an FT command.",
                        inBackground(this::answerShard),
                        new Fact.OtherKeys(
                                _ -> List.of(new Access.KeyUse(Bytes.EMPTY, true, true, true))));
    }

    private Outcome answerShard(Request request) {
        var shard = node.shard().map(own -> own.map().own().name()).orElse("");
        var rights = new SearchRights.ForOtherShards(request, shard);
        var reply = SearchService.of(node).answer(request.word(1), rights);
        return new Outcome(new Answer.Bulk(reply), VectorClock.EMPTY);
    }

    /// Runs when all earlier requests of the client are answered. Later ones wait for it.
    private ConnectionStep inBackground(Function<Request, Outcome> action) {
        return ConnectionStep.of((connection, request) ->
                        connection
                                .replyQueue()
                                .whenAlone(() -> start(connection, () -> action.apply(request))))
                .withData();
    }

    private void start(Connection connection, Supplier<Outcome> action) {
        var outcome =
                SearchService.inBackground(action)
                        .exceptionally(EditCommands::failure)
                        .thenCompose(this::afterCopy);
        Function<Outcome, Answer> reply =
                done -> {
                    connection.session().wrote(done.wrote);
                    connection.session().saw(node.view().clock());
                    return done.reply;
                };
        var _ = outcome.thenAccept(connection.replyQueue().barrier(reply));
    }

    /// The primary of near hubs answers when a follower has the edit. If it has resigned, it has
    /// closed the connection.
    private CompletableFuture<Outcome> afterCopy(Outcome outcome) {
        var copied = new CompletableFuture<Outcome>();
        node.near().afterCopy(outcome.wrote, _ -> copied.complete(outcome));
        return copied;
    }

    private static Outcome failure(Throwable failed) {
        var cause = Objects.requireNonNullElse(failed.getCause(), failed);
        return new Outcome(SearchReplies.failure(cause), VectorClock.EMPTY);
    }

    private static IndexEdit edit(Kind kind, Request request, int from) {
        return new IndexEdit(kind, request.bucket(), request.word(1), request.from(from));
    }

    private static IndexEdit alter(Request request) {
        var in = new Arguments(request.from(2));
        if (in.take("SKIPINITIALSCAN")) {
            throw Definition.refusalOfSkipping();
        }
        if (!in.take("SCHEMA")) {
            throw SearchException.invalid("ALTER must be followed by SCHEMA");
        }
        if (!in.take("ADD")) {
            throw SearchException.invalid("Unknown action passed to ALTER SCHEMA");
        }
        return edit(Kind.ALTER, request, 2 + in.position());
    }

    private static IndexEdit drop(Request request, boolean usuallyDeletes) {
        var in = new Arguments(request.from(2));
        var deletes =
                !in.take("KEEPDOCS")
                        && !in.take("_FORCEKEEPDOCS")
                        && (in.take("DD") || usuallyDeletes);
        // Some clients send an empty word in place of the option.
        if (in.hasNext() && in.word("the option").length() > 0) {
            throw SearchException.invalid("Unknown argument `%s`", in.previous());
        }
        return edit(deletes ? Kind.DROP_WITH_KEYS : Kind.DROP, request, request.size());
    }
}
