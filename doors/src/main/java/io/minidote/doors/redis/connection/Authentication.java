package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.UserData;
import io.minidote.doors.users.Users;
import io.minidote.doors.users.WrongRule;
import io.minidote.replica.Intent;
import io.minidote.state.View;
import java.util.Optional;
import java.util.function.Supplier;

/// AUTH, HELLO and ACL SETUSER of one client. All later requests wait until the password is checked
/// or hashed, which takes some time. Runs on the connection's event loop.
public final class Authentication {

    public static final Answer NOT_UPGRADED =
            Answer.error(
                    "users can be changed once all members run this release: earlier ones have no"
                            + " passwords, and let everybody in; minidote status names them");

    /// A result that another thread provides.
    private static final class Awaited<T> {
        private volatile Optional<T> come = Optional.empty();
    }

    private final Client client;
    private final ReplyQueue replyQueue;
    private final Updates updates;
    private final Login login;

    Authentication(Client client, ReplyQueue replyQueue, Updates updates) {
        this.client = client;
        this.replyQueue = replyQueue;
        this.updates = updates;
        login = client.login();
    }

    private Users users() {
        return login.users();
    }

    public void auth(Request request) {
        var data = UserData.of(client.replica().view());
        if (request.size() > 3) {
            replyQueue.reply(Errors.SYNTAX);
        } else if (request.size() == 2 && users().areOpen(data)) {
            replyQueue.reply(Errors.NO_PASSWORD);
        } else {
            login(
                    request.size() == 2 ? Users.DEFAULT : request.word(1),
                    request.word(request.size() - 1),
                    () -> Answer.OK);
        }
    }

    public void hello(Request request) {
        switch (Greeting.of(client.clientInfo(), request)) {
            case Greeting.Wrong(var why) -> replyQueue.reply(why);
            case Greeting.Right right -> {
                if (right.user().isPresent()) {
                    login(right.user().get(), right.password(), () -> right.accept(client));
                } else {
                    replyQueue.reply(
                            login.hasEntered() ? right.accept(client) : Errors.HELLO_WITHOUT_AUTH);
                }
            }
        }
    }

    /// Begins when all earlier requests are answered, because they belong to the previous user.
    private void login(Bytes name, Bytes password, Supplier<Answer> then) {
        replyQueue.whenAlone(() -> {
            var checked = new Awaited<Boolean>();
            users().login(
                            UserData.of(client.replica().view()),
                            name,
                            password,
                            client.clientInfo().remoteHost(),
                            isRight -> {
                                checked.come = Optional.of(isRight);
                                client.wake();
                            });
            replyQueue.hold(
                    () -> checked.come.isPresent(),
                    () ->
                            replyQueue.reply(
                                    checked.come.orElseThrow() ? enter(name, then) : refuse(name)));
        });
    }

    private Answer enter(Bytes name, Supplier<Answer> then) {
        login.as(name);
        return then.get();
    }

    private Answer refuse(Bytes name) {
        users().denials()
                .add(
                        "auth",
                        "toplevel",
                        "AUTH",
                        Errors.shortened(name),
                        client.connected().describe());
        return Errors.WRONG_PASSWORD;
    }

    // --- ACL SETUSER

    public void setUser(Request request) {
        var name = request.word(2);
        var view = client.replica().view();
        if (!view.isUpgraded()) {
            replyQueue.reply(NOT_UPGRADED);
        } else if (name.length() == 0 || name.text().matches("(?s).*[ \0].*")) {
            replyQueue.reply(Answer.error("Usernames can't contain spaces or null characters"));
        } else {
            setUser(request, name, view);
        }
    }

    private void setUser(Request request, Bytes name, View view) {
        var prepared = new Awaited<Users.Rules>();
        try {
            users().prepare(
                            view,
                            name,
                            request.from(3),
                            rules -> {
                                prepared.come = Optional.of(rules);
                                client.wake();
                            });
        } catch (WrongRule wrong) {
            replyQueue.reply(Answer.error(wrong.why()));
            return;
        }
        replyQueue.hold(
                () -> prepared.come.isPresent(),
                () ->
                        updates.update(
                                change(request, name, prepared.come.orElseThrow())
                                        .holding(request.weight())));
    }

    private Intent change(Request request, Bytes name, Users.Rules rules) {
        var command = request.door().commands().asked(request).orElseThrow();
        return writing -> {
            var refused =
                    login.refuses(
                            command, request, ReadContext.of(writing), Login.Context.TOPLEVEL);
            if (refused.isPresent()) {
                return new Intent.Outcome.Done(refused.get());
            }
            try {
                users().change(writing, name, rules);
                return new Intent.Outcome.Done(Answer.OK);
            } catch (WrongRule wrong) {
                return new Intent.Outcome.Done(Answer.error(wrong.why()));
            }
        };
    }

    /// HELLO in a transaction, which can't wait for a password to be checked.
    public Answer helloInTransaction(Request request) {
        return switch (Greeting.of(client.clientInfo(), request)) {
            case Greeting.Wrong(var why) -> why;
            case Greeting.Right right ->
                    right.user().isPresent()
                            ? Errors.notInTransaction("HELLO AUTH")
                            : right.accept(client);
        };
    }
}
