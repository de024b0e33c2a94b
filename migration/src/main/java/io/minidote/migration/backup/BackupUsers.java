package io.minidote.migration.backup;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The users in a backup. They are read and written by ACL commands, and so need the rights to
/// those.
final class BackupUsers {

    /// No valid rule. A change that ends with it is checked and has no effect.
    private static final String NO_RULE = "only-a-check";

    /// Takes everything from a user. The rule `reset` would also add a flag.
    private static final List<String> NOTHING =
            List.of("resetpass", "resetkeys", "resetchannels", "nocommands", "clearselectors");

    /// The rules of each user, as ACL LIST shows them.
    private final Map<String, String> rules = new LinkedHashMap<>();

    /// @param line of ACL LIST
    static BackupFile.Entry entry(String line) {
        var words = line.split(" ", 3);
        return new BackupFile.Entry(BackupFile.USERS, words[1], 0, words[2]);
    }

    void add(BackupFile.Entry entry) {
        rules.put(entry.key(), entry.data());
    }

    int count() {
        return rules.size();
    }

    /// Checks rights and rules, and returns the requests that restore the users. The request for
    /// the connection's own user is the last one, because it may take away the right to the others.
    ///
    /// @param only whether to delete the users that the backup lacks
    /// @throws CommandFailed if the node would refuse a request
    List<List<String>> requests(RespConnection connection, boolean only) throws IOException {
        var requests = new ArrayList<List<String>>();
        for (var user : rules.entrySet()) {
            var words = new ArrayList<>(List.of("ACL", "SETUSER", user.getKey()));
            words.addAll(NOTHING);
            words.addAll(List.of(user.getValue().split(" ")));
            requests.add(List.copyOf(words));
            words.add(NO_RULE);
            expect(connection.call(words), NO_RULE);
        }
        if (only) {
            expect(connection.call("ACL", "DELUSER", "default"), "cannot be removed");
            for (var name : connection.call("ACL", "USERS").orFail().texts()) {
                if (!rules.containsKey(name)) {
                    requests.add(List.of("ACL", "DELUSER", name));
                }
            }
        }
        var own = connection.call("ACL", "WHOAMI").orFail().text();
        requests.sort(Comparator.comparing(words -> words.get(2).equals(own)));
        return requests;
    }

    private static void expect(Reply reply, String refusal) {
        if (reply instanceof Reply.Failure(var error) && !error.contains(refusal)) {
            throw BackupFile.refused(error);
        }
    }
}
