package io.minidote.sim;

import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Routing;
import io.minidote.replica.Input;
import io.minidote.sim.options.SimulationOptions;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BrokenRoutesTest {
    private static void notices(UnaryOperator<Input> change) {
        BrokenReplicas.checker("crosses once")
                .in(index -> SimulationOptions.of(Setup.SITES_FROM + 2 * index))
                .within(1)
                .notices(
                        BrokenReplicas.breaking(real ->
                                new BrokenReplicas.Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return change.apply(input);
                                    }
                                }));
    }

    private static UnaryOperator<Input> inReports(UnaryOperator<PeerMessage.Report> change) {
        return input ->
                input
                                instanceof
                                Input.Received(
                                        Envelope(var from, var cluster, PeerMessage.Report report))
                        ? new Input.Received(new Envelope(from, cluster, change.apply(report)))
                        : input;
    }

    @Test
    void aReplicaThatOverlooksTheEntryOfItsSite() {
        notices(
                inReports(it ->
                        new PeerMessage.Report(
                                it.number(),
                                it.base(),
                                it.confirmed(),
                                it.time(),
                                it.greeting(),
                                it.routing()
                                        .map(routing ->
                                                new Routing(
                                                        routing.wanted(),
                                                        new TreeSet<>(),
                                                        routing.delayed(),
                                                        false)),
                                it.changes())));
    }

    @Test
    void aReplicaThatSendsWholeReports() {
        notices(
                inReports(it ->
                        new PeerMessage.Report(
                                it.number(),
                                it.base(),
                                0,
                                it.time(),
                                it.greeting(),
                                it.routing(),
                                it.changes())));
    }
}
