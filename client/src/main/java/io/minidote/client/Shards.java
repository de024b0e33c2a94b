package io.minidote.client;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Connections to one node of each shard of a database. A cluster without shards counts as one
/// shard.
public record Shards(List<Member> all) implements AutoCloseable {

    public static final String ONE_SHARD = "--one-shard";

    public static final String TOO_OLD =
            "the node runs 0.7 or earlier: use its own minidote command, or upgrade it first";

    /// @param target opens further connections to the same address
    public record Member(Target target, RespConnection connection, SlotOwner owner) {}

    /// Uses the target for its own shard, and the addresses of its map for the others.
    ///
    /// @param onlyOwn whether to leave out the other shards
    /// @throws CommandFailed if a shard can't be reached
    public static Shards connect(Target target, boolean onlyOwn, Duration patience)
            throws IOException {
        var first = target.connect().inBytes();
        var shards = new Shards(new ArrayList<>());
        try {
            refuseOld(first);
            var owners = owners(first);
            if (owners.stream().noneMatch(SlotOwner::isAsked)) {
                throw new CommandFailed(
                        ExitCode.FAILED,
                        "this database has moved: name the new one by --at"
                                + owners.getFirst().place());
            }
            for (var owner : owners) {
                if (owner.isAsked()) {
                    shards.all.add(new Member(target, first.waiting(patience), owner));
                } else if (!onlyOwn) {
                    shards.add(target.atShard(owner.host(), owner.port()), owner, patience);
                }
            }
            return shards;
        } catch (IOException | CommandFailed failed) {
            first.close();
            shards.close();
            throw failed;
        }
    }

    /// The same for a command whose other I/O errors are those of files.
    public static Shards reach(Target target, boolean onlyOwn, Duration patience) {
        try {
            return connect(target, onlyOwn, patience);
        } catch (IOException lost) {
            throw CommandFailed.lost(lost, "nothing was changed");
        }
    }

    /// Replaces the connection to a shard.
    public Member reconnect(Member lost, Duration patience) throws IOException {
        lost.connection().close();
        add(lost.target(), lost.owner(), patience);
        var member = all.removeLast();
        all.set(all.indexOf(lost), member);
        return member;
    }

    private void add(Target target, SlotOwner owner, Duration patience) throws IOException {
        var connection = target.connect().inBytes();
        all.add(new Member(target, connection, owner));
        refuseOld(connection);
        if (owners(connection).stream()
                .noneMatch(own -> own.isAsked() && own.slots().equals(owner.slots()))) {
            throw new CommandFailed(
                    ExitCode.FAILED,
                    "from this machine, an address in shard.map leads to another server"
                            + owner.place());
        }
        connection.waiting(patience);
    }

    /// Refuses a node before the previous release, if the user may see its version.
    private static void refuseOld(RespConnection connection) throws IOException {
        if (connection.call("INFO", "server") instanceof Reply.Text(var info)
                && InfoFields.of(info).text("minidote_version").matches("0\\.[1-7]\\..*")) {
            throw new CommandFailed(ExitCode.FAILED, TOO_OLD);
        }
    }

    /// Every user may send HELLO, so a user with few rights can't take one shard for the whole
    /// database.
    public static boolean isShard(RespConnection connection) throws IOException {
        return connection.call("HELLO") instanceof Reply.Many(var words)
                && words.contains(new Reply.Text("shard"));
    }

    private static List<SlotOwner> owners(RespConnection connection) throws IOException {
        return isShard(connection)
                ? SlotOwner.parse(connection.call("CLUSTER", "NODES").orFail().text())
                : List.of(SlotOwner.ONLY);
    }

    @Override
    public void close() {
        all.forEach(member -> member.connection().close());
    }
}
