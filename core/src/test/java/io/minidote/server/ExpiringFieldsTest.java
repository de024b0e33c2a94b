package io.minidote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RecursiveResetMap.Operation;
import io.minidote.crdt.StringValue;
import io.minidote.replica.Action;
import io.minidote.replica.Batch;
import io.minidote.replica.Change;
import io.minidote.replica.ExpirySettings;
import io.minidote.replica.Input;
import io.minidote.server.Cluster.Machine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Strings in maps that expire: as keys do, each by itself.
@Tag("slow")
class ExpiringFieldsTest {

    private static final int HISTORIES = Boolean.getBoolean("minidote.long") ? 200 : 30;
    private static final int STEPS = 60;

    private static final Bytes BUCKET = Bytes.of("b");

    private static final Key<RecursiveResetMap, Operation, RecursiveResetMap.Effect> MAP =
            new Key<>(BUCKET, Bytes.of("map"), RecursiveResetMap.TYPE);

    private static final Key<StringValue, StringValue.Operation, StringValue.Effect> STRING =
            new Key<>(BUCKET, Bytes.of("k"), StringValue.TYPE);

    private static final Key<Expiry, Expiry.Operation, Expiry.Operation> EXPIRY =
            new Key<>(BUCKET, Bytes.of("k"), Expiry.TYPE);

    private static final Key<Expiry, Expiry.Operation, Expiry.Operation> LIFE_OF_MAP =
            new Key<>(BUCKET, MAP.key(), Expiry.TYPE);
    private static final Expiry.Operation PERSIST = new Expiry.Operation.Persist();
    private static final Expiry.Operation FORGET = new Expiry.Operation.Reset();

    private Cluster cluster;
    private Machine a;
    private Machine b;
    private Machine c;

    @BeforeEach
    void run() {
        cluster = Cluster.marking("a", "b", "c");
        a = cluster.machine("a");
        b = cluster.machine("b");
        c = cluster.machine("c");
    }

    private static Field<StringValue, StringValue.Operation, StringValue.Effect> string(
            String name) {
        return new Field<>(Bytes.of(name), StringValue.TYPE);
    }

    private static Field<Expiry, Expiry.Operation, Expiry.Operation> expiry(String name) {
        return new Field<>(Bytes.of(name), Expiry.TYPE);
    }

    private static Change<?, ?, ?> change(Field.Change<?, ?, ?> change) {
        return new Change<>(MAP, new Operation.Update(change));
    }

    private static Change<?, ?, ?> set(String name, String value) {
        return change(string(name).change(new StringValue.Operation.Assign(Bytes.of(value))));
    }

    private static Change<?, ?, ?> increment(String name) {
        return change(string(name).change(new StringValue.Operation.Increment(1)));
    }

    private static Change<?, ?, ?> remove(String name) {
        return new Change<>(MAP, new Operation.Remove(List.of(string(name))));
    }

    private Change<?, ?, ?> expireIn(String name, long millis) {
        return change(expiry(name).change(at(millis)));
    }

    private Expiry.Operation at(long millis) {
        return new Expiry.Operation.ExpireAt(cluster.now.toEpochMilli() + millis);
    }

    private void pass(long millis) {
        for (var left = millis; left > 0; left -= 100) {
            cluster.pass(Math.min(100, left));
        }
    }

    private void everybodySees(String map) {
        for (var machine : cluster.machines.values()) {
            assertThat(strings(machine)).as("at " + machine.id).isEqualTo(map);
        }
    }

    private static String strings(Machine machine) {
        var map = machine.view.read(MAP);
        var found = new ArrayList<String>();
        map.forEach(StringValue.TYPE, (name, string) -> found.add(name + "=" + string.value()));
        assertThat(found).hasSize(map.strings()).hasSize(map.size());
        assertThat(map.exists()).isEqualTo(!found.isEmpty());
        assertThat(machine.view.types(BUCKET, MAP.key())).hasSize(found.isEmpty() ? 0 : 1);
        return String.join(" ", found.stream().sorted().toList());
    }

    private static int objects(Machine machine) {
        var all = machine.view.objects().get(MAP);
        return all.value().size();
    }

    // --- as a key

