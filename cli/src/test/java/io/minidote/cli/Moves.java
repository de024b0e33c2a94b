package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.node.Node;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/// The commands and checks of tests that move a database.
final class Moves {

    private Moves() {}

    static Said imports(int from, int to, String... flags) {
        var words = Stream.of("import", "redis://127.0.0.1:" + from, "--at", "" + to);
        return Said.by(Stream.concat(words, Stream.of(flags)).toArray(String[]::new));
    }

    static Said switches(int from, int to) {
        var said = imports(from, to, "--switch", "--max-pause", "8s", "--timeout", "60s");
        assertThat(said.exitCode()).as(said.err()).isZero();
        return said;
    }

    /// Cancelling it interrupts the importer.
    static FutureTask<Said> follows(int from, int to) {
        var task = new FutureTask<>(() -> imports(from, to, "--follow"));
        Thread.ofVirtual().start(task);
        return task;
    }

    /// Sends requests whose words have spaces between them, and demands their success.
    static void run(RespConnection connection, String... requests) throws IOException {
        for (var request : requests) {
            connection.send(request.split(" "));
        }
        connection.flush();
        for (var request : requests) {
            assertThat(connection.receive()).as(request).isNotInstanceOf(Reply.Failure.class);
        }
    }

    /// The shard that owns a key, of this number with equal ranges.
    static int owner(String key, int shards) {
        return Slots.of(Bytes.of(key)) * shards / Slots.COUNT;
    }

    /// The values and expiries of all keys of clients at these nodes.
    static Map<String, String> data(Node... nodes) {
        var data = new TreeMap<String, String>();
        for (var node : nodes) {
            var view = node.view();
            for (var bucket : view.objects().buckets().stream().filter(Slots::divide).toList()) {
                view.forEachKey(
                        bucket,
                        key -> {
                            var found = view.find(bucket, key);
                            var parts =
                                    new ArrayList<Object>(List.of(found.get(Expiry.TYPE).due()));
                            for (var type : found.types()) {
                                var state = found.get(type);
                                parts.add(type.name());
                                parts.add(
                                        state instanceof EntryStream stream
                                                ? describe(stream)
                                                : state.value());
                            }
                            assertThat(data.put(bucket + "/" + key, parts.toString())).isNull();
                        });
            }
        }
        return data;
    }

    private static List<Object> describe(EntryStream stream) {
        var parts = new ArrayList<Object>(List.of(stream.lastId(), stream.added()));
        stream.range(StreamId.ZERO, StreamId.GREATEST, Integer.MAX_VALUE)
                .forEach(entry -> parts.add(entry.id() + " " + entry.words()));
        for (var name : stream.groupNames()) {
            var group = stream.group(name).orElseThrow();
            parts.addAll(List.of(name, stream.deliveredUpTo(group), group.consumerNames()));
            for (var pending : group.pending()) {
                var delivery = pending.delivery();
                parts.add(
                        List.of(
                                pending.id(),
                                delivery.consumer(),
                                delivery.count(),
                                delivery.millis()));
            }
        }
        return parts;
    }
}
