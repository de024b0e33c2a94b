package io.minidote.clock;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/// Numbers that bytes have for replicas: from 1, in the order in which they were added.
///
/// One thread adds. Others may ask for the replica of a number that they have read.
public final class ReplicaNumbers {

    /// So many are looked through; beyond that an index is faster.
    private static final int FEW = 8;

    /// Shared numbers have at most this many replicas, and as many successors.
    private static final int MOST_SHARED = 5;

    private static final ReplicaId[] NO_REPLICAS = {};
    private static final ReplicaNumbers[] NO_NUMBERS = {};

    /// The beginning of shared numbers: see [#with]. It must not change.
    public static final ReplicaNumbers NONE = new ReplicaNumbers();

    private volatile ReplicaId[] replicas = NO_REPLICAS;
    private int size;
    private Map<ReplicaId, Integer> index = Collections.emptyMap(); // never iterated

    /// The latest results of [#with]. A cache only: no result depends on it.
    private volatile ReplicaNumbers[] longer = NO_NUMBERS;

    /// These numbers with one more replica. Neither they nor the result may change. Nearly all
    /// objects name the same few replicas, and so share their numbers.
    public ReplicaNumbers with(ReplicaId replica) {
        var known = longer;
        for (var each : known) {
            if (each.replicas[size].equals(replica)) {
                return each;
            }
        }
        var more = fork();
        more.add(replica);
        if (size < MOST_SHARED) {
            var latest = new ReplicaNumbers[Math.min(known.length + 1, MOST_SHARED)];
            latest[0] = more;
            System.arraycopy(known, 0, latest, 1, latest.length - 1);
            longer = latest;
        }
        return more;
    }

    public int size() {
        return size;
    }

    /// A copy to which replicas can be added. These numbers must not change any more: the copy
    /// shares their memory until then.
    public ReplicaNumbers fork() {
        var fork = new ReplicaNumbers();
        fork.replicas = size == replicas.length ? replicas : Arrays.copyOf(replicas, size);
        fork.size = size;
        fork.index = index;
        return fork;
    }

    /// Writes the replicas, for bytes that bring their own numbers.
    public void write(CausalWriter out) {
        out.writeVarint(size);
        for (var i = 0; i < size; i++) {
            out.writeReplica(replicas[i]);
        }
    }

    /// The result must not change.
    public static ReplicaNumbers read(CausalReader in) {
        var numbers = NONE;
        for (var left = in.readVarint(); left > 0; left--) {
            numbers = numbers.with(in.readReplica());
        }
        return numbers;
    }

    /// The number of a replica; 0 where it has none.
    public int find(ReplicaId replica) {
        if (size > FEW) {
            return index.getOrDefault(replica, 0);
        }
        var all = replicas;
        for (var i = 0; i < size; i++) {
            if (all[i].equals(replica)) {
                return i + 1;
            }
        }
        return 0;
    }

    /// Whether bytes with the numbers of `other` mean the same with these. Another thread may be
    /// adding to `other`.
    public boolean includes(ReplicaNumbers other) {
        if (other == this) {
            return true;
        }
        var theirs = other.replicas;
        var count = other.size;
        if (count > size || count > theirs.length) {
            return false;
        }
        for (var i = 0; i < count; i++) {
            if (!replicas[i].equals(theirs[i])) {
                return false;
            }
        }
        return true;
    }

    /// Adds the further replicas of `other`, if that begins with all of these.
    ///
    /// @return whether this [#includes] `other` afterwards
    public boolean extendTo(ReplicaNumbers other) {
        if (other.includes(this)) {
            while (size < other.size) {
                add(other.replicas[size]);
            }
        }
        return includes(other);
    }

    /// Gives the next number to a replica that has none.
    public void add(ReplicaId replica) {
        var grows = size == replicas.length;
        if (grows) {
            replicas = Arrays.copyOf(replicas, Math.max(2, size * 2));
        }
        replicas[size++] = replica;
        if (size == FEW + 1 || size > FEW && grows) {
            index = new HashMap<>();
            for (var i = 0; i < size; i++) {
                index.put(replicas[i], i + 1);
            }
        } else if (size > FEW) {
            index.put(replica, size);
        }
    }

    /// Takes the numbers back that were given after there were `size`.
    void truncate(int size) {
        while (this.size > size) {
            this.size--;
            if (!index.isEmpty()) {
                index.remove(replicas[this.size]);
            }
        }
    }

    public ReplicaId replica(int number) {
        return replicas[number - 1];
    }
}
