package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.CallId;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.replica.Settings;
import io.minidote.state.MemoryLimit;
import io.minidote.state.SavedState;
import io.minidote.state.TakenBack;
import io.minidote.state.View;
import io.minidote.store.Layout;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What open transactions keep of the data as it was has a limit.
class OldVersionsTest {

    private static final int KEYS = 100;

    /// No test needs so many collections.
    private static final int PATIENCE = 50;

    private enum Me implements CallId {
        ME
    }

    private final Deque<Response> replies = new ArrayDeque<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private long appended;

    private Replica replica(long old) {
        var replica =
                new Replica(
                        new ReplicaId("a", 1),
                        Settings.of(List.of(), 1).with(new MemoryLimit(Long.MAX_VALUE / 4, 0, old)),
                        SavedState.nothing(Layout.TINY));
        step(replica);
        step(replica);
        return replica;
    }

    private void step(Replica replica, Input... more) {
        now = now.plusSeconds(1);
        var inputs = new ArrayList<Input>(List.of(new Input.Tick(now), new Input.Room(1 << 30)));
        inputs.addAll(List.of(more));
        for (var actions = replica.step(inputs); !actions.isEmpty(); ) {
            var before = appended;
            for (var action : actions) {
                if (action instanceof Action.Append) {
                    appended++;
                } else if (action instanceof Action.Reply(var _, var response)) {
                    replies.add(response);
                }
            }
            actions =
                    appended == before
                            ? List.of()
                            : replica.step(List.of(new Input.Persisted(appended)));
        }
    }

    private static Key<StringValue, StringValue.Operation, StringValue.Effect> key(int number) {
        return new Key<>(Bytes.of("0"), Bytes.of("key" + number), StringValue.TYPE);
    }

    private void overwrite(Replica replica, int value) {
        var changes = new ArrayList<Change<?, ?, ?>>();
        for (var i = 0; i < KEYS; i++) {
            changes.add(new Change<>(key(i), new StringValue.Operation.Assign(Bytes.of(value))));
        }
        step(
                replica,
                new Input.Update(
                        Me.ME, VectorClock.EMPTY, now.plusSeconds(60), Change.all(changes)));
        assertThat(replies.removeLast()).isInstanceOf(Response.Updated.class);
    }

    private Response.Opened open(Replica replica) {
        step(replica, new Input.Open(Me.ME, VectorClock.EMPTY, now.plusSeconds(60)));
        return (Response.Opened) replies.removeLast();
    }

    private static boolean isThere(View view) {
        try {
            return view.read(key(1)).exists();
        } catch (TakenBack _) {
            return false;
        }
    }

    @Test
    void aTransactionThatKeepsTooMuchIsEndedWithTheNameOfTheLimit() {
        var replica = replica(1_000);
        overwrite(replica, 0);
        var opened = open(replica);
        for (var i = 1; i < PATIENCE && isThere(opened.view()); i++) {
            overwrite(replica, i);
            System.gc(); // only the collector knows which views are in use
        }
        assertThatThrownBy(() -> opened.view().read(key(1)))
                .isInstanceOf(TakenBack.class)
                .hasMessageContaining("limit.old-versions is 1000");
        step(
                replica,
                new Input.Commit(
                        Me.ME,
                        opened.transaction(),
                        List.of(),
                        _ -> new Intent.Outcome.Done("never")));
        assertThat(replies.removeLast())
                .isInstanceOfSatisfying(
                        Response.Refused.class,
                        refused -> assertThat(refused.why()).contains("limit.old-versions"));
        assertThat(isThere(open(replica).view())).isTrue();
    }

    @Test
    void aTransactionBelowTheLimitSeesTheDataAsItWas() {
        var replica = replica(1 << 20);
        overwrite(replica, 0);
        var opened = open(replica);
        for (var i = 1; i < 10; i++) {
            overwrite(replica, i);
            System.gc();
        }
        assertThat(opened.view().read(key(1)).value().toString()).contains("0");
    }

    @Test
    void aTransactionPastItsTimeoutLosesItsViewWhenMemoryIsShort() {
        var replica = replica(Long.MAX_VALUE);
        overwrite(replica, 0);
        var opened = open(replica);
        for (var second = 0; second < 120; second++) {
            step(replica);
        }
        assertThat(isThere(opened.view())).isTrue();

        step(replica, new Input.ShortOfMemory(true));
        step(replica);

        assertThat(isThere(opened.view())).isFalse();
    }

    @Test
    void largeObjectsAreUnchangedIfTheirValuesAreEqual() {
        var replica = replica(Long.MAX_VALUE);
        var set = new Key<>(Bytes.of("0"), Bytes.of("set"), AddWinsSet.TYPE);
        var members =
                IntStream.range(0, 6_000).mapToObj(i -> Bytes.of(i + "m".repeat(200))).toList();
        var results = new ArrayList<Boolean>();
        for (var added : List.of(members, members.subList(0, 9), List.of(Bytes.of("new")))) {
            var opened = open(replica);
            step(
                    replica,
                    new Input.Update(
                            Me.ME,
                            VectorClock.EMPTY,
                            now.plusSeconds(60),
                            Change.all(
                                    List.of(
                                            new Change<>(
                                                    set, new AddWinsSet.Operation.Add(added))))));
            step(
                    replica,
                    new Input.Commit(
                            Me.ME,
                            opened.transaction(),
                            List.of(set),
                            _ -> new Intent.Outcome.Done("done")));
            results.add(replies.removeLast() instanceof Response.Changed);
        }

        assertThat(results).containsExactly(true, false, true);
    }
}
