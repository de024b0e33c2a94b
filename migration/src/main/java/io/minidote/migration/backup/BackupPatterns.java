package io.minidote.migration.backup;

import io.minidote.base.Latin1;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.Shards;
import io.minidote.strong.Rules;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The patterns of strong keys in a backup. A restore adds them at every shard, and removes none.
final class BackupPatterns {

    /// The bucket of their entries.
    static final String BUCKET = "minidote:strong";

    private static final String ADMIN = "MINIDOTE.ADMIN";

    /// Its texts have one character for each byte.
    private record Pattern(String database, String text) {
        @Override
        public String toString() {
            return Latin1.bytes(database + "/" + text).text();
        }
    }

    private final Set<Pattern> patterns = new LinkedHashSet<>();

    /// The patterns of the open exports of all shards.
    static BackupPatterns of(Shards shards, PrintWriter err) throws IOException {
        var all = new BackupPatterns();
        var each = new ArrayList<Set<Pattern>>();
        for (var shard : shards.all()) {
            each.add(ask(shard.connection()));
        }
        each.forEach(all.patterns::addAll);
        for (var pattern : all.patterns) {
            if (!each.stream().allMatch(own -> own.contains(pattern))) {
                err.println(pattern + " is strong only at some shards; a restore adds it at all");
            }
        }
        return all;
    }

    private static Set<Pattern> ask(RespConnection connection) throws IOException {
        return parse(connection.call("MINIDOTE.EXPORT", "PATTERNS").orFail().many());
    }

    /// Empty for a user that may only restore.
    private static Set<Pattern> visible(RespConnection connection) throws IOException {
        return connection.call("MINIDOTE.EXPORT", "PATTERNS") instanceof Reply.Many(var words)
                ? parse(words)
                : Set.of();
    }

    private static Set<Pattern> parse(List<Reply> words) {
        var found = new LinkedHashSet<Pattern>();
        for (var i = 0; i < words.size(); i += 2) {
            found.add(new Pattern(words.get(i).text(), words.get(i + 1).text()));
        }
        return found;
    }

    void write(BackupFile.Writer backup) throws IOException {
        for (var pattern : patterns) {
            backup.add(new BackupFile.Entry(BUCKET, pattern.text(), 0, pattern.database()));
        }
    }

    void add(BackupFile.Entry entry) {
        patterns.add(new Pattern(entry.data(), entry.key()));
    }

    int count() {
        return patterns.size();
    }

    /// Changes nothing.
    ///
    /// @throws CommandFailed if the cluster would refuse a pattern
    void check(RespConnection connection) throws IOException {
        if (patterns.isEmpty()) {
            return;
        }
        var present = visible(connection);
        var lacking = patterns.stream().filter(each -> !present.contains(each)).toList();
        if (lacking.isEmpty()) {
            return;
        }
        if (connection.call(ADMIN, "strong", "list", "--json")
                instanceof Reply.Failure(var error)) {
            throw BackupFile.refused("its patterns of strong keys need " + ADMIN + ": " + error);
        }
        if (present.size() + lacking.size() > Rules.MOST) {
            throw BackupFile.refused(
                    "it adds %d patterns of strong keys to %d, but a cluster has at most %d"
                            .formatted(lacking.size(), present.size(), Rules.MOST));
        }
        if (connection.call("CONFIG", "GET", "databases") instanceof Reply.Many(var words)
                && words.size() == 2) {
            var databases = Long.parseLong(words.getLast().text());
            for (var each : lacking) {
                if (each.database().matches("[0-9]{1,9}")
                        && Long.parseLong(each.database()) >= databases) {
                    throw BackupFile.refused(
                            "it has the pattern %s, but the setting databases is %d"
                                    .formatted(each, databases));
                }
            }
        }
    }

    /// Adds the patterns that a shard lacks, and waits until they are in force.
    ///
    /// @return the problems
    List<String> restore(Shards.Member shard) throws IOException {
        if (patterns.isEmpty()) {
            return List.of();
        }
        var connection = shard.connection();
        var present = visible(connection);
        var lacking = patterns.stream().filter(each -> !present.contains(each)).toList();
        for (var pattern : lacking) {
            var _ = add(connection, pattern, "0ms"); // so that all are confirmed together
        }
        var problems = new ArrayList<String>();
        for (var pattern : lacking) {
            if (add(connection, pattern, problems.isEmpty() ? "30s" : "0ms")
                    instanceof Reply.Failure(var error)) {
                problems.add(pattern + shard.owner().place() + ": " + Latin1.bytes(error).text());
            }
        }
        return problems;
    }

    private static Reply add(RespConnection connection, Pattern pattern, String timeout)
            throws IOException {
        var words = new ArrayList<>(List.of(ADMIN, "strong", "add", pattern.text()));
        words.addAll(List.of("--database", pattern.database(), "--timeout", timeout, "--literal"));
        return connection.call(words);
    }
}
