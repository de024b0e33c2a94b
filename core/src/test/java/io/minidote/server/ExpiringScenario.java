package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.replica.Change;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Objects;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;

/// Keys that expire, and helpers that several tests of them share.
@InEachLayout
abstract class ExpiringScenario {

    static final Bytes BUCKET = Bytes.of("b");
    static final Bytes KEY = Bytes.of("k");

    static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(BUCKET, KEY, AddWinsSet.TYPE);

    static final Key<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            COUNTER = new Key<>(BUCKET, KEY, ResettableCounter.TYPE);

    static final Key<Expiry, Expiry.Operation, Expiry.Operation> EXPIRY =
            new Key<>(BUCKET, KEY, Expiry.TYPE);

    Cluster cluster;
    Machine a;
    Machine b;
    Machine c;
    int asked;

    @BeforeEach
    void run() {
        run(List::of);
    }

    void run(Function<Cluster.Message, List<Cluster.Message>> fate) {
        cluster = new Cluster("a", "b", "c");
        cluster.fate = fate;
        cluster.settle();
        a = cluster.machine("a");
        b = cluster.machine("b");
        c = cluster.machine("c");
    }

    static Change<?, ?, ?> add(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of(element))));
    }

    static Change<?, ?, ?> increment(long n) {
        return new Change<>(COUNTER, new ResettableCounter.Operation.Increment(n));
    }

    Change<?, ?, ?> expireIn(long millis) {
        return new Change<>(
                EXPIRY, new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + millis));
    }

    void pass(long millis) {
        for (var left = millis; left > 0; left -= 100) {
            cluster.pass(Math.min(100, left));
        }
    }

    void join() {
        cluster.deliverAll();
        cluster.cut.clear();
        pass(1_500);
    }

    /// Everything that is there, seen or not.
    static List<Objects.Entry<?, ?, ?>> objects(Machine machine) {
        var objects = new ArrayList<Objects.Entry<?, ?, ?>>();
        machine.view.objects().entries(BUCKET).forEach(objects::add);
        return objects;
    }

    static List<String> types(Machine machine) {
        return objects(machine).stream().map(object -> object.key().type().name()).toList();
    }

    void everybodySees(Key<?, ?, ?> key, String value) {
        for (var machine : cluster.machines.values()) {
            assertThat(machine.value(key)).as("at " + machine.id).hasToString(value);
        }
    }

    void nothingIsLeft() {
        for (var machine : cluster.machines.values()) {
            assertThat(objects(machine)).as("at " + machine.id).isEmpty();
        }
    }
}
