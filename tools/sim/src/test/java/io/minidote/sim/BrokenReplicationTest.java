package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.SEEDS;
import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.BrokenReplicas.mixed;
import static io.minidote.sim.BrokenReplicas.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.Expansion;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.codec.BriefCodec;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.Key;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.membership.Release;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Settings;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.state.SavedState;
import io.minidote.state.View;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The exchange between replicas, broken on purpose: the checker of the promise notices.
@Tag("slow")
class BrokenReplicationTest {

    /// Adds or removes an element that is soon left alone, so that no later update hides a
    /// difference.
    private static Intent withConflict(Intent intent, long events) {
        var key = new Key<>(Bytes.of("0"), Bytes.of("conflicts"), RemoveWinsSet.TYPE);
        var element = List.of(Bytes.of(events / 8));
        RemoveWinsSet.Operation operation =
                events % 2 == 0
                        ? new RemoveWinsSet.Operation.Add(element)
                        : new RemoveWinsSet.Operation.Remove(element);
        return writing -> {
            Change.all(List.of(new Change<>(key, operation))).on(writing);
            return intent.on(writing);
        };
    }

    @Test
    void whatOthersDoNotHaveYetCountsAsStable() {
        checker("P4 converge")
                .withOnly(Feature.CUTS, Feature.MANY_SESSIONS)
                .notices(
                        BrokenReplicas.refusingNothing(
                                breaking(real ->
                                        new Broken(real) {
                                            private View own = View.EMPTY;

                                            @Override
                                            Input input(Input input) {
                                                return input
                                                                instanceof
                                                                Input.Update(
                                                                        var id,
                                                                        var atLeast,
                                                                        var deadline,
                                                                        var intent)
                                                        ? new Input.Update(
                                                                id,
                                                                atLeast,
                                                                deadline,
                                                                withConflict(
                                                                        intent,
                                                                        own.clock().total()))
                                                        : input;
                                            }

                                            @Override
                                            List<Action> actions(List<Action> actions) {
                                                return publishing(
                                                        actions,
                                                        view -> {
                                                            own = view;
                                                            return view;
                                                        });
                                            }

                                            @Override
                                            public List<Action> step(List<Input> inputs) {
                                                var all = new ArrayList<>(inputs);
                                                var report =
                                                        new PeerMessage.Delivered(
                                                                VectorClock.EMPTY,
                                                                own.clock(),
                                                                VectorClock.EMPTY,
                                                                HybridTime.ZERO,
                                                                new TreeSet<>());
                                                for (var member : own.membership().members()) {
                                                    all.add(
                                                            new Input.Received(
                                                                    new Envelope(
                                                                            member,
                                                                            own.membership()
                                                                                    .cluster(),
                                                                            report)));
                                                }
                                                return super.step(all);
                                            }
                                        })));
    }

