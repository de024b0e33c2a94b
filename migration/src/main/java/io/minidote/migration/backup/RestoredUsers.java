package io.minidote.migration.backup;

import io.minidote.base.Latin1;
import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.Shards;
import io.minidote.client.Target;
import io.minidote.migration.load.Protection;
import io.minidote.migration.load.Protection.Level;
import io.minidote.migration.load.UserList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/// The users of one shard during a restore. They are read and written by ACL commands, and so need
/// the rights to those.
///
/// The saved users may take the rights of the restore away, so they follow the data. If the data
/// needs them for its protection they come first, and the restore continues as a user of its own.
final class RestoredUsers {

    /// No valid rule. A change that ends with it is checked and has no effect.
    private static final String NO_RULE = "only-a-check";

    /// Takes everything from a user. The rule `reset` would also add a flag.
    private static final List<String> NOTHING =
            List.of("resetpass", "resetkeys", "resetchannels", "nocommands", "clearselectors");

    /// The user of the restore. Its password is never stored, so a killed restore leaves no way in.
    private static final String TEMPORARY = "minidote-restore";

    private final Shards.Member shard;
    private final UserList present;
    private final Protection protection;
    private final boolean isInUse;
    private final List<List<String>> requests = new ArrayList<>();

    private Target login;
    private boolean hasTemporary;

    RestoredUsers(Shards.Member shard) throws IOException {
        this.shard = shard;
        login = shard.target();
        present = UserList.of(shard.connection().call("ACL", "LIST"));
        hasTemporary = present.rules().remove(TEMPORARY) != null;
        protection = Protection.of(login);
        isInUse =
                protection.level() == Level.LOGIN
                        && present.isUntouched()
                        && !hasTemporary
                        && shard.connection()
                                .call("INFO", "keyspace")
                                .orFail()
                                .text()
                                .contains("keys=");
    }

    /// Whether the shard has no users that a restore could replace. One that has keys behind the
    /// password of its settings is in use, and may have deleted the saved users on purpose.
    boolean areUntouched() {
        return present.isUntouched() && !isInUse;
    }

    /// Checks rights and rules, and plans the restore of the users. The request for the
    /// connection's own user is the last one, because it may take away the right to the others.
    ///
    /// @param only whether to delete the users that the backup lacks
    /// @throws CommandFailed if the node would refuse a request
    void plan(UserList saved, boolean only) throws IOException {
        var connection = shard.connection();
        for (var user : saved.rules().entrySet()) {
            var words = new ArrayList<>(List.of("ACL", "SETUSER", user.getKey()));
            words.addAll(NOTHING);
            words.addAll(List.of(user.getValue().split(" ")));
            requests.add(List.copyOf(words));
            words.add(NO_RULE);
            expect(connection.call(words), NO_RULE);
        }
        if (only) {
            expect(connection.call("ACL", "DELUSER", UserList.DEFAULT), "cannot be removed");
            for (var name : connection.call("ACL", "USERS").orFail().texts()) {
                if (!saved.rules().containsKey(name)) {
                    requests.add(List.of("ACL", "DELUSER", name));
                }
            }
        }
        var own = connection.call("ACL", "WHOAMI").orFail().text();
        requests.removeIf(words -> words.get(2).equals(TEMPORARY));
        requests.sort(Comparator.comparing(words -> words.get(2).equals(own)));
    }

    private static void expect(Reply reply, String refusal) {
        if (reply instanceof Reply.Failure(var error) && !error.contains(refusal)) {
            throw BackupFile.refused(error);
        }
    }

    /// @throws CommandFailed if the restored data would be less protected than the saved data
    void requireProtection(BackupContents backup) {
        var saved = backup.users;
        var after = protection;
        if (!requests.isEmpty()) {
            var hasSetting = protection.level() == Level.LOGIN && present.admitsWithoutPassword();
            var level =
                    hasSetting || !saved.admitsWithoutPassword()
                            ? Level.LOGIN
                            : saved.allowsEverything() ? Level.OPEN : Level.LIMITED;
            after = new Protection(level, protection.needsCertificate());
        }
        var name = "this database" + shard.owner().place();
        var remedy =
                requests.isEmpty() && !saved.rules().isEmpty() && !saved.allowsEverything()
                        ? "Restore the users too with --users, or give the nodes a redis.password"
                        : "Give the nodes a redis.password";
        var before = backup.access.protection();
        if (before.isPresent()) {
            after.require(before.get(), name, remedy);
        } else if (backup.access.exceeds(after)) {
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "nothing was changed: a backup of 0.8.0 or earlier does not record whether its data needed a login, and %s needs none. %s, or accept that with %s"
                            .formatted(name, remedy, Protection.ALLOW_OPEN));
        }
    }

    /// Precedes the first change of the data.
    void protect(SavedAccess saved) throws IOException {
        if (!requests.isEmpty() && saved.exceeds(protection)) {
            var password = UUID.randomUUID().toString();
            hasTemporary = true;
            call(
                    List.of(
                            "ACL",
                            "SETUSER",
                            TEMPORARY,
                            "reset",
                            "on",
                            ">" + password,
                            "~*",
                            "&*",
                            "+@all"));
            shard.connection().call("AUTH", TEMPORARY, password).orFail();
            login = login.as(TEMPORARY, password);
            restore();
        }
    }

    /// Opens a further connection with the login of the restore.
    RespConnection connect() {
        return login.connect();
    }

    /// Sends the planned requests, unless that has happened.
    void restore() throws IOException {
        for (var request : requests) {
            call(request);
        }
        requests.clear();
    }

    private void call(List<String> request) throws IOException {
        if (shard.connection().call(request) instanceof Reply.Failure(var error)) {
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "the restore of the users has stopped at %s: %s"
                            .formatted(Latin1.bytes(request.get(2)).text(), error));
        }
    }

    /// Deletes the user of this restore, or that of an interrupted one.
    void end() {
        try {
            if (hasTemporary) {
                var _ = shard.connection().call("ACL", "DELUSER", TEMPORARY);
            }
        } catch (IOException _) {
            // The node closes the connections of a deleted user.
        }
    }
}
