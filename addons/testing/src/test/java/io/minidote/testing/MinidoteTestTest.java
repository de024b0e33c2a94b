package io.minidote.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.api.Minidote;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Tests as a program would have them.
@MinidoteTest(replicas = {"kiel", "oslo"})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MinidoteTestTest {

    @Test
    @Order(1)
    void replicasShareTheirData(Minidote kiel, Minidote oslo) {
        var session = kiel.session();
        session.counter("shop", "visits").increment(1);
        assertThat(oslo.session(session.clock()).counter("shop", "visits").value()).isEqualTo(1);
    }

    @Test
    @Order(2)
    void eachTestBeginsWithNothing(List<Minidote> cluster) {
        assertThat(cluster).hasSize(2);
        assertThat(cluster.getFirst().counter("shop", "visits").value()).isZero();
    }

    @Test
    @MinidoteTest(replicas = "centre", edges = "till")
    void edgesFollowTheOtherReplicas(Minidote centre, Minidote till) {
        var session = till.session();
        session.counter("shop", "sales").increment(1);
        assertThat(centre.session(session.clock()).counter("shop", "sales").value()).isEqualTo(1);
        assertThatCode(till::edgeState).doesNotThrowAnyException();
        assertThatThrownBy(centre::edgeState).hasMessageContaining("this node is a hub");
    }

    @Test
    @MinidoteTest
    void aMethodMayHaveAClusterOfItsOwn(List<Minidote> cluster) {
        assertThat(cluster).hasSize(1);
    }
}
