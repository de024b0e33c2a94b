package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.move.MoveIntent;
import io.minidote.move.MoveStep;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.state.Location;
import io.minidote.state.Move;
import io.minidote.state.MoveFact.Phase;
import io.minidote.state.View;
import io.minidote.transaction.Effect;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A forgotten node has changed content that the cluster has removed or changed meanwhile.
class ReturnConflictsTest {

    private static final Location KEY = new Location(Bytes.of("0"), Bytes.of("limit"));
    private static final Field<StringValue, StringValue.Operation, StringValue.Effect> FIELD =
            new Field<>(Bytes.of("f"), StringValue.TYPE);
    private static final Field<Expiry, Expiry.Operation, Expiry.Operation> LIFE =
            new Field<>(FIELD.key(), Expiry.TYPE);
    private static final StringValue.Operation ONE = new StringValue.Operation.Increment(1);
    private static final Change<?, ?, ?> INCR = new Change<>(KEY.string(), ONE);
    private static final long FAR = 4_000_000_000_000L;

    private final Cluster cluster = Cluster.marking("a", "c");
    private List<Tagged<Transaction>> updates = List.of();

    @Test
    void aCounterThatHasExpiredStaysExpired() {
        write("a", INCR, expireAt(in(15_000)));
        cut();
        write("c", INCR);
        var successor = comeBack();

        updates.forEach(successor::reissue);
        cluster.settle();

        assertThat(view().read(KEY.string()).exists()).isFalse();
        assertThat(successor.notes).hasSize(1);
    }

    @Test
    void aRemovedFieldKeepsItsLife() {
        write(
                "a",
                inField(FIELD.change(ONE)),
                inField(LIFE.change(new Expiry.Operation.ExpireAt(FAR))));
        cut();
        write("c", inField(FIELD.change(ONE)));
        write("a", new Change<>(KEY.map(), new RecursiveResetMap.Operation.Remove(List.of(FIELD))));
        var successor = comeBack();

        updates.forEach(successor::reissue);
        cluster.settle();

        assertThat(view().read(KEY.map()).get(FIELD).value()).isEqualTo(Bytes.of(1));
        assertThat(view().read(KEY.map()).get(LIFE).value()).isEqualTo(FAR);
    }

    @Test
    void aWinningDeletionIsNotedOnce() {
        write("a", INCR);
        cut();
        write("c", INCR);
        write("c", INCR);
        write("a", new Change<>(KEY.object(Deletions.TYPE), Deletions.Operation.DELETE));
        var successor = comeBack();

        updates.forEach(successor::reissue);

        assertThat(successor.notes).hasSize(1);
    }

    /// As after a healed partition, the set stays beside the life that the deletion has left.
    @Test
    void aWinningDeletionLeavesItsLife() {
        write("a", INCR, expireAt(FAR));
        cut();
        write("c", new Change<>(KEY.object(Deletions.TYPE), Deletions.Operation.DELETE));
        var add = new GrowOnlySet.Operation.Add(List.of(Bytes.of("x")));
        write("a", new Change<>(KEY.object(GrowOnlySet.TYPE), add));
        var successor = comeBack(_ -> true);

        updates.forEach(successor::reissue);
        cluster.settle();

        assertThat(view().read(KEY.string()).exists()).isFalse();
        assertThat(view().read(KEY.expiry()).value()).isEqualTo(FAR);
    }

    /// The cluster has dropped the loser, because both assignments are stable without the node.
    @Test
    void aValueThatHasLostStaysLost() {
        var three = Cluster.running("a", "b", "c");
        var old = three.machine("c");
        three.isolate("a");
        three.machine("a")
                .update(new Change<>(KEY.string(), new StringValue.Operation.Assign(Bytes.of(1))));
        three.pass(5);
        old.update(new Change<>(KEY.string(), new StringValue.Operation.Assign(Bytes.of(2))));
        three.settle();
        three.isolate("c");
        old.update(new Change<>(KEY.string(), new StringValue.Operation.Reset()));
        three.heal("a", "b");
        three.settle();
        RemovalScenario.forceOut(three.machine("a"), "c");
        three.settle();
        three.wipe("c", 33);
        three.heal("c");
        three.settle();

        var cut = three.machine("c").view.membership().retired().get(old.id).at();
        var successor = new Successor(three.machine("c"));
        successor.read(old, cut);
        RemovalScenario.unshared(old, cut).stream()
                .filter(update -> !update.payload().effects().isEmpty())
                .forEach(successor::reissue);
        three.settle();

        assertThat(successor.listed).isEmpty();
        assertThat(three.machine("a").view.read(KEY.string()).exists()).isFalse();
    }

