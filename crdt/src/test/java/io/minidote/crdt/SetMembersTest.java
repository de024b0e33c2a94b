package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotMap;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.entries.SetMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members in a tree behave as a [DotMap] does, in trees of one to three levels.
class SetMembersTest {

    private final Random random = new Random(1);
    private SetMembers members = SetMembers.EMPTY;
    private DotMap<Bytes> model = DotMap.empty();
    private VectorClock clock = VectorClock.EMPTY;

    /// Every fourth one shares its place with up to 127 others, and a few are longer than a leaf.
    private static Bytes member(int number) {
        if (number % 4 != 0) {
            return Bytes.of("member " + number + "x".repeat(number % 101 == 0 ? 1_000 : 0));
        }
        var text = new StringBuilder().append(number >> 9);
        for (var bit = 2; bit < 9; bit++) {
            text.append((number >> bit & 1) == 0 ? "Aa" : "BB");
        }
        return Bytes.of(text.toString());
    }

    private void change(int range, int times, int percentAdds) {
        for (var i = 0; i < times; i++) {
            var member = List.of(member(random.nextInt(range)));
            var origin = new ReplicaId("r" + random.nextInt(3), 1);
            var dot = new Dot(origin, clock.get(origin) + 1);
            clock = clock.with(dot);
            Predicate<Dot> saw =
                    random.nextInt(9) == 0 ? other -> other.replica().equals(origin) : _ -> true;
            if (random.nextInt(100) < percentAdds) {
                members = members.change(member, dots -> dots.without(saw).with(dot));
                model = changed(member, dots -> dots.without(saw).with(dot));
            } else {
                members = members.change(member, dots -> dots.without(saw));
                model = changed(member, dots -> dots.without(saw));
            }
            assertThat(members.entries().get(member.getFirst()))
                    .isEqualTo(model.get(member.getFirst()));
        }
    }

    private static Bytes written(SetMembers members) {
        var out = new CausalWriter();
        members.entries().writer().write(out);
        return out.toBytes();
    }

    private void assertSame(SetMembers members, DotMap<Bytes> model) {
        var expected = new CausalWriter();
        model.write(expected, CausalWriter::writeBytes);
        assertThat(written(members)).isEqualTo(expected.toBytes());

        assertThat(List.copyOf(members.sorted())).isEqualTo(List.copyOf(model.keys()));
        model.forEach((member, dots) -> assertThat(members.entries().get(member)).isEqualTo(dots));
        for (var index = 0; index < model.size(); index += 1 + random.nextInt(9)) {
            assertThat(members.at(index)).isEqualTo(model.dots().at(index).getKey());
        }
        var place = PersistentMap.START;
        do {
            var count = 1 + random.nextInt(60);
            var shown = new ArrayList<Bytes>();
            var wanted = new ArrayList<Bytes>();
            var next = members.walk(place, count, shown::add);
            assertThat(next)
                    .isEqualTo(model.dots().walk(place, count, (key, _) -> wanted.add(key)));
            assertThat(shown).isEqualTo(wanted);
            place = next;
        } while (place != PersistentMap.START);
    }

    private DotMap<Bytes> changed(List<Bytes> keys, UnaryOperator<DotSet> change) {
        var changed = model;
        for (var key : keys) {
            changed = changed.put(key, change.apply(changed.get(key)));
        }
        return changed;
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 100, 4_000})
    void theyGrowShrinkAndAreReadAgain(int range) {
        for (var percentAdds : List.of(90, 50, 5, 70, 0, 0)) {
            var earlier = members;
            var earlierBytes = written(earlier);
            change(range, 3 * range, percentAdds);
            assertSame(members, model);
            assertThat(written(earlier)).isEqualTo(earlierBytes);
            var read = SetMembers.read(new CausalReader(written(members)));
            assertSame(read, model);
            assertThat(read.weight()).isEqualTo(members.weight());
            assertThat(read).isEqualTo(members).hasSameHashCodeAs(members);
            members = random.nextBoolean() ? read : members;
        }
        assertThat(members.change(List.copyOf(model.keys()), dots -> dots.without(_ -> true)))
                .isSameAs(SetMembers.EMPTY);
    }

    @Test
    void mergesAndResetsHaveTheSameResult() {
        change(2_000, 3_000, 80);
        var first = members;
        var firstModel = model;
        var mine = clock.with(new ReplicaId("r0", 1), 500);
        change(2_000, 2_000, 50);
        assertThat(members).isNotEqualTo(first);
        assertSame(
                first.merge(mine, members, clock, _ -> {}), firstModel.merge(mine, model, clock));
        var reset = new Dot(new ReplicaId("other", 1), 1);
        assertSame(
                members.reset(new Stamp(reset, reset, mine, HybridTime.ZERO)),
                model.without(mine::contains));
    }

    @Test
    void manyChangeAtOnce() {
        change(400, 200, 80);
        var many = IntStream.range(100, 900).mapToObj(i -> member(i % 700)).toList();
        var dot = new Dot(new ReplicaId("other", 1), 1);
        Predicate<Dot> saw = other -> other.counter() % 2 == 0;
        assertSame(
                members.change(many, dots -> dots.without(saw).with(dot)),
                changed(many, dots -> dots.without(saw).with(dot)));
        assertSame(
                members.change(many, dots -> dots.without(saw)),
                changed(many, dots -> dots.without(saw)));
    }

    @Test
    void anotherDotMakesThemUnequal() {
        change(4_000, 3_000, 100);
        var member = List.of(member(1));
        var dot = new Dot(new ReplicaId("r", 1), 1);
        assertThat(members.change(member, _ -> dot))
                .isEqualTo(members.change(member, _ -> dot))
                .isNotEqualTo(members.change(member, _ -> dot.plus(1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a c b", "a b b", "b a", "a a", "a bb b"})
    void savedMembersMustAscend(String names) {
        var out = new CausalWriter();
        var all = List.of(names.split(" "));
        out.writeVarint(all.size());
        for (var name : all) {
            out.writeBytes(Bytes.of(name));
            out.writeDots(new Dot(new ReplicaId("a", 1), 1));
        }
        assertThatThrownBy(() -> SetMembers.read(new CausalReader(out.toBytes())))
                .hasMessageContaining("in ascending order");
    }
}
