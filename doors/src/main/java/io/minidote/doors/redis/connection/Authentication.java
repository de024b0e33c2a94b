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
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// AUTH, HELLO and ACL SETUSER of one client. All later requests wait until the password is checked
/// or hashed, which takes some time. Runs on the connection's event loop.
///
/// A starting node may not know a user or its newest password yet. It refuses no login for that:
/// the login waits for the data, because libraries fail their queued commands after any error.
public final class Authentication {

    public static final Answer NOT_UPGRADED =
            Answer.error(
                    "users can be changed once all members run this release: earlier ones have no"
                            + " passwords, and let everybody in; minidote status names them");

    /// Maximum time that a login waits for the data. Then it gets LOADING.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);

    /// A result that another thread provides.
    private static final class Awaited<T> {
        private volatile Optional<T> come = Optional.empty();
    }

    private final Client client;
    private final ReplyQueue replyQueue;
    private final Updates updates;
    private final Login login;

    /// Cancels the next look of a login that waits for the data.
    private Runnable cancelLook = () -> {};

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
        var hasLoaded = client.door().replica().hasLoaded();
        var data = UserData.of(client.replica().view());
        if (request.size() > 3) {
            replyQueue.reply(Errors.SYNTAX);
        } else if (request.size() == 2 && users().areOpen(data)) {
            if (hasLoaded) {
                replyQueue.reply(Errors.NO_PASSWORD);
            } else {
                whenLoaded(() -> auth(request));
            }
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
            var hasLoaded = client.door().replica().hasLoaded();
            var data = UserData.of(client.replica().view());
            Runnable otherwise =
                    hasLoaded
                            ? () -> replyQueue.reply(refuse(name))
                            : () -> whenLoaded(() -> login(name, password, then));
            if (hasLoaded || users().canConfirm(data, name)) {
                check(data, name, password, () -> replyQueue.reply(enter(name, then)), otherwise);
            } else {
                otherwise.run();
            }
        });
    }

    private void check(UserData data, Bytes name, Bytes password, Runnable right, Runnable wrong) {
        var checked = new Awaited<Boolean>();
        users().login(
                        data,
                        name,
                        password,
                        client.clientInfo().remoteHost(),
                        isRight -> {
                            checked.come = Optional.of(isRight);
                            client.wake();
                        });
        replyQueue.hold(
                () -> checked.come.isPresent(),
                () -> (checked.come.orElseThrow() ? right : wrong).run());
    }

    private void whenLoaded(Runnable again) {
        var deadline = System.nanoTime() + PATIENCE.toNanos();
        replyQueue.hold(
                () -> isWaitOver(deadline),
                () -> {
                    if (client.door().replica().hasLoaded()) {
                        again.run();
                    } else {
                        replyQueue.reply(Errors.loading(Users.NOT_LOADED));
                    }
                });
    }

    /// If not, the connection is woken for another look.
    private boolean isWaitOver(long deadline) {
        cancelLook.run();
        if (client.door().replica().hasLoaded() || System.nanoTime() - deadline >= 0) {
            return true;
        }
        cancelLook = client.later(LOOK_AGAIN, client::wake);
        return false;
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
