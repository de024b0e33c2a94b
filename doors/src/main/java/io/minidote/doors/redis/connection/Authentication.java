package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.access.Login;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.client.ReplyQueue;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.LoginBarrier;
import io.minidote.doors.users.UserData;
import io.minidote.doors.users.Users;
import io.minidote.doors.users.WrongRule;
import io.minidote.replica.Intent;
import io.minidote.state.View;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// AUTH, HELLO and ACL SETUSER of one client. All later requests wait until the password is checked
/// or hashed, which takes some time. Runs on the connection's event loop.
///
/// A starting node may not know a user or its newest password yet. It refuses no login for that:
/// the login waits for the data, because libraries fail their queued commands after any error. A
/// login that succeeds with old users is provisional, so that operators reach a node that can't
/// start. It is checked again behind the [LoginBarrier].
public final class Authentication {

    /// Maximum time that a login waits for the data. Then it gets LOADING.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// Maximum time that a login waits before it is provisional. Tools have to report a longer
    /// start.
    private static final Duration SHORT_START = Duration.ofSeconds(3);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);

    private final Client client;
    private final ReplyQueue replyQueue;
    private final Updates updates;
    private final Login login;
    private final ConnectionGate gate;
    private final LoginBarrier barrier;

    /// The number of successful logins. A second check concerns only the latest.
    private int logins;

    /// Cancels the next look of a login that waits for the data.
    private Runnable cancelLook = () -> {};

    Authentication(Client client, ReplyQueue replyQueue, Updates updates, ConnectionGate gate) {
        this.gate = gate;
        barrier = new LoginBarrier(client.door().replica());
        this.client = client;
        this.replyQueue = replyQueue;
        this.updates = updates;
        login = client.login();
    }

    private Users users() {
        return login.users();
    }

    public void auth(Request request) {
        if (request.size() > 3) {
            replyQueue.reply(Errors.SYNTAX);
            return;
        }
        var password = request.word(request.size() - 1);
        if (request.size() == 3) {
            login(request.word(1), password, () -> Answer.OK);
        } else if (!users().areOpen(data())) {
            login(Users.DEFAULT, password, () -> Answer.OK);
        } else {
            replyQueue.whenAlone(() ->
                    whenCurrent(() -> {
                        if (users().areOpen(data())) {
                            replyQueue.reply(Errors.NO_PASSWORD);
                        } else {
                            judge(Users.DEFAULT, password, () -> Answer.OK);
                        }
                    }));
        }
    }

    private UserData data() {
        return UserData.of(client.replica().view());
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
        replyQueue.whenAlone(() ->
                await(
                        () -> barrier.replica().hasLoaded() || barrier.awaitsCluster(),
                        SHORT_START,
                        () -> begin(name, password, then)));
    }

    private void begin(Bytes name, Bytes password, Supplier<Answer> then) {
        Runnable judgeLater = () -> whenCurrent(() -> judge(name, password, then));
        var data = data();
        if (!barrier.isBehind() || !users().canConfirm(data, name)) {
            judgeLater.run();
            return;
        }
        await(
                check(data, name, password),
                isRight -> {
                    if (isRight) {
                        login.provisionallyAs(name);
                        replyQueue.reply(then.get());
                        checkAgain(++logins, password);
                    } else {
                        judgeLater.run();
                    }
                });
    }

    private void judge(Bytes name, Bytes password, Supplier<Answer> then) {
        await(
                check(data(), name, password),
                isRight -> {
                    if (isRight) {
                        logins++;
                        login.as(name);
                    }
                    replyQueue.reply(isRight ? then.get() : refuse(name));
                });
    }

    private CompletableFuture<Boolean> check(UserData data, Bytes name, Bytes password) {
        var isRight = new CompletableFuture<Boolean>();
        users().login(data, name, password, client.clientInfo().remoteHost(), isRight::complete);
        return isRight;
    }

    /// Confirms or ends a provisional login as soon as possible. A later change of the password
    /// then leaves the connection open, like any other.
    private void checkAgain(int number, Bytes password) {
        if (!isPending(number)) {
            return;
        }
        if (!client.door().replica().hasLoaded()) {
            var _ = client.later(LOOK_AGAIN, () -> checkAgain(number, password));
            return;
        }
        var thread = client.connected().thread();
        var name = login.name();
        var _ =
                barrier.pass()
                        .thenComposeAsync(_ -> check(data(), name, password), thread)
                        .thenAcceptAsync(
                                isRight -> {
                                    if (isPending(number)) {
                                        conclude(name, isRight);
                                    }
                                },
                                thread);
    }

    private boolean isPending(int number) {
        return number == logins && login.isProvisional() && client.connected().channel().isActive();
    }

    private void conclude(Bytes name, boolean isRight) {
        if (isRight) {
            login.as(name);
        } else {
            var _ = refuse(name);
            login.reset();
            // It must neither keep its subscriptions nor continue as `default` unawares.
            if (client.connected().listens() || login.hasEntered()) {
                client.endAfterThis();
                client.connected().close();
            }
        }
        client.wake();
    }

    /// Continues when the published users can judge a login.
    private void whenCurrent(Runnable then) {
        if (gate.hasJustFrozen()) {
            client.endWhileClientSends(); // after the wait, its old requests would count as new
            return;
        }
        var replica = client.door().replica();
        await(
                replica::hasLoaded,
                PATIENCE,
                () -> {
                    if (replica.hasLoaded()) {
                        await(barrier.pass().thenCompose(_ -> caughtUp()), _ -> then.run());
                    } else {
                        replyQueue.reply(Errors.loading(Users.NOT_LOADED));
                    }
                });
    }

    /// The primary may just have changed the user.
    private CompletableFuture<Boolean> caughtUp() {
        var done = new CompletableFuture<Boolean>();
        client.door().near().catchUp(() -> done.complete(true));
        return done;
    }

    private <T> void await(CompletableFuture<T> result, Consumer<T> then) {
        var _ = result.thenRun(client::wake);
        replyQueue.holdWithoutWrite(result::isDone, () -> then.accept(result.join()));
    }

    /// Continues when a condition holds, or after a time.
    private void await(BooleanSupplier condition, Duration limit, Runnable then) {
        var deadline = System.nanoTime() + limit.toNanos();
        replyQueue.holdWithoutWrite(
                () -> {
                    cancelLook.run();
                    if (condition.getAsBoolean() || System.nanoTime() - deadline >= 0) {
                        return true;
                    }
                    cancelLook = client.later(LOOK_AGAIN, client::wake);
                    return false;
                },
                then);
    }

    private Answer refuse(Bytes name) {
        var user = Errors.shortened(name);
        var description = client.connected().describe();
        users().denials().addFailedLogin(user, description);
        client.door().groupNotices().reportFailedLogin(user, description);
        return Errors.WRONG_PASSWORD;
    }

    // --- ACL SETUSER

    public void setUser(Request request) {
        var name = request.word(2);
        var view = client.replica().view();
        if (name.length() == 0 || name.text().matches("(?s).*[ \0].*")) {
            replyQueue.reply(Answer.error("Usernames can't contain spaces or null characters"));
        } else {
            setUser(request, name, view);
        }
    }

    private void setUser(Request request, Bytes name, View view) {
        var prepared = new CompletableFuture<Users.Rules>();
        try {
            users().prepare(view, name, request.from(3), prepared::complete);
        } catch (WrongRule wrong) {
            replyQueue.reply(Answer.error(wrong.why()));
            return;
        }
        replyQueue.holdForWork(
                request,
                prepared,
                rules ->
                        updates.updateAtNearHubs(
                                change(request, name, rules).holding(request.weight())));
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
