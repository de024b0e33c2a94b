package io.minidote.doors.redis.control;

import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.connection.BlockingRequests;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.connection.ConnectionGroup;
import io.minidote.doors.redis.connection.ConnectionStep;
import io.minidote.doors.redis.connection.Greeting;
import io.minidote.doors.redis.protocol.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The commands about connections: CLIENT.
public final class ClientCommands {

    private static final ConnectionGroup CLIENT =
            new ConnectionGroup(
                    ConnectionGroup.CONNECTION, Fact.categories("slow"), Trait.KEEPS_CACHING);

    public static final List<Command> COMMANDS =
            List.of(
                    CLIENT.container("client", "Manages connections.", Trait.KEEPS_CACHING),
                    CLIENT.talk(
                            "client|id",
                            "Returns the id of this connection.",
                            (connection, _) -> Answer.number(connection.clientInfo().id),
                            Trait.OF_CLIENTS),
                    CLIENT.talk(
                            "client|info",
                            "Describes this connection.",
                            (connection, _) -> new Answer.Text(connection.describe() + "\n")),
                    CLIENT.talk(
                            "client|list [TYPE NORMAL|MASTER|REPLICA|PUBSUB] [ID client-id …]",
                            "Describes all connections.",
                            ClientCommands::list,
                            Fact.categories("admin"),
                            Trait.OF_CLIENTS),
                    CLIENT.talk(
                            "client|getname",
                            "Returns the name of this connection.",
                            (connection, _) ->
                                    connection.clientInfo().name.isEmpty()
                                            ? Answer.NIL
                                            : Answer.bulk(connection.clientInfo().name)),
                    CLIENT.talk(
                            "client|setname connection-name",
                            "Names this connection.",
                            ClientCommands::setName),
                    CLIENT.talk(
                            "client|setinfo LIB-NAME|LIB-VER text",
                            "Records the client's library.",
                            ClientCommands::setInfo),
                    CLIENT.talk(
                            "client|kill address|ADDR|LADDR|ID|TYPE|USER|MAXAGE|SKIPME [value] …",
                            Manner.ADMINISTERS,
                            "Closes connections and returns their number.",
                            ClientKills::kill,
                            Trait.FOR_KNOWN_USERS,
                            Trait.OF_CLIENTS),
                    CLIENT.flow(
                            "client|pause milliseconds [WRITE|ALL]",
                            Manner.ADMINISTERS,
                            "Pauses all clients, or those that write, for some time.",
                            ConnectionStep.alone(ClientCommands::pause)
                                    .queued(ClientCommands::pause),
                            Trait.FOR_KNOWN_USERS,
                            Trait.OF_CLIENTS),
                    CLIENT.talk(
                            "client|unpause",
                            Manner.ADMINISTERS,
                            "Resumes paused clients.",
                            (connection, _) -> {
                                connection.door().pause().end();
                                connection.door().connections().forEach(Connected::wake);
                                return Answer.OK;
                            },
                            Trait.ENDS_PAUSE,
                            Trait.OF_CLIENTS),
                    CLIENT.flow(
                            "client|reply ON|OFF|SKIP",
                            Manner.ORDERS,
                            "Switches replies on, off, or off for the next request.",
                            ConnectionStep.replying((connection, request) ->
                                    connection.replyMode().choose(request))),
                    CLIENT.flow(
                            "client|unblock client-id [TIMEOUT|ERROR]",
                            Manner.ADMINISTERS,
                            "Ends the wait of a blocked client, as after its timeout.",
                            ConnectionStep.waiting(BlockingRequests::unblock),
                            Trait.FOR_KNOWN_USERS,
                            Trait.OF_CLIENTS),
                    CLIENT.talk(
                            "client|no-evict ON|OFF",
                            "Accepted without effect: clients are not evicted.",
                            ClientCommands::onOrOff,
                            Fact.categories("admin")),
                    CLIENT.talk(
                            "client|no-touch ON|OFF",
                            "Chooses whether this connection's reads count as use of keys.",
                            ClientCommands::noTouch),
                    CLIENT.talk(
                            "client|tracking ON|OFF [REDIRECT client-id] [PREFIX prefix …] [BCAST]"
                                    + " [OPTIN] [OPTOUT] [NOLOOP]",
                            "Sends this client, or another, invalidations of keys it has read, or "
                                    + "with BCAST of all keys with a prefix; also for changes at other "
                                    + "replicas.",
                            (connection, request) -> connection.tracking().choose(request),
                            Trait.CHOOSES_TRACKING,
                            Trait.OF_CLIENTS),
                    CLIENT.talk(
                            "client|caching YES|NO",
                            "Chooses whether the next command's keys are tracked, after OPTIN or "
                                    + "OPTOUT.",
                            (connection, request) -> connection.tracking().chooseNext(request),
                            Trait.CHOOSES_CACHING),
                    CLIENT.talk(
                            "client|trackinginfo",
                            "Returns the options of CLIENT TRACKING.",
                            (connection, _) -> connection.tracking().describe()),
                    CLIENT.talk(
                            "client|getredir",
                            "Returns the connection that receives invalidations: 0 for this one, -1 "
                                    + "if tracking is off.",
                            (connection, _) -> Answer.number(connection.tracking().target())),
                    CLIENT.help("client"));

