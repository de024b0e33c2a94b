package io.minidote.crdt.entries;

import io.minidote.base.ByteTree;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.LongSet;
import io.minidote.base.PersistentMap;
import io.minidote.base.TreeAppender;
import io.minidote.base.TreeEntry;
import io.minidote.base.TreeLoader;
import java.nio.ByteBuffer;
import java.util.function.ToLongFunction;

/// The entries in a sorted set's tree of scores. A long member is not stored there a second time:
/// its entry refers to the tree of members.
///
/// ```
/// short member:  order of the score | member           | no value
/// long member:   order of the score | its first bytes  | place 4, and perhaps its other bytes
/// ```
///
/// Without the other bytes, the entry means the first member with that place and prefix. Entries
/// with the same score and prefix are in the order of their whole members, so they are changed by
/// rank.
public final class RankEntries {
    /// A member of at least this length is long. Numbers, UUIDs and SHA-1 sums are shorter.
    public static final int PREFIX = 48;

    private RankEntries() {}

    public static boolean isLong(Bytes member) {
        return member.length() >= PREFIX;
    }

    public static Bytes prefix(Bytes member) {
        return member.slice(0, PREFIX);
    }

    /// The value of a long member's entry.
    ///
    /// @param isFirst whether the member is its own [#first]
    public static Bytes reference(Bytes member, boolean isFirst) {
        var rest = isFirst ? Bytes.EMPTY : member.slice(PREFIX, member.length());
        return Bytes.owning(
                ByteBuffer.allocate(Integer.BYTES + rest.length())
                        .putInt((int) PersistentMap.place(member))
                        .put(rest.asBuffer())
                        .array());
    }

    /// The first of `members` with the place and the prefix of a long member; else that member.
    public static Bytes first(ByteTree members, Bytes member) {
        var place = PersistentMap.place(member);
        var prefix = prefix(member);
        var at = members.seek(place, prefix);
        var found = at.hasEntry() && at.order() == place ? at.name() : member;
        return found.startsWith(prefix) ? found : member;
    }

    public static Bytes member(ByteTree members, TreeEntry entry) {
        var name = entry.name();
        if (!isLong(name)) {
            return name;
        }
        var value = entry.value().asBuffer();
        var place = Integer.toUnsignedLong(value.getInt());
        return value.hasRemaining()
                ? Bytes.owning(
                        ByteBuffer.allocate(PREFIX + value.remaining())
                                .put(name.asBuffer())
                                .put(value)
                                .array())
                : members.seek(place, name).name();
    }

    /// The rank that a member with this order has, or would get.
    public static int rank(ByteTree members, ByteTree ranks, long order, Bytes member) {
        if (!isLong(member)) {
            return ranks.seek(order, member).rank();
        }
        var prefix = prefix(member);
        var at = ranks.seek(order, prefix);
        if (!at.isFound()) {
            return at.rank();
        }
        var found = at.rank();
        var low = 0;
        for (var high = ranks.size(); low < high; at.moveTo(low + high >>> 1)) {
            var comparison =
                    at.order() == order && at.name().equals(prefix)
                            ? member(members, at).compareTo(member)
                            : at.rank() - found;
            if (comparison == 0) {
                return at.rank();
            } else if (comparison < 0) {
                low = at.rank() + 1;
            } else {
                high = at.rank();
            }
        }
        return low;
    }

    /// The tree for members that all exist.
    ///
    /// @param order gives that of a member's score
    public static ByteTree of(ByteTree members, ToLongFunction<TreeEntry> order) {
        var all = new TreeAppender(ByteTree.EMPTY);
        for (var at = members.at(0); at.hasEntry(); at.next()) {
            if (at.valueFrom() - at.nameFrom() >= PREFIX) {
                var loader = new Loader(members.size());
                members.forEachByName(
                        each -> loader.add(each.name(), true, order.applyAsLong(each)));
                return loader.build();
            }
            all.begin(order.applyAsLong(at), at.leaf(), at.nameFrom(), at.valueFrom(), 0);
        }
        return all.sort();
    }

    /// Builds the tree from all entries of the members, in the order of their names.
    public static final class Loader {
        private final TreeLoader tree;
        private final ByteWriter body = new ByteWriter();

        /// The prefix of the latest long member, and the places of the members that share it.
        private Bytes prefix = Bytes.EMPTY;

        private final LongSet places = new LongSet();

        public Loader(int count) {
            tree = new TreeLoader(ByteTree.EMPTY, count);
        }

        /// @param exists false for the trace of a removed member
        public void add(Bytes member, boolean exists, long order) {
            body.clear();
            if (isLong(member)) {
                if (prefix.length() == 0 || !member.startsWith(prefix)) {
                    prefix = prefix(member);
                    places.clear();
                }
                var place = PersistentMap.place(member);
                body.writeBytes(prefix);
                body.writeRaw(reference(member, !places.contains(place)));
                places.add(place);
            } else {
                body.writeBytes(member);
            }
            if (exists) {
                tree.add(order, body);
            }
        }

        public ByteTree build() {
            return tree.build();
        }
    }
}
