package io.minidote.migration.backup;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Latin1;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.scope.EdgeScope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The grants of edges in a backup. Only `restore --edges` sets them, because an edge may have lost
/// its grant since.
final class BackupGrants {

    /// The bucket of their entries.
    static final String BUCKET = "minidote:grants";

    /// The bytes of each scope, by the name of its edge.
    private final SortedMap<String, String> scopes = new TreeMap<>();

    /// The grants of an open export. A node of 0.8 has none.
    static BackupGrants of(RespConnection connection) throws IOException {
        var grants = new BackupGrants();
        if (connection.call("MINIDOTE.EXPORT", "GRANTS") instanceof Reply.Many(var words)) {
            for (var i = 0; i + 1 < words.size(); i += 2) {
                grants.scopes.put(words.get(i).text(), words.get(i + 1).text());
            }
        }
        return grants;
    }

    void write(BackupFile.Writer backup) throws IOException {
        for (var grant : scopes.entrySet()) {
            backup.add(new BackupFile.Entry(BUCKET, grant.getKey(), 0, grant.getValue()));
        }
    }

    void add(BackupFile.Entry entry) {
        scopes.put(entry.key(), entry.data());
    }

    int count() {
        return scopes.size();
    }

    /// @return the problems
    List<String> restore(RespConnection connection) throws IOException {
        var problems = new ArrayList<String>();
        for (var grant : scopes.entrySet()) {
            if (!(Decoded.of(Latin1.bytes(grant.getValue()), EdgeScope::read)
                    instanceof Decoded.Value<EdgeScope>(var scope))) {
                problems.add(grant.getKey() + ": its scope is damaged");
                continue;
            }
            var words = new ArrayList<>(List.of("MINIDOTE.ADMIN", "grant", "set", grant.getKey()));
            scope.words().forEach(word -> words.add(Latin1.text(Bytes.of(word))));
            if (connection.call(words) instanceof Reply.Failure(var error)) {
                problems.add(grant.getKey() + ": " + Latin1.bytes(error).text());
            }
        }
        return problems;
    }
}
