package io.minidote.migration.backup;

import io.minidote.base.Latin1;
import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.client.Shards;
import io.minidote.client.Target;
import io.minidote.migration.load.OutputFile;
import io.minidote.migration.load.Progress;
import io.minidote.migration.load.Protection;
import io.minidote.migration.load.ServerClock;
import io.minidote.migration.load.UserList;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `minidote backup`: saves the data of a running cluster in one file.
@Command(
        name = "backup",
        description = {
            "Saves all data of a running cluster in one file: a consistent snapshot of one node. "
                    + "Clients can keep writing. With shards it saves all of them, each at a slightly different "
                    + "moment.",
            "",
            "`minidote restore` brings it back, into this or another cluster. The file also has the users,"
                    + " with the hashes of their passwords, and the patterns of strong keys.",
            "",
            "Examples:",
            "  minidote backup monday.backup",
            "  minidote backup --at db1.example.org:6379 /backups/monday.backup",
            "  minidote backup --moment 2026-01-31T08:30:00Z before-the-accident.backup"
        })
public final class BackupCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @Mixin private Target target = new Target();

    @Option(
            names = "--moment",
            paramLabel = "TIME",
            description =
                    "Save an earlier moment, as far back as the node's history reaches (default: now).")
    private @Nullable String moment;

    @Option(
            names = "--users",
            negatable = true,
            description =
                    "--users saves the users or fails, and --no-users leaves them out (default: save them if you may list them).")
    private @Nullable Boolean users;

    @Option(names = Shards.ONE_SHARD, description = "Save only the shard of the node.")
    private boolean oneShard;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "The file or pipe to write, or - for standard output. An existing file is replaced.")
    private Path file;

    @Override
    public Integer call() throws IOException {
        var line = spec.commandLine();
        var saved = save(target, oneShard, Optional.ofNullable(moment), users, file, line.getErr());
        var report = OutputFile.isStandard(file) ? line.getErr() : line.getOut();
        new Progress(report, line.getErr())
                .say("saved %,d keys in %s (%,d bytes)", saved.keys(), file, saved.bytes());
        return ExitCode.OK.number();
    }

    record Saved(long keys, long bytes) {}

    /// Saves the data of a database to a file.
    ///
    /// @param moment a time or clock, for the data of an earlier moment
    /// @param users null to save them if there are any, and if that is allowed
    static Saved save(
            Target target,
            boolean oneShard,
            Optional<String> moment,
            @Nullable Boolean users,
            Path file,
            PrintWriter err)
            throws IOException {
        try (var shards = Shards.connect(target, oneShard, RespConnection.FOR_EVER)) {
            var views = new ArrayList<ShardView>();
            var protection = Protection.NONE;
            var lists = new ArrayList<UserList>();
            for (var shard : shards.all()) {
                ServerClock.requireNotAhead(shard.connection(), "the node" + shard.owner().place());
                protection = protection.and(Protection.of(shard.target()));
                lists.add(users(shard, moment, users, err));
                views.add(begin(shard, moment));
            }
            var savesUsers =
                    lists.stream().noneMatch(list -> list.rules().isEmpty())
                            && (users != null || !lists.stream().allMatch(UserList::isUntouched));
            var access =
                    new SavedAccess(
                            Optional.of(protection),
                            savesUsers && !UserList.differing(lists).isEmpty(),
                            isScoped(shards.all().getFirst().connection(), err));
            var patterns = BackupPatterns.of(shards, err);
            var grants = BackupGrants.of(shards.all().getFirst().connection());
            var progress = new Progress(err, err);
            var total =
                    views.stream().allMatch(view -> view.bytes() >= 0)
                            ? views.stream().mapToLong(ShardView::bytes).sum()
                            : 0;
            try (var backup =
                    new BackupFile.Writer(
                            file,
                            views.stream()
                                    .map(ShardView::clock)
                                    .collect(Collectors.joining(",", "", access.words())))) {
                var selection = new BackupSelection(err);
                var keys = 0L;
                var received = 0L;
                var earlierShards = 0L;
                for (var i = 0; i < views.size(); i++) {
                    var view = views.get(i);
                    if (i > 0 && view.isEnded()) {
                        progress.note(
                                "connecting again to a shard that has ended its idle connection%s",
                                view.shard().owner().place());
                        view =
                                begin(
                                        shards.reconnect(view.shard(), RespConnection.FOR_EVER),
                                        moment);
                    }
                    var connection = view.shard().connection();
                    // Requests the next entries while the present ones are written.
                    connection.send("MINIDOTE.EXPORT", "NEXT");
                    connection.flush();
                    for (var entries = entries(connection.receive());
                            !entries.isEmpty();
                            entries = entries(connection.receive())) {
                        if (progress.isDue()) {
                            progress.bytes(
                                    "saved",
                                    total == 0 ? received : earlierShards + progress(connection, 0),
                                    total);
                        }
                        connection.send("MINIDOTE.EXPORT", "NEXT");
                        connection.flush();
                        for (var entry : entries) {
                            if (selection.takes(entry, view.shard().owner())) {
                                backup.add(entry);
                                received += entry.size();
                                keys += entry.continues() ? 0 : 1;
                            }
                        }
                    }
                    earlierShards += view.bytes();
                    connection.close(); // releases the view
                    for (var each : lists.get(i).rules().entrySet()) {
                        var user =
                                new BackupFile.Entry(
                                        BackupFile.USERS, each.getKey(), 0, each.getValue());
                        if (savesUsers && selection.takes(user, view.shard().owner())) {
                            backup.add(user);
                        }
                    }
                }
                patterns.write(backup);
                grants.write(backup);
                return new Saved(keys, backup.complete());
            }
        } catch (FileSystemException failed) {
            throw failed;
        } catch (IOException lost) {
            throw CommandFailed.lost(lost, "no backup was written");
        }
    }

    /// Whether the open export has only the scope of an edge. A node of 0.8 has all data.
    private static boolean isScoped(RespConnection connection, PrintWriter err) throws IOException {
        if (!(connection.call("MINIDOTE.EXPORT", "SCOPE") instanceof Reply.Text(var scope))) {
            return false;
        }
        err.println(
                "the backup has only the scope of this edge (%s); a backup at a hub has all data"
                        .formatted(Latin1.bytes(scope).text()));
        return true;
    }

    /// A number of the reply to PROGRESS; -1 if it is refused.
    private static long progress(RespConnection connection, int index) throws IOException {
        var reply = connection.call("MINIDOTE.EXPORT", "PROGRESS");
        return reply instanceof Reply.Failure ? -1 : reply.many().get(index).number();
    }

    /// The moment of one shard.
    ///
    /// @param bytes the memory of its data, or -1
    private record ShardView(Shards.Member shard, String clock, long bytes) {

        /// A node closes an idle backup when updates need its memory.
        boolean isEnded() {
            try {
                var _ = progress(shard.connection(), 0);
                return false;
            } catch (IOException _) {
                return true;
            }
        }
    }

    /// Empty if the users are not wanted, or may not be listed.
    private static UserList users(
            Shards.Member shard, Optional<String> moment, @Nullable Boolean wanted, PrintWriter err)
            throws IOException {
        if (Boolean.FALSE.equals(wanted)) {
            return new UserList();
        }
        var reply = call(shard.connection(), moment, "ACL", "LIST");
        if (wanted == null && reply.failsWith("NOPERM")) {
            err.println(
                    "the backup lacks the users, because it has no right to ACL LIST"
                            + shard.owner().place());
            return new UserList();
        }
        return UserList.of(reply.orFail());
    }

    private static ShardView begin(Shards.Member shard, Optional<String> moment)
            throws IOException {
        var connection = shard.connection();
        var begun = call(connection, moment, "MINIDOTE.EXPORT", "BEGIN", "PARTS");
        var head = begun.orFail().many();
        return new ShardView(shard, head.get(0).text(), progress(connection, 1));
    }

    private static Reply call(RespConnection connection, Optional<String> moment, String... command)
            throws IOException {
        var words = new ArrayList<>(List.of(command));
        if (moment.isPresent()) {
            // A follower would relay MINIDOTE.AT, unless a command of tools has come first.
            connection.call("MINIDOTE.EXPORT", "LIMITS").orFail();
            words.addAll(0, List.of("MINIDOTE.AT", moment.get()));
        }
        return connection.call(words);
    }

    /// @param reply to MINIDOTE.EXPORT NEXT
    public static List<BackupFile.Entry> entries(Reply reply) {
        var words = reply.orFail().many();
        var entries = new ArrayList<BackupFile.Entry>();
        for (var i = 0; i < words.size(); i += 4) {
            entries.add(
                    new BackupFile.Entry(
                            words.get(i).text(),
                            words.get(i + 1).text(),
                            words.get(i + 2).number(),
                            words.get(i + 3).text()));
        }
        return entries;
    }
}
