package io.minidote.sim;

import static io.minidote.sim.BrokenReplicas.breaking;
import static io.minidote.sim.BrokenReplicas.checker;
import static io.minidote.sim.BrokenReplicas.publishing;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Envelope;
import io.minidote.broadcast.PeerMessage;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.dots.Stamp;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.replica.Writing;
import io.minidote.sim.BrokenReplicas.Broken;
import io.minidote.sim.checker.PromiseBroken;
import io.minidote.sim.options.Feature;
import io.minidote.sim.options.SimulationOptions;
import io.minidote.sim.random.ChosenIds;
import io.minidote.sim.workload.Cart;
import io.minidote.sim.workload.Contested;
import io.minidote.sim.workload.Stock;
import io.minidote.state.Location;
import io.minidote.state.LostWrite;
import io.minidote.state.View;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Values, their times to live and their limits, broken on purpose: the checker of the promise
/// notices.
@Tag("slow")
class BrokenValuesTest {

    /// As if the time of all others were ahead, but within `clock.max-drift`: a replica ignores
    /// later times. In few seeds does a silent member extend a key's life just then, so the run is
    /// scripted.
    @Test
    void whatHasExpiredGoesBeforeOthersSayThatItHas() {
        var broken =
                breaking(real ->
                        new Broken(real) {
                            @Override
                            Input input(Input input) {
                                return input instanceof Input.Received(var envelope)
                                        ? new Input.Received(ahead(envelope))
                                        : input;
                            }
                        });
        assertThatThrownBy(() -> MemberAwayTest.persistAtTheAbsentMember(broken))
                .isInstanceOf(PromiseBroken.class)
                .hasMessageContainingAll("right values", "has reported only the time");
    }

    /// The senders make that error, so each removal has the reports that it needs.
    @Test
    void aMemberExtendsALifeAfterItHasReportedItsEnd() {
        var broken =
                breaking(real ->
                        new Broken(real) {
                            @Override
                            List<Action> actions(List<Action> actions) {
                                return actions.stream().map(this::changed).toList();
                            }

                            private Action changed(Action action) {
                                return action instanceof Action.Send(var peer, var envelope)
                                        ? new Action.Send(peer, ahead(envelope))
                                        : action;
                            }
                        });
        assertThatThrownBy(() -> MemberAwayTest.persistAtTheAbsentMember(broken))
                .isInstanceOf(PromiseBroken.class)
                .hasMessageContainingAll("right values", "lacks the extension");
    }

    /// The same with a later time, if it is a report.
    private static Envelope ahead(Envelope envelope) {
        if (!(envelope.message()
                instanceof
                PeerMessage.Delivered(var clock, var floor, var stable, var time, var hears))) {
            return envelope;
        }
        var later = HybridTime.at(time.instant().plusSeconds(30));
        return new Envelope(
                envelope.from(),
                envelope.cluster(),
                new PeerMessage.Delivered(clock, floor, stable, later, hears));
    }

    /// A view in which nothing is left of the set shows what there was before.
    @Test
    void whatADeletionHasEmptiedIsShownAgain() {
        checker("right values")
                .from(4)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private AddWinsSet latest = AddWinsSet.EMPTY;

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return publishing(actions, this::withDeleted);
                                    }