    @Test
    void aWriteAfterTheDeletionOfAnotherForgottenNodeIsListed() {
        var three = Cluster.running("a", "b", "c");
        var delete = new Change<>(KEY.object(Deletions.TYPE), Deletions.Operation.DELETE);
        var old = List.of(three.machine("b"), three.machine("c"));
        three.machine("a").update(VectorClock.EMPTY, Change.all(List.of(INCR)));
        three.settle();
        three.isolate("a");
        old.getFirst().update(VectorClock.EMPTY, Change.all(List.of(delete)));
        three.settle();
        old.getLast().update(VectorClock.EMPTY, Change.all(List.of(INCR)));
        three.settle();
        RemovalScenario.forceOut(three.machine("a"), "b", "c");
        three.settle();
        three.wipe("b", 22);
        three.wipe("c", 33);
        three.heal("a");
        three.settle();
        three.isolate("a"); // so the repeated deletion does not become stable

        var listed = new ArrayList<Integer>();
        for (var each : old) {
            var machine = three.machine(each.id.name());
            var cut = machine.view.membership().retired().get(each.id).at();
            var successor = new Successor(machine);
            successor.read(each, cut);
            RemovalScenario.unshared(each, cut).stream()
                    .filter(update -> !update.payload().effects().isEmpty())
                    .forEach(successor::reissue);
            three.settle();
            listed.add(successor.listed.size());
        }

        assertThat(listed).containsExactly(0, 1);
    }

    @Test
    void aKeyThatIsCollectedDuringASlowRepetitionIsNoted() {
        cut();
        write("c", INCR, expireAt(in(15_000)));
        write("c", INCR, expireAt(FAR));
        var successor = comeBack();

        successor.reissue(updates.getFirst());
        assertThat(successor.notes).isEmpty();
        cluster.settle();
        cluster.settle();
        successor.reissue(updates.getLast());

        assertThat(successor.notes).hasSize(1);
    }

    @Test
    void ofPushesBesideAConcurrentOneTheFirstIsNoted() {
        write("a", push("shared"));
        cut();
        write("a", push("a"));
        write("c", push("c1"));
        write("c", push("c2"));
        var successor = comeBack();

        updates.forEach(successor::reissue);

        assertThat(successor.notes)
                .extracting(Successor.Note::text)
                .containsExactly("concurrent elements at the same place may have another order");
    }

    /// The new push has the dot just before the first reissue.
    @Test
    void aResetKeepsAnElementThatWasPushedAfterTheReturn() {
        write("c", push("shared"));
        cut();
        write("c", push("unsent"));
        write("c", new Change<>(KEY.object(Sequence.TYPE), new Sequence.Operation.Reset()));
        var successor = comeBack(_ -> true);
        write("c", push("new"));

        updates.forEach(successor::reissue);
        cluster.settle();

        assertThat(view().read(KEY.object(Sequence.TYPE)).value()).containsExactly(Bytes.of("new"));
    }

    @Test
    void aBatchIsOneRequestAndOneSync() {
        cut();
        for (var i = 0; i < 100; i++) {
            write("c", INCR);
        }
        var successor = comeBack();
        var views = cluster.machine("c").published.size();

        successor.reissueAll(updates);

        assertThat(successor.requests).isOne();
        assertThat(cluster.machine("c").published).hasSizeLessThan(views + 3);
        assertThat(view().read(KEY.string()).value()).isEqualTo(Bytes.of(100));
        assertThat(successor.takeCreated()).containsExactly(KEY.bucket() + "/" + KEY.key());
    }

