package io.minidote.server;

import static io.minidote.server.RemovalScenario.unshared;
import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.BoundedCounter;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.Key;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Folds;
import io.minidote.membership.Release;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.server.Cluster.Machine;
import io.minidote.state.Location;
import io.minidote.state.View;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs a random history twice. In one twin the partition heals. In the other the node that was cut
/// off is forgotten, and returns. Each key that differs in the end must be listed or noted.
@Tag("slow")
class TwinReturnTest {

    private static final int SEEDS = Integer.getInteger("minidote.twins", 8);

    static Stream<String> types() {
        return DataTypes.ALL.stream()
                .map(DataTypes.Entry::type)
                .filter(type -> type != Expiry.TYPE && type != Deletions.TYPE)
                .map(DataType::name);
    }

    @ParameterizedTest
    @MethodSource("types")
    void eachDifferenceFromAHealedPartitionIsListed(String name) {
        var type = DataTypes.named(name).orElseThrow();
        var compared = 0;
        for (var seed = 0; seed < SEEDS; seed++) {
            var healed = new Twin(type, seed, false);
            var returned = new Twin(type, seed, true);
            for (var number = 0; number < 2; number++) {
                var key = TwinChanges.name(type, number);
                if (!returned.isExcused(key)) {
                    compared++;
                    assertThat(returned.shown(type, key))
                            .as(
                                    "%s of seed %d after%n%s",
                                    key, seed, String.join("\n", returned.story))
                            .isEqualTo(healed.shown(type, key));
                }
            }
            if (returned.isQuiet && type != BoundedCounter.TYPE) {
                assertThat(returned.listed).as("listed with seed %d", seed).isZero();
            }
        }
        assertThat(compared).isGreaterThan(SEEDS / 2);
    }

    /// The sums of a HyperLogLog can't show that a reset had seen its folded total.
    @Test
    void aResetThatHadSeenAllRetiredReplicasIsRepeatedAfterTheFold() {
        var twin = new Twin(HyperLogLog.TYPE, 0, false);
        var key = new Key<>(TwinChanges.BUCKET, Bytes.of("visitors"), HyperLogLog.TYPE);
        var node = twin.cluster.machine("c");
        node.update(new Change<>(key, new HyperLogLog.Operation.Add(List.of(Bytes.of("e")))));
        twin.cluster.settle();
        twin.cluster.isolate("c");
        node.update(new Change<>(key, new HyperLogLog.Operation.Reset()));
        twin.comeBack(false);
        twin.cluster.settle();
        assertThat(twin.folds).isTrue();
        assertThat(twin.listed).isZero();
        assertThat(twin.cluster.machine("a").view.read(key).exists()).isFalse();
    }

    private static final class Twin {
        final Cluster cluster = Cluster.running("a", "c");
        final Set<Bytes> inList = new TreeSet<>();

        /// The keys and fields at which the cluster has made a winning deletion, or has dropped a
        /// time to live, and that the other side did not have. Neither side has a trace.
        final Set<String> traceless = new TreeSet<>();

        /// The keys and fields that the successor names as created.
        final Set<String> created = new TreeSet<>();

        final List<String> story = new ArrayList<>();

        /// Whether only the node that is cut off writes.
        final boolean isQuiet;

        /// Whether the cluster folds the totals of the forgotten replica before its node returns.
        private final boolean folds;

        int listed;

        private final DataType<?, ?, ?> type;
        private final Random random;
        private final TwinChanges changes;

        /// Draws the crashes, which only one twin has.
        private final Random crashes;

        Twin(DataType<?, ?, ?> type, int seed, boolean forgets) {
            this.type = type;
            random = new Random(31L * seed + type.name().hashCode());
            crashes = new Random(random.nextLong());
            changes = new TwinChanges(random);
            var isTwice = seed % 3 == 2;
            folds = !isTwice && seed % 8 < 4;
            if (folds) {
                for (var node : List.of("a", "c")) {
                    cluster.releases.put(node, Release.ANNOUNCED);
                    cluster.machine(node).restart();
                }
                cluster.settle();
            }
            // Later indexes would name other elements if concurrent inserts had another order.
            isQuiet = seed % 4 == 0 || isTwice && type == Sequence.TYPE;
            for (var left = random.nextInt(10); left > 0; left--) {
                write(random.nextBoolean() ? "a" : "c");
            }
            cluster.settle();
            cluster.isolate("c");
            story.add("cut");
            var atCut = cluster.machine("c").view;
            for (var left = 4 + random.nextInt(12); left > 0; left--) {
                var isHub = !isQuiet && random.nextInt(3) == 0;
                changes.side = isHub ? "a" : "c";
                write(isHub ? "a" : "c");
                if (isHub) {
                    findTraceless(atCut);
                }
            }
            if (forgets) {
                comeBack(isTwice);
            } else {
                cluster.heal("c");
                cluster.settle();
                if (isTwice) {
                    writeAlone();
                    cluster.heal("c");
                }
            }
            cluster.settle();
        }

        /// The cluster still has its traces while the other side is a member.
        private void findTraceless(View atCut) {
            var hub = cluster.machine("a").view.objects();
            for (var name : List.of(TwinChanges.name(type, 0), TwinChanges.name(type, 1))) {
                var at = new Location(TwinChanges.BUCKET, name);
                var isRemoved =
                        hub.get(at.object(Deletions.TYPE)).value()
                                || hub.get(at.expiry()).exists()
                                        && !hub.get(at.object(type)).exists();
                if (isRemoved && !atCut.read(at.object(type)).exists()) {
                    traceless.add(TwinChanges.BUCKET + "/" + name);
                }
                var map = hub.get(at.map());
                for (var field : map.names()) {
                    var string = new Field<>(field.key(), StringValue.TYPE);
                    if ((field.type() == Deletions.TYPE
                                    || field.type() == Expiry.TYPE && !map.get(string).exists())
                            && !atCut.read(at.map()).get(string).exists()) {
                        traceless.add(TwinChanges.BUCKET + "/" + name + " " + field.key());
                    }
                }
            }
        }

