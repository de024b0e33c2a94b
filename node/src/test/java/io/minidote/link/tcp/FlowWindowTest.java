package io.minidote.link.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The window on a simulated line with an endless buffer, in steps of a millisecond.
class FlowWindowTest {

    private static final long MILLI = 1_000_000L;

    private static final class Line {
        final FlowWindow window = new FlowWindow(0);
        final ArrayDeque<Long> receipts = new ArrayDeque<>();
        final Random chance = new Random(1);
        double mbit;
        int roundTripMillis;
        int jitterMillis;
        long now;
        long freeAt;

        /// The speed of the sender, and the time of its next bytes.
        double sourceMbit = Double.POSITIVE_INFINITY;

        long readyAt;

        /// Of the latest run: the share of the line that was used, and the longest wait.
        double used;

        long waitMillis;

        Line(double mbit, int roundTripMillis) {
            this.mbit = mbit;
            this.roundTripMillis = roundTripMillis;
            run(5, false);
        }

        Line run(int seconds, boolean hasBacklog) {
            var idle = 0;
            waitMillis = 0;
            for (var i = 0; i < 1000 * seconds; i++, now += MILLI) {
                while (!receipts.isEmpty() && receipts.getFirst() <= now) {
                    receipts.removeFirst();
                    window.receipt(now);
                }
                freeAt = Math.max(freeAt, now);
                probe();
                while (hasBacklog && window.hasRoom() && readyAt <= now) {
                    readyAt = now + (long) (window.step() * 8_000L / sourceMbit);
                    freeAt += (long) (window.step() * 8_000L / mbit);
                    window.sent(window.step(), now);
                    probe();
                }
                idle += freeAt == now ? 1 : 0;
                waitMillis = Math.max(waitMillis, (freeAt - now) / MILLI);
            }
            used = 1 - idle / (1000.0 * seconds);
            return this;
        }

        private void probe() {
            if (window.wantsPing(now)) {
                window.pinging(now);
                var millis = roundTripMillis + chance.nextInt(jitterMillis + 1);
                receipts.add(freeAt + millis * MILLI);
            }
        }

        void isFullWithShortWaits() {
            var name = "%s Mbit/s, %d ms".formatted(mbit, roundTripMillis);
            assertThat(used).as(name).isGreaterThan(0.9);
            assertThat(waitMillis).as(name).isLessThan(350);
        }
    }

    @Test
    void fillsEveryLineAndKeepsItsBuffersShort() {
        for (var mbit : List.of(0.5, 2.0, 20.0, 100.0, 1000.0)) {
            for (var roundTrip : List.of(1, 20, 150, 600)) {
                for (var jitter : List.of(0, 30)) {
                    var line = new Line(mbit, roundTrip);
                    line.jitterMillis = jitter;
                    line.run(2 + roundTrip / 50, true);
                    assertThat(line.waitMillis)
                            .as("at the start, %s Mbit/s, %d ms", mbit, roundTrip)
                            .isLessThan(800);
                    line.run(60, true).isFullWithShortWaits();
                }
            }
        }
    }

    @Test
    void followsASpeedThatDropsAndReturns() {
        var line = new Line(20, 80).run(10, true);
        line.mbit = 1;
        line.run(8, true).run(10, true).isFullWithShortWaits();
        line.mbit = 20;
        line.run(2, true).run(10, true).isFullWithShortWaits();
    }

    @Test
    void followsARouteThatChangesItsLength() {
        var line = new Line(20, 20).run(10, true);
        line.roundTripMillis = 400;
        line.run(10, true).run(10, true).isFullWithShortWaits();
        line.roundTripMillis = 20;
        line.run(2, true).run(10, true).isFullWithShortWaits();
    }

    @Test
    void forgetsTheSpeedOfAnIdleLine() {
        var line = new Line(100, 150).run(10, true).run(30, false);
        line.mbit = 0.5;
        assertThat(line.run(10, true).waitMillis).isLessThan(600);
    }

    @Test
    void tellsDistantAndSlowLinesFromOthers() {
        var fast = new Line(10_000, 1).run(5, true);
        assertThat(fast.window.isDistant() || fast.window.isSlow(fast.now)).isFalse();
        var slow = new Line(10, 1);
        assertThat(slow.window.isSlow(slow.now)).isFalse();
        assertThat(slow.run(2, true).window.isSlow(slow.now)).isTrue();
        assertThat(new Line(10_000, 20).window.isDistant()).isTrue();
    }

    @Test
    void aLineIsAmpleOnlyWhileItIsFasterThanMuchData() {
        var line = new Line(1000, 80);
        assertThat(line.window.isAmple(line.now)).isFalse();
        line.sourceMbit = 500;
        line.run(3, true);
        assertThat(line.window.isAmple(line.now)).isTrue();
        line.mbit = 300;
        line.run(3, true);
        assertThat(line.window.isAmple(line.now)).isFalse();
        line.sourceMbit = 100;
        line.run(2, true);
        assertThat(line.window.isAmple(line.now)).isTrue();
    }
}
