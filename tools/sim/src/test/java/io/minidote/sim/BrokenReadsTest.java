package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.BrokenReplicas.mixed;
import static io.minidote.sim.BrokenReplicas.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.lanes.StreamEntries;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamLane;
import io.minidote.replica.Action;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.WatchEvent;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.workload.Journal;
import io.minidote.sim.workload.Pile;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What clients read and are told, broken on purpose: the checker of the promise notices.
@Tag("slow")
class BrokenReadsTest {

    @Test
    void whatClientsSeeOfAReplicaThatIsNotBrokenIsLawful() {
        for (var seed = 0L; seed < SimulationTest.SEEDS / 4; seed++) {
            assertThat(Recorder.broken(SimulationOptions.of(seed), Subject::real))
                    .as("rules that seed %d breaks", seed)
                    .isEmpty();
        }
    }

    @Test
    void theLogIsWrittenInTheOrderOfNamesAndNotOfCauses() {
        checker("P1 causal")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return sorted(actions);
                                    }
                                }));
    }

    /// The appends of a batch among themselves, by origin and counter, at the place of the first.
    private static List<Action> sorted(List<Action> actions) {
        var appends =
                actions.stream()
                        .filter(Action.Append.class::isInstance)
                        .map(Action.Append.class::cast)
                        .sorted(Comparator.comparing((Action.Append each) -> each.frame().first()))
                        .toList();
        var all = new ArrayList<Action>(appends);
        actions.stream().filter(action -> !(action instanceof Action.Append)).forEach(all::add);
        return all;
    }

    @Test
    void aViewShowsOneObjectOfTheNextTransactionTooEarly() {
        checker("P2 atomic")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private View before = View.EMPTY;

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return publishing(
                                                actions,
                                                next -> {
                                                    var mixed = mixed(before, next);
                                                    before = next;
                                                    return mixed;
                                                });
                                    }
                                }),
                        "FracturedReads",
                        "CountsMatchSets");
    }

    @Test
    void aSessionsClockIsIgnored() {
        checker("P3 session")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return switch (input) {
                                            case Input.Await(var id, _, var deadline) ->
                                                    new Input.Await(
                                                            id, VectorClock.EMPTY, deadline);
                                            case Input.Open(var id, _, var deadline) ->
                                                    new Input.Open(id, VectorClock.EMPTY, deadline);
                                            default -> input;
                                        };
                                    }
                                }),
                        "ReadYourWrites",
                        "MonotonicReads",
                        "MonotonicWrites",
                        "WritesFollowReads");
    }

    @Test
    void aReplicaServesWhatItHasBeforeItHasEverything() {
        checker("P9 bootstrap")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .map(action ->
                                                        action
                                                                        instanceof
                                                                        Action.Reply(
                                                                                var to,
                                                                                Response.Loading _)
                                                                ? new Action.Reply(
                                                                        to,
                                                                        new Response.Covered(
                                                                                View.EMPTY))
                                                                : action)
                                                .toList();
                                    }
                                }),
                        "ReadYourWrites",
                        "MonotonicReads");
    }

    @Test
    void aReplicaPausesForAMergeThatNeverBegins() {
        var refusal = new Response.Loading("merging the state of b in place");
        checker("P8 available")
                .from(4)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream().map(this::refusingReads).toList();
                                    }

                                    private Action refusingReads(Action action) {
                                        return action
                                                        instanceof
                                                        Action.Reply(var to, Response.Covered _)
                                                ? new Action.Reply(to, refusal)
                                                : action;
                                    }
                                }));
    }

    @Test
    void aReplicaThatIsCutOffDoesNotAnswer() {
        checker("P8 available")
                .withOnly(Feature.WATCHES)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private final Set<String> gone = new TreeSet<>();

                                    @Override
                                    Input input(Input input) {
                                        switch (input) {
                                            case Input.Disconnected(var peer) -> gone.add(peer);
                                            case Input.Connected(var peer) -> gone.remove(peer);
                                            default -> {}
                                        }
                                        return gone.size() == 2 && input instanceof Input.Request
                                                ? new Input.Capture()
                                                : input;
                                    }
                                }));
    }

    @Test
    void aTransactionOfManyObjectsIsNotTold() {
        checker("nothing untold")
                .withOnly(Feature.WATCHES, Feature.MANY_SESSIONS)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .filter(action ->
                                                        !(action
                                                                        instanceof
                                                                        Action.Tell(
                                                                                _,
                                                                                WatchEvent.Happened(
                                                                                        _,
                                                                                        var
                                                                                                objects))
                                                                && objects.size() > 2))
                                                .toList();
                                    }
                                }));
    }

    @Test
    void aSessionIsToldAllEarlierChangesAtAnotherReplica() {
        checker("nothing untold")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input
                                                        instanceof
                                                        Input.Watch(
                                                                var id,
                                                                _,
                                                                var deadline,
                                                                var what)
                                                ? new Input.Watch(
                                                        id, VectorClock.EMPTY, deadline, what)
                                                : input;
                                    }
                                }));
    }

    @Test
    void aWaitingRequestIsNotServedByANewElement() {
        checker("waiters are served")
                .in(BrokenReplicas.script(Setup.Kind.ONLY_QUEUES))
                .within(10)
                .notices(
                        breaking(real ->
                                new Broken(real) {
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
                                                        intent.instead(writing ->
                                                                expectingNothing(
                                                                        intent.on(writing))))
                                                : input;
                                    }
                                }));
    }

    @Test
    void aClientDoesNotGetTheElementThatItHasTaken() {
        checker("each served in turn")
                .in(BrokenReplicas.script(Setup.Kind.ONLY_QUEUES))
                .within(10)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return actions.stream()
                                                .map(it ->
                                                        it
                                                                        instanceof
                                                                        Action.Reply(
                                                                                var to,
                                                                                Response.Updated(
                                                                                        var clock,
                                                                                        Bytes _))
                                                                ? new Action.Reply(
                                                                        to,
                                                                        new Response.Updated(
                                                                                clock,
                                                                                Pile.NOTHING))
                                                                : it)
                                                .toList();
                                    }
                                }));
    }

    private static Intent.Outcome expectingNothing(Intent.Outcome outcome) {
        return outcome
                        instanceof
                        Intent.Outcome.Expects(_, var atMost, var otherwise, var again, _, _, _)
                ? new Intent.Outcome.Expects(List.of(), atMost, otherwise, again)
                : outcome;
    }

    @Test
    void aMessageIsHeardBeforeWhatItFollowsCanBeRead() {
        checker("heard in order")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return Stream.concat(
                                                        actions.stream().filter(isHeard()),
                                                        actions.stream().filter(isHeard().negate()))
                                                .toList();
                                    }
                                }));
    }

    @Test
    void aMessageIsHeardTwice() {
        checker("heard in order")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return Stream.concat(
                                                        actions.stream(),
                                                        actions.stream().filter(isHeard()))
                                                .toList();
                                    }
                                }));
    }

    private static Predicate<Action> isHeard() {
        return Action.Announce.class::isInstance;
    }

    /// As in Redis, which misses nothing because nothing arrives late there.
    @Test
    void aLastIdStandsForAllEntriesWithLesserIds() {
        checker("nothing unread")
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return publishing(
                                                actions,
                                                BrokenReadsTest::withWritersThatHadSeenAll);
                                    }
                                }));
    }

    private static View withWritersThatHadSeenAll(View view) {
        var stream = view.read(Journal.ENTRIES);
        var lanes = new ArrayList<StreamLane>();
        for (var lane : stream.lanes()) {
            var others =
                    stream.lanes().stream()
                            .filter(other -> other != lane)
                            .map(other -> new Dot(other.replica(), other.last()))
                            .toList();
            var entries =
                    lane.entries().list().stream()
                            .map(entry ->
                                    new StreamEntry(
                                            entry.id(),
                                            entry.replica(),
                                            entry.counter(),
                                            DotSet.of(others),
                                            entry.packed()))
                            .toList();
            lanes.add(
                    new StreamLane(
                            lane.replica(),
                            lane.last(),
                            lane.top(),
                            lane.added(),
                            StreamEntries.of(entries)));
        }
        var objects = view.objects().builder();
        objects.put(Journal.ENTRIES, new EntryStream(lanes, stream.groups()));
        return new View(
                view.clock(),
                view.stable(),
                view.time(),
                objects.build(),
                view.membership(),
                view.answers());
    }
}