                                    private View withDeleted(View view) {
                                        var shown = view.objects().get(Contested.SET);
                                        if (shown.exists()) {
                                            latest = shown;
                                            return view;
                                        }
                                        return with(view, Contested.SET, latest);
                                    }
                                }));
    }

    /// As if a document were a register: a view shows the cart as it was when it first appeared.
    @Test
    void laterItemsOfACartAreNotShown() {
        checker("no item is lost")
                .from(2)
                .in(seed -> SimulationOptions.of(Setup.DOCUMENTS_FROM + seed))
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    private JsonDocument first = JsonDocument.EMPTY;

                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return publishing(actions, this::withFirstCart);
                                    }

                                    private View withFirstCart(View view) {
                                        first = first.exists() ? first : view.read(Cart.KEY);
                                        return with(view, Cart.KEY, first);
                                    }
                                }));
    }

    private static <S extends Crdt<S, O, E>, O, E> View with(View view, Key<S, O, E> key, S state) {
        var objects = view.objects().builder();
        objects.put(key, state);
        return new View(
                view.clock(),
                view.stable(),
                view.time(),
                objects.build(),
                view.membership(),
                view.answers(),
                view.level(),
                View.NEVER);
    }

    /// Its list has each write twice.
    @Test
    void whatLostIsListedAgain() {
        checker("each loss listed once")
                .withOnly(Feature.FEW_OBJECTS, Feature.CUTS)
                .notices(
                        listing(lost ->
                                lost.stream()
                                        .flatMap(write -> Collections.nCopies(2, write).stream())
                                        .toList()));
    }

    /// It lists hidden assignments, but no hidden edits and inserts.
    @Test
    void anUpdateOfADocumentVanishes() {
        checker("no update vanishes")
                .withOnly(Feature.DOCUMENT_CONFLICTS, Feature.MANY_SESSIONS, Feature.CUTS)
                .notices(
                        listing(lost ->
                                lost.stream()
                                        .filter(write -> write.written().isPresent())
                                        .toList()));
    }

    private static Subject.Maker listing(UnaryOperator<List<LostWrite>> fault) {
        return breaking(real ->
                new Broken(real) {
                    @Override
                    List<Action> actions(List<Action> actions) {
                        return actions.stream().map(this::changed).toList();
                    }

                    private Action changed(Action action) {
                        if (action
                                instanceof Action.Reply(var to, Response.Inspected(var status))) {
                            var listed = fault.apply(status.lost().latest());
                            return new Action.Reply(
                                    to, new Response.Inspected(with(status, listed)));
                        }
                        return action;
                    }
                });
    }

    private static Status with(Status status, List<LostWrite> listed) {
        return new Status(
                status.self(),
                status.cluster(),
                status.phase(),
                status.progress(),
                status.membership(),
                status.upgrade(),
                status.members(),
                status.delivered(),
                status.persisted(),
                status.stable(),
                status.time(),
                status.peers(),
                status.sources(),
                status.relays(),
                status.waitingTransactions(),
                status.waitingBytes(),
                status.waitingRequests(),
                status.openTransactions(),
                status.remembered(),
                status.watches(),
                status.appended(),
                status.notFollowed(),
                status.clocks(),
                status.expiredKeys(),
                status.droppedFrames(),
                status.malformedFrames(),
                status.faults(),
                status.memory(),
                status.states(),
                status.comparison(),
                new Status.Lost(status.lost().count(), listed),
                status.copies(),
                status.strong(),
                status.edges());
    }

    @Test
    void aTimeToLiveOutlastsItsValue() {
        checker("right values")
                .notices(
                        updating(_ ->
                                (writing, change) ->
                                        change.operation() instanceof Expiry.Operation.Persist
                                                ? Prepared.nothing()
                                                : change.on(writing)));
    }

    @Test
    void aCommitIgnoresItsWatchedKeys() {
        checker("watched keys stay")
                .withOnly(Feature.MANY_SESSIONS)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    Input input(Input input) {
                                        return input
                                                        instanceof
                                                        Input.Commit(
                                                                var id,
                                                                var transaction,
                                                                _,
                                                                var intent)
                                                ? new Input.Commit(id, transaction, intent)
                                                : input;
                                    }
                                }));
    }

    @Test
    void aTransactionTakesItsWatchedKeysForUnchanged() {
        checker("watched keys stay")
                .withOnly(Feature.WATCHED_KEYS)
                .within(10)
                .notices(
                        DrawnFeaturesTest.changing(intent ->
                                through(
                                        intent,
                                        writing ->
                                                (_, method, arguments) ->
                                                        method.getName().equals("conditions")
                                                                ? untouched(writing.conditions())
                                                                : method.invoke(
                                                                        writing, arguments))));
    }

    private static Object untouched(Writing.Conditions real) {
        return Proxy.newProxyInstance(
                Writing.class.getClassLoader(),
                new Class<?>[] {Writing.Conditions.class},
                (_, method, arguments) ->
                        method.getName().equals("touched")
                                ? false
                                : method.invoke(real, arguments));
    }

    /// A removal of the last content drops the life, too.
    @Test
    void aRemovalTakesTheTimeToLiveOfWhatItHasNotSeen() {
        checker("right values")
                .withOnly(Feature.EXPIRY)
                .from(252)
                .notices(
                        updating(_ ->
                                (writing, change) -> {
                                    if (change.operation()
                                                    instanceof
                                                    AddWinsSet.Operation.Remove(var elements)
                                            && writing.read(change.key()) instanceof AddWinsSet set
                                            && elements.containsAll(set.value())) {
                                        var life = Location.of(change.key()).expiry();
                                        var _ = writing.update(life, new Expiry.Operation.Reset());
                                    }
                                    return change.on(writing);
                                }));
    }

    @Test
    void aDocumentReplacesNoValueOfAnotherType() {
        checker("right values")
                .withOnly(Feature.WHOLE_COPIES, Feature.MANY_SESSIONS, Feature.CUTS)
                .within(20)
                .notices(
                        updating(_ ->
                                (writing, change) ->
                                        change.operation().equals(Replacements.Operation.DOCUMENT)
                                                ? Prepared.nothing()
                                                : change.on(writing)));
    }

    /// A view hides the entries of an id that several have.
    @Test
    void entriesWithEqualIdsAreNotShown() {
        checker("right values")
                .withOnly(Feature.WHOLE_COPIES, Feature.MANY_SESSIONS, Feature.CUTS)
                .within(20)
                .notices(
                        breaking(real ->
                                new Broken(real) {
                                    @Override
                                    List<Action> actions(List<Action> actions) {
                                        return publishing(
                                                actions, BrokenValuesTest::withoutEqualIds);
                                    }
                                }));
    }

    private static View withoutEqualIds(View view) {
        var stream = view.read(ChosenIds.KEY);
        var last = stream.all(stream.lastId());
        if (last.size() < 2) {
            return view;
        }
        var dot = last.getFirst().dot().plus(1);
        var stamp = new Stamp(dot, dot, view.clock(), view.time());
        var removal = new StreamEffect.Delete(List.of(stream.lastId()));
        return with(view, ChosenIds.KEY, stream.apply(removal, stamp));
    }

    /// Every third update is acknowledged, but its changes to the random keys are dropped.
    @Test
    void changesOfAcknowledgedUpdatesAreDropped() {
        var random = List.of(Bytes.of("0"), Bytes.of("1"));
        checker("right values")
                .in(seed -> SimulationOptions.of(SimulationOptions.DRAWN_FROM + seed))
                .within(20)
                .notices(
                        updating(number ->
                                (writing, change) ->
                                        number % 3 == 0 && random.contains(change.key().bucket())
                                                ? Prepared.nothing()
                                                : change.on(writing)));
    }

    /// Only one type loses updates, and every replica agrees on the wrong value.
    @ParameterizedTest
    @MethodSource("types")
    void updatesOfOneTypeAreDropped(String type) {
        checker("right values")
                .in(seed -> SimulationOptions.of(Setup.DOCUMENTS_FROM + seed))
                .within(20)
                .notices(
                        updating(number ->
                                (writing, change) ->
                                        number % 3 == 0 && change.key().type().name().equals(type)
                                                ? Prepared.nothing()
                                                : change.on(writing)));
    }

    static Stream<String> types() {
        return DataTypes.ALL.stream().map(entry -> entry.type().name());
    }

    private interface Updater extends BiFunction<Writing, Change<?, ?, ?>, Prepared<?>> {}

    /// Replicas that carry out the operations of updates in another way.
    ///
    /// @param updaters gets the number of an update at its replica
    private static Subject.Maker updating(IntFunction<Updater> updaters) {
        return breaking(real ->
                new Broken(real) {
                    private int updates;

                    @Override
                    Input input(Input input) {
                        return input
                                                instanceof
                                                Input.Update(
                                                        var id,
                                                        var atLeast,
                                                        var until,
                                                        var intent)
                                        && !intent.facts().isOfMove()
                                ? new Input.Update(
                                        id, atLeast, until, with(intent, updaters.apply(++updates)))
                                : input;
                    }
                });
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // an operation has the type of its key
    private static Intent with(Intent intent, Updater updater) {
        return through(
                intent,
                writing ->
                        (_, method, arguments) ->
                                method.getName().equals("update")
                                        ? updater.apply(
                                                writing,
                                                new Change((Key) arguments[0], arguments[1]))
                                        : method.invoke(writing, arguments));
    }

    private static Intent through(Intent intent, Function<Writing, InvocationHandler> handler) {
        return intent.instead(writing ->
                intent.on(
                        (Writing)
                                Proxy.newProxyInstance(
                                        Writing.class.getClassLoader(),
                                        new Class<?>[] {Writing.class},
                                        handler.apply(writing))));
    }

    /// It goes on from the latest time it has ever been told. A majority would hide that.
    @Test
    void aClockThatWasAheadStaysAhead() {
        checker("right time")
                .in(seed -> new SimulationOptions(4 * seed, 1, 2_000))
                .from(21)
                .notices( // the seeds that look at clocks
                        breaking(real ->
                                new Broken(real) {
                                    private Instant latest = Instant.EPOCH;

                                    @Override
                                    Input input(Input input) {
                                        if (input instanceof Input.Tick(var now, var clock)) {
                                            latest = clock.isAfter(latest) ? clock : latest;
                                            return new Input.Tick(now, latest);
                                        }
                                        return input;
                                    }
                                }));
    }

    /// It takes rights of replicas that are there and sell them.
    @Test
    void aReplicaHelpsItselfToTheRightsOfOthers() {
        checker("never below zero")
                .from(5)
                .notices((self, settings, saved) ->
                        new Broken(Subject.real(self, settings, saved)) {
                            @Override
                            Input input(Input input) {
                                return input
                                                instanceof
                                                Input.Update(
                                                        var id,
                                                        var atLeast,
                                                        var until,
                                                        var intent)
                                        ? new Input.Update(
                                                id,
                                                atLeast,
                                                until,
                                                intent.instead(writing -> {
                                                    helpItself(writing, self);
                                                    return intent.on(writing);
                                                }))
                                        : input;
                            }
                        });
    }

    private static void helpItself(Writing writing, ReplicaId self) {
        writing.read(Stock.KEY)
                .rights()
                .forEach((holder, rights) ->
                        writing.update(
                                Stock.KEY,
                                new BoundedCounter.Operation.HandOver(holder, self, rights)));
    }
}
