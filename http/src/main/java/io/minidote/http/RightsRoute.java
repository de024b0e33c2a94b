package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.doors.users.Access;
import io.minidote.doors.users.Access.KeyUse;
import io.minidote.doors.users.StarterData;
import io.minidote.doors.users.User;
import io.minidote.doors.users.Users;
import io.minidote.http.Route.Right;
import io.minidote.replica.ReplicaAccess;
import io.minidote.scope.KeySelector;
import io.minidote.state.Location;
import io.minidote.state.ReservedBuckets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Tells a user its rights, so that a client can leave out the requests that would be denied.
/// Unlike a denial, the question adds nothing to `ACL LOG`.
record RightsRoute(ReplicaAccess replica, Gate gate) {

    static final String PATH = "/v1/rights";

    private static final List<String> READING = List.of(Gate.READ, Gate.WATCH);
    private static final List<String> WRITING = List.of(Gate.UPDATE, "del", "expire", "persist");

    private static final List<String> WITHOUT_KEYS =
            List.of(
                    Gate.INFO,
                    Gate.LIST,
                    Gate.ADMINISTER,
                    Gate.READ_PAST,
                    "minidote.begin",
                    "client|list",
                    "client|kill",
                    "slowlog|get",
                    "slowlog|reset",
                    "ft.info",
                    "ft.search",
                    "ft.aggregate");

    private static final List<String> ONLY_AT_HUBS = List.of("ft.create", "ft.dropindex");

    Route route() {
        return Route.get(
                        PATH,
                        "showRights",
                        "Rights",
                        Right.READ,
                        "Lists the `commands` whose rights these requests need, as far as the user"
                                + " has them. At an edge, its `scope` limits them, and"
                                + " `in_scope` tells whether it has the bucket and the key.",
                        this::answer)
                .with(ObjectName.BUCKET, "string", "Only the rights in this bucket.")
                .with(ObjectName.KEY, "string", "Only the rights to this key.");
    }

    private Reply answer(Call call) {
        var user = gate.activeUser(call);
        var bucket = call.firstBytes(ObjectName.BUCKET);
        var key = call.bytes(ObjectName.KEY).stream().findFirst();
        var scope = replica.scope();
        var isInScope = scope.isAll() || reaches(scope.readable(), call);
        var isOpen = isInScope && !bucket.equals(Users.BUCKET);
        var isWritable =
                isOpen
                        && !StarterData.isIn(bucket)
                        && !(replica.isEdge() && belongsToHubs(bucket))
                        && (scope.isAll() || reaches(scope.writable(), call));
        var body = Json.object().put("reads_all_keys", user.mayReadAllKeys());
        if (!scope.isAll()) {
            body.put("scope", scope.toString()).put("in_scope", isInScope);
        }
        var commands = body.putArray("commands");
        Stream.concat(
                        WITHOUT_KEYS.stream(),
                        replica.isEdge() ? Stream.empty() : ONLY_AT_HUBS.stream())
                .filter(command -> user.denies(Access.of(command, List.of())).isEmpty())
                .forEach(commands::add);
        READING.stream()
                .filter(command -> isOpen && mayUse(user, command, key, false))
                .forEach(commands::add);
        WRITING.stream()
                .filter(command -> isWritable && mayUse(user, command, key, true))
                .forEach(commands::add);
        return Reply.json(body);
    }

    private static boolean belongsToHubs(Bytes bucket) {
        return new Location(bucket, Bytes.EMPTY).isReserved()
                && !bucket.equals(ReservedBuckets.LIMITS);
    }

    /// Whether a part of an edge's scope has the bucket and the key, as far as the request names
    /// them.
    private static boolean reaches(List<KeySelector> selectors, Call call) {
        return selectors.stream()
                .anyMatch(each ->
                        call.bytes(ObjectName.BUCKET).stream().allMatch(each.bucket()::matches)
                                && call.bytes(ObjectName.KEY).stream()
                                        .allMatch(each.key()::matches));
    }

    /// @param key empty for any key
    private static boolean mayUse(User user, String command, Optional<Bytes> key, boolean writes) {
        if (key.isEmpty()) {
            return writes ? user.mayWriteSomeKey(command) : !user.readPatterns(command).isEmpty();
        }
        return user.denies(Access.of(command, List.of(new KeyUse(key.get(), !writes, writes))))
                .isEmpty();
    }
}