    @Test
    void theNotesOfABatchAreStoredTogetherBeforeItsUpdatesAreReissued() {
        write("a", assign(0));
        cut();
        for (var i = 1; i <= 100; i++) {
            write("c", assign(i));
        }
        write("a", assign(-1));
        var successor = comeBack();

        successor.reissueAll(updates);

        assertThat(successor.requests).isEqualTo(2);
        assertThat(successor.notes)
                .extracting(Successor.Note::text)
                .hasSize(100)
                .containsOnly("it has lost against a concurrent assignment");
        assertThat(successor.takeCreated()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"CANCELLED", "MOVED"})
    void anUpdateWaitsWhileAMoveHoldsTheWritesAndIsListedAfterTheMove(Phase end) {
        cut();
        write("c", INCR);
        var successor = comeBack();
        move(Phase.PREPARED);
        move(Phase.HELD);

        assertThat(successor.reissueAll(updates))
                .isEqualTo(new Response.Loading(Move.HELD + Move.IF_NONE_SERVES));
        move(end);
        successor.reissueAll(updates);

        assertThat(successor.listed).isEqualTo(end == Phase.MOVED ? updates : List.of());
        assertThat(view().read(KEY.string()).exists()).isEqualTo(end != Phase.MOVED);
    }

    private void move(Phase phase) {
        var shards = List.of("new", "host", "1", "0", "16383");
        var step = new MoveStep(1, "id", phase, phase == Phase.MOVED ? shards : List.of());
        cluster.machine("a").update(VectorClock.EMPTY, new MoveIntent(step));
        cluster.settle();
        assertThat(view().move().phase()).isEqualTo(phase);
    }

    private static Change<?, ?, ?> assign(long value) {
        return new Change<>(KEY.string(), new StringValue.Operation.Assign(Bytes.of(value)));
    }

    private static Change<?, ?, ?> push(String element) {
        return new Change<>(
                KEY.object(Sequence.TYPE),
                Sequence.Operation.Insert.elements(-1, List.of(Bytes.of(element))));
    }

    private long in(long millis) {
        return cluster.now.toEpochMilli() + millis;
    }

    private static Change<?, ?, ?> expireAt(long millis) {
        return new Change<>(KEY.expiry(), new Expiry.Operation.ExpireAt(millis));
    }

    private static Change<?, ?, ?> inField(Field.Change<?, ?, ?> change) {
        return new Change<>(KEY.map(), new RecursiveResetMap.Operation.Update(change));
    }

    private View view() {
        return cluster.machine("a").view;
    }

    private void write(String node, Change<?, ?, ?>... changes) {
        cluster.machine(node)
                .update(
                        VectorClock.EMPTY,
                        writing -> {
                            List.of(changes).forEach(change -> change.on(writing));
                            return new Intent.Outcome.Done(0);
                        });
        cluster.pass(5);
    }

    private void cut() {
        cluster.settle();
        cluster.isolate("c");
    }

    private Successor comeBack() {
        return comeBack(effect -> !effect.removes());
    }

    /// @param isWanted chooses the updates by their effects on the key
    private Successor comeBack(Predicate<Effect<?, ?, ?>> isWanted) {
        var old = cluster.machine("c");
        cluster.settle();
        cluster.machine("a").forgetByForce("c");
        cluster.settle();
        cluster.wipe("c", 33);
        cluster.heal("c");
        cluster.settle();
        var cut = view().membership().retired().get(old.id).at();
        updates =
                RemovalScenario.unshared(old, cut).stream()
                        .flatMap(whole -> Sections.split(whole).stream())
                        .filter(update ->
                                update.payload().effects().stream()
                                        .anyMatch(it ->
                                                it.key().key().equals(KEY.key())
                                                        && isWanted.test(it)))
                        .toList();
        var successor = new Successor(cluster.machine("c"));
        successor.read(old, cut);
        return successor;
    }
}
