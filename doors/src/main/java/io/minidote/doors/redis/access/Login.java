package io.minidote.doors.redis.access;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.statistics.ClientInfo;
import io.minidote.doors.users.User;
import io.minidote.doors.users.UserData;
import io.minidote.doors.users.Users;
import io.minidote.replica.ReplicaAccess;
import io.minidote.state.View;
import java.util.Optional;
import java.util.function.Supplier;

/// The user as which one client is logged in, and what that user is refused. Logging in happens on
/// the connection's event loop; requests are checked on any thread.
public final class Login extends UserRights {

    private final ClientInfo clientInfo;

    private final ReplicaAccess replica;
    private final Runnable awaitAllCopies;

    /// Whether it has logged in, or came when no password was needed. As in Redis, it stays so when
    /// a password is set later.
    private volatile boolean entered;

    private boolean hasCredentials;

    /// Whether its login was checked with users that may be old, and awaits a second check.
    private volatile boolean isProvisional;

    /// @param description of the client, for the log of denials
    /// @param awaitAllCopies see [#changesUsers]
    public Login(
            ClientInfo clientInfo,
            Users users,
            ReplicaAccess replica,
            Supplier<String> description,
            Runnable awaitAllCopies) {
        super(users, Users.DEFAULT, description);
        this.clientInfo = clientInfo;
        this.replica = replica;
        this.awaitAllCopies = awaitAllCopies;
    }

    @Override
    public void changesUsers() {
        awaitAllCopies.run();
    }

    /// How the client is known as a reader of streams.
    @Override
    public String nameAsReader() {
        return clientInfo.nameAsReader();
    }

    @Override
    public boolean isInner() {
        return clientInfo.isInner;
    }

    public void as(Bytes name) {
        become(name);
        clientInfo.user = name.text();
        entered = true;
        isProvisional = false;
        hasCredentials = true;
    }

    public void provisionallyAs(Bytes name) {
        as(name);
        isProvisional = true;
    }

    /// Continues the login of a session that comes from another node.
    public void continueAs(Bytes name, boolean hasEntered, boolean hasCredentials) {
        as(name);
        entered = hasEntered;
        this.hasCredentials = hasCredentials;
    }

    public boolean hasCredentials() {
        return hasCredentials;
    }

    public boolean isProvisional() {
        return isProvisional;
    }

    /// Whether it has sent no credentials, and still needs none.
    public boolean isOpenToAll() {
        return !hasCredentials && users().areOpen(UserData.of(replica.view()));
    }

    /// As if the client had just come.
    public void reset() {
        as(Users.DEFAULT);
        entered = false;
        hasCredentials = false;
    }

    /// Whether it may ask for more than to log in. The users are unknown until the node has read
    /// its disk and joined its cluster; it serves no data before that.
    public boolean hasEntered() {
        if (entered) {
            return true;
        }
        var serves = replica.serving() instanceof ReplicaAccess.Serving.Yes;
        var view = replica.view();
        if (!users().areOpen(UserData.of(view))) {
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
        return hasEntered() && in(data).filter(User::mayEverything).isPresent();
    }

    /// Whether it is certain who it is: while the disk is being read, users may have passwords that
    /// are not known yet.
    public boolean isCertain() {
        return entered && !isProvisional;
    }

    /// The user as the published view has it; nothing if it has been deleted.
    public Optional<User> now() {
        return in(UserData.of(replica.view()));
    }
}
