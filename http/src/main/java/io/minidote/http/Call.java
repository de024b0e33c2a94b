package io.minidote.http;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Latin1;
import io.minidote.budget.Price;
import io.minidote.clock.VectorClock;
import io.minidote.codec.SessionToken;
import io.minidote.doors.users.LoggedInUser;
import io.minidote.replica.RequestId;
import io.minidote.shard.ShardMap;
import io.minidote.state.Move;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// One complete request.
///
/// @param method such as `GET`; `HEAD` is treated as `GET`
/// @param variables of the route's path, by name
/// @param query parameters after the path, with one character for each byte
/// @param body lies outside the heap, and is valid until the route has answered
/// @param address of the client
/// @param followsFreeze whether it may have arrived while the process was frozen
/// @param user empty if there are no users, or if the request needs none
record Call(
        String method,
        String path,
        Map<String, Bytes> variables,
        Map<String, List<String>> query,
        HttpHeaders headers,
        ByteBuf body,
        String address,
        boolean followsFreeze,
        Optional<LoggedInUser> user) {

    /// The header with the client's clock in requests, and with its new clock in replies.
    static final String CLOCK = "Minidote-Clock";

    static final String REQUEST_ID = "Idempotency-Key";

    /// Replaces the parameters if they cannot be decoded.
    static final String MALFORMED = "%";

    private static final Bytes IN_PARAMETER = Bytes.of("-");

    private static final String PREFER = "Prefer";
    private static final Pattern WAIT = Pattern.compile("(?:^|[,;] *)wait=([0-9]{1,5})(?:$|[ ,;])");

    private static final Pattern MINIMAL =
            Pattern.compile(
                    "(?:^|[,;])\\s*return\\s*=\\s*\"?minimal\"?\\s*(?:$|[,;])",
                    Pattern.CASE_INSENSITIVE);

    /// A variable that is `-` takes the value of the parameter of its name, if there is one.
    /// Clients need that for the names `.` and `..`, which they remove from a path.
    Call with(Map<String, Bytes> pathVariables) {
        var values = new TreeMap<>(pathVariables);
        var rest = new LinkedHashMap<>(query);
        for (var name : query.keySet()) {
            if (Objects.equals(values.get(name), IN_PARAMETER) && bytes(name).size() == 1) {
                values.put(name, bytes(name).getFirst());
                rest.remove(name);
            }
        }
        return new Call(method, path, values, rest, headers, body, address, followsFreeze, user);
    }

    Call as(LoggedInUser identity) {
        return new Call(
                method,
                path,
                variables,
                query,
                headers,
                body,
                address,
                followsFreeze,
                Optional.of(identity));
    }

    /// Refuses a write that its client may have repeated elsewhere during a freeze. It would
    /// overwrite newer values.
    void demandRecent() {
        if (followsFreeze) {
            throw new Problem(
                    ProblemType.LOADING, "the node was frozen, and has not run this request");
        }
    }

    void demandReadable() {
        parameter(MALFORMED)
                .ifPresent(why -> {
                    throw Problem.malformed("the parameters: %s", why);
                });
    }

    Bytes variable(String name) {
        var value = variables.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the route has no variable " + name);
        }
        return value;
    }

    Optional<String> parameter(String name) {
        return all(name).stream().findFirst();
    }

    /// All values of a parameter that may occur several times.
    List<String> all(String name) {
        return bytes(name).stream().map(Bytes::text).toList();
    }

    /// The same for values that need not be text, such as keys.
    List<Bytes> bytes(String name) {
        return query.getOrDefault(name, List.of()).stream().map(Latin1::bytes).toList();
    }

    /// The first of them; empty bytes if there is none.
    Bytes firstBytes(String name) {
        return bytes(name).stream().findFirst().orElse(Bytes.EMPTY);
    }

    /// The value of an integer parameter.
    int number(String name, int byDefault, int least, int most) {
        var text = parameter(name);
        if (text.isEmpty()) {
            return byDefault;
        }
        var number = Bytes.of(text.get()).integer();
        if (number.isEmpty() || number.getAsLong() < least || number.getAsLong() > most) {
            throw Problem.malformed(
                    "the parameter %s must be a whole number from %d to %d", name, least, most);
        }
        return Math.toIntExact(number.getAsLong());
    }

    boolean isSet(String name) {
        return parameter(name).filter(value -> !value.equals("false")).isPresent();
    }

    JsonNode json() {
        var weight = JsonWeight.of(body);
        RequestMemory.takeForRequest(Price.COPY, 0, weight.kept() + weight.buffers());
        var json = Json.read(body);
        RequestMemory.keepOnly(weight.kept());
        return json;
    }

    /// The clock of the client. The request waits until this node has everything that it covers.
    VectorClock clock() {
        var text = headers.get(CLOCK);
        return text == null ? VectorClock.EMPTY : clock(text, "the header " + CLOCK);
    }

    /// @param what the name of the clock in an error
    static VectorClock clock(String text, String what) {
        return clock(null, Move.NONE, text, what);
    }

    /// The same for a text that may be a session token.
    static VectorClock clock(@Nullable ShardMap shards, Move move, String text, String what) {
        return switch (SessionToken.parse(shards, move, text)) {
            case Decoded.Value<VectorClock>(var clock) -> clock;
            case Decoded.Malformed<VectorClock> malformed ->
                    throw Problem.malformed("%s is no clock: %s", what, malformed);
        };
    }

    /// The id by which a repeated request is recognized.
    Optional<RequestId> requestId() {
        var text = headers.get(REQUEST_ID);
        if (text == null) {
            return Optional.empty();
        }
        var length = Bytes.of(text).length();
        if (length == 0 || length > RequestId.LONGEST) {
            throw Problem.malformed(
                    "the header %s has %d bytes, but must have 1 to %d",
                    REQUEST_ID, length, RequestId.LONGEST);
        }
        return Optional.of(RequestId.of(text));
    }

    /// The time for which the client is willing to wait until this node has everything that its
    /// clock covers.
    Duration patience(Duration usual) {
        var wait = WAIT.matcher(preferences());
        return wait.find() ? Duration.ofSeconds(Long.parseLong(wait.group(1))) : usual;
    }

    /// Whether the client wants no values in the reply to an update (RFC 7240).
    boolean prefersMinimal() {
        return MINIMAL.matcher(preferences()).find();
    }

    private String preferences() {
        return String.join(",", headers.getAll(PREFER));
    }
}
