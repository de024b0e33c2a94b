package io.minidote.crdt.sequence;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/// The index of the names below a [RunNode]. It may accept a name that the node lacks.
///
/// A name is hashed by its replica and its block of counters. A leaf lists its hashes. A branch of
/// leaves has a Bloom filter, which is made from these lists without decoding a run.
final class NameFilter {

    private static final NameFilter ALL = new NameFilter(new int[0], false);

    /// Counters in a block.
    private static final int BLOCK = 8;

    /// Longer ranges of counters are not hashed.
    private static final int MOST_COUNTERS = 2_048;

    private final int[] words;
    private final boolean isBloom;

    private NameFilter(int[] words, boolean isBloom) {
        this.words = words;
        this.isBloom = isBloom;
    }

    static NameFilter of(List<Run> runs) {
        var hashes = IntStream.builder();
        for (var run : runs) {
            if (!add(run.places(), hashes)
                    || run.moved().isPresent() && !add(run.names(), hashes)) {
                return ALL;
            }
        }
        return new NameFilter(hashes.build().toArray(), false);
    }

    private static boolean add(Names names, IntConsumer hashes) {
        if (isLong(names)) {
            return false;
        }
        for (var block = names.first().counter() / BLOCK; block <= lastBlock(names); block++) {
            hashes.accept(hash(names, block));
        }
        return true;
    }

    static NameFilter ofLeaves(RunNode[] leaves) {
        var filters = new ArrayList<NameFilter>(leaves.length);
        var count = 0;
        for (var node : leaves) {
            var filter = node instanceof RunLeaf leaf ? leaf.filter() : of(node.runs());
            if (filter == ALL) {
                return ALL;
            }
            filters.add(filter);
            count += filter.words.length;
        }
        var words = new int[Integer.highestOneBit(count)];
        for (var filter : filters) {
            for (var hash : filter.words) {
                words[hash & words.length - 1] |= bits(hash);
            }
        }
        return new NameFilter(words, true);
    }

    private static boolean isLong(Names names) {
        return names.typed() && names.count() > MOST_COUNTERS;
    }

    private static long lastBlock(Names names) {
        return (names.first().counter() + (names.typed() ? names.count() - 1 : 0)) / BLOCK;
    }

    private static int hash(Names names, long block) {
        var mixed =
                (block + ((long) names.first().replica().hashCode() << 24)) * 0x9E3779B97F4A7C15L;
        return (int) (mixed >>> Integer.SIZE);
    }

    /// Three bits of a word, chosen by the upper half of a hash.
    private static int bits(int hash) {
        return 1 << (hash >>> 27) | 1 << (hash >>> 22) | 1 << (hash >>> 17);
    }

    boolean mayHave(Names names) {
        if (this == ALL || isLong(names)) {
            return true;
        }
        for (var block = names.first().counter() / BLOCK; block <= lastBlock(names); block++) {
            if (has(hash(names, block))) {
                return true;
            }
        }
        return false;
    }

    private boolean has(int hash) {
        if (isBloom) {
            return (words[hash & words.length - 1] & bits(hash)) == bits(hash);
        }
        for (var word : words) {
            if (word == hash) {
                return true;
            }
        }
        return false;
    }
}
