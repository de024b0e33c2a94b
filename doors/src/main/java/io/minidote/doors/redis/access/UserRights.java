package io.minidote.doors.redis.access;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Permissions;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.Denied;
import io.minidote.doors.users.LoggedInUser;
import io.minidote.doors.users.StarterData;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.doors.users.Users;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/// The requests that one user is refused. From any thread.
public sealed class UserRights implements Permissions permits Login {

    private static final Answer USERS_BUCKET =
            new Answer.Failure(
                    "NOPERM the bucket %s is reserved for users, which ACL shows and changes"
                            .formatted(Users.BUCKET));

    private final Users users;
    private final Supplier<String> description;
    private volatile LoggedInUser identity;

    /// @param description of the client, for the log of denials
    public UserRights(Users users, Bytes name, Supplier<String> description) {
        this(users, users.identity(name), description);
    }

    public UserRights(Users users, LoggedInUser identity, Supplier<String> description) {
        this.users = users;
        this.description = description;
        this.identity = identity;
    }

    final void become(Bytes name) {
        identity = users.identity(name);
    }

    @Override
    public String nameAsReader() {
        return "user " + name();
    }

    public Users users() {
        return users;
    }

    /// Whether the requests come through the HTTP port, which no backup, restore or move uses.
    public boolean isInner() {
        return false;
    }

    /// The name of the user.
    public Bytes name() {
        return identity.name();
    }

    @Override
    public Optional<User> in(UserData data) {
        return identity.in(data);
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
        var mayRestore = user.get().mayEverything() && context != Context.LUA && !isInner();
        if (RequestAccess.forgesStarterData(command, request, mayRestore)) {
            return Optional.of(
                    new Answer.Failure("NOPERM " + StarterData.refusal(request.word(1))));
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
