package io.minidote.doors.redis.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.StringValue;
import io.minidote.doors.redis.Replicas;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Change;
import io.minidote.replica.ReplicaAccess;
import io.minidote.shard.Slots;
import io.minidote.state.Location;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeedTest {

    private static final Location KEY = new Location(Bytes.of(0), Bytes.of("k"));
    private static final Duration ERROR = Duration.ofHours(1);

    private final Replicas replicas = Replicas.running("a");
    private final ReplicaAccess replica = replicas.node("a");
    private long acknowledged;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aKeyThatAWrongClockHasHiddenIsSentWhenItReturns(boolean wasCopied) throws Exception {
        var due = Instant.now().plusSeconds(600).toEpochMilli();
        replica.update(
                VectorClock.EMPTY,
                Instant.now().plusSeconds(60),
                Change.all(
                        List.of(
                                new Change<>(
                                        KEY.string(), new StringValue.Operation.Assign(KEY.key())),
                                new Change<>(KEY.expiry(), new Expiry.Operation.ExpireAt(due)))),
                _ -> {});
        replica.flush();
        var plan = new Feed.Plan("id", List.of(Slots.COUNT - 1), 1 << 20);
        try (var feed = new Feed(replica, plan, 1 << 20, () -> {})) {
            if (wasCopied) {
                assertThat(sentDeadlines(feed)).containsExactly(due);
            }
            replicas.pass(ERROR);
            assertThat(sentDeadlines(feed)).doesNotContain(due);
            replicas.pass(ERROR.negated());
            assertThat(sentDeadlines(feed)).containsExactly(due);
        }
    }

    /// Takes all batches, and returns the expiry in each portion; that of a deletion is 0.
    private List<Long> sentDeadlines(Feed feed) throws Exception {
        var all = new ArrayList<Long>();
        for (var batch = feed.next(acknowledged, List.of());
                batch != null;
                batch = feed.next(acknowledged, List.of())) {
            acknowledged = batch.number();
            var load = new ByteWriter();
            ((Answer.Parts) batch.loads().getFirst()).parts().forEach(load::writeRaw);
            Cargo.readAll(load.toBytes()).stream()
                    .filter(cargo -> cargo.kind() == Cargo.Kind.PORTION)
                    .forEach(cargo -> all.add(cargo.number()));
        }
        return all;
    }
}
