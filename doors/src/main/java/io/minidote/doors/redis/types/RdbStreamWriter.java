package io.minidote.doors.redis.types;

import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.stream.StreamProducers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Writes a stream as Redis 7.0 stores it: nodes of entries, then the groups.
public final class RdbStreamWriter {

    static final String REPEATED_IDS = "entries whose id another entry has";

    /// A node ends with the entry that reaches this length.
    private static final int NODE_BYTES = 4096;

    /// The flag of an entry that has the fields of the first one in its node.
    private static final int SAME_FIELDS = 2;

    private RdbStreamWriter() {}

    /// See [ListpackWriter#isPortable].
    static boolean isPortable(EntryStream stream) {
        var isPortable = new boolean[] {true};
        forEach(
                stream,
                StreamId.ZERO,
                StreamId.GREATEST,
                entry ->
                        isPortable[0] &=
                                entry.packed().length() < NODE_BYTES
                                        || entry.wordViews().stream()
                                                .allMatch(ListpackWriter::isPortable));
        return isPortable[0];
    }

    /// @return the number of entries that were written
    static long write(EntryStream stream, RdbOutput out) {
        var nodes = new LongSummaryStatistics();
        forEachNode(stream, node -> nodes.accept(node.size()));
        out.number(nodes.getCount());
        forEachNode(
                stream,
                node -> {
                    out.number(2 * Long.BYTES);
                    rawId(node.getFirst().id(), out);
                    pack(node).writeTo(out);
                });
        out.number(nodes.getSum());
        id(stream.lastId(), out);
        if (out.hasCounters()) {
            var first = stream.range(StreamId.ZERO, StreamId.GREATEST, 1);
            id(first.isEmpty() ? StreamId.ZERO : first.getFirst().id(), out);
            id(StreamId.ZERO, out); // the greatest deleted id is not known
            out.number(GroupPlace.added(stream));
        }
        var names = StreamProducers.otherGroups(stream);
        out.number(names.size());
        for (var name : names) {
            out.string(name);
            group(stream, stream.group(name).orElseThrow(), out);
        }
        return nodes.getSum();
    }

    private static void forEachNode(EntryStream stream, Consumer<List<StreamEntry>> action) {
        var node = new ArrayList<StreamEntry>();
        var bytes = new long[1];
        forEach(
                stream,
                StreamId.ZERO,
                StreamId.GREATEST,
                entry -> {
                    node.add(entry);
                    bytes[0] += entry.packed().length();
                    if (bytes[0] >= NODE_BYTES || node.size() == RedisType.PAGE) {
                        action.accept(node);
                        node.clear();
                        bytes[0] = 0;
                    }
                });
        if (!node.isEmpty()) {
            action.accept(node);
        }
    }

    private static ListpackWriter pack(List<StreamEntry> node) {
        var first = node.getFirst().id();
        var fields = everySecond(node.getFirst().wordViews(), 0);
        var pack = new ListpackWriter();
        pack.add(node.size());
        pack.add(0); // deleted entries
        pack.add(fields.size());
        fields.forEach(pack::add);
        pack.add(0);
        for (var entry : node) {
            var words = entry.wordViews();
            var isAlike = everySecond(words, 0).equals(fields);
            var before = pack.size();
            pack.add(isAlike ? SAME_FIELDS : 0);
            pack.add(entry.id().millis() - first.millis());
            pack.add(entry.id().sequence() - first.sequence());
            if (isAlike) {
                everySecond(words, 1).forEach(pack::add);
            } else {
                pack.add(words.size() / 2);
                words.forEach(pack::add);
            }
            pack.add(pack.size() - before);
        }
        return pack;
    }

    private static List<ByteBuffer> everySecond(List<ByteBuffer> words, int from) {
        return IntStream.range(0, words.size() / 2).mapToObj(i -> words.get(2 * i + from)).toList();
    }

    private static void group(EntryStream stream, StreamGroup group, RdbOutput out) {
        var place = GroupPlace.of(stream, group);
        id(place.last(), out);
        if (out.hasCounters()) {
            out.number(place.read());
        }
        var owners = group.owners();
        out.number(owners.values().stream().mapToLong(Integer::longValue).sum());
        for (var pending : group.pendingFrom(StreamId.ZERO)) {
            rawId(pending.id(), out);
            out.littleEndian(pending.delivery().millis());
            out.number(pending.delivery().count());
        }
        var consumers = new TreeSet<>(group.consumerNames());
        consumers.addAll(owners.keySet());
        out.number(consumers.size());
        for (var consumer : consumers) {
            out.string(consumer);
            out.littleEndian(group.seen(consumer));
            out.number(group.countOwned(consumer));
            group.pending().of(consumer, StreamId.ZERO).forEach(each -> rawId(each.id(), out));
        }
    }

    private static void id(StreamId id, RdbOutput out) {
        out.number(id.millis());
        out.number(id.sequence());
    }

    private static void rawId(StreamId id, RdbOutput out) {
        out.bigEndian(id.millis(), Long.BYTES);
        out.bigEndian(id.sequence(), Long.BYTES);
    }

    /// Visits the entries with ids from `from` to `to`. Clients at two replicas may have chosen the
    /// same id; Redis gets the first such entry.
    static void forEach(
            EntryStream stream, StreamId from, StreamId to, Consumer<StreamEntry> action) {
        for (var next = Optional.of(from); next.isPresent(); ) {
            var page = stream.range(next.get(), to, RedisType.PAGE);
            for (var i = 0; i < page.size(); i++) {
                if (i == 0 || !page.get(i).id().equals(page.get(i - 1).id())) {
                    action.accept(page.get(i));
                }
            }
            next =
                    page.size() < RedisType.PAGE || page.getLast().id().equals(to)
                            ? Optional.empty()
                            : page.getLast().id().next();
        }
    }
}
