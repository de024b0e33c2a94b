package io.minidote.migration.backup;

import io.minidote.client.CommandFailed;
import io.minidote.client.ExitCode;
import io.minidote.client.RespConnection;
import io.minidote.client.Shards;
import io.minidote.client.Target;
import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.InputFile;
import io.minidote.migration.load.Progress;
import io.minidote.migration.load.Protection;
import io.minidote.migration.load.ServerClock;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `minidote restore`: restores the data of keys from a backup, or from an earlier moment.
@Command(
        name = "restore",
        description = {
            "Gives each key of a backup the data it had then, in the cluster of a running node. All nodes"
                    + " of the cluster receive it. Keys that are not in the backup stay, unless --flush is given."
                    + " With shards, each key goes to the owner of its slot.",
            "",
            "The file is read to its end before anything is changed, and --flush deletes nothing unless the"
                    + " cluster can take the whole backup. If the work is interrupted, start it again.",
            "",
            "The users come along if the database has none. Data that needed a login is not restored"
                    + " where it could be read without one.",
            "",
            "Examples:",
            "  minidote restore monday.backup",
            "  minidote restore --flush --at 6382 monday.backup",
            "  minidote restore --match 'product:*' monday.backup",
            "  minidote restore --check monday.backup             needs no node",
            "  minidote restore --moment 2026-01-31T08:30:00Z     from the node's own history"
        })
