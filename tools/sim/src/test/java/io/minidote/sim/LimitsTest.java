package io.minidote.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.membership.Shareholder;
import io.minidote.replica.Input;
import io.minidote.replica.Writing;
import io.minidote.sim.options.SimulationOptions;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.UnaryOperator;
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
                .from(1)
                .notices(
                        seated(shareholder ->
                                new Shareholder(
                                        shareholder.self(), Set.of(shareholder.self()), true)));
    }

    @Test
    void limitsHoldUnderFaults() {
        for (var i = 0; i < (Boolean.getBoolean("minidote.long") ? 40 : 2); i++) {
            var result = Simulation.run(options(100 + i));
            assertThat(result.failure()).as(result.report()).isEmpty();
        }
    }
}
