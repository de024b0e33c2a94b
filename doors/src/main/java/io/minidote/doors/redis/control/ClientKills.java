package io.minidote.doors.redis.control;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Connected;
import io.minidote.doors.redis.client.DoorContext;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.connection.Connection;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.users.UserData;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/// CLIENT KILL. A primary passes the filters on, because some sessions are at its followers.
public final class ClientKills {

    private ClientKills() {}

    static Answer kill(Connection connection, Request request) {
        if (request.size() == 3) {
            var killed = kill(connection, List.of(Bytes.of("ADDR"), request.word(2)), false);
            return killed == 0 ? Answer.error("No such client") : Answer.OK;
        }
        var skipMe = true;
        for (var i = 2; i < request.size(); i += 2) {
            var mistake = mistake(connection.door(), request, i);
            if (mistake.isPresent()) {
                return mistake.get();
            }
            if (request.isKeyword(i, "SKIPME")) {
                skipMe = request.isKeyword(i + 1, "YES");
            }
        }
        return Answer.number(kill(connection, request.from(2), skipMe));
    }

    /// The error for the filter that begins at a word.
    private static Optional<Answer> mistake(DoorContext door, Request request, int at) {
        if (at + 1 == request.size()) {
            return Optional.of(Errors.SYNTAX);
        }
        var value = request.word(at + 1);
        var number = value.integer();
        return Optional.ofNullable(
                switch (request.keyword(at)) {
                    case "ID" ->
                            number.orElse(0) < 1
                                    ? Answer.error("client-id should be greater than 0")
                                    : null;
                    case "TYPE" ->
                            ClientCommands.isType(value.text().toLowerCase(Locale.ROOT))
                                    ? null
                                    : ClientCommands.unknownType(request, at + 1);
                    case "USER" ->
                            door.users().find(UserData.of(door.replica().view()), value).isEmpty()
                                    ? Answer.error(
                                            "No such user '%s'"
                                                    .formatted(Errors.shortened(value.text())))
                                    : null;
                    case "ADDR", "LADDR" -> null;
                    case "MAXAGE" -> {
                        if (number.isEmpty()) {
                            yield Answer.error("maxage is not an integer or out of range");
                        }
                        yield number.getAsLong() < 1
                                ? Answer.error("maxage should be greater than 0")
                                : null;
                    }
                    case "SKIPME" ->
                            request.isKeyword(at + 1, "YES") || request.isKeyword(at + 1, "NO")
                                    ? null
                                    : Errors.SYNTAX;
                    default -> Errors.SYNTAX;
                });
    }

    /// Closes connections: one's own when this is answered.
    ///
    /// @return their number at this node
    private static int kill(Connection connection, List<Bytes> filters, boolean skipMe) {
        connection.door().groupNotices().spreadKill(filters);
        var killed =
                connection.door().connections().stream()
                        .filter(matching(filters))
                        .filter(each -> !skipMe || each != connection)
                        .toList();
        for (var each : killed) {
            if (each == connection) {
                connection.endAfterThis();
            } else {
                each.close();
            }
        }
        return killed.size();
    }

    /// Closes the connections that match the filters of a command at the primary.
    public static void adopt(DoorContext door, List<Bytes> filters) {
        door.connections().stream().filter(matching(filters)).forEach(Connected::close);
    }

    /// @param filters names and valid values, in turns
    private static Predicate<Connected> matching(List<Bytes> filters) {
        Predicate<Connected> wanted = _ -> true;
        for (var i = 0; i < filters.size(); i += 2) {
            wanted = wanted.and(matching(Request.upper(filters.get(i)), filters.get(i + 1)));
        }
        return wanted;
    }

    private static Predicate<Connected> matching(String filter, Bytes value) {
        var word = value.text();
        return switch (filter) {
            case "ID" -> each -> each.clientInfo().id == value.integer().orElseThrow();
            case "TYPE" -> each -> ClientCommands.isOf(word.toLowerCase(Locale.ROOT), each);
            case "USER" -> each -> each.clientInfo().user.equals(word);
            case "ADDR" -> each -> each.clientInfo().remote().equals(word);
            case "LADDR" -> each -> each.clientInfo().local().equals(word);
            case "MAXAGE" -> each -> each.clientInfo().age() >= value.integer().orElseThrow();
            case "SKIPME" -> _ -> true;
            default -> throw new IllegalArgumentException("CLIENT KILL has no filter " + filter);
        };
    }
}