    /// The same operations on a key and on a field in the same transactions: at every replica, and
    /// at every moment, both hold the same and expire at the same time.
    @Test
    void aFieldLivesAsLongAsAKeyWould() {
        var expired = 0;
        for (var seed = 1; seed <= HISTORIES; seed++) {
            run();
            a.update(set("other", "stays"));
            pass(200);
            var random = new Random(seed);
            var steps = new ArrayList<String>();
            for (var step = 0; step < STEPS; step++) {
                steps.add(step(random));
                for (var machine : cluster.machines.values()) {
                    var map = machine.view.read(MAP);
                    assertThat(shown(map.get(string("f")), map.get(expiry("f"))))
                            .as("seed %d at %s after %s", seed, machine.id, steps)
                            .isEqualTo(shown(machine.view.read(STRING), machine.view.read(EXPIRY)));
                    expired += map == machine.view.objects().get(MAP) ? 0 : 1;
                }
            }
            cluster.cut.clear();
            cluster.settle();
            cluster.settle();
            assertThat(a.view.objects().get(MAP).expires())
                    .as("what is left of seed %d after %s", seed, steps)
                    .isEqualTo(!a.view.objects().get(EXPIRY).equals(Expiry.EMPTY));
            assertThat(a.view.objects().get(MAP).get(string("f")).exists())
                    .isEqualTo(a.view.objects().get(STRING).exists());
        }
        assertThat(expired).as("how often something was hidden").isGreaterThan(HISTORIES);
    }

    private static String shown(StringValue string, Expiry expiry) {
        return string.exists() ? string.value() + " until " + expiry.value() : "nothing";
    }

    private String step(Random random) {
        var machines = List.copyOf(cluster.machines.values());
        var machine = machines.get(random.nextInt(machines.size()));
        switch (random.nextInt(12)) {
            case 0, 1 -> {
                var value = new StringValue.Operation.Assign(Bytes.of(random.nextInt(100)));
                return both(machine, value);
            }
            case 2 -> {
                return both(machine, new StringValue.Operation.Increment(1));
            }
            case 3 -> {
                machine.update(
                        new Change<>(STRING, new StringValue.Operation.Reset()), remove("f"));
                return "remove at " + machine.id;
            }
            case 4, 5, 6 -> {
                return both(machine, at(random.nextInt(4_000) - 200));
            }
            case 7 -> {
                return both(machine, random.nextBoolean() ? PERSIST : FORGET);
            }
            case 8 -> {
                cluster.isolate(machine.id.name());
                return "nobody hears " + machine.id;
            }
            case 9 -> {
                cluster.cut.clear();
                return "all hear one another";
            }
            default -> {
                var millis = 100 * (1 + random.nextInt(15));
                pass(millis);
                return millis + " ms pass";
            }
        }
    }

    private static String both(Machine machine, StringValue.Operation operation) {
        machine.update(new Change<>(STRING, operation), change(string("f").change(operation)));
        return operation + " at " + machine.id;
    }

    private static String both(Machine machine, Expiry.Operation operation) {
        machine.update(new Change<>(EXPIRY, operation), change(expiry("f").change(operation)));
        return operation + " at " + machine.id;
    }

    // --- each by itself

    @Test
    void eachFieldExpiresByItselfAndAMapWithoutFieldsIsNotThere() {
        a.update(set("f", "1"), set("g", "2"), set("h", "3"));
        a.update(expireIn("f", 1_000), expireIn("g", 1_300), expireIn("h", 2_000));
        pass(900);
        everybodySees("f=1 g=2 h=3");
        pass(100);
        everybodySees("g=2 h=3");
        pass(300);
        everybodySees("h=3");
        pass(700);
        everybodySees("");
        cluster.settle();
        assertThat(a.view.objects().get(MAP)).isEqualTo(RecursiveResetMap.EMPTY);
        assertThat(c.view.objects().get(MAP)).isEqualTo(RecursiveResetMap.EMPTY);
    }

    @Test
    void aWriteToOneFieldKeepsTheExtendedLifeOfAnother() {
        a.update(set("f", "1"), set("g", "2"));
        a.update(expireIn("f", 1_000), expireIn("g", 1_000));
        pass(200);
        cluster.isolate("c");
        c.update(change(expiry("f").change(PERSIST)));
        pass(2_000);
        a.update(increment("g"));
        everybodySeesButC("g=1");
        cluster.cut.clear();
        pass(2_000);
        everybodySees("f=1 g=1");
    }

    private void everybodySeesButC(String map) {
        assertThat(strings(a)).isEqualTo(map);
        assertThat(strings(c)).isNotEqualTo(map);
    }

    /// What has expired at one replica may still live for another.
    @Test
    void toRemoveWhatHasExpiredRemovesNothing() {
        a.update(set("f", "1"), set("g", "2"));
        a.update(expireIn("f", 1_000));
        pass(1_000);
        var clock = a.view.clock();
        a.update(remove("f"));
        a.update(expireIn("f", 10_000));
        assertThat(a.view.clock()).isEqualTo(clock);
        a.update(new Change<>(MAP, new Operation.Remove(List.of(string("f"), string("g")))));
        pass(200);
        everybodySees("");
        assertThat(objects(a)).isEqualTo(2);
    }

