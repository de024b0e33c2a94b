package io.minidote.engine;

import static io.minidote.engine.RemovalScenario.unshared;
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
import io.minidote.crdt.Key;
import io.minidote.crdt.Sequence;
import io.minidote.engine.Cluster.Machine;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import io.minidote.transaction.Sections;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs a random history twice. In one twin the partition heals. In the other the node that was cut
/// off is forgotten, and returns. Each key that differs in the end must be listed or noted.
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
                if (!returned.inList.contains(key)) {
                    compared++;
                    var withLife = returned.isQuiet || !returned.emptied.contains(key);
                    assertThat(returned.shown(type, key, withLife))
                            .as(
                                    "%s of seed %d after%n%s",
                                    key, seed, String.join("\n", returned.story))
                            .isEqualTo(healed.shown(type, key, withLife));
                }
            }
            if (returned.isQuiet && type != BoundedCounter.TYPE) {
                assertThat(returned.listed).as("listed with seed %d", seed).isZero();
            }
        }
        assertThat(compared).isGreaterThan(SEEDS / 2);
    }

    private static final class Twin {
        final Cluster cluster = Cluster.running("a", "c");
        final Set<Bytes> inList = new TreeSet<>();

        /// The cluster drops the time to live of an empty key, whichever side has emptied it.
        final Set<Bytes> emptied = new TreeSet<>();

        final List<String> story = new ArrayList<>();

        /// Whether only the node that is cut off writes.
        final boolean isQuiet;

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
            // Later indexes would name other elements if concurrent inserts had another order.
            isQuiet = seed % 4 == 0 || isTwice && type == Sequence.TYPE;
            for (var left = random.nextInt(10); left > 0; left--) {
                write(random.nextBoolean() ? "a" : "c");
            }
            cluster.settle();
            cluster.isolate("c");
            story.add("cut");
            for (var left = 4 + random.nextInt(12); left > 0; left--) {
                var isHub = !isQuiet && random.nextInt(3) == 0;
                changes.side = isHub ? "a" : "c";
                changes.drawsWinningRemovals = !isHub;
                var node = isHub ? "a" : "c";
                var before = existing(node);
                write(node);
                before.removeAll(existing(node));
                emptied.addAll(before);
            }
            changes.drawsWinningRemovals = true;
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

        private Set<Bytes> existing(String node) {
            var names =
                    new TreeSet<>(List.of(TwinChanges.name(type, 0), TwinChanges.name(type, 1)));
            names.removeIf(name ->
                    !cluster.machine(node)
                            .view
                            .read(new Key<>(TwinChanges.BUCKET, name, type))
                            .exists());
            return names;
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
                reissue(updates);
                return;
            }
            var some = crashes.nextInt(updates.size() + 1);
            var rest = new ArrayList<>(reissue(updates.subList(0, some)));
            cluster.settle();
            cluster.isolate("c");
            rest.addAll(reissue(updates.subList(some, updates.size())));
            writeAlone();
            var first = forget(34);
            reissue(rest, first);
            reissue(
                    updates(first).stream()
                            .filter(update -> !(update.payload() instanceof Transaction.Reissued))
                            .toList(),
                    first);
        }

        private Machine forget(long incarnation) {
            var old = cluster.machine("c");
            cluster.settle();
            cluster.machine("a").forgetByForce("c");
            cluster.settle();
            cluster.wipe("c", incarnation);
            cluster.heal("c");
            cluster.settle();
            return old;
        }

        private List<Tagged<Transaction>> updates(Machine old) {
            var cut = cluster.machine("c").view.membership().retired().get(old.id).at();
            return unshared(old, cut).stream()
                    .flatMap(whole -> Sections.split(whole).stream())
                    .toList();
        }

        /// Returns the updates that are not listed.
        private List<Tagged<Transaction>> reissue(
                List<Tagged<Transaction>> updates, Machine... earlier) {
            var machine = cluster.machine("c");
            var successor = new Successor(machine, earlier);
            var reissued = new ArrayList<Tagged<Transaction>>();
            for (var update : updates) {
                if (crashes.nextInt(8) == 0) {
                    machine.restart();
                    cluster.settle();
                    successor = new Successor(machine, earlier);
                }
                var response =
                        successor.reissue(
                                update,
                                Stream.of(earlier).map(each -> each.id).toArray(ReplicaId[]::new));
                if (response instanceof Response.NotReissued) {
                    listed++;
                    update.payload().effects().forEach(effect -> inList.add(effect.key().key()));
                } else {
                    assertThat(response).isInstanceOf(Response.Updated.class);
                    reissued.add(update);
                }
                successor.notes.forEach(note -> inList.add(note.effect().key().key()));
            }
            return reissued;
        }

        <S extends Crdt<S, O, E>, O, E> List<Object> shown(
                DataType<S, O, E> type, Bytes name, boolean withLife) {
            var key = new Key<>(TwinChanges.BUCKET, name, type);
            var view = cluster.machine("a").view;
            var state = view.read(key);
            assertThat(cluster.machine("c").value(key)).isEqualTo(state.value());
            var life = view.read(new Key<>(TwinChanges.BUCKET, name, Expiry.TYPE));
            return List.of(value(state), withLife && state.exists() ? life.value() : "");
        }

        private Object value(Crdt<?, ?, ?> state) {
            if (state instanceof Sequence list && !isQuiet) {
                // Concurrent inserts at one place have an arbitrary order.
                var all = list.value().stream().map(Bytes::text).toList();
                return List.of(
                        new TreeSet<>(all),
                        all.stream().filter(each -> each.matches("a?\\d+")).toList(),
                        all.stream().filter(each -> each.matches("c?\\d+")).toList());
            }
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
