package io.minidote.doors.redis;

import io.minidote.doors.redis.pubsub.KeyEvents;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The key events that the members of a cluster report for requests at the first of them.
final class HeardEvents implements AutoCloseable {

    /// The beginning of keys whose event ends the events of earlier requests.
    private static final String MARK = "the mark";

    private final List<InetSocketAddress> members;
    private final RespClient client;
    private final List<RespClient> subscribers = new ArrayList<>();
    private int marks;

    HeardEvents(InetSocketAddress... members) throws IOException {
        this.members = List.of(members);
        client = new RespClient(members[0], StandardCharsets.ISO_8859_1);
        want("AKn");
        for (var member : members) {
            subscribers.add(new RespClient(member, StandardCharsets.ISO_8859_1));
            subscribers.getLast().ask("PSUBSCRIBE", "__keyspace@*");
        }
    }

    private void want(String letters) throws IOException {
        for (var member : members) {
            try (var operator = new RespClient(member)) {
                operator.ask("CONFIG", "SET", KeyEvents.SETTING, letters);
            }
        }
    }

    /// The differences between the events of a sequence as single requests and as one pipeline.
    List<String> differences(Sequence sequence) throws IOException {
        var single = of(sequence.requests().stream().map(List::of).toList());
        var pipelined = of(List.of(sequence.requests()));
        var found = new ArrayList<String>();
        for (var i = 0; i < members.size(); i++) {
            if (!single.get(i).equals(pipelined.get(i))) {
                found.add(
                        "at member %d%n    single:    %s%n    pipelined: %s"
                                .formatted(i + 1, single.get(i), pipelined.get(i)));
            }
        }
        return found;
    }

    private List<Map<String, List<String>>> of(List<List<List<String>>> pipelines)
            throws IOException {
        client.ask("FLUSHALL");
        heard();
        for (var pipeline : pipelines) {
            send(pipeline);
        }
        send(Sequence.ENDING);
        return heard();
    }

    private void send(List<List<String>> pipeline) throws IOException {
        client.say(pipeline);
        for (var i = 0; i < pipeline.size(); i++) {
            client.answer();
        }
    }

    /// For each member, the events of each key in their order.
    private List<Map<String, List<String>>> heard() throws IOException {
        var mark = MARK + marks++; // SWAPDB sets earlier ones again
        client.ask("SET", mark, "");
        var all = new ArrayList<Map<String, List<String>>>();
        for (var subscriber : subscribers) {
            var events = new TreeMap<String, List<String>>();
            for (var next = subscriber.answer();
                    !next.endsWith(mark + "\", \"set\"]");
                    next = subscriber.answer()) {
                var end = next.lastIndexOf(", ");
                if (!next.contains(MARK)) {
                    events.computeIfAbsent(
                                    next.substring(next.lastIndexOf("__keyspace@"), end - 1),
                                    _ -> new ArrayList<>())
                            .add(next.substring(end + 3, next.length() - 2));
                }
            }
            all.add(events);
        }
        return all;
    }

    @Override
    public void close() throws IOException {
        want("");
        client.close();
        for (var subscriber : subscribers) {
            subscriber.close();
        }
    }
}