public final class RestoreCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @Mixin private Target target = new Target();

    @Option(
            names = "--flush",
            description = "Delete all keys of all buckets first, scripts and functions included.")
    private boolean flush;

    @Option(
            names = "--match",
            paramLabel = "PATTERN",
            description =
                    "Restore only the keys that match a pattern as in KEYS, and no scripts, functions, indexes or users. May be repeated.")
    private List<String> patterns = new ArrayList<>();

    @Option(
            names = "--edges",
            description =
                    "After the loss of all hubs: also restore the grants, and print the command by which each edge joins"
                            + " this cluster and hands in the writes that the backup lacks.")
    private boolean edges;

    @Option(
            names = "--check",
            description =
                    "Change nothing: only check the file, and with --flush that the cluster can take it.")
    private boolean check;

    @Option(
            names = "--users",
            negatable = true,
            description =
                    "--users restores the users, and with --flush deletes the others; --no-users leaves them (default: restore them if the database has none).")
    private @Nullable Boolean users;

    @Option(
            names = Protection.ALLOW_OPEN,
            description =
                    "Accept that data which needed a login or a certificate can be read without one.")
    private boolean allowsOpen;

    @Option(
            names = "--moment",
            paramLabel = "TIME",
            description =
                    "Restore an earlier moment of this cluster, as far back as the node's history reaches.")
    private @Nullable String moment;

    @Option(names = Shards.ONE_SHARD, description = "Restore only the slots of the node's shard.")
    private boolean oneShard;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The backup, or - for standard input.")
    private @Nullable Path file;

    private long sent;
    private long sentBytes;

    /// The work at one shard.
    private record Share(
            Shards.Member shard,
            Capacity limits,
            RestorePipeline pipeline,
            RestoredKeys keys,
            RestoredUsers users) {
        RestoreFlush deletion(BackupContents backup) {
            return new RestoreFlush(shard.connection(), shard.owner(), limits, backup);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        var line = spec.commandLine();
        if ((file == null) == (moment == null)) {
            throw new ParameterException(line, "Missing argument: either FILE or --moment");
        }
        if (!patterns.isEmpty() && (flush || Boolean.TRUE.equals(users))) {
            throw new ParameterException(
                    line,
                    "--match changes only the matching keys, so it can't have --flush or --users");
        }
        if (edges && (!patterns.isEmpty() || file == null)) {
            throw new ParameterException(
                    line, "--edges needs a whole backup, so it can't have --match or --moment");
        }
        if (file != null && !InputFile.isStream(file)) {
            return runOnMatches(file).number();
        }
        var saved = Files.createTempFile("minidote-", ".backup");
        try {
            if (file == null) {
                BackupCommand.save(
                        target,
                        oneShard,
                        Optional.ofNullable(moment),
                        Boolean.TRUE.equals(users),
                        saved,
                        line.getErr());
            } else {
                try (var in = InputFile.open(file);
                        var out = Files.newOutputStream(saved)) {
                    in.transferTo(out); // the backup is read several times
                }
            }
            return runOnMatches(saved).number();
        } finally {
            Files.deleteIfExists(saved);
        }
    }

    private ExitCode runOnMatches(Path whole) throws IOException, InterruptedException {
        if (patterns.isEmpty()) {
            return run(whole);
        }
        users = false;
        var part = Files.createTempFile("minidote-", ".backup");
        try {
            if (!new MatchingKeys(patterns).copy(whole, part)) {
                throw new CommandFailed(
                        ExitCode.FAILED,
                        "nothing was changed: no key of the backup matches "
                                + String.join(" or ", patterns));
            }
            return run(part);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private ExitCode run(Path path) throws IOException, InterruptedException {
        var backup = new BackupContents(path, flush || check, progress());
        if (check && !backup.damaged.isEmpty()) {
            list("damaged, or of a later release", backup.damaged);
            return ExitCode.DATA_REFUSED;
        }
        if (backup.access.isScoped() && (flush || edges)) {
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "nothing was changed: the backup has only the scope of an edge, so %s. Restore it without %s, or use a backup of a hub"
                            .formatted(
                                    flush
                                            ? "all other keys would be lost"
                                            : "other edges would not repeat the writes that it lacks",
                                    flush ? "--flush" : "--edges"));
        }
        if (Boolean.TRUE.equals(users) && backup.users.rules().isEmpty()) {
            throw new CommandFailed(
                    ExitCode.FAILED, path + " has no users: `minidote backup --users` saves them");
        }
        if (check) {
            say(
                    "the backup is intact: %,d keys, %,d users, about %,d bytes of memory",
                    backup.keys(), backup.users.rules().size(), backup.size.memory());
            if (!flush) {
                return ExitCode.OK;
            }
        }
        try (var shards = Shards.connect(target, oneShard, RespConnection.FOR_EVER)) {
            var shares = new ArrayList<Share>();
            for (var shard : shards.all()) {
                shares.add(share(shard));
            }
            var restoresUsers = planUsers(backup, shares);
            try {
                return restore(backup, shares, restoresUsers);
            } finally {
                if (!check) {
                    shares.forEach(share -> share.users().end());
                }
            }
        } catch (FileSystemException failed) {
            throw failed;
        } catch (IOException lost) {
            throw CommandFailed.lost(
                    lost,
                    "at most %,d of %,d keys are restored; restore the backup again"
                            .formatted(sent, backup.keys()));
        }
    }

    private Share share(Shards.Member shard) throws IOException {
        ServerClock.requireNotAhead(shard.connection(), "the node" + shard.owner().place());
        var ofShard = new RestoredUsers(shard);
        var limits =
                flush
                        ? RestoreFlush.askCapacity(shard.connection())
                        : Capacity.of(shard.connection().call(Capacity.REQUEST));
        var pipeline = new RestorePipeline(shard.connection(), limits, progress());
        return new Share(
                shard,
                limits,
                pipeline,
                new RestoredKeys(ofShard::connect, pipeline, limits),
                ofShard);
    }

    /// Users that a database has are newer than the saved ones, and stay without `--users`.
    ///
    /// @return whether the users are restored
    private boolean planUsers(BackupContents backup, List<Share> shares) throws IOException {
        var restores =
                users != null
                        ? users
                        : !backup.users.rules().isEmpty()
                                && !backup.users.isUntouched()
                                && shares.stream().allMatch(share -> share.users().areUntouched());
        if (restores && users == null && backup.access.usersDiffer()) {
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "nothing was changed: the users differed between the saved shards, and would get rights to other keys. --users restores the first version of each at all shards, and --no-users restores none");
        }
        for (var share : shares) {
            if (restores) {
                share.users().plan(backup.users, flush);
            }
            if (!allowsOpen) {
                share.users().requireProtection(backup);
            }
        }
        return restores;
    }

    private ExitCode restore(BackupContents backup, List<Share> shares, boolean restoresUsers)
            throws IOException, InterruptedException {
        if (flush) {
            var sizes = backup.sizes(shares.stream().map(share -> share.shard().owner()).toList());
            for (var i = 0; i < shares.size(); i++) {
                shares.get(i).deletion(backup).check(sizes.get(i));
            }
            if (check) {
                say("the cluster can take it");
                return ExitCode.OK;
            }
        }
        for (var share : shares) {
            share.users().protect(backup.access);
            if (flush) {
                share.deletion(backup).delete(share.pipeline());
            }
        }
        var undeleted = takeProblems(shares);
        restoreKeys(backup, shares);
        var unrestored = takeProblems(shares);
        say("restored %,d keys", sent - unrestored.size());
        var kept = KeyNotes.forReport();
        shares.forEach(share -> kept.include(share.pipeline().kept));
        list("merged with the backup, because nothing can empty their sets", kept);
        list("not deleted", undeleted);
        list("not restored", unrestored);
        var hasPatterns = restorePatterns(backup.patterns, shares);
        var hasGrants = restoreGrants(backup, shares.getFirst().shard().connection());
        for (var share : shares) {
            share.users().restore();
        }
        var count = backup.users.rules().size();
        if (restoresUsers) {
            say("restored %,d users", count);
        } else if (count > 0 && patterns.isEmpty()) {
            say("the backup also has %,d users, which --users restores", count);
        }
        return undeleted.isEmpty() && unrestored.isEmpty() && hasPatterns && hasGrants
                ? ExitCode.OK
                : ExitCode.FAILED;
    }

    /// They follow the keys, because a strong write is smaller and slower than an import. They
    /// precede the users, which may take away the right to add them.
    ///
    /// @return whether there was no problem
    private boolean restorePatterns(BackupPatterns strong, List<Share> shares) throws IOException {
        var problems = new ArrayList<String>();
        for (var share : shares) {
            problems.addAll(strong.restore(share.shard()));
        }
        if (!problems.isEmpty()) {
            var err = spec.commandLine().getErr();
            err.println("not in force: " + problems.size() + " patterns of strong keys");
            problems.stream().limit(KeyNotes.SHOWN).forEach(each -> err.println("  " + each));
        } else if (strong.count() > 0) {
            say(
                    "restored %,d patterns of strong keys; fencing numbers since the backup will repeat",
                    strong.count());
        }
        return problems.isEmpty();
    }

    /// They precede the users, too.
    ///
    /// @return whether there was no problem
    private boolean restoreGrants(BackupContents backup, RespConnection connection)
            throws IOException {
        var count = backup.grants.count();
        if (!edges) {
            if (count > 0) {
                say(
                        "the backup also has the grants of %,d edges; after the loss of all hubs, restore with --edges",
                        count);
            }
            return true;
        }
        var problems = backup.grants.restore(connection);
        problems.forEach(each -> spec.commandLine().getErr().println("no grant for " + each));
        say("restored the grants of %,d edges. Run this at each edge:", count - problems.size());
        say(
                "  minidote admin rejoin '%s' '%s'",
                backup.clock, connection.call("MINIDOTE.CLOCK", "NODE").orFail().text());
        return problems.isEmpty();
    }

    private void restoreKeys(BackupContents backup, List<Share> shares) throws IOException {
        var progress = progress();
        for (var share : shares) {
            share.pipeline().problems =
                    backup.unfit(share.limits().transaction(), share.shard().owner());
        }
        try {
            BackupFile.read(
                    backup.file,
                    entry -> {
                        if (entry.isKey()) {
                            route(entry, shares);
                            sentBytes += entry.size();
                            if (progress.isDue()) {
                                progress.bytes("restored", sentBytes, backup.bytes());
                            }
                        }
                    });
            for (var share : shares) {
                repeatRefused(backup, share, progress);
            }
        } finally {
            shares.forEach(share -> share.keys().close());
        }
    }

    private static void repeatRefused(BackupContents backup, Share share, Progress progress)
            throws IOException {
        share.pipeline().finish();
        var names = share.pipeline().beginRepetition();
        if (names.isEmpty()) {
            return;
        }
        progress.note("the node lacked memory for %,d keys; sending them again", names.size());
        var done = new AtomicLong();
        BackupFile.read(
                backup.file,
                entry -> {
                    if (names.has(entry.name())) {
                        share.keys().restore(entry);
                        done.addAndGet(entry.size());
                    }
                    if (progress.isDue()) {
                        progress.bytes("repeated", done.get(), 0);
                    }
                });
    }

    private void route(BackupFile.Entry entry, List<Share> shares) throws IOException {
        var slot = entry.name().slot();
        var owners = shares.stream().filter(share -> share.shard().owner().owns(slot)).toList();
        sent += entry.continues() || owners.isEmpty() ? 0 : 1;
        for (var share : owners) {
            share.keys().restore(entry);
        }
    }

    private Progress progress() {
        return new Progress(spec.commandLine().getOut(), spec.commandLine().getErr());
    }

    private void say(String format, Object... values) {
        spec.commandLine().getOut().println(String.format(Locale.ROOT, format, values));
    }

    private static KeyNotes takeProblems(List<Share> shares) {
        var problems = KeyNotes.forReport();
        shares.forEach(share -> share.pipeline().moveProblemsTo(problems));
        return problems;
    }

    private void list(String heading, KeyNotes keys) {
        if (!keys.isEmpty()) {
            var err = spec.commandLine().getErr();
            err.println(heading + ": " + keys.size() + " keys");
            keys.examples().forEach(each -> err.println("  " + each));
        }
    }
}
