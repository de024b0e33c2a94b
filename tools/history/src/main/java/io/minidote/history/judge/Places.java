package io.minidote.history.judge;

import java.util.Arrays;

/// A set of transactions, grouped by chain and sorted by position.
final class Places {

    static final Places NOWHERE = new Places();

    private final int[] chains;

    /// The index in `positions` at which each chain begins, and the end of the last one.
    private final int[] starts;

    private final int[] positions;

    /// Transactions in no chain, because it is unknown whether they happened.
    private final int[] strays;

    private Places() {
        chains = new int[0];
        starts = new int[1];
        positions = new int[0];
        strays = new int[0];
    }

    Places(Ints transactions, Chains in) {
        var keys = new long[transactions.size()];
        var stray = new Ints();
        var count = 0;
        for (var i = 0; i < transactions.size(); i++) {
            var transaction = transactions.get(i);
            if (in.contains(transaction)) {
                keys[count++] =
                        (long) in.chainOf(transaction) << Integer.SIZE | in.positionOf(transaction);
            } else {
                stray.add(transaction);
            }
        }
        Arrays.sort(keys, 0, count);
        strays = stray.toArray();
        positions = new int[count];
        var found = new Ints();
        var begins = new Ints();
        for (var i = 0; i < count; i++) {
            var chain = (int) (keys[i] >>> Integer.SIZE);
            positions[i] = (int) keys[i];
            if (found.size() == 0 || found.last() != chain) {
                found.add(chain);
                begins.add(i);
            }
        }
        begins.add(count);
        chains = found.toArray();
        starts = begins.toArray();
    }

    /// The number of chains with transactions of this set.
    int chains() {
        return chains.length;
    }

    int chain(int i) {
        return chains[i];
    }

    /// The number of transactions in all chains.
    int count() {
        return positions.length;
    }

    /// The index at which the `i`th chain begins.
    int start(int i) {
        return starts[i];
    }

    /// The indexes at which all chains begin.
    int[] starts() {
        return Arrays.copyOf(starts, chains.length);
    }

    /// Whether a place belongs to the `i`th chain and is before a position.
    boolean isBefore(int place, int i, int position) {
        return place < starts[i + 1] && positions[place] < position;
    }

    int position(int place) {
        return positions[place];
    }

    /// The number of transactions in the chains before the `i`th, and in the `i`th before a
    /// position.
    int rank(int i, int position) {
        var found = Arrays.binarySearch(positions, starts[i], starts[i + 1], position);
        return found >= 0 ? found : -found - 1;
    }

    /// The last position in the `i`th chain before another position, or -1.
    int last(int i, int before) {
        var rank = rank(i, before);
        return rank == starts[i] ? -1 : positions[rank - 1];
    }

    /// The first position in the `i`th chain at or after another position, or -1.
    int first(int i, int from) {
        var rank = rank(i, from);
        return rank == starts[i + 1] ? -1 : positions[rank];
    }

    int[] strays() {
        return strays;
    }
}
