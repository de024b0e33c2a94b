package io.minidote.http;

import io.minidote.clock.VectorClock;
import io.minidote.codec.ClockText;
import io.minidote.state.View;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// A complete reply.
///
/// @param type of the content, such as `application/json`
record Reply(int status, String type, byte[] body, SortedMap<String, String> headers)
        implements HttpAnswer {

    static final String JSON = "application/json";

    private static final String TEXT = "text/plain; charset=utf-8";

    Reply {
        headers = Collections.unmodifiableSortedMap(new TreeMap<>(headers));
    }

    Reply(int status, String type, byte[] body) {
        this(status, type, body, Collections.emptySortedMap());
    }

    static Reply json(JsonNode body) {
        return new Reply(200, JSON, Json.write(body));
    }

    static Reply text(int status, String text) {
        return new Reply(status, TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    Reply with(String header, String value) {
        var more = new TreeMap<>(headers);
        more.put(header, value);
        return new Reply(status, type, body, more);
    }

    /// The same reply with the clock of a view for the client.
    Reply at(View view) {
        return at(view.membership().abridged(view.clock()));
    }

    Reply at(VectorClock clock) {
        return with(Call.CLOCK, ClockText.print(clock));
    }
}