    @Test
    void whatIsRemovedTakesItsLifeAlong() {
        a.update(set("f", "1"), set("g", "2"));
        a.update(expireIn("f", 1_000));
        a.update(remove("f"));
        assertThat(objects(a)).isEqualTo(1);
        a.update(set("f", "3"));
        pass(2_000);
        everybodySees("f=3 g=2");
    }

    /// b removes what a lets expire: what is left is the time alone.
    @Test
    void aLifeThatNothingIsLeftOfIsForgotten() {
        a.update(set("f", "1"), set("g", "2"));
        pass(200);
        cluster.cut("a", "b");
        a.update(expireIn("f", 1_000_000));
        b.update(remove("f"));
        cluster.cut.clear();
        pass(200);
        everybodySees("g=2");
        assertThat(c.view.objects().get(MAP).expires()).isTrue();
        c.update(set("f", "3"));
        pass(200);
        assertThat(c.view.read(MAP).get(expiry("f")).exists()).isFalse();
        a.update(expireIn("f", 1_000_000));
        pass(200);
        cluster.cut("a", "b");
        a.update(expireIn("f", 2_000_000));
        b.update(remove("f"));
        cluster.cut.clear();
        cluster.settle();
        cluster.settle();
        assertThat(a.view.objects().get(MAP).expires()).isFalse();
    }

    @Test
    void whatItKnowsOfThemIsThereAfterARestartAndAStateTransfer() {
        cluster.isolate("c");
        a.update(set("f", "1"), set("g", "2"));
        a.update(expireIn("f", 20_000));
        pass(1_000);
        a.prune();
        b.prune();
        cluster.cut.clear();
        pass(3_000);
        everybodySees("f=1 g=2");
        pass(20_000);
        everybodySees("g=2");
        cluster.settle();
        assertThat(objects(c)).isEqualTo(1);
    }

    @Test
    void aTransactionTakesAwayOnlySoMuch() {
        cluster.expiring = new ExpirySettings(java.time.Duration.ofSeconds(1), 10);
        cluster.machines.values().forEach(Machine::restart);
        a.update(
                IntStream.range(0, 25)
                        .mapToObj(i -> set("f" + i, "v"))
                        .toArray(Change<?, ?, ?>[]::new));
        a.update(
                IntStream.range(0, 25)
                        .mapToObj(i -> expireIn("f" + i, 0))
                        .toArray(Change<?, ?, ?>[]::new));
        pass(200);
        var log = a.log.size();
        pass(10_000);
        assertThat(a.log.size() - log).isEqualTo(3);
        assertThat(objects(b)).isZero();
    }

    @Test
    void theTimeOfTheKeyIsAnother() {
        a.update(set("f", "1"), set("g", "2"), new Change<>(LIFE_OF_MAP, at(2_000)));
        a.update(expireIn("f", 1_000), expireIn("g", 9_000));
        pass(1_000);
        everybodySees("g=2");
        pass(1_000);
        everybodySees("");
        b.update(set("g", "3"));
        pass(10_000);
        everybodySees("g=3");
    }

    /// The key looks empty at a when f is removed, but the extension of g is on its way.
    @Test
    void aKeyKeepsItsLifeWhileAnExpiredFieldMayReturn() {
        var life = at(1_000_000);
        a.update(set("f", "1"), set("g", "2"), new Change<>(LIFE_OF_MAP, life));
        a.update(expireIn("f", 1_000), expireIn("g", 1_900));
        pass(1_500);
        cluster.isolate("c");
        c.update(change(expiry("g").change(PERSIST)));
        pass(5_000);
        assertThat(a.view.objects().get(MAP).get(string("f")).exists()).isFalse();
        healsTo("g=2", life);
    }

    @Test
    void aKeyKeepsItsLifeWhenItsOnlyFieldMakesWay() {
        var life = at(1_000_000);
        a.update(set("f", "1"), new Change<>(LIFE_OF_MAP, life));
        pass(200);
        cluster.isolate("c");
        a.update(expireIn("f", 800));
        pass(5_000);
        c.update(set("f", "2"));
        pass(5_000);
        healsTo("f=2", life);
    }

    /// c does not know g, so the others remove it. But c knows the key.
    @Test
    void aKeyKeepsItsLifeForASilentMemberThatSeesOtherFields() {
        var life = at(1_000_000);
        a.update(set("f", "1"), new Change<>(LIFE_OF_MAP, life));
        pass(500);
        part();
        a.update(set("g", "2"), expireIn("g", 1_000), remove("f"));
        c.update(set("h", "3"));
        pass(20_000);
        assertThat(a.view.objects().get(MAP)).isEqualTo(RecursiveResetMap.EMPTY);
        healsTo("h=3", life);
    }

