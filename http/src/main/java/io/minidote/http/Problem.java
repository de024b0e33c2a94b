package io.minidote.http;

import io.minidote.budget.HeapFull;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.Response;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// A failed request. The reply has the problem details of RFC 9457.
final class Problem extends RuntimeException {

    private static final long serialVersionUID = 1;
    private static final int LONGEST = 4096;
    private static final String CONTENT = "application/problem+json";

    /// The member with the methods that an address accepts.
    static final String ALLOWED = "allow";

    private final ProblemType type;
    private final transient SequencedMap<String, Object> members = new LinkedHashMap<>();

    /// @param detail names the thing, the value found, and the expected one
    Problem(ProblemType type, String detail, Object... values) {
        super(
                shortened(values.length == 0 ? detail : detail.formatted(values)),
                null,
                false,
                false);
        this.type = type;
    }

    static Problem malformed(String detail, Object... values) {
        return new Problem(ProblemType.MALFORMED, detail, values);
    }

    /// A detail may quote an argument of any length.
    private static String shortened(String detail) {
        return detail.length() <= LONGEST
                ? detail
                : detail.substring(0, detail.offsetByCodePoints(LONGEST, -1)) + "…";
    }

    /// Adds a member for programs: a text, a number, a flag, or a map of these.
    Problem with(String member, Object value) {
        members.put(member, value);
        return this;
    }

    ProblemType type() {
        return type;
    }

    Reply reply() {
        var body = Json.object();
        body.put("type", "/problems/" + type.word());
        body.put("title", type.title);
        body.put("status", type.status);
        body.put("detail", getMessage());
        members.forEach((name, value) -> body.set(name, Json.MAPPER.valueToTree(value)));
        var reply = new Reply(type.status, CONTENT, Json.MAPPER.writeValueAsBytes(body));
        if (members.get(ALLOWED) instanceof List<?> methods) {
            return reply.with("Allow", String.join(", ", methods.toArray(String[]::new)));
        }
        if (type == ProblemType.UNKNOWN_USER) {
            return reply.with("WWW-Authenticate", "Basic realm=\"Minidote\", charset=\"UTF-8\"");
        }
        return type.status == ProblemType.BUSY.status ? reply.with("Retry-After", "1") : reply;
    }

    /// The problem for a response that is not the expected one.
    static Problem of(Response response) {
        return switch (response) {
            case Response.Refused refused
                    when refused.equals(NamedRequest.USED)
                            || refused.equals(NamedRequest.USED_BY_UNKNOWN) ->
                    new Problem(ProblemType.ID_USED, NamedRequest.USED.why());
            case Response.Refused(var why) when why.equals(HeapFull.WHY) ->
                    new Problem(ProblemType.FULL, why).with("limit", "heap");
            case Response.Refused(var why) -> new Problem(ProblemType.REFUSED, why);
            case Response.Late(var lacking) ->
                    new Problem(ProblemType.BEHIND, "this node still lacks %s", lacking)
                            .with("lacking", counters(lacking));
            case Response.TooEarly(var oldest, var since) ->
                    new Problem(
                                    ProblemType.FORGOTTEN,
                                    "the earliest moment that this node knows is %s",
                                    since)
                            .with("oldest", ClockText.print(oldest))
                            .with("since", since.toString());
            case Response.Loading(var progress) -> new Problem(ProblemType.LOADING, progress);
            case Response.Busy(var limit, var why) ->
                    new Problem(ProblemType.BUSY, why).with("limit", limit);
            case Response.NoQuorum(var why) -> new Problem(ProblemType.NO_QUORUM, why);
            case Response.NoReplicas(var why) -> new Problem(ProblemType.NO_REPLICAS, why);
            case Response.Unknown(var why) -> new Problem(ProblemType.UNKNOWN_RESULT, why);
            case Response.NoRoom() -> new Problem(ProblemType.FULL, "the disk is full");
            case Response.OutOfMemory(var used, var max) ->
                    new Problem(
                                    ProblemType.FULL,
                                    "the data takes %d bytes, and memory.max is %d",
                                    used,
                                    max)
                            .with("limit", "memory.max");
            case Response.Stopped(var why) -> new Problem(ProblemType.STOPPED, why);
            case Response.Changed(var objects) ->
                    new Problem(ProblemType.CHANGED, "%s", objects.getFirst())
                            .with("objects", objects.stream().map(ObjectName::json).toList());
            case Response.Updated _,
                    Response.UpdatedEach _,
                    Response.Covered _,
                    Response.Opened _,
                    Response.Aborted _,
                    Response.Watching _,
                    Response.Acknowledged _,
                    Response.Inspected _,
                    Response.Forgotten _,
                    Response.Left _ ->
                    throw new IllegalStateException("an unexpected response: " + response);
        };
    }

    private static SequencedMap<String, Long> counters(VectorClock clock) {
        var counters = new LinkedHashMap<String, Long>();
        clock.forEach((ReplicaId origin, long counter) -> counters.put(origin.toString(), counter));
        return counters;
    }
}
