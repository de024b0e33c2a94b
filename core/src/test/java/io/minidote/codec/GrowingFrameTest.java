package io.minidote.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.dots.OriginTotals;
import io.minidote.crdt.dots.Stamp;
import io.minidote.transaction.Announcement;
import io.minidote.transaction.Effect;
import io.minidote.transaction.RequestRecord;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrowingFrameTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final VectorClock AFTER =
            VectorClock.EMPTY.with(A, 4).with(new ReplicaId("b", 2), 9);
    private static final Head BEFORE = new Head(4, VectorClock.EMPTY.with(A, 3), HybridTime.ZERO);
    private static final HybridTime TIME = new HybridTime(1_000_500);

    private final CausalWriter out = new CausalWriter(16);

    private GrowingFrame begin(boolean hasSections) {
        return begin(hasSections, Tagged.UNNAMED_RUNS);
    }

    private GrowingFrame begin(boolean hasSections, int runs) {
        return new GrowingFrame(
                new Stamp(new Dot(A, 5), new Dot(A, 5), AFTER, TIME),
                AFTER,
                runs,
                BEFORE,
                hasSections,
                out);
    }

    private static boolean add(GrowingFrame frame, Effect<?, ?, ?> effect, int most) {
        var length = frame.add(List.of(effect), Optional.empty(), List.of(), most);
        return length <= most && length == frame.end(frame.transaction()).bytes().length();
    }

    /// An assignment that names a replica which other effects don't name.
    private static Effect<?, ?, ?> assign(int offset, int length) {
        var key = new Key<>(Bytes.of("bucket"), Bytes.of("key " + offset), StringValue.TYPE);
        var seen = List.of(new OriginTotals.Seen(new ReplicaId("r" + offset, offset), 7L));
        var value = Bytes.of("x".repeat(length));
        return new Effect<>(offset, key, new StringValue.Effect.Assign(value, seen));
    }

    private static Bytes whole(List<Effect<?, ?, ?>> effects) {
        var changes = (Transaction) new Transaction.Changes(effects);
        var tagged = new Tagged<>(new Dot(A, 5), effects.size(), AFTER, AFTER, TIME, changes);
        return FrameCodec.write(tagged, BEFORE).bytes();
    }

    @Test
    void hasTheBytesOfTheWholeTransaction() {
        for (var count : List.of(1, 2, 200)) {
            var frame = begin(false);
            var effects = new ArrayList<Effect<?, ?, ?>>();
            for (var i = 0; i < count; i++) {
                effects.add(assign(i, i));
                assertThat(add(frame, effects.getLast(), 1 << 20)).isTrue();
            }
            assertThat(frame.end(frame.transaction()).bytes()).isEqualTo(whole(effects));
        }
    }

    @Test
    void isAsBeforeWhereAChangeDidNotFit() {
        var frame = begin(false);
        var effects = new ArrayList<Effect<?, ?, ?>>();
        for (var i = 0; i < 20; i++) {
            assertThat(add(frame, assign(i, 2_000), 2_000)).isFalse();
            effects.add(assign(i, 3));
            assertThat(add(frame, effects.getLast(), 2_000)).isTrue();
        }
        assertThat(frame.end(frame.transaction()).bytes()).isEqualTo(whole(effects));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void knowsItsLengthWithMessagesAndSections(boolean hasSections) {
        var random = new Random(1);
        for (var round = 0; round < 20; round++) {
            var frame = begin(hasSections, List.of(Tagged.NO_NEW_RUNS, 0, 1 << 27).get(round % 3));
            for (var i = 0; i < 10 * round + 1; i++) {
                var message =
                        new Announcement(
                                Bytes.of("channel"), Bytes.of("x".repeat(random.nextInt(200))));
                var kind = random.nextInt(3);
                var length =
                        frame.add(
                                kind == 0
                                        ? List.of()
                                        : List.of(assign(frame.dots() + random.nextInt(150), 3)),
                                round == 0
                                        ? Optional.of(
                                                new RequestRecord(
                                                        Bytes.of("id"), Bytes.of("answer")))
                                        : Optional.empty(),
                                kind == 1 ? List.of() : List.of(message),
                                1 << 20);
                assertThat(frame.end(frame.transaction()).bytes().length()).isEqualTo(length);
            }
            var whole = frame.transaction();
            assertThat(frame.end(whole)).isEqualTo(FrameCodec.write(whole, BEFORE));
            assertThat(FrameCodec.read(frame.end(whole), BEFORE))
                    .isEqualTo(new Decoded.Value<>(whole));
        }
    }

    @Test
    void peersGiveEachSectionTheStampOfItsRequest() {
        var frame = begin(true);
        var stamps = new ArrayList<Stamp>();
        for (var i = 0; i < 5; i++) {
            stamps.add(frame.next().plus(i));
            assertThat(add(frame, assign(frame.dots() + i, 3), 1 << 20)).isTrue();
        }
        var whole = frame.transaction();

        var atPeers = whole.payload().sections().stamps(whole.first(), whole.seen(), whole.time());
        assertThat(whole.payload().effects())
                .map(effect -> atPeers.apply(effect.offset()))
                .isEqualTo(stamps);
        assertThat(Sections.split(whole))
                .map(each -> new Stamp(each.last(), each.first(), each.seen(), each.time()))
                .isEqualTo(stamps);
        assertThat(stamps)
                .map(Stamp::time)
                .doesNotHaveDuplicates()
                .isSorted()
                .endsWith(whole.time());
    }
}
