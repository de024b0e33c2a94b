package io.minidote.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteTreeTest {

    private record Entry(long order, Bytes name, Bytes value) {
        static Entry of(TreeEntry entry) {
            return new Entry(entry.order(), entry.name(), entry.value());
        }
    }

    private static final Comparator<Entry> ORDER =
            Comparator.comparingLong(Entry::order).thenComparing(Entry::name);

    private static Entry any(Random random, int seed) {
        var n = random.nextInt(6_000);
        var order =
                switch (seed % 3) {
                    case 0 -> Integer.toUnsignedLong(HashTrie.mix(n / 2));
                    case 1 -> n % 3 - 1;
                    default -> n / 20 * 0x9E3779B97F4A7C15L + n % 10;
                };
        var name = n % 97 == 0 ? "\0".repeat(n / 97) : "né".repeat(n % 50 == 0 ? 100 : n % 5) + n;
        var value = new byte[random.nextInt(random.nextInt(300) == 0 ? 80_000 : 60)];
        if (value.length > 0) {
            value[value.length - 1] = (byte) random.nextInt();
        }
        return new Entry(order, Bytes.of(name), Bytes.owning(value));
    }

    private static List<Entry> entries(ByteTree tree) {
        var all = new ArrayList<Entry>();
        for (var at = tree.at(0); at.hasEntry(); at.next()) {
            all.add(Entry.of(at));
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void behavesLikeASortedListAndKeepsEarlierVersions(int seed) {
        var random = new Random(seed);
        var empty = seed % 3 == 0 ? ByteTree.NARROW : ByteTree.EMPTY;
        var tree = empty;
        var model = new ArrayList<Entry>();
        for (var round = 0; round < 16; round++) {
            var earlier = tree;
            var earlierModel = List.copyOf(model);
            var editor = tree.edit();
            for (var left = random.nextInt(seed < 3 ? 1_500 : 50); left > 0; left--) {
                var removes = !model.isEmpty() && random.nextInt(16) < round;
                var entry =
                        removes && left % 9 > 0
                                ? model.get(random.nextInt(model.size()))
                                : any(random, seed);
                var index = Collections.binarySearch(model, entry, ORDER);
                var at = tree.seek(entry.order, entry.name);
                assertThat(at.isFound() ? at.rank() : ~at.rank()).isEqualTo(index);
                if (index >= 0) {
                    model.remove(index);
                }
                if (removes) {
                    tree = tree.without(entry.order, entry.name);
                    editor.remove(entry.order, entry.name);
                } else {
                    model.add(at.rank(), entry);
                    tree = tree.with(entry.order, entry.name, entry.value);
                    editor.put(entry.order, entry.name, entry.value);
                }
            }
            assertThat(editor.build()).isEqualTo(tree);
            tree = random.nextBoolean() ? tree : editor.build();
            if (round % 4 == 3) {
                var to = random.nextInt(model.size() + 1);
                var from = random.nextInt(to + 1);
                tree = tree.remove(from, to);
                model.subList(from, to).clear();
            }
            assertThat(entries(tree)).isEqualTo(model);
            assertThat(entries(earlier)).isEqualTo(earlierModel);
            var anew = empty.edit();
            var byName = new ArrayList<Entry>();
            tree.forEachByName(entry -> byName.add(Entry.of(entry)));
            byName.forEach(entry -> anew.put(entry.order, entry.name, entry.value));
            assertThat(byName).isSortedAccordingTo(Comparator.comparing(Entry::name));
            assertThat(anew.build()).isEqualTo(tree);
        }
    }

    private static ByteTree numbers(int count) {
        var tree = ByteTree.EMPTY;
        for (var i = 0; i < count; i++) {
            tree = tree.replace(i, i, i, Bytes.EMPTY, Bytes.of(i));
        }
        return tree;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shortBatchesInALargeTreeEqualSingleChanges(int seed) {
        var random = new Random(seed);
        var single = seed == 0 ? ByteTree.NARROW : ByteTree.EMPTY;
        var batched = single;
        for (var round = 0; round < 400; round++) {
            var editor = batched.edit();
            for (var left = random.nextInt(40); left > 0; left--) {
                var entry = any(random, seed);
                if (round < 200 && left % 8 > 0) {
                    single = single.with(entry.order, entry.name, entry.value);
                    editor.put(entry.order, entry.name, entry.value);
                    continue;
                }
                if (left % 8 > 0 && !single.isEmpty()) {
                    entry = Entry.of(single.at(random.nextInt(single.size())));
                }
                single = single.without(entry.order, entry.name);
                editor.remove(entry.order, entry.name);
            }
            batched = editor.build();
            assertThat(batched).isEqualTo(single);
        }
    }

    @Test
    void cursorMovesBackwardsFromBehindTheEnd() {
        var at = numbers(3_000).seek(Long.MAX_VALUE, Bytes.EMPTY);
        assertThat(at.hasEntry()).isFalse();
        for (var i = 2_999; i >= 0; i--) {
            at.moveTo(at.rank() - 1);
            assertThat(at.order()).isEqualTo(i);
        }
        at.moveTo(at.rank() - 1);
        assertThat(at.hasEntry()).isFalse();
    }

    @Test
    void treesDifferInOneValue() {
        var tree = numbers(3_000);
        assertThat(tree.with(2_000, Bytes.EMPTY, Bytes.of(2_001))).isNotEqualTo(tree);
        assertThat(tree.with(2_000, Bytes.EMPTY, Bytes.of(2_000))).isEqualTo(tree);
    }

    @Test
    void shrunkenTreeFitsIntoARecordAgain() {
        var tree = numbers(3_000).remove(30, 2_970);
        assertThat(tree.isSmall()).isTrue();
        var out = new ByteWriter();
        tree.write(out);
        assertThat(ByteTree.read(new ByteReader(out.toBytes()), ByteTree.EMPTY)).isEqualTo(tree);
    }

    @Test
    void changesBesideALongEntryDoNotCopyIt() {
        var name = Bytes.of("m");
        var tree = ByteTree.EMPTY.with(0, name, Bytes.owning(new byte[100_000]));
        var leaf = tree.at(0).leaf;
        for (var i = 500; i > 0; i--) {
            tree = tree.with(i, name, name).with(-i, name, name);
        }
        assertThat(tree.seek(0, name).leaf).isSameAs(leaf);
        var leaves = new ArrayList<byte[]>();
        TreeBranch.forEachLeaf(tree.root, leaves::add);
        assertThat(leaves.size()).isLessThan(50);
    }
}
