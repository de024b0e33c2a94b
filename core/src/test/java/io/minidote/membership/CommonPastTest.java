package io.minidote.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.broadcast.Tagged;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.membership.CommonPast.Bounds;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CommonPastTest {

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 2);

    /// The events of b on one disk.
    private static final class Volume {
        final List<Tagged<Transaction>> log = new ArrayList<>();

        Volume write(int count) {
            for (var i = 0; i < count; i++) {
                add(List.of());
            }
            return this;
        }

        Volume start(long name) {
            var runs = runs(log.size()).with(new RunHistory.Run(name, log.size()));
            var assign = new LastWriterWinsRegister.Operation.Assign(runs.text());
            add(List.of(new Effect<>(0, RunHistory.key(B), assign)));
            return this;
        }

        private void add(List<Effect<?, ?, ?>> effects) {
            var after = VectorClock.EMPTY.with(B, log.size());
            var dot = new Dot(B, log.size() + 1);
            log.add(
                    new Tagged<>(
                            dot,
                            1,
                            after,
                            after,
                            HybridTime.ZERO,
                            new Transaction.Changes(effects)));
        }

        RunHistory runs(int events) {
            for (var tagged : log.subList(0, events).reversed()) {
                for (var effect : tagged.payload().effects()) {
                    return RunHistory.read(
                            ((LastWriterWinsRegister.Operation.Assign) effect.effect()).value());
                }
            }
            return new RunHistory(List.of());
        }

        Volume copy() {
            var copy = new Volume();
            copy.log.addAll(log);
            return copy;
        }

        Bounds against(Volume original, int cut, long claimed, int pruned, long reissued) {
            var past = new CommonPast(B);
            log.subList(pruned, log.size()).forEach(past::add);
            var membership =
                    Membership.NONE
                            .founded(1, A)
                            .joined(B, A)
                            .forgotten(B)
                            .retired(B, cut, new Dot(A, 9))
                            .reissued(B, reissued);
            return past.bounds(claimed, original.runs(cut), membership);
        }
    }

    @Test
    void aReplicaThatIsNoCopyHasEverythingUpToTheCutInCommon() {
        var b = new Volume().write(3).start(1).write(6);
        for (var run = 2; run < 40; run++) {
            b.start(run).write(1);
        }

        assertThat(b.against(b, 10, 3, 0, 0)).isEqualTo(new Bounds(10, 10));
        assertThat(b.against(b, 10, 0, 8, 0)).isEqualTo(new Bounds(10, 10));
    }

    @Test
    void aCopyDiffersFromItsFirstRunOn() {
        var original = new Volume().write(80);
        var copy = original.copy().start(1).write(9);
        original.write(20);

        assertThat(copy.against(original, 100, 0, 0, 0)).isEqualTo(new Bounds(80, 80));
        assertThat(copy.against(original, 100, 80, 50, 120)).isEqualTo(new Bounds(80, 80));
    }

    @Test
    void eventsThatAnotherSuccessorMayHaveReissuedAreUndecided() {
        var b = new Volume().start(1).write(30);

        assertThat(b.against(b, 10, 0, 0, 20)).isEqualTo(new Bounds(10, 20));
    }

    @Test
    void theBoundsEncloseTheForkWhateverTheIdentityCheckClaims() {
        var decided = 0;
        for (var seed = 0; seed < 2_000; seed++) {
            var random = new Random(seed);
            var original = live(new Volume(), random);
            var fork = original.log.size();
            var copy = live(original.copy().start(random.nextLong()), random);
            live(original, random);
            var cut = random.nextInt(original.log.size() + 1);
            var common = Math.min(fork, cut);
            var pruned = random.nextBoolean() ? 0 : random.nextInt(copy.log.size());

            var bounds = copy.against(original, cut, random.nextInt(common + 1), pruned, 0);

            assertThat(common)
                    .as("seed %d", seed)
                    .isBetween((int) bounds.certain(), (int) bounds.possible());
            decided += bounds.certain() == bounds.possible() ? 1 : 0;
        }
        assertThat(decided).isGreaterThan(1_000);
    }

    private static Volume live(Volume volume, Random random) {
        volume.write(random.nextInt(4));
        for (var runs = random.nextInt(random.nextBoolean() ? 3 : 40); runs > 0; runs--) {
            volume.start(random.nextLong()).write(random.nextInt(3));
        }
        return volume;
    }
}
