package io.minidote.doors.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.options.Admin;
import io.minidote.doors.redis.options.NodeInfo;
import io.minidote.doors.redis.options.RedisDoorOptions;
import io.minidote.replica.ReplicaAccess;
import io.minidote.state.View;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What users may do, at several replicas and while things change. What Redis has of it, too, is in
/// the conversation `users.txt`.
@Timeout(60)
@Tag("slow")
class UserRightsTest {

    private static final String NO_KEY = "-NOPERM No permissions to access a key";

    private static RedisDoor open(DoorNode node) throws IOException {
        return RedisDoor.open(RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
    }

    private static RespClient user(String name, RedisDoor door) throws IOException {
        var client = new RespClient(door.address());
        assertThat(client.ask("AUTH", name, "x")).isEqualTo("+OK");
        return client;
    }

    private static String noCommand(String name) {
        return "-NOPERM User bob has no permissions to run the '%s' command".formatted(name);
    }

    @Test
    void aRightThatWasTakenAwayIsGoneBeforeLaterWritesAreSeen() throws IOException {
        var replicas = Replicas.running("a", "b");
        try (var doorA = open(replicas.node("a"));
                var doorB = open(replicas.node("b"));
                var admin = new RespClient(doorA.address())) {
            admin.ask("ACL", "SETUSER", "bob", "on", "nopass", "~*", "+get", "+ping");
            admin.ask("SET", "salary", "old");
            replicas.heal();
            try (var bob = user("bob", doorB)) {
                assertThat(bob.ask("GET", "salary")).isEqualTo("\"old\"");
                replicas.cut();
                admin.ask("ACL", "SETUSER", "bob", "resetkeys", "~public:*");
                admin.ask("SET", "salary", "new");
                assertThat(bob.ask("GET", "salary")).isEqualTo("\"old\"");
                replicas.heal();
                assertThat(bob.ask("GET", "salary")).isEqualTo(NO_KEY);
            }
        }
    }

    @Test
    void removalWinsOverConcurrentGrants() throws IOException {
        var replicas = Replicas.running("a", "b");
        try (var doorA = open(replicas.node("a"));
                var doorB = open(replicas.node("b"));
                var a = new RespClient(doorA.address());
                var b = new RespClient(doorB.address())) {
            a.ask("ACL", "SETUSER", "bob", "on", "nopass", "~*", "+@read", "+@write");
            a.ask("ACL", "SETUSER", "carol", "on", "nopass", "~*", "+@read");
            replicas.heal();
            replicas.cut();
            a.ask("ACL", "SETUSER", "bob", "-@write");
            b.ask("ACL", "SETUSER", "bob", "+@all", "allchannels");
            a.ask("ACL", "DELUSER", "carol");
            b.ask("ACL", "SETUSER", "carol", "+@all");
            replicas.heal();
            for (var door : new RedisDoor[] {doorA, doorB}) {
                try (var bob = user("bob", door);
                        var nobody = new RespClient(door.address())) {
                    assertThat(bob.ask("SET", "k", "v")).isEqualTo(noCommand("set"));
                    assertThat(bob.ask("GET", "k")).isEqualTo("nil");
                    assertThat(nobody.ask("AUTH", "carol", "x")).startsWith("-WRONGPASS");
                }
            }
            assertThat(b.ask("ACL", "SETUSER", "bob", "+set")).isEqualTo("+OK");
            replicas.heal();
            assertThat(a.ask("ACL", "DRYRUN", "bob", "SET", "k", "v")).isEqualTo("+OK");
            assertThat(a.ask("ACL", "LIST")).isEqualTo(b.ask("ACL", "LIST"));
        }
    }

    @Test
    void thePastNeedsARightOfItsOwn() throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("ACL", "SETUSER", "bob", "on", "nopass", "~*", "+@read");
            try (var bob = user("bob", door)) {
                assertThat(bob.ask("MINIDOTE.AT", "0", "GET", "token"))
                        .isEqualTo(noCommand("minidote.at"));
                admin.ask("ACL", "SETUSER", "bob", "+@all", "-@dangerous");
                assertThat(bob.ask("MINIDOTE.AT", "0", "GET", "token"))
                        .isEqualTo(noCommand("minidote.at"));
                admin.ask("ACL", "SETUSER", "bob", "+minidote.at");
                assertThat(bob.ask("MINIDOTE.AT", "0", "GET", "token")).doesNotContain("NOPERM");
            }
        }
    }

    @Test
    void aUserSeesOnlyTheNamesOfKeysThatItMayRead() throws IOException {
        var options = RedisDoorOptions.at(0).with(it -> it.cluster = true);
        var node = Replicas.running("a").node("a");
        try (var door = RedisDoor.open(options, node, Admin.none(), NodeInfo.none());
                var admin = new RespClient(door.address());
                var listener = new RespClient(door.address())) {
            for (var i = 0; i < 50; i++) {
                admin.ask("SET", "session:{t}" + i, "v");
            }
            listener.ask("SUBSCRIBE", "__keyspace@0__:session:{t}1");
            admin.ask(
                    "ACL",
                    "SETUSER",
                    "bob",
                    "on",
                    "nopass",
                    "~shop:*",
                    "%W~session:*",
                    "&*",
                    "+@all");
            try (var bob = user("bob", door)) {
                assertThat(bob.ask("RANDOMKEY")).isEqualTo("nil");
                assertThat(bob.ask("PUBSUB", "CHANNELS")).isEqualTo("[]");
                admin.ask("SET", "shop:{t}", "v");
                var slot = bob.ask("CLUSTER", "KEYSLOT", "t").substring(1);
                var cursor = bob.ask("CLUSTERSCAN", "0").split("\"", -1)[1];
                for (var request :
                        List.of(
                                "KEYS *",
                                "SCAN 0 COUNT 1000",
                                "RANDOMKEY",
                                "CLUSTER GETKEYSINSLOT " + slot + " 100",
                                "CLUSTERSCAN " + cursor + " COUNT 1000",
                                "EVAL return(redis.call('KEYS','*')) 0")) {
                    assertThat(bob.ask(request.split(" ")))
                            .as(request)
                            .contains("shop:")
                            .doesNotContain("session:");
                }
                bob.ask("MULTI");
                bob.ask("SET", "shop:{t}", "w");
                bob.ask("KEYS", "*");
                assertThat(bob.ask("EXEC")).contains("shop:").doesNotContain("session:");
                assertThat(admin.ask("KEYS", "*")).contains("shop:", "session:");
                assertThat(admin.ask("PUBSUB", "CHANNELS")).contains("session:");
            }
        }
    }

    @Test
    void aCommandThatShowsAnyKeyNeedsTheRightToReadAll() throws IOException {
        try (var door = open(Replicas.running("a").node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("ACL", "SETUSER", "bob", "on", "nopass", "~shop:*", "+@all");
            for (var request :
                    List.of(
                            "MINIDOTE.EXPORT BEGIN",
                            "MINIDOTE.EXPORT BEGIN KEYS",
                            "MINIDOTE.AT 0 MINIDOTE.EXPORT BEGIN",
                            "MINIDOTE.ADMIN lost --json",
                            "MINIDOTE.ADMIN VERIFY",
                            "SLOWLOG GET",
                            "MONITOR")) {
                try (var bob = user("bob", door)) {
                    assertThat(bob.ask(request.split(" "))).as(request).isEqualTo(NO_KEY);
                }
            }
            admin.ask("ACL", "SETUSER", "bob", "%R~*");
            try (var bob = user("bob", door)) {
                assertThat(bob.ask("MINIDOTE.EXPORT", "BEGIN")).doesNotContain("NOPERM");
                admin.ask("ACL", "SETUSER", "bob", "resetkeys");
                assertThat(bob.ask("MINIDOTE.EXPORT", "NEXT")).isEqualTo(NO_KEY);
            }
        }
    }

    /// Programs that set up servers do the same at each.
    @Test
    void aUserThatIsMadeAtTwoReplicasAtOnceCanLogInAtBoth() throws IOException {
        var replicas = Replicas.running("a", "b");
        try (var doorA = open(replicas.node("a"));
                var doorB = open(replicas.node("b"));
                var a = new RespClient(doorA.address());
                var b = new RespClient(doorB.address())) {
            replicas.cut();
            a.ask("ACL", "SETUSER", "app", "on", ">secret", "~app:*", "+@all");
            b.ask("ACL", "SETUSER", "app", "on", ">secret", "~app:*", "+@all");
            replicas.heal();
            assertThat(a.ask("AUTH", "app", "secret")).isEqualTo("+OK");
            assertThat(b.ask("AUTH", "app", "secret")).isEqualTo("+OK");
            assertThat(b.ask("SET", "app:1", "v")).isEqualTo("+OK");
        }
    }

    @Test
    void aBlockedClientThatLosesTheRightTakesNothing() throws Exception {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("ACL", "SETUSER", "bob", "on", "nopass", "~*", "+blpop", "+set");
            try (var bob = user("bob", door)) {
                bob.say("BLPOP", "jobs", "0");
                while (!admin.ask("INFO", "clients").contains("blocked_clients:1")) {
                    Thread.onSpinWait();
                }
                admin.ask("ACL", "SETUSER", "bob", "-blpop");
                admin.ask("RPUSH", "jobs", "secret");
                assertThat(bob.answer()).isEqualTo(noCommand("blpop"));
                assertThat(admin.ask("LRANGE", "jobs", "0", "-1")).isEqualTo("[\"secret\"]");
            }
        }
    }

    @Test
    void connectionsOfAUserCanBeEnded() throws IOException {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("ACL", "SETUSER", "bob", "on", "nopass", "~*", "+@all");
            try (var bob = user("bob", door)) {
                assertThat(admin.ask("CLIENT", "KILL", "USER", "bob")).isEqualTo(":1");
                assertThat(bob.answer()).isEqualTo("closed");
            }
            try (var bob = user("bob", door)) {
                assertThat(admin.ask("ACL", "DELUSER", "bob")).isEqualTo(":1");
                assertThat(bob.ask("GET", "k")).isEqualTo("-NOAUTH Authentication required.");
            }
        }
    }

    @Test
    void equalPasswordsAreStoredDifferently() throws IOException {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("ACL", "SETUSER", "bob", "on", ">s3cret");
            admin.ask("ACL", "SETUSER", "carol", "on", ">s3cret");
            assertThat(admin.ask("ACL", "SAVE")).isEqualTo("+OK");
            assertThat(admin.ask("ACL", "LOAD")).isEqualTo("+OK");
            var bob = admin.ask("ACL", "GETUSER", "bob");
            assertThat(bob).contains("pbkdf2-sha512:210000:").doesNotContain("s3cret");
            assertThat(admin.ask("ACL", "GETUSER", "carol")).isNotEqualTo(bob);
        }
    }

    @Test
    void messagesAndKeyEventsGoToThoseWithTheRight() throws IOException {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("CONFIG", "SET", "notify-keyspace-events", "KEA");
            admin.ask(
                    "ACL",
                    "SETUSER",
                    "bob",
                    "on",
                    "nopass",
                    "~app:*",
                    "&__key*",
                    "&news",
                    "+psubscribe",
                    "+subscribe");
            try (var events = user("bob", door);
                    var news = user("bob", door)) {
                events.ask("PSUBSCRIBE", "__key*");
                news.ask("SUBSCRIBE", "news");
                admin.ask("SET", "secret", "v");
                admin.ask("SET", "app:1", "v");
                assertThat(events.answer()).contains("__keyspace@0__:app:1");
                admin.ask("PUBLISH", "news", "one");
                assertThat(news.answer()).contains("one");
                admin.ask("ACL", "SETUSER", "bob", "resetchannels", "&__key*");
                admin.ask("PUBLISH", "news", "two");
                assertThat(news.answer()).isEqualTo("closed");
            }
        }
    }

    @Test
    void rightsHoldForTheCommandsOfMinidote() throws IOException {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("ACL", "SETUSER", "bob", "on", "nopass", "~app:*", "+@all", "-@dangerous");
            try (var bob = user("bob", door);
                    var watcher = user("bob", door)) {
                assertThat(bob.ask("MINIDOTE.UPDATE", "0", "set_aw", "app:1", "add", "x"))
                        .isEqualTo("+OK");
                assertThat(bob.ask("MINIDOTE.UPDATE", "0", "set_aw", "k", "add", "x"))
                        .isEqualTo(NO_KEY);
                assertThat(bob.ask("MINIDOTE.READ", "0", "set_aw", "app:1", "0", "set_aw", "k"))
                        .isEqualTo(NO_KEY);
                admin.ask("ACL", "SETUSER", "bob", "+minidote.at");
                assertThat(bob.ask("MINIDOTE.AT", "0", "GET", "k")).isEqualTo(NO_KEY);
                assertThat(bob.ask("OBJECT", "ENCODING", "k")).isEqualTo(NO_KEY);
                assertThat(bob.ask("COPY", "app:1", "k")).isEqualTo(NO_KEY);
                assertThat(bob.ask("XREAD", "STREAMS", "app:s", "k", "0", "0")).isEqualTo(NO_KEY);
                assertThat(bob.ask("MINIDOTE.ONCE", "id", "SET", "k", "v")).isEqualTo(NO_KEY);
                assertThat(bob.ask("MINIDOTE.ADMIN", "status"))
                        .isEqualTo(noCommand("minidote.admin"));
                assertThat(bob.ask("CONFIG", "SET", "slowlog-max-len", "1"))
                        .isEqualTo(noCommand("config|set"));
                assertThat(bob.ask("SHUTDOWN")).isEqualTo(noCommand("shutdown"));
                assertThat(bob.ask("DEBUG", "SLEEP", "0")).startsWith("-NOPERM");
                assertThat(watcher.ask("MINIDOTE.WATCH", "BUCKET", "0")).isEqualTo(NO_KEY);
                assertThat(watcher.ask("MINIDOTE.WATCH", "PREFIX", "0", "ap")).isEqualTo(NO_KEY);
                assertThat(watcher.ask("MINIDOTE.WATCH", "PREFIX", "0", "app:1")).isEqualTo("+OK");
                admin.ask("ACL", "SETUSER", "bob", "resetkeys");
                admin.ask("SET", "app:12", "v");
                assertThat(watcher.answer()).contains("end", "may no longer watch");
            }
        }
    }

    /// Its patterns read keys that are made of the elements.
    @Test
    void sortReadsNoForeignKeys() throws IOException {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("SET", "secret:1", "v");
            admin.ask("ACL", "SETUSER", "bob", "on", "nopass", "~app:*", "+@all");
            try (var bob = user("bob", door)) {
                bob.ask("RPUSH", "app:l", "1");
                assertThat(bob.ask("SORT", "app:l", "GET", "#")).isEqualTo("[\"1\"]");
                assertThat(bob.ask("SORT", "app:l", "GET", "secret:*")).isEqualTo(NO_KEY);
                assertThat(bob.ask("SORT", "app:l", "BY", "secret:*")).isEqualTo(NO_KEY);
                assertThat(bob.ask("SORT_RO", "app:l", "LIMIT", "0", "9", "GET", "secret:*"))
                        .isEqualTo(NO_KEY);
                assertThat(bob.ask("SORT", "app:l", "STORE", "k")).isEqualTo(NO_KEY);
            }
        }
    }

    /// Also for users with all rights: it has the hashes of passwords.
    @Test
    void theBucketOfUsersIsForAclAlone() throws IOException {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("ACL", "SETUSER", "bob", "on", "nopass");
            var refusal = "-NOPERM the bucket minidote:users is reserved";
            assertThat(admin.ask("MINIDOTE.READ", "minidote:users", "register_mv", "bob"))
                    .startsWith(refusal);
            assertThat(
                            admin.ask(
                                    "MINIDOTE.UPDATE",
                                    "minidote:users",
                                    "register_mv",
                                    "bob",
                                    "assign",
                                    "on nopass ~* &* +@all"))
                    .startsWith(refusal);
            assertThat(
                            admin.ask(
                                    "EVAL",
                                    "return redis.pcall('minidote.read', 'minidote:users',"
                                            + " 'register_mv', 'bob').err",
                                    "0"))
                    .contains("reserved");
            assertThat(admin.ask("FLUSHALL")).isEqualTo("+OK");
            assertThat(admin.ask("ACL", "USERS")).contains("bob");
        }
    }

    @Test
    void anInteractiveTransactionEndsWithTheRightsItBeganWith() throws IOException {
        var replicas = Replicas.running("a");
        try (var door = open(replicas.node("a"));
                var admin = new RespClient(door.address())) {
            admin.ask("ACL", "SETUSER", "bob", "on", "nopass", "~*", "+@all");
            try (var bob = user("bob", door)) {
                bob.ask("MINIDOTE.BEGIN");
                assertThat(bob.ask("SET", "k", "v")).isEqualTo("+OK");
                admin.ask("ACL", "SETUSER", "bob", "-set");
                assertThat(bob.ask("MINIDOTE.COMMIT")).startsWith("-NOPERM nothing has happened");
                assertThat(admin.ask("GET", "k")).isEqualTo("nil");
            }
        }
    }

    @Test
    void clientsThatHaveNotLoggedInCanSendLittle() throws IOException {
        var replicas = Replicas.running("a");
        var options =
                RedisDoorOptions.at(0).with(it -> it.password = Optional.of(Bytes.of("secret")));
        try (var door =
                RedisDoor.open(options, replicas.node("a"), Admin.none(), NodeInfo.none())) {
            try (var client = new RespClient(door.address())) {
                assertThat(client.ask("GET", "k")).isEqualTo("-NOAUTH Authentication required.");
                client.raw(Bytes.of("*11\r\n").toArray());
                assertThat(client.answer()).contains("unauthenticated multibulk length");
            }
            try (var client = new RespClient(door.address())) {
                client.raw(Bytes.of("*2\r\n$4\r\nECHO\r\n$20000\r\n").toArray());
                assertThat(client.answer()).contains("unauthenticated bulk length");
            }
            try (var client = new RespClient(door.address())) {
                assertThat(client.ask("AUTH", "secret")).isEqualTo("+OK");
                assertThat(client.ask("ECHO", "x".repeat(20_000))).hasSize(20_002);
                assertThat(client.ask("SLOWLOG", "GET")).doesNotContain("secret");
            }
        }
    }

    /// It would protect neither the peers, nor this node after a restart.
    @Test
    void aPasswordIsNotSetForOneRunOfOneNode() throws IOException {
        var node = Replicas.running("a").node("a");
        try (var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
                var client = new RespClient(door.address())) {
            assertThat(client.ask("CONFIG", "SET", "requirepass", "mine"))
                    .startsWith("-ERR")
                    .contains("redis.password-file")
                    .doesNotContain("mine");
            assertThat(client.ask("CONFIG", "SET", "requirepass", "")).isEqualTo("+OK");

            door.users().password(Optional.of(Bytes.of("configured")));
            assertThat(client.ask("CONFIG", "SET", "requirepass", "")).startsWith("-ERR");
            assertThat(door.users().hasPassword()).isTrue();
        }
    }

    private static ReplicaAccess behind(ReplicaAccess node, View view) {
        return (ReplicaAccess)
                Proxy.newProxyInstance(
                        ReplicaAccess.class.getClassLoader(),
                        new Class<?>[] {ReplicaAccess.class},
                        (_, method, arguments) ->
                                method.getName().equals("view")
                                        ? view
                                        : method.invoke(node, arguments));
    }

    /// A node may have users with passwords on its disk.
    @Test
    void noClientChangesTheServerBeforeTheUsersAreKnown() throws IOException {
        var node = Replicas.running("a").node("a");
        var reading = behind(node, View.EMPTY);
        try (var door =
                        RedisDoor.open(
                                RedisDoorOptions.at(0), reading, Admin.none(), NodeInfo.none());
                var client = new RespClient(door.address())) {
            assertThat(client.ask("CLIENT", "PAUSE", "100000")).startsWith("-LOADING");
            assertThat(client.ask("CONFIG", "SET", "requirepass", "mine")).startsWith("-LOADING");
            assertThat(client.ask("CLIENT", "GETNAME")).isEqualTo("nil");
        }
    }

    @Test
    void aClientOfAJoiningNodeNeedsThePasswordOfTheCluster() throws IOException {
        var member = Replicas.running("a").node("a");
        var withoutUsers = member.view();
        var joining = new AtomicBoolean(true);
        var node =
                (ReplicaAccess)
                        Proxy.newProxyInstance(
                                ReplicaAccess.class.getClassLoader(),
                                new Class<?>[] {ReplicaAccess.class},
                                (_, method, arguments) ->
                                        switch (joining.get() ? method.getName() : "") {
                                            case "view" -> withoutUsers;
                                            case "serving" ->
                                                    new ReplicaAccess.Serving.NotYet("joining");
                                            default -> method.invoke(member, arguments);
                                        });
        try (var there =
                        RedisDoor.open(
                                RedisDoorOptions.at(0), member, Admin.none(), NodeInfo.none());
                var here =
                        RedisDoor.open(
                                RedisDoorOptions.at(0), node, Admin.none(), NodeInfo.none());
                var operator = new RespClient(there.address());
                var monitor = new RespClient(here.address());
                var early = new RespClient(here.address())) {
            assertThat(operator.ask("ACL", "SETUSER", "default", ">secret")).isEqualTo("+OK");
            assertThat(early.ask("GET", "k")).startsWith("-LOADING");
            assertThat(monitor.ask("MONITOR")).isEqualTo("+OK");
            joining.set(false);
            assertThat(early.ask("GET", "k")).startsWith("-NOAUTH");
            assertThat(early.ask("AUTH", "secret")).isEqualTo("+OK");
            assertThat(early.ask("SET", "k", "private")).isEqualTo("+OK");
            assertThat(monitor.answer()).isEqualTo("closed");
        }
    }

    /// A command whose keys the table does not know would be open to all users.
    @Test
    void theTableKnowsTheKeysOfAllCommands() {
        assertThat(
                        Commands.ALL.stream()
                                .filter(Command::isThere)
                                .filter(command ->
                                        (" " + command.usage() + " ")
                                                .matches(
                                                        ".*[ \\[](key|source|destination)[ \\]].*"))
                                .filter(command -> !command.hasKeys())
                                .filter(command -> command.fact(Fact.OtherKeys.class) == null)
                                .map(Command::name))
                .isEmpty();
    }
}