    /// Describing so many clients takes a millisecond or two.
    private static final int MANY = 500;

    private ClientCommands() {}

    private static Answer setName(Connection connection, Request request) {
        if (!Greeting.isName(request.word(2))) {
            return Greeting.badName("Client names");
        }
        connection.clientInfo().name = request.word(2).text();
        return Answer.OK;
    }

    private static Answer setInfo(Connection connection, Request request) {
        var attribute = request.keyword(2);
        var value = request.word(3);
        if (!attribute.equals("LIB-NAME") && !attribute.equals("LIB-VER")) {
            return Answer.error(
                    "Unrecognized option '%s'".formatted(Errors.shortened(request.word(2))));
        }
        if (!Greeting.isName(value)) {
            return Greeting.badName(attribute.toLowerCase(Locale.ROOT));
        }
        if (attribute.equals("LIB-NAME")) {
            connection.clientInfo().libraryName = value.text();
        } else {
            connection.clientInfo().libraryVersion = value.text();
        }
        return Answer.OK;
    }

    private static Answer onOrOff(Connection connection, Request request) {
        return request.keyword(2).equals("ON") || request.keyword(2).equals("OFF")
                ? Answer.OK
                : Errors.SYNTAX;
    }

    private static Answer noTouch(Connection connection, Request request) {
        var answer = onOrOff(connection, request);
        if (answer == Answer.OK) {
            connection.clientInfo().touches = request.keyword(2).equals("OFF");
        }
        return answer;
    }

    private static Answer list(Connection connection, Request request) {
        Predicate<Connected> wanted = _ -> true;
        if (request.size() == 4 && request.keyword(2).equals("TYPE")) {
            var type = request.word(3).text().toLowerCase(Locale.ROOT);
            if (!isType(type)) {
                return unknownType(request, 3);
            }
            wanted = each -> isOf(type, each);
        } else if (request.size() > 3 && request.keyword(2).equals("ID")) {
            var ids = new ArrayList<Long>();
            for (var word : request.from(3)) {
                var id = word.integer();
                if (id.isEmpty()) {
                    return Answer.error("Invalid client ID");
                }
                ids.add(id.getAsLong());
            }
            wanted = each -> ids.contains(each.clientInfo().id);
        } else if (request.size() != 2) {
            return Errors.SYNTAX;
        }
        var shown = connection.door().connections().stream().filter(wanted).toList();
        return shown.size() > MANY ? new Answer.Apart(() -> describe(shown)) : describe(shown);
    }

    private static Answer describe(List<Connected> connections) {
        return new Answer.Text(
                connections.stream()
                        .map(each -> each.describe() + "\n")
                        .collect(Collectors.joining()));
    }

    static boolean isType(String type) {
        return List.of("normal", "master", "replica", "slave", "pubsub").contains(type);
    }

    static boolean isOf(String type, Connected connection) {
        return type.equals(connection.clientInfo().hears() ? "pubsub" : "normal");
    }

    static Answer unknownType(Request request, int word) {
        return Answer.error(
                "Unknown client type '%s'".formatted(Errors.shortened(request.word(word))));
    }

    private static Answer pause(Connection connection, Request request) {
        var millis = request.word(2).integer();
        if (millis.isEmpty()) {
            return Errors.TIMEOUT_NOT_AN_INTEGER;
        }
        if (millis.getAsLong() < 0) {
            return Errors.TIMEOUT_NEGATIVE;
        }
        if (request.size() > 4) {
            return Errors.SYNTAX;
        }
        var mode = request.size() == 3 ? "ALL" : request.keyword(3);
        if (!mode.equals("ALL") && !mode.equals("WRITE")) {
            return Answer.error("CLIENT PAUSE mode must be WRITE or ALL");
        }
        if (millis.getAsLong() > BlockingRequests.LONGEST.toMillis()) {
            return Answer.error(
                    "timeout is at most %d milliseconds"
                            .formatted(BlockingRequests.LONGEST.toMillis()));
        }
        var door = connection.door();
        var length = Duration.ofMillis(millis.getAsLong());
        var writes = door.acceptedWrites();
        var begun =
                writes.holding(
                        () -> door.pause().beginAfter(writes.settle(), length, mode.equals("ALL")));
        connection.replyQueue().delayReply(begun);
        return Answer.OK;
    }
}