    @Test
    void anOldFieldWaitsForASilentMemberAlthoughItsTransactionHasAddedAnother() {
        a.update(set("old", "1"));
        pass(500);
        part();
        pass(5_000);
        a.update(set("old", "2"), set("new", "3"));
        a.update(expireIn("old", 1_000), remove("new"));
        c.update(expireIn("old", 1_000_000));
        pass(20_000);

        cluster.cut.clear();
        pass(5_000);

        everybodySees("old=2");
    }

    @Test
    void anOldFieldWaitsForASilentMemberAlthoughABatchHasRemovedAndWrittenIt() {
        a.update(set("old", "1"), set("other", "1"));
        pass(500);
        part();
        pass(5_000);
        var batch =
                Batch.of(
                        List.of(
                                Change.all(List.of(remove("old"))),
                                Change.all(List.of(set("old", "1"), increment("old")))));
        a.ask(id -> new Input.Updates(id, VectorClock.EMPTY, Instant.MAX, batch));

        assertThatCExtendsTheOldField();
    }

    @Test
    void anOldFieldWaitsForASilentMemberAlthoughAMergeHasRemovedIt() {
        a.update(set("old", "1"), set("other", "1"));
        pass(500);
        part();
        cluster.cut("a", "b");
        b.update(remove("old"));
        pass(200);
        b.prune();
        cluster.cut.clear();
        part();
        pass(5_000);
        assertThat(strings(a)).isEqualTo("other=1");
        cluster.isolate("b"); // since its restart it does not know of the removal either
        a.step(new Input.Disconnected("b"));
        pass(5_000);
        a.update(set("old", "2"));

        assertThatCExtendsTheOldField();
    }

    private void assertThatCExtendsTheOldField() {
        a.update(expireIn("old", 1_000));
        pass(200);
        c.update(expireIn("old", 1_000_000));
        pass(20_000);

        cluster.cut.clear();
        pass(5_000);

        everybodySees("old=2 other=1");
    }

    @Test
    void aLifeThatHasEndedSparesANewValueBesideAnObjectThatNeverExpires() {
        var kept = new Key<>(BUCKET, MAP.key(), GrowOnlySet.TYPE);
        a.update(new Change<>(kept, new GrowOnlySet.Operation.Add(List.of(Bytes.of("x")))));
        pass(500);
        part();
        a.update(set("old", "1"), new Change<>(LIFE_OF_MAP, at(1_000)));
        pass(5_000);
        c.update(set("new", "2"));

        cluster.cut.clear();
        pass(5_000);

        for (var machine : cluster.machines.values()) {
            var map = machine.view.read(MAP);
            assertThat(map.get(string("new")).value()).isEqualTo(Bytes.of("2"));
            assertThat(map.get(string("old")).exists()).isFalse();
        }
    }

    /// The others notice at once that c is gone.
    private void part() {
        cluster.isolate("c");
        a.step(new Input.Disconnected("c"));
        b.step(new Input.Disconnected("c"));
        pass(1_000);
    }

    private void healsTo(String map, Expiry.Operation life) {
        cluster.cut.clear();
        pass(5_000);
        everybodySees(map);
        for (var machine : cluster.machines.values()) {
            assertThat(machine.view.read(LIFE_OF_MAP).value())
                    .as("at " + machine.id)
                    .isEqualTo(((Expiry.Operation.ExpireAt) life).millis());
        }
    }

    @Test
    void theLifeOfAKeyGoesAfterItsLastField() {
        a.update(set("f", "1"), expireIn("f", 1_000), new Change<>(LIFE_OF_MAP, at(1_000_000)));
        pass(20_000);
        assertThat(c.view.objects().entries(BUCKET)).isEmpty();
    }

    @Test
    void aMarkGoesAfterTheLastFieldWhileAMemberIsSilent() {
        part();
        a.update(set("f", "1"), expireIn("f", 1_000));
        assertThat(a.view.objects().get(LIFE_OF_MAP)).isNotEqualTo(Expiry.EMPTY);
        pass(20_000);
        assertThat(b.view.objects().entries(BUCKET)).isEmpty();
    }

    @Test
    void longNamesAreRemovedInShortTransactions() {
        for (var i = 0; i < 30; i++) {
            var name = i + "n".repeat(200_000);
            a.update(set(name, "v"), expireIn(name, 1_000));
        }
        var longest = new int[1];
        a.onAction =
                action -> {
                    if (action instanceof Action.Append append) {
                        longest[0] = Math.max(longest[0], append.frame().bytes().length());
                    }
                };
        for (var i = 0; i < 200; i++) {
            cluster.pass(100);
        }
        assertThat(a.view.objects().entries(BUCKET)).isEmpty();
        assertThat(longest[0]).isBetween(1 << 20, 4 << 20);
    }
}
