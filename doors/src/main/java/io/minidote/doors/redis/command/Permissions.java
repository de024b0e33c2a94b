package io.minidote.doors.redis.command;

import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import java.util.Optional;

/// What the user of one client may do.
public interface Permissions {

    /// The place of a denied request, as ACL LOG names it.
    enum Context {
        TOPLEVEL("toplevel"),

        /// Between MULTI and EXEC.
        MULTI("multi"),

        /// When EXEC carries it out.
        EXEC("multi"),

        LUA("lua");

        public final String logged;

        Context(String logged) {
            this.logged = logged;
        }
    }

    /// Why the user may not run a command, by what `data` says of it; nothing if it may.
    Optional<Answer> refuses(Command command, Request request, UserData data, Context context);

    /// Whether the user may run a command; a denial is not logged.
    boolean allows(Command command, Request request, UserData data);

    /// The user as some data has it; nothing if it has been deleted.
    Optional<User> in(UserData data);

    /// Notes that the running request changes users. Its reply then waits for all near hubs,
    /// because each admits clients by its own data.
    default void changesUsers() {}

    /// How the client is known as a reader of streams.
    String nameAsReader();
}
