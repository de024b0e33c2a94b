package io.minidote.crdt.json;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the members of a large object, with about three bytes for each.
///
/// It is an immutable hash table. An entry has one byte of the name's hash, and the _group_ of the
/// member's position. So a result is a hint: the caller looks for the name in that group.
final class NameIndex implements Weighed {

    /// A group has the positions that differ only in these bits.
    static final int GROUP_BITS = 3;

    /// The entries in a bucket of a new index, on average.
    private static final int LOAD = 64;

    private static final long SEED = 0x6A73_6F6EL;

    /// A square of buckets, so that a change copies two short arrays.
    private final byte[][][] buckets;

    private final long bytes;

    private NameIndex(byte[][][] buckets, long bytes) {
        this.buckets = buckets;
        this.bytes = bytes;
    }

    static NameIndex of(Siblings members) {
        var side = (int) Math.ceil(Math.sqrt((double) members.count() / LOAD));
        var writers = new ByteWriter[side * side];
        Arrays.setAll(writers, _ -> new ByteWriter(4 * LOAD));
        for (var leaf : LeafTree.list(members)) {
            if (leaf instanceof TextRun run) {
                var slice = run.slice();
                var index = 0;
                for (var each = slice.cursor(); each.next(); index++) {
                    add(each.escapedName(), Note.of(slice.notes(), index).key().offset, writers);
                }
            } else {
                add(leaf.firstName(), leaf.firstKey().offset, writers);
            }
        }
        var buckets = new byte[side][side][];
        var bytes = 0L;
        for (var i = 0; i < writers.length; i++) {
            buckets[i / side][i % side] = writers[i].toArray();
            bytes += writers[i].length();
        }
        return new NameIndex(buckets, bytes);
    }

    private static void add(Bytes name, long position, ByteWriter[] writers) {
        var hash = name.hash(SEED);
        write(hash, position, writers[bucket(hash, writers.length)]);
    }

    private static void write(long hash, long position, ByteWriter out) {
        out.writeByte((byte) hash);
        out.writeVarint(position >> GROUP_BITS);
    }

    private static int bucket(long hash, int buckets) {
        return (int) ((hash >>> 32) * buckets >>> 32);
    }

    private int bucket(long hash) {
        return bucket(hash, buckets.length * buckets.length);
    }

    private byte[] entries(int bucket) {
        return buckets[bucket / buckets.length][bucket % buckets.length];
    }

    /// Whether its size suits an object with so many members.
    boolean suits(int members) {
        var planned = (long) LOAD * buckets.length * buckets.length;
        return members <= 2 * planned && (buckets.length <= 2 || members >= planned / 3);
    }

    /// The groups in which a member may be.
    List<Long> groups(Bytes name) {
        var hash = name.hash(SEED);
        var groups = new ArrayList<Long>(2);
        for (var in = new ByteReader(Bytes.owning(entries(bucket(hash)))); in.remaining() > 0; ) {
            if ((byte) in.readByte() == (byte) hash) {
                groups.add(in.readVarint());
            } else {
                in.skipVarints(1);
            }
        }
        return groups;
    }

    /// Adds or removes a member.
    NameIndex with(Bytes name, long position, boolean isMember) {
        var hash = name.hash(SEED);
        var bucket = bucket(hash);
        var old = Bytes.owning(entries(bucket));
        var out = new ByteWriter(old.length() + 16);
        var gone = isMember ? null : find(old, hash, position);
        out.writeRaw(old, 0, gone == null ? old.length() : gone.from);
        if (gone != null) {
            out.writeRaw(old, gone.to, old.length());
        } else if (isMember) {
            write(hash, position, out);
        }
        var changed = buckets.clone();
        var row = bucket / buckets.length;
        changed[row] = buckets[row].clone();
        changed[row][bucket % buckets.length] = out.toArray();
        return new NameIndex(changed, bytes + out.length() - old.length());
    }

    private record Entry(int from, int to) {}

    private static @Nullable Entry find(Bytes entries, long hash, long position) {
        for (var in = new ByteReader(entries); in.remaining() > 0; ) {
            var from = in.position();
            var mark = (byte) in.readByte();
            if (in.readVarint() == position >> GROUP_BITS && mark == (byte) hash) {
                return new Entry(from, in.position());
            }
        }
        return null;
    }

    @Override
    public long weight() {
        var side = buckets.length;
        return Weighed.object(12)
                + (side + 1L) * Weighed.array(4L * side)
                + 20L * side * side
                + bytes;
    }
}
