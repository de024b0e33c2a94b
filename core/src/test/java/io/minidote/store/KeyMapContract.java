package io.minidote.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.PersistentMap;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The behaviour of every [KeyMap], on random histories that are compared with a plain map.
abstract class KeyMapContract {

    /// Keeps values that begin with `o` as objects.
    static final Form<Bytes> FORM =
            new Form<>() {
                @Override
                public boolean write(Bytes value, CausalWriter out) {
                    out.writeRaw(value);
                    return value.length() == 0 || value.at(0) != 'o';
                }

                @Override
                public Bytes read(CausalReader in) {
                    return in.readRaw(in.remaining());
                }
            };

    static final Object OWNER = new Object();

    abstract KeyMap<Bytes> empty();

    /// Called after each version of a history.
    ///
    /// @param held the numbers, from 1, of the versions that are still read
    void built(KeyMap.Editor<Bytes> editor, List<Integer> held) {}

    /// Called at the end, when only the newest version is still read.
    void ended(KeyMap.Editor<Bytes> editor) {}

    /// Keys of which many share a place, some are long, and one is empty.
    static Bytes key(Random random) {
        return switch (random.nextInt(20)) {
            case 0 -> Bytes.EMPTY;
            case 1 -> Bytes.of("long".repeat(300) + random.nextInt(5));
            case 2, 3, 4 ->
                    Bytes.of(
                            (random.nextBoolean() ? "Aa" : "BB")
                                    + (random.nextBoolean() ? "Aa" : "BB"));
            default -> Bytes.of("key:" + random.nextInt(300));
        };
    }

    static Bytes value(Random random) {
        var length = random.nextInt(30) == 0 ? random.nextInt(2_000) : random.nextInt(60);
        return Bytes.of((random.nextInt(10) == 0 ? "o" : "v") + "x".repeat(length));
    }

    private record Version(KeyMap<Bytes> map, Map<Bytes, Bytes> plain, int number) {

        void check(Random random) {
            assertThat(map.size()).isEqualTo(plain.size());
            assertThat(map.isEmpty()).isEqualTo(plain.isEmpty());
            for (var i = 0; i < 20; i++) {
                var key = key(random);
                assertThat(map.find(key)).isEqualTo(Optional.ofNullable(plain.get(key)));
            }
        }

        void checkAll(Random random) {
            var told = new HashMap<Bytes, Bytes>();
            map.forEach((key, value) -> assertThat(told.put(key, value)).isNull());
            assertThat(told).isEqualTo(plain);
            var unmarked = new HashMap<Bytes, Bytes>(); // this form marks no value
            map.forEachUnmarked((key, value) -> assertThat(unmarked.put(key, value)).isNull());
            assertThat(unmarked).isEqualTo(plain);
            var model = PersistentMap.<Bytes, Bytes>empty().builder();
            plain.forEach(model::put);
            var from = Integer.toUnsignedLong(random.nextInt());
            var count = 1 + random.nextInt(50);
            var expected = new LinkedHashMap<Bytes, Bytes>();
            var shown = new LinkedHashMap<Bytes, Bytes>();
            assertThat(map.walk(from, count, shown::put))
                    .isEqualTo(model.build().walk(from, count, expected::put));
            assertThat(List.copyOf(shown.entrySet())).isEqualTo(List.copyOf(expected.entrySet()));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void oldVersionsNeverChange(int seed) {
        var random = new Random(seed);
        var editor = empty().edit(OWNER);
        var plain = new HashMap<Bytes, Bytes>();
        var versions = new ArrayList<Version>();
        for (var batch = 1; batch <= 240; batch++) {
            var removes = random.nextInt(4) == 0 ? 9 : 3;
            for (var i = random.nextInt(30); i >= 0; i--) {
                var key = key(random);
                if (random.nextInt(10) < removes) {
                    editor.remove(key);
                    plain.remove(key);
                } else {
                    var value = value(random);
                    editor.put(key, value);
                    plain.put(key, value);
                }
                assertThat(editor.find(key)).isEqualTo(Optional.ofNullable(plain.get(key)));
            }
            assertThat(editor.size()).isEqualTo(plain.size());
            editor.put(Bytes.of("batch"), Bytes.of(batch)); // so each has a version
            plain.put(Bytes.of("batch"), Bytes.of(batch));
            versions.add(new Version(editor.build(), new HashMap<>(plain), batch));
            while (versions.size() > 1 && random.nextInt(3) > 0) {
                versions.remove(random.nextInt(versions.size() - 1));
            }
            built(editor, versions.stream().map(Version::number).toList());
            versions.get(random.nextInt(versions.size())).check(random);
            if (batch % 20 == 0) {
                versions.forEach(version -> version.checkAll(random));
            }
        }
        ended(editor);
        new Version(editor.build(), plain, 0).checkAll(random);
        var again = empty().edit(OWNER);
        plain.forEach(again::put);
        assertThat(editor.weight()).isEqualTo(again.weight());
    }

    @Test
    void othersEditACopy() {
        var mine = empty().edit(OWNER);
        var x = Bytes.of("x");
        mine.put(x, Bytes.of("mine"));
        var view = mine.build();
        var other = view.edit(new Object());
        other.put(x, Bytes.of("other"));
        assertThat(mine.find(x)).contains(Bytes.of("mine"));
        assertThat(view.find(x)).contains(Bytes.of("mine"));
        assertThat(other.build().find(x)).contains(Bytes.of("other"));
    }
}
