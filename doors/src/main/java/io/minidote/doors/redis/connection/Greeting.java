package io.minidote.doors.redis.connection;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.client.Client;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.doors.redis.statistics.ClientInfo;
import java.util.LinkedHashMap;
import java.util.Optional;

/// The arguments of HELLO: `HELLO [2|3 [AUTH user password] [SETNAME name]]`. An error in one of
/// them leaves the connection unchanged.
public sealed interface Greeting {

    record Wrong(Answer why) implements Greeting {}

    /// @param name of the connection
    /// @param user the user that logs in with `password`, if any
    record Right(int protocol, String name, Optional<Bytes> user, Bytes password)
            implements Greeting {

        /// Applies the arguments to the connection, and replies.
        Answer accept(Client client) {
            var clientInfo = client.clientInfo();
            clientInfo.name = name;
            clientInfo.protocol = protocol;
            var told = new LinkedHashMap<String, Answer>();
            // Clients with a cache of their own refuse any other name.
            told.put("server", Answer.bulk("redis"));
            told.put("version", Answer.bulk(CommandTable.REDIS_VERSION));
            told.put("proto", Answer.number(protocol));
            told.put("id", Answer.number(clientInfo.id));
            told.put(
                    "mode",
                    Answer.bulk(client.door().options().cluster() ? "cluster" : "standalone"));
            var isReplica =
                    !client.door().options().cluster()
                            && client.door().nodeInfo().writableMember().isPresent();
            told.put("role", Answer.bulk(isReplica ? "replica" : "master"));
            told.put("modules", client.door().commands().modules());
            var shards = client.door().shards();
            if (shards != null) {
                told.put("shard", Answer.bulk(shards.own().name()));
            }
            return Answer.pairs(told);
        }
    }

    static Greeting of(ClientInfo clientInfo, Request request) {
        var protocol = clientInfo.protocol;
        var name = clientInfo.name;
        var user = Optional.<Bytes>empty();
        var password = Bytes.EMPTY;
        if (request.size() > 1) {
            var asked = request.word(1).integer();
            if (asked.isEmpty()) {
                return new Wrong(
                        Answer.error("Protocol version is not an integer or out of range"));
            }
            if (asked.getAsLong() != RespWriter.RESP2 && asked.getAsLong() != RespWriter.RESP3) {
                return new Wrong(new Answer.Failure("NOPROTO unsupported protocol version"));
            }
            protocol = (int) asked.getAsLong();
        }
        for (var i = 2; i < request.size(); i++) {
            switch (request.keyword(i)) {
                case "AUTH" -> {
                    if (i + 2 >= request.size()) {
                        return bad(request.word(i));
                    }
                    user = Optional.of(request.word(i + 1));
                    password = request.word(i + 2);
                    i += 2;
                }
                case "SETNAME" -> {
                    if (i + 1 == request.size()) {
                        return bad(request.word(i));
                    }
                    if (!isName(request.word(i + 1))) {
                        return new Wrong(badName("Client names"));
                    }
                    name = request.word(++i).text();
                }
                default -> {
                    return bad(request.word(i));
                }
            }
        }
        return new Right(protocol, name, user, password);
    }

    private static Greeting bad(Bytes option) {
        return new Wrong(
                Answer.error(
                        "Syntax error in HELLO option '%s'".formatted(Errors.shortened(option))));
    }

    /// Printable characters without blanks, so that programs can parse a line of CLIENT LIST.
    static boolean isName(Bytes word) {
        for (var i = 0; i < word.length(); i++) {
            if (word.at(i) < '!' || word.at(i) > '~') {
                return false;
            }
        }
        return word.length() <= 256;
    }

    static Answer badName(String what) {
        return Answer.error(what + " cannot contain spaces, newlines or special characters.");
    }
}