    /// The replica takes a broken connection for the end of a message that the link continues.
    @Test
    void aBegunMessageIsSentAgain() {
        checker("nothing sent twice")
                .in(seed -> SimulationOptions.of(Setup.SLOW_FROM + 2 * seed))
                .from(3)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input instanceof Input.Interrupted(var peer)
                                                ? new Input.Lost(peer)
                                                : input;
                                    }
                                }));
    }

    /// As in the first releases, a timeout counts as a loss: each probe seems to return at once.
    @Test
    void lateDataAreSentAgain() {
        checker("nothing sent twice")
                .in(seed -> SimulationOptions.of(Setup.SLOW_FROM + 2 * seed))
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private final Map<String, Envelope> latest = new HashMap<>();

                                    @Override
                                    Input input(Input input) {
                                        if (input instanceof Input.Received(var envelope)) {
                                            latest.put(envelope.from().name(), envelope);
                                        }
                                        return input instanceof Input.Arriving
                                                ? new Input.Notify(false)
                                                : input;
                                    }

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        var all = new ArrayList<>(actions);
                                        for (var action : actions) {
                                            if (action
                                                            instanceof
                                                            Action.Send(
                                                                    var peer,
                                                                    Envelope(
                                                                            _,
                                                                            var cluster,
                                                                            PeerMessage.Probe(
                                                                                    var number)))
                                                    && latest.containsKey(peer)) {
                                                var echo =
                                                        new Envelope(
                                                                latest.get(peer).from(),
                                                                cluster,
                                                                new PeerMessage.Echo(number));
                                                all.addAll(stepAgain(new Input.Received(echo)));
                                            }
                                        }
                                        return all;
                                    }
                                }));
    }

    @Test
    void nothingIsEverSentTwice() {
        checker("P5 deliver")
                .withOnly(Feature.UNRELIABLE_LINKS, Feature.CUTS)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private final Set<List<Object>> sent = new HashSet<>();

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .filter(action ->
                                                        !(action
                                                                        instanceof
                                                                        Action.Send(
                                                                                var to,
                                                                                var what)
                                                                && what.message()
                                                                        instanceof
                                                                        PeerMessage.Updates updates
                                                                && !sent.add(
                                                                        List.of(
                                                                                to,
                                                                                updates.frames()))))
                                                .toList();
                                    }
                                }));
    }

    /// Among three there are seldom enough others for anything to be left out.
    @Test
    void whatWasLeftOutOfAClockIsNotPutBackIn() {
        checker("one dot, one payload")
                .in(seed -> new SimulationOptions(seed, 9, 6_000))
                .from(3)
                .notices(breaking(TakesBriefsLiterally::new));
    }

    /// What came in brief is taken for all there is to say: nothing is put back in.
    private static final class TakesBriefsLiterally extends Broken {

        private final Map<ReplicaId, Head> heads = new HashMap<>();

        TakesBriefsLiterally(Subject real) {
            super(real);
        }

        @Override
        Input input(Input input) {
            if (input instanceof Input.Received(var envelope)
                    && envelope.message() instanceof PeerMessage.Brief(var origin, var briefs, _)) {
                var frames = new ArrayList<Frame>();
                for (var brief : briefs) {
                    var before = heads.getOrDefault(origin, Head.START);
                    if (BriefCodec.expand(brief, before, _ -> Optional.of(VectorClock.EMPTY))
                            instanceof Decoded.Value<Expansion>(Expansion.Whole(var whole))) {
                        frames.add(whole);
                    }
                }
                return new Input.Received(
                        new Envelope(
                                envelope.from(),
                                envelope.cluster(),
                                new PeerMessage.Updates(origin, frames, false)));
            }
            return input;
        }

        @Override
        List<Action> actions(List<Action> actions) {
            for (var action : actions) {
                if (action instanceof Action.Append(var frame)) {
                    var origin = frame.first().replica();
                    var before = heads.getOrDefault(origin, Head.START);
                    if (FrameCodec.read(frame, before)
                            instanceof Decoded.Value<Tagged<Transaction>>(var tagged)) {
                        heads.put(origin, Head.of(tagged));
                    }
                }
            }
            return actions;
        }
    }

    @Test
    void aMergeKeepsItsOwnObjectsWhereItShouldTakeInWhatTheOtherHas() {
        checker("P4 converge")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private View latest = View.EMPTY;
                                    private Optional<View> beforeMerge = Optional.empty();

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        if (actions.stream()
                                                .anyMatch(Action.Adopt.class::isInstance)) {
                                            beforeMerge = Optional.of(latest);
                                        }
                                        return publishing(
                                                actions,
                                                next -> {
                                                    latest = next;
                                                    return beforeMerge
                                                            .map(before -> mixed(next, before))
                                                            .orElse(next);
                                                });
                                    }
                                }),
                        "FracturedReads",
                        "Convergence",
                        "LostUpdates");
    }

    private static SavedState withObjects(SavedState header, SavedState objects) {
        var view = header.view();
        return new SavedState(
                header.appends(),
                new View(
                        view.clock(),
                        view.stable(),
                        view.time(),
                        objects.view().objects(),
                        view.membership(),
                        view.answers()),
                header.heads(),
                header.time(),
                header.chains());
    }

    /// The header of the latest snapshot is sent with the present objects.
    @Test
    void aTransferMixesChunksOfTwoStates() {
        checker("P7 once")
                .withOnly(Feature.JOINS, Feature.LOST_DISKS, Feature.MANY_SESSIONS)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private Optional<SavedState> older = Optional.empty();

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        var kept = new ArrayList<Action>();
                                        for (var action : actions) {
                                            if (action instanceof Action.Save(var saved)) {
                                                older = Optional.of(saved);
                                            }
                                            kept.add(
                                                    action
                                                                    instanceof
                                                                    Action.WriteState(
                                                                            var transfer,
                                                                            var saved)
                                                            ? new Action.WriteState(
                                                                    transfer,
                                                                    withObjects(
                                                                            older.orElse(saved),
                                                                            saved))
                                                            : action);
                                        }
                                        return kept;
                                    }
                                }));
    }

    @Test
    void aMemberThatLacksPrunedUpdatesIsNotTold() {
        checker("P5 deliver")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input
                                                        instanceof
                                                        Input.Fetched(var fetch, var frames, _)
                                                ? new Input.Fetched(fetch, frames, 1)
                                                : input;
                                    }
                                }),
                        "Convergence",
                        "LostUpdates");
    }

    @Test
    void aLinkDoesNotLookAtItsChecksums() {
        checker("P12 intact")
                .from(6)
                .notices(
                        new Subject.Maker() {
                            @Override
                            public Subject make(
                                    ReplicaId self, Settings settings, SavedState saved) {
                                return Subject.real(self, settings, saved);
                            }

                            @Override
                            public boolean isWhole(Bytes sealed) {
                                return true;
                            }
                        });
    }

    /// In seeds with nodes of two releases.
    @Test
    void aReplicaUsesNewEffectsBeforeAllAcceptThem() {
        var noticed = false;
        for (var seed = 0L; seed < 5 * SEEDS && !noticed; seed += 5) {
            var result =
                    Simulation.run(
                            SimulationOptions.of(seed),
                            (self, settings, saved) ->
                                    Subject.real(
                                            self,
                                            settings.release() != Release.ANNOUNCED
                                                    ? settings
                                                    : settings.with(Release.ASSUMED),
                                            saved),
                            List.of());
            noticed =
                    result.failure()
                            .filter(failure -> failure.promise().equals("mixed releases"))
                            .isPresent();
        }
        assertThat(noticed).isTrue();
    }

    @Test
    void aReceiverBeginsAgainAfterThreeSilentRequests() {
        checker("transfers resume")
                .in(BrokenReplicas.script(Setup.Kind.ONLY_TRANSFERS))
                .within(20)
                .from(3)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private final List<PeerMessage> requests = new ArrayList<>();
                                    private long attempt;

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        var all = new ArrayList<>(actions);
                                        for (var action : actions) {
                                            if (action instanceof Action.OpenState open) {
                                                attempt = open.attempt();
                                            } else if (action
                                                            instanceof Action.Send(_, var envelope)
                                                    && envelope.message()
                                                            instanceof PeerMessage.AskForState ask
                                                    && ask.from() > 0) {
                                                requests.add(ask);
                                                if (Collections.frequency(requests, ask) == 3) {
                                                    all.addAll(
                                                            stepAgain(
                                                                    new Input.FetchFailed(
                                                                            attempt,
                                                                            Input.FetchFailed.Cause
                                                                                    .DAMAGE,
                                                                            "silence")));
                                                }
                                            }
                                        }
                                        return all;
                                    }
                                }));
    }
}
