package io.minidote.doors.redis.access;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.doors.users.Denied;
import io.minidote.doors.users.Identity;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.doors.users.Users;
import io.minidote.replica.ReplicaAccess;
import io.minidote.state.View;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/// The user as which one client is logged in, and what that user is refused. Logging in happens on
/// the connection's event loop; requests are checked on any thread.
public final class Login implements Permissions {

    private static final Answer USERS_BUCKET =
            new Answer.Failure(
                    "NOPERM the bucket %s is reserved for users, which ACL shows and changes"
                            .formatted(Users.BUCKET));

    private final ClientInfo clientInfo;
    private final Users users;
    private final ReplicaAccess replica;
    private final Supplier<String> description;

    private volatile Identity identity;

    /// Whether it has logged in, or came when no password was needed. As in Redis, it stays so when
    /// a password is set later.
    private volatile boolean entered;

    /// @param description of the client, for the log of denials
    public Login(
            ClientInfo clientInfo,
            Users users,
            ReplicaAccess replica,
            Supplier<String> description) {
        this.clientInfo = clientInfo;
        this.users = users;
        this.replica = replica;
        this.description = description;
        identity = users.identity(Users.DEFAULT);
    }

    public Users users() {
        return users;
    }

    /// How the client is known as a reader of streams.
    @Override
    public String nameAsReader() {
        return clientInfo.nameAsReader();
    }

    /// The name of the user.
    public Bytes name() {
        return identity.name();
    }

    public void as(Bytes name) {
        identity = users.identity(name);
        clientInfo.user = name.text();
        entered = true;
    }

    /// As if the client had just come.
    public void reset() {
        as(Users.DEFAULT);
        entered = false;
    }

    /// Whether it may ask for more than to log in. The users are unknown until the node has read
    /// its disk and joined its cluster; it serves no data before that.
    public boolean hasEntered() {
        if (entered) {
            return true;
        }
        var serves = replica.serving() instanceof ReplicaAccess.Serving.Yes;
        var view = replica.view();
        if (!users.areOpen(UserData.of(view))) {
            return false;
        }
        if (serves && view != View.EMPTY) {
            entered = true;
        }
        return true;
    }

    /// Whether the client has logged in, or need not, as a user without any restrictions.
    public boolean mayEverything(View view) {
        return mayEverything(UserData.of(view));
    }

    public boolean mayEverything(UserData data) {
        return hasEntered() && identity.in(data).filter(User::mayEverything).isPresent();
    }

    /// The user as some data has it; nothing if it has been deleted.
    public Optional<User> in(UserData data) {
        return identity.in(data);
    }

    /// Whether it is certain who it is: while the disk is being read, users may have passwords that
    /// are not known yet.
    public boolean isCertain() {
        return entered;
    }

    /// Why the user may not run a command, by what `data` says of it; nothing if it may.
    @Override
    public Optional<Answer> refuses(
            Command command, Request request, UserData data, Context context) {
        return refuses(command, request, identity.in(data), context);
    }

    /// The same for a user that was [looked up][#in] before.
    public Optional<Answer> refuses(
            Command command, Request request, Optional<User> user, Context context) {
        if (user.isEmpty()) {
            return Optional.of(Errors.NO_AUTH);
        }
        if (request.isPermitted(user.get())) {
            return Optional.empty();
        }
        if (RequestAccess.isAboutUsers(command, request)) {
            return Optional.of(USERS_BUCKET);
        }
        if (!user.get().mayEverything() && !command.manner().flags().contains("no_auth")) {
            var denied = user.get().denies(new RequestAccess(command, request));
            if (denied.isPresent()) {
                note(denied.get(), context);
                return Optional.of(
                        switch (context) {
                            case TOPLEVEL, MULTI ->
                                    new Answer.Failure("NOPERM " + why(denied.get()));
                            case EXEC -> inTransaction(denied.get());
                            case LUA -> Answer.error("ACL failure in script: " + why(denied.get()));
                        });
            }
        }
        request.permit(user.get());
        return Optional.empty();
    }

    /// Whether the user may run a command; a denial is not logged.
    @Override
    public boolean allows(Command command, Request request, UserData data) {
        return identity.in(data)
                .filter(user -> user.denies(new RequestAccess(command, request)).isEmpty())
                .isPresent();
    }

    /// The user as the published view has it; nothing if it has been deleted.
    public Optional<User> now() {
        return identity.in(UserData.of(replica.view()));
    }

    private void note(Denied denied, Context context) {
        users.denials()
                .add(
                        denied.reason().name().toLowerCase(Locale.ROOT),
                        context.logged,
                        denied.object(),
                        name().text(),
                        description.get());
    }

    private String why(Denied denied) {
        return switch (denied.reason()) {
            case COMMAND -> dry(name(), denied);
            case KEY -> "No permissions to access a key";
            case CHANNEL -> "No permissions to access a channel";
        };
    }

    private static Answer inTransaction(Denied denied) {
        return new Answer.Failure(
                "NOPERM ACLs rules changed between the moment the transaction was accumulated and the"
                        + " EXEC call. This command is no longer allowed for the following reason: "
                        + switch (denied.reason()) {
                            case COMMAND -> "no permission to execute the command or subcommand";
                            case KEY -> "no permission to touch the specified keys";
                            case CHANNEL ->
                                    "no permission to access one of the channels used as arguments";
                        });
    }

    /// What ACL DRYRUN says.
    public static String dry(Bytes user, Denied denied) {
        return "User %s has no permissions to ".formatted(user)
                + switch (denied.reason()) {
                    case COMMAND -> "run the '%s' command".formatted(denied.object());
                    case KEY -> "access the '%s' key".formatted(denied.object());
                    case CHANNEL -> "access the '%s' channel".formatted(denied.object());
                };
    }
}
