package io.minidote.doors.redis.connection;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.StoredReply;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// The action of a command that changes the order of its client's requests, such as MULTI or WAIT.
///
/// @param handler runs it, and replies at once or later
/// @param isAnywhere whether it also runs between MULTI and EXEC, where other steps are refused
/// @param needsData whether a replica that is still loading refuses it
/// @param writes whether CLIENT PAUSE WRITE and a busy script hold it back
/// @param queued its reply inside a transaction, if it can be queued
/// @param changing its change to data inside a transaction, if it has one
/// @param once runs it under a request id, if it can have one
public record ConnectionStep(
        BiConsumer<Connection, Request> handler,
        boolean isAnywhere,
        boolean needsData,
        Predicate<Connection> writes,
        Optional<ConnectionGroup.Talking> queued,
        Optional<Command.Changing> changing,
        Optional<Once> once)
        implements Command.Step {

    @FunctionalInterface
    public interface Ending {
        void run(ClientTransaction transaction, Request request, Optional<StoredReply> reply);
    }

    /// Runs a step under a request id.
    @FunctionalInterface
    public interface Once {
        void begin(Connection connection, Request request, StoredReply reply);
    }

    public static ConnectionStep of(BiConsumer<Connection, Request> handler) {
        return new ConnectionStep(
                handler,
                false,
                false,
                _ -> false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /// A step that runs at once, and replies in its turn.
    public static ConnectionStep replying(ConnectionGroup.Talking talking) {
        return of((connection, request) ->
                connection.replyQueue().reply(talking.answer(connection, request)));
    }

    /// A step of MULTI or of an interactive transaction, which replies by itself.
    public static ConnectionStep inTransaction(BiConsumer<ClientTransaction, Request> handler) {
        return of((connection, request) -> handler.accept(connection.transaction(), request));
    }

    /// A step that ends a transaction, perhaps under a request id.
    public static ConnectionStep ending(Ending end) {
        return inTransaction((open, request) -> end.run(open, request, Optional.empty()))
                .withData()
                .once((connection, request, reply) ->
                        end.run(connection.transaction(), request, Optional.of(reply)));
    }

    /// A step that waits for another member, a client, an operator or time.
    public static ConnectionStep waiting(BiConsumer<BlockingRequests, Request> handler) {
        return of((connection, request) -> handler.accept(connection.blockingRequests(), request));
    }

    /// A step that replies when all earlier requests are answered, before later ones begin.
    public static ConnectionStep alone(ConnectionGroup.Talking talking) {
        return of((connection, request) ->
                connection.replyQueue().replyAlone(() -> talking.answer(connection, request)));
    }

    public ConnectionStep anywhere() {
        return new ConnectionStep(handler, true, needsData, writes, queued, changing, once);
    }

    public ConnectionStep withData() {
        return new ConnectionStep(handler, isAnywhere, true, writes, queued, changing, once);
    }

    public ConnectionStep writing() {
        return writing(_ -> true);
    }

    public ConnectionStep writing(Predicate<Connection> when) {
        return new ConnectionStep(handler, isAnywhere, needsData, when, queued, changing, once);
    }

    public ConnectionStep queued(ConnectionGroup.Talking answer) {
        return new ConnectionStep(
                handler, isAnywhere, needsData, writes, Optional.of(answer), changing, once);
    }

    public ConnectionStep changing(Command.Changing change) {
        return new ConnectionStep(
                handler, isAnywhere, needsData, writes, queued, Optional.of(change), once);
    }

    public ConnectionStep once(Once named) {
        return new ConnectionStep(
                handler, isAnywhere, needsData, writes, queued, changing, Optional.of(named));
    }

    @Override
    public Optional<Command.Talking> talking() {
        return queued.map(ConnectionGroup::command);
    }

    @Override
    public boolean writes(Command.Caller caller) {
        return writes.test((Connection) caller);
    }

    @Override
    public void run(Command.Caller caller, Request request) {
        handler.accept((Connection) caller, request);
    }

    @Override
    public boolean takesRequestId() {
        return once.isPresent();
    }

    @Override
    public void runOnce(Command.Caller caller, Request request, StoredReply reply) {
        once.orElseThrow().begin((Connection) caller, request, reply);
    }
}
