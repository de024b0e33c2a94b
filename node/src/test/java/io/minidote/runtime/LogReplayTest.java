package io.minidote.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.server.Replica;
import io.minidote.state.Digest;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.store.Layout;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LogReplayTest {

    private static final List<ReplicaId> ORIGINS =
            List.of(new ReplicaId("a", 1), new ReplicaId("b", 2));

    /// A log of two origins that write to a few keys, each after all that came before.
    private static List<Frame> log(int length) {
        return log(length, 1);
    }

    /// @param longest the maximum number of repetitions in a value
    private static List<Frame> log(int length, int longest) {
        var random = new Random(5);
        var frames = new ArrayList<Frame>();
        var heads = new Head[] {Head.START, Head.START};
        var clock = VectorClock.EMPTY;
        for (var i = 0; i < length; i++) {
            var by = random.nextInt(2);
            var key = new Key<>(Bytes.of("0"), Bytes.of(random.nextInt(50)), StringValue.TYPE);
            var assign =
                    new StringValue.Effect.Assign(
                            Bytes.of(Integer.toString(i).repeat(1 + i % longest)), List.of());
            var tagged =
                    new Tagged<Transaction>(
                            new Dot(ORIGINS.get(by), clock.get(ORIGINS.get(by)) + 1),
                            1,
                            clock,
                            clock,
                            new HybridTime(i + 1L),
                            new Transaction.Changes(List.of(new Effect<>(0, key, assign))));
            frames.add(FrameCodec.write(tagged, heads[by]));
            heads[by] = Head.of(tagged);
            clock = clock.with(tagged.last());
        }
        return frames;
    }

    private static Replica replica(Layout layout) {
        return new Replica(
                ORIGINS.getFirst(), Settings.of(List.of(), 0xC1), SavedState.nothing(layout));
    }

    private static View view(Replica replica) {
        return replica.step(List.of(new Input.Tick(Instant.EPOCH))).stream()
                .filter(Action.Publish.class::isInstance)
                .map(action -> ((Action.Publish) action).view())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void whatIsAppliedBehindTheReaderIsTheSame() {
        for (var length : List.of(0, 1, 512, 5_000)) {
            var oneByOne = replica(Layout.VALUES);
            var behind = replica(Layout.TINY);
            var replay = new LogReplay(behind, SavedState.NOTHING, Map.of(), "log");
            for (var frame : log(length)) {
                oneByOne.replay(frame);
                replay.accept(frame);
            }
            replay.await();
            var view = view(behind);
            assertThat(view.clock().total()).isEqualTo((long) length);
            assertThat(Digest.of(view, VectorClock.EMPTY))
                    .isEqualTo(Digest.of(view(oneByOne), VectorClock.EMPTY));
        }
    }

    @Test
    void replacedValuesAreFreedOnTheWay() {
        var oneByOne = replica(Layout.VALUES);
        var behind = replica(Layout.OUTSIDE.strict());
        var replay = new LogReplay(behind, SavedState.NOTHING, Map.of(), "log");
        for (var frame : log(20_000, 300)) {
            oneByOne.replay(frame);
            replay.accept(frame);
        }
        replay.await();
        assertThat(behind.recovered().tables().oldBytes()).isBetween(1L, 4L << 20);
        assertThat(Digest.of(view(behind), VectorClock.EMPTY))
                .isEqualTo(Digest.of(view(oneByOne), VectorClock.EMPTY));
    }

    @Test
    void aFrameThatMakesNoSenseEndsIt() {
        var frames = log(600);
        var replay =
                new LogReplay(replica(Layout.VALUES), SavedState.NOTHING, Map.of(), "some log");
        frames.forEach(replay::accept);
        var last = frames.getLast();
        var broken = new Frame(new Dot(last.first().replica(), last.last() + 1), 1, Bytes.of("?"));
        assertThatThrownBy(() -> replay.accept(broken))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("some log");
    }
}
