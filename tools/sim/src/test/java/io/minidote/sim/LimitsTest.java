package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.clock.ReplicaId;
import io.minidote.membership.Shareholder;
import io.minidote.replica.Input;
import io.minidote.replica.Writing;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import java.lang.reflect.Proxy;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LimitsTest {

    private static SimulationOptions options(long number) {
        return SimulationOptions.of(Setup.PACED_FROM + 1 + number * Setup.LIMIT_EVERY);
    }

    /// Replicas whose requests get a wrong shareholder.
    private static Subject.Maker seated(UnaryOperator<Shareholder> wrong) {
        return BrokenReplicas.breaking(real ->
                new BrokenReplicas.Broken(real) {
                    @Override
                    Input input(Input input) {
                        return input
                                                instanceof
                                                Input.Update(
                                                        var id,
                                                        var atLeast,
                                                        var deadline,
                                                        var intent)
                                        && intent.facts().request().isEmpty()
                                ? new Input.Update(
                                        id,
                                        atLeast,
                                        deadline,
                                        writing -> intent.on(seated(Writing.class, writing, wrong)))
                                : input;
                    }
                });
    }

    /// Changes the shareholder that a [Writing] or its conditions return.
    private static <T> T seated(Class<T> type, T real, UnaryOperator<Shareholder> wrong) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> {
                            var result = method.invoke(real, arguments);
                            if (method.getReturnType() == Writing.Conditions.class) {
                                return seated(
                                        Writing.Conditions.class,
                                        (Writing.Conditions) result,
                                        wrong);
                            }
                            return result instanceof Shareholder shareholder
                                    ? wrong.apply(shareholder)
                                    : result;
                        }));
    }

    /// That is the behaviour of `INCR` with a comparison.
    @Test
    void aReplicaThatAllowsTheWholeRemainderIsNoticed() {
        BrokenReplicas.checker("within the limit")
                .in(LimitsTest::options)
                .from(3)
                .notices(
                        seated(shareholder ->
                                new Shareholder(
                                        shareholder.self(), Set.of(shareholder.self()), true)));
    }

    /// Each hub takes itself for the first one, which gets a part of the remainder.
    @Test
    void sharesThatAreRoundedUpAreNoticed() {
        BrokenReplicas.checker("equal shares")
                .withOnly(Feature.RATE_LIMITS, Feature.CUTS)
                .within(10)
                .notices(
                        placed(shareholder ->
                                shareholder.members().stream()
                                        .filter(it -> it.compareTo(shareholder.self()) >= 0)));
    }

    /// The remainder goes to a hub that does not exist.
    @Test
    void sharesThatAreRoundedDownAreNoticed() {
        var first = new ReplicaId("0", 1);
        BrokenReplicas.checker("equal shares")
                .withOnly(Feature.RATE_LIMITS, Feature.CUTS)
                .within(10)
                .notices(
                        placed(shareholder ->
                                Stream.concat(Stream.of(first), shareholder.members().stream())));
    }

    /// Replicas that divide by the right number of hubs, but find their places in a wrong list.
    private static Subject.Maker placed(Function<Shareholder, Stream<ReplicaId>> hubs) {
        return seated(real ->
                new Shareholder(
                        real.self(),
                        new AbstractSet<>() {
                            @Override
                            public Iterator<ReplicaId> iterator() {
                                return hubs.apply(real).iterator();
                            }

                            @Override
                            public int size() {
                                return real.members().size();
                            }
                        },
                        real.edges(),
                        real.isKnown()));
    }

    @Test
    void limitsHoldUnderFaults() {
        for (var i = 0; i < (Boolean.getBoolean("minidote.long") ? 40 : 2); i++) {
            var result = Simulation.run(options(100 + i));
            assertThat(result.failure()).as(result.report()).isEmpty();
        }
    }
}
