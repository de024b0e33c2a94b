package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.checker;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.PeerMessage;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Settings;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.checker.Shops;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Faults in the filters of scoped edges.
@Tag("slow")
class BrokenScopesTest {

    private static BrokenReplicas.Search search(String promise) {
        return checker(promise).in(seed -> SimulationOptions.of(Setup.SCOPES_FROM + 10 * seed));
    }

    /// @param change gives the actions that take the place of one
    private static Subject.Maker changing(
            Predicate<Settings> nodes, Function<Action, Stream<Action>> change) {
        return (self, settings, saved) ->
                new Broken(Subject.real(self, settings, saved)) {
                    @Override
                    List<Action> actions(List<Action> actions) {
                        return nodes.test(settings)
                                ? actions.stream().flatMap(change).toList()
                                : actions;
                    }
                };
    }

    private static Action with(Action.Send send, PeerMessage message) {
        var envelope = send.envelope();
        return new Action.Send(
                send.peer(), new Envelope(envelope.from(), envelope.cluster(), message));
    }

    private static Bytes replaced(Bytes bytes, String text, String by) {
        return Bytes.owning(
                new String(bytes.toArray(), ISO_8859_1).replace(text, by).getBytes(ISO_8859_1));
    }

    @Test
    void realReplicasKeepAllPromises() {
        for (var seed = Setup.SCOPES_FROM; seed < Setup.SCOPES_FROM + 3; seed++) {
            var result = Simulation.run(SimulationOptions.of(seed));
            assertThat(result.failure()).as(result::report).isEmpty();
        }
    }

    @Test
    void unfilteredStateIsNoticed() {
        search("nothing leaks")
                .notices(
                        changing(
                                _ -> true,
                                action ->
                                        Stream.of(
                                                action
                                                                instanceof
                                                                Action.WriteState(
                                                                        var number,
                                                                        var it)
                                                        ? new Action.WriteState(
                                                                number,
                                                                new SavedState(
                                                                        it.appends(),
                                                                        it.view(),
                                                                        it.heads(),
                                                                        it.time()))
                                                        : action)));
    }

    @Test
    void sliceWithAnotherKeyIsNoticed() {
        search("scope is history")
                .notices(
                        changing(
                                _ -> true,
                                action ->
                                        Stream.of(
                                                action instanceof Action.Send send
                                                                && send.envelope().message()
                                                                        instanceof
                                                                        PeerMessage.Slice it
                                                        ? with(
                                                                send,
                                                                new PeerMessage.Slice(
                                                                        it.number(),
                                                                        it.scope(),
                                                                        it.time(),
                                                                        replaced(
                                                                                it.content(),
                                                                                "catalogue0",
                                                                                "catalogue1")))
                                                        : action)));
    }

    @Test
    void refusedFrameOfAnEdgeIsNoticed() {
        search("no honest edge expelled")
                .notices(
                        changing(
                                Settings::isEdge,
                                action ->
                                        Stream.of(
                                                action instanceof Action.Send send
                                                                && send.envelope().message()
                                                                        instanceof
                                                                        PeerMessage.Updates it
                                                        ? with(send, ofOtherShop(it))
                                                        : action)));
    }

    private static PeerMessage ofOtherShop(PeerMessage.Updates updates) {
        var frames =
                updates.frames().stream()
                        .map(it ->
                                new Frame(
                                        it.first(),
                                        it.dots(),
                                        replaced(it.bytes(), Shops.FIRST, Shops.OTHER)))
                        .toList();
        return new PeerMessage.Updates(
                updates.origin(), frames, updates.end(), false, updates.run());
    }

    /// The hubs take the frames of edges as if another hub had passed them on.
    @Test
    void openGateIsNoticed() {
        checker("liar is confined")
                .in(seed -> SimulationOptions.of(Setup.SCOPES_FROM + 10 + 20 * seed))
                .from(1)
                .notices((self, settings, saved) ->
                        new Broken(Subject.real(self, settings, saved)) {
                            private View view = View.EMPTY;

                            @Override
                            public List<Action> step(List<Input> inputs) {
                                var actions =
                                        super.step(inputs.stream().map(this::fromHub).toList());
                                for (var action : actions) {
                                    view = action instanceof Action.Publish(var next) ? next : view;
                                }
                                return actions;
                            }

                            private Input fromHub(Input input) {
                                var members = view.membership();
                                return input instanceof Input.Received(var sent)
                                                && sent.message() instanceof PeerMessage.Updates
                                                && members.isEdge(sent.from())
                                        ? members.hubs().stream()
                                                .filter(hub -> !hub.equals(self))
                                                .<Input>map(hub ->
                                                        new Input.Received(
                                                                new Envelope(
                                                                        hub,
                                                                        sent.cluster(),
                                                                        sent.message())))
                                                .findFirst()
                                                .orElse(input)
                                        : input;
                            }
                        });
    }

    @Test
    void skipForEachForeignWriteIsNoticed() {
        search("cost follows scope")
                .notices((self, settings, saved) ->
                        new Broken(Subject.real(self, settings, saved)) {
                            private View view = View.EMPTY;

                            @Override
                            public List<Action> step(List<Input> inputs) {
                                var all = new ArrayList<>(inputs);
                                var request = new PeerMessage.AskForSlice(view.clock());
                                var members = view.membership();
                                members.edges().keySet().stream()
                                        .filter(_ -> !settings.isEdge())
                                        .map(edge -> new Envelope(edge, members.cluster(), request))
                                        .forEach(it -> all.add(new Input.Received(it)));
                                var actions = super.step(all);
                                for (var action : actions) {
                                    view = action instanceof Action.Publish(var next) ? next : view;
                                }
                                return actions;
                            }
                        });
    }
}