        private void write(String node) {
            var drawn =
                    Stream.generate(() -> changes.next(type))
                            .limit(1 + random.nextInt(5) / 3 * random.nextInt(3))
                            .toList();
            story.add(node + ": " + drawn);
            cluster.machine(node)
                    .update(
                            VectorClock.EMPTY,
                            writing -> {
                                drawn.forEach(change -> change.on(writing));
                                return new Intent.Outcome.Done(0);
                            });
            cluster.pass(5);
        }

        private void writeAlone() {
            cluster.isolate("c");
            story.add("cut again");
            for (var left = 5; left > 0; left--) {
                write("c");
            }
        }

        /// If it is forgotten twice, the cluster has only some of the first successor's reissues.
        private void comeBack(boolean isTwice) {
            var old = forget(33);
            var updates = updates(old);
            if (!isTwice) {
                reissue(old, updates, 0, updates.size());
                return;
            }
            var some = crashes.nextInt(updates.size() + 1);
            var rest = new ArrayList<>(reissue(old, updates, 0, some));
            cluster.settle();
            cluster.isolate("c");
            rest.addAll(reissue(old, updates, some, updates.size()));
            writeAlone();
            var first = forget(34);
            reissue(old, rest, 0, rest.size(), first);
            var own =
                    updates(first).stream()
                            .filter(update -> !(update.payload() instanceof Transaction.Reissued))
                            .toList();
            reissue(first, own, 0, own.size(), first);
        }

        private Machine forget(long incarnation) {
            var old = cluster.machine("c");
            cluster.settle();
            cluster.machine("a").forgetByForce("c");
            cluster.settle();
            if (folds) {
                var view = cluster.machine("a").view;
                assertThat(Folds.of(view.objects().get(Folds.KEY)).within(view.stable()))
                        .contains(old.id);
            }
            cluster.wipe("c", incarnation);
            cluster.heal("c");
            cluster.settle();
            return old;
        }

        private List<Tagged<Transaction>> updates(Machine old) {
            return unshared(old, cut(old)).stream()
                    .flatMap(whole -> Sections.split(whole).stream())
                    .toList();
        }

        private long cut(Machine old) {
            return cluster.machine("c").view.membership().retired().get(old.id).at();
        }

        private Successor successor(
                Machine old, List<Tagged<Transaction>> done, Machine... earlier) {
            var successor = new Successor(cluster.machine("c"), earlier);
            successor.read(old, cut(old));
            done.forEach(successor::pass);
            return successor;
        }

        /// Returns the updates that are not listed.
        private List<Tagged<Transaction>> reissue(
                Machine old,
                List<Tagged<Transaction>> updates,
                int from,
                int to,
                Machine... earlier) {
            var machine = cluster.machine("c");
            var successor = successor(old, updates.subList(0, from), earlier);
            var reissued = new ArrayList<Tagged<Transaction>>();
            for (var i = from; i < to; ) {
                if (crashes.nextInt(4) == 0) {
                    machine.restart();
                    cluster.settle();
                    successor = successor(old, updates.subList(0, i), earlier);
                }
                var batch = updates.subList(i, Math.min(to, i + 1 + crashes.nextInt(8)));
                i += batch.size();
                var since = Stream.of(earlier).map(each -> each.id).toArray(ReplicaId[]::new);
                assertThat(successor.reissueAll(batch, since)).isInstanceOf(Response.Updated.class);
                for (var update : batch) {
                    if (successor.listed.contains(update)) {
                        listed++;
                        update.payload().effects().forEach(it -> inList.add(it.key().key()));
                    } else {
                        reissued.add(update);
                    }
                }
                // A note on possible concurrent updates excuses nothing if there were none.
                successor.notes.stream()
                        .filter(note -> !isQuiet || !note.text().contains("if there was one"))
                        .forEach(note -> inList.add(note.effect().key().key()));
                created.addAll(successor.takeCreated());
            }
            return reissued;
        }

        /// A name in the list of created ones excuses only a removal of that name.
        boolean isExcused(Bytes key) {
            var name = TwinChanges.BUCKET + "/" + key;
            return inList.contains(key)
                    || traceless.stream()
                            .filter(it -> it.equals(name) || it.startsWith(name + " "))
                            .anyMatch(it -> created.contains(it) || created.contains(name));
        }

        <S extends Crdt<S, O, E>, O, E> List<Object> shown(DataType<S, O, E> type, Bytes name) {
            var key = new Key<>(TwinChanges.BUCKET, name, type);
            var view = cluster.machine("a").view;
            var state = view.read(key);
            assertThat(cluster.machine("c").value(key)).isEqualTo(state.value());
            var life = view.read(new Key<>(TwinChanges.BUCKET, name, Expiry.TYPE));
            return List.of(value(state), state.exists() ? life.value() : "");
        }

        private Object value(Crdt<?, ?, ?> state) {
            if (state instanceof EntryStream stream) {
                var shown = new ArrayList<Object>(stream.value());
                for (var name : stream.groupNames()) {
                    var group = stream.group(name).orElseThrow();
                    shown.add(stream.due(group, 100).toString());
                    group.pending()
                            .forEach(each ->
                                    shown.add(each.id() + " " + each.delivery().consumer()));
                }
                return shown;
            }
            return state.value();
        }
    }
}
