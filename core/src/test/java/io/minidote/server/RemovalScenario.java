package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.Frame;
import io.minidote.broadcast.Head;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.codec.FrameCodec;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.ResettableCounter;
import io.minidote.execution.Parts;
import io.minidote.membership.Membership;
import io.minidote.membership.Upgrade;
import io.minidote.replica.Change;
import io.minidote.replica.Input;
import io.minidote.replica.Response;
import io.minidote.replica.Status;
import io.minidote.server.Cluster.Machine;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A cluster from which members are removed, and helpers that several tests of that share.
abstract class RemovalScenario {

    static final Bytes BUCKET = Bytes.of("b");

    static final Key<ResettableCounter, ResettableCounter.Operation, ResettableCounter.Effect>
            COUNTER = new Key<>(BUCKET, Bytes.of("counter"), ResettableCounter.TYPE);

    static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> SET =
            new Key<>(BUCKET, Bytes.of("set"), AddWinsSet.TYPE);

    static final Key<MultiValueRegister, MultiValueRegister.Operation, MultiValueRegister.Operation>
            VALUES = new Key<>(BUCKET, Bytes.of("values"), MultiValueRegister.TYPE);

    static final ReplicaId C = new ReplicaId("c", 3);

    static Change<?, ?, ?> increment(long n) {
        return new Change<>(COUNTER, new ResettableCounter.Operation.Increment(n));
    }

    static Change<?, ?, ?> add(String element) {
        return new Change<>(SET, new AddWinsSet.Operation.Add(List.of(Bytes.of(element))));
    }

    static Change<?, ?, ?> values(String value) {
        return new Change<>(VALUES, new MultiValueRegister.Operation.Assign(Bytes.of(value)));
    }

    static Membership membership(Machine machine) {
        return machine.view.membership();
    }

    static Status status(Machine machine) {
        return ((Response.Inspected) machine.ask(Input.Inspect::new)).status();
    }

    static String refusal(Response response) {
        assertThat(response).isInstanceOf(Response.Refused.class);
        return ((Response.Refused) response).why();
    }

    /// Delivers one message at a time.
    static void runUntil(Cluster cluster, BooleanSupplier condition) {
        for (var i = 1; i < 10_000 && !condition.getAsBoolean(); i++) {
            if (i % 50 == 0) {
                cluster.tickAll(50);
            } else {
                cluster.deliver(1);
            }
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }

    /// An operator at `by` has a majority forget these members.
    static void forget(Machine by, String... members) {
        for (var member : members) {
            assertThat(by.forget(member)).isInstanceOf(Response.Forgotten.class);
        }
    }

    /// The same without a majority.
    static void forceOut(Machine by, String... members) {
        for (var member : members) {
            assertThat(by.forgetByForce(member)).isInstanceOf(Response.Forgotten.class);
        }
    }

    /// All but `gone` go on: with equal clocks, equal memberships, and everything stable.
    static void assertGoesOnWithout(Cluster cluster, ReplicaId... gone) {
        cluster.settle();
        var first = cluster.machines.values().iterator().next();
        for (var machine : cluster.machines.values()) {
            if (List.of(gone).contains(machine.id)) {
                continue;
            }
            assertThat(membership(machine)).isEqualTo(membership(first));
            assertThat(membership(machine).retired()).containsKeys(gone);
            assertThat(membership(machine).members()).doesNotContain(gone).contains(machine.id);
            assertThat(machine.view.clock()).isEqualTo(first.view.clock());
            assertThat(status(machine).stable()).isEqualTo(machine.view.clock());
            assertThat(machine.value(COUNTER)).isEqualTo(first.value(COUNTER));
        }
    }

    /// What the log of `old` has of its own beyond the cut.
    static List<Tagged<Transaction>> unshared(Machine old, long cut) {
        var unshared = new ArrayList<Tagged<Transaction>>();
        var head = Head.START;
        var parts = new Parts.Collector();
        for (Frame frame : old.log) {
            if (!frame.first().replica().equals(old.id)) {
                continue;
            }
            switch (FrameCodec.read(frame, head)) {
                case Decoded.Value<Tagged<Transaction>>(var tagged) -> {
                    head = Head.of(tagged);
                    var whole = parts.next(tagged);
                    if (frame.first().counter() > cut) {
                        unshared.add(
                                whole.with(
                                        whole.payload()
                                                .only(it -> !Upgrade.isAnnouncement(it.key()))));
                    }
                }
                case Decoded.Malformed<Tagged<Transaction>> malformed ->
                        throw new AssertionError(malformed.toString());
            }
        }
        return unshared;
    }
}
