package io.minidote.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MeasurementTest {

    @Test
    void aSingleWriterPaysNothingForReaders() {
        var few = Measurement.run(new Load(3, 1, 1, 200));
        var many = Measurement.run(new Load(30, 1, 1, 200));
        assertThat(many.entries()).isZero();
        assertThat(many.causalBytes()).isCloseTo(few.causalBytes(), within(0.1)).isLessThan(6);
        assertThat(many.otherBytes()).isCloseTo(few.otherBytes(), within(0.1));
    }

    @Test
    void anUpdatesClockGrowsWithWhatItsOriginHasHeardSinceItsLast() {
        var few = Measurement.run(new Load(3, 3, 1, 300));
        var many = Measurement.run(new Load(12, 12, 1, 300));
        assertThat(few.entries()).isBetween(0.5, 2.0);
        assertThat(many.entries()).isBetween(few.entries(), 11.0);
        assertThat(many.causalBytes()).isLessThan(4 + 4 * many.entries());
    }

    @Test
    void membersAtFiveSitesReportLittleAndConvergeUnderFaults() {
        var members = Boolean.getBoolean("minidote.long") ? 100 : 15;
        var cost = Measurement.runWithFaults(new Load(members, members, 1, members * 50, 5));
        System.out.printf(
                "%s%sthe busiest: %.0f bytes a second%n", Cost.HEADING, cost, cost.busiest());
        assertThat(cost.busiest()).isLessThan(Math.max(40_000, 1_000 * members));
    }

    @Test
    void aReplicaSendsItsUpdatesOnceToEachOther() {
        var cost = Measurement.run(new Load(6, 6, 0.1, 120));
        var messages = cost.updates().messages() * cost.seconds() * 6;
        assertThat(messages).isBetween(120.0 * 5 - 30, 120.0 * 5);
    }
}
