package io.minidote.doors.redis.move;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.ReplicaAccess;
import io.minidote.shard.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The batches of an old database, as requests for a new one without shards. The move is `id`.
public final class MoveBatches implements AutoCloseable {

    private final Feed feed;
    private long acknowledged;

    public MoveBatches(ReplicaAccess old) {
        feed =
                new Feed(
                        old,
                        new Feed.Plan("id", List.of(Slots.COUNT - 1), 1 << 20),
                        1 << 20,
                        () -> {});
    }

    /// The requests for all changes since the previous call.
    public List<List<Bytes>> requests() throws IOException, InterruptedException {
        var requests = new ArrayList<List<Bytes>>();
        for (var batch = feed.next(acknowledged, List.of());
                batch != null;
                batch = feed.next(acknowledged, List.of())) {
            acknowledged = batch.number();
            var load = new ByteWriter();
            ((Answer.Parts) batch.loads().getFirst()).parts().forEach(load::writeRaw);
            var head = Stream.of("MINIDOTE.MOVE", "APPLY", "id", "0", feed.id, "" + acknowledged);
            requests.add(Stream.concat(head.map(Bytes::of), Stream.of(load.toBytes())).toList());
        }
        return requests;
    }

    @Override
    public void close() {
        feed.close();
    }
}
