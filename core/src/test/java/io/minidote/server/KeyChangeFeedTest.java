package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.replica.Action;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.KeyChange;
import io.minidote.server.Cluster.Machine;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A listener receives each change of a key: once, after the view that shows it.
class KeyChangeFeedTest {

    private static final Bytes BUCKET = Bytes.of("b");
    private static final Bytes KEY = Bytes.of("k");

    private static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(BUCKET, KEY, AddWinsSet.TYPE);

    private Cluster cluster;
    private Machine a;
    private Machine b;

    @BeforeEach
    void run() {
        cluster = Cluster.running("a", "b");
        a = cluster.machine("a");
        b = cluster.machine("b");
        b.step(new Input.Notify(true));
    }

    private static Change<?, ?, ?> add(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of(element))));
    }

    private static Change<?, ?, ?> remove(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Remove(List.of(Bytes.of(element))));
    }

    private Change<?, ?, ?> expireIn(long millis) {
        return new Change<>(
                new Key<>(BUCKET, KEY, Expiry.TYPE),
                new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + millis));
    }

    private static List<String> told(Machine machine) {
        return machine.notices.stream()
                .map(notice ->
                        switch (notice) {
                            case KeyChange.Returned _ -> "returned";
                            case KeyChange.Expired _ -> "expired";
                            case KeyChange.FieldsExpired _ -> "fields expired";
                            case KeyChange.AnyKey _ -> "any key";
                            case KeyChange.Changed changed ->
                                    "%s to %s by %d"
                                            .formatted(
                                                    changed.before() ? "something" : "nothing",
                                                    changed.after() ? "something" : "nothing",
                                                    changed.effects().size());
                        })
                .toList();
    }

    @Test
    void ofChangesMadeHereAndElsewhere() {
        b.update(add("x"));
        cluster.settle();
        a.update(add("y"), add("z"));
        cluster.settle();
        b.update(remove("x"), remove("y"), remove("z"));
        assertThat(told(b))
                .containsExactly(
                        "nothing to something by 1",
                        "something to something by 2",
                        "something to nothing by 3");
        assertThat(told(a)).as("who did not ask").isEmpty();
    }

    @Test
    void notBeforeReadersSeeIt() {
        b.onAction =
                action -> {
                    if (action instanceof Action.Notify) {
                        assertThat(b.value(SET)).hasToString("[x]");
                    }
                };
        b.holdDisk = true;
        b.update(add("x"));
        assertThat(told(b)).isEmpty();
        b.holdDisk = false;
        b.persist();
        assertThat(told(b)).hasSize(1);
    }

    /// When it expires, not when it is removed, which clients do not see.
    @Test
    void ofWhatExpiresOnce() {
        a.update(add("x"), expireIn(1_000));
        cluster.settle();
        for (var i = 0; i < 300; i++) {
            cluster.pass(100);
        }
        assertThat(told(b)).containsExactly("nothing to something by 2", "expired");
        assertThat(b.view.objects().buckets()).as("it is taken away").isEmpty();
    }

    @Test
    void ofAnExpiryBeforeAnUpdateOfTheSameStep() {
        b.update(add("x"), expireIn(1_000));
        cluster.now = cluster.now.plusSeconds(2);
        b.update(add("y"));
        assertThat(told(b)).hasSize(3).element(1).isEqualTo("expired");
    }

    @Test
    void aRemovedListenerHearsNothing() {
        b.step(new Input.Notify(false));
        b.update(add("x"));
        assertThat(told(b)).isEmpty();
    }

    /// What a merged state has changed is not known key by key.
    @Test
    void ofAStateThatIsMerged() {
        cluster.cut("a", "b");
        a.update(add("x"));
        a.prune();
        cluster.deliverAll();
        cluster.cut.clear();
        cluster.settle();
        assertThat(told(b)).containsExactly("any key");
    }
}
