package io.minidote.migration.move;

import io.minidote.client.CommandFailed;
import io.minidote.client.Reply;
import io.minidote.migration.load.Protection;
import io.minidote.migration.load.UserList;
import java.io.IOException;
import java.util.List;

/// Tries the new addresses as a redirected client does: with the login of the old database.
record ClientCheck(Access source, Pair pair) {

    /// The users of the old database must have arrived.
    ///
    /// @throws Stopped if the switch would lock such a client out, or let others in
    void run() throws Stopped {
        var differing =
                UserList.differing(
                        pair.from().call(List.of("ACL", "LIST")).stream()
                                .map(UserList::of)
                                .toList());
        if (!differing.isEmpty()) {
            throw new Stopped(
                    "the users %s differ between the old shards, and would get rights to other keys. Make them equal, or add --force to take the first version of each"
                            .formatted(differing));
        }
        var before = protection(source);
        var needsCluster = hasClusterMode(source);
        var states = pair.to().states();
        for (var i = 0; i < states.size(); i++) {
            var shard = pair.to().shards().get(i);
            var client = source.at(shard.host(), shard.port());
            if (cluster(client, shard.address()) != states.get(i).number("cluster")) {
                throw refusal(
                        shard.address(),
                        "the address leads to another database. Check shard.map and the load balancer");
            }
            var after = protection(client);
            if (after.isWeakerThan(before)) {
                throw new Stopped(
                        "the old database needs a %s, but %s needs none. Give the new nodes a redis.password, or add --force"
                                .formatted(
                                        after.level() == before.level() ? "certificate" : "login",
                                        shard.address()));
            }
            if (needsCluster && !hasClusterMode(client)) {
                throw refusal(
                        shard.address(),
                        "it refuses cluster clients. Start the new nodes with cluster-enabled = true");
            }
        }
    }

    private static long cluster(Access client, String address) throws Stopped {
        try (var member = new Member(client, "the new database")) {
            return Fields.of(member.call(Member.MOVE, "STATE")).number("cluster");
        } catch (Stopped | CommandFailed failed) {
            throw refusal(
                    address,
                    "the login of the source fails there (%s). The new nodes need the old password and authority, as minidote init --from OLD arranges"
                            .formatted(failed.getMessage()));
        }
    }

    private static boolean hasClusterMode(Access access) throws Stopped {
        try (var connection = access.connect()) {
            return !(connection.call("CLUSTER", "MYID") instanceof Reply.Failure);
        } catch (IOException failed) {
            throw lost(access, failed);
        }
    }

    private static Protection protection(Access access) throws Stopped {
        try (var connection = access.connect()) {
            return Protection.of(connection);
        } catch (IOException failed) {
            throw lost(access, failed);
        }
    }

    private static Stopped lost(Access access, IOException failed) {
        return new Stopped(
                Stopped.Cause.LOST,
                "the connection to %s:%d failed: %s"
                        .formatted(access.host(), access.port(), failed.getMessage()));
    }

    private static Stopped refusal(String address, String why) {
        return new Stopped(
                "clients would be locked out at %s: %s. If you reconfigure the clients yourself, add --force"
                        .formatted(address, why));
    }
}
