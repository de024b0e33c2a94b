package io.minidote.crdt.stream;

import io.minidote.base.Bytes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The tokens with which producers have added entries to a stream, so that a retry adds nothing.
///
/// They are the pending entries of three reserved groups. A group is a table by entry id with an
/// index by name, and it is merged, copied and deleted with its stream. Two replicas that get the
/// same token concurrently both add an entry.
public record StreamProducers(EntryStream stream) {

    /// Each remembered entry is pending for its producer.
    public static final Bytes PRODUCERS = Bytes.of("minidote:idmp:producers");

    /// Each remembered entry is pending for the [#name] of its token.
    public static final Bytes TOKENS = Bytes.of("minidote:idmp:tokens");

    /// Has each [Figure] as a number of deliveries. Of concurrent values the newest wins.
    public static final Bytes FIGURES = Bytes.of("minidote:idmp:figures");

    public static final List<Bytes> GROUPS = List.of(PRODUCERS, TOKENS, FIGURES);

    /// Maximum number of expired tokens that are dropped for each new one.
    private static final int SWEPT = 4;

    public enum Figure {
        /// The life of a token.
        SECONDS(1, 100),
        /// The maximum number of tokens of a producer.
        MOST(2, 100),
        ADDED(3, 0),
        DUPLICATES(4, 0);

        private final int number;
        public final long usual;

        Figure(int number, long usual) {
            this.number = number;
            this.usual = usual;
        }

        public StreamId id() {
            return new StreamId(0, number);
        }
    }

    /// The names of the groups of clients, in their order.
    public static List<Bytes> otherGroups(EntryStream stream) {
        return stream.groupNames().stream().filter(name -> !GROUPS.contains(name)).toList();
    }

    public static Bytes name(Bytes producer, Bytes token) {
        return StreamEntry.pack(List.of(producer, token));
    }

    private StreamGroup group(Bytes name) {
        return stream.group(name).orElse(StreamGroup.EMPTY);
    }

    public long get(Figure figure) {
        return group(FIGURES)
                .find(figure.id())
                .map(each -> each.delivery().count())
                .orElse(figure.usual);
    }

    /// The least id whose token has not expired.
    private StreamId oldest(long now) {
        return new StreamId(Math.max(0, now - 1_000 * get(Figure.SECONDS)), 0);
    }

    /// The entry that was added with a token.
    public Optional<StreamId> find(Bytes producer, Bytes token, long now) {
        return group(TOKENS).owned(name(producer, token), oldest(now), 1).stream().findFirst();
    }

    /// Whether an entry has a token, expired or not.
    public boolean has(StreamId id, Bytes producer, Bytes token) {
        return group(TOKENS).owned(name(producer, token), id, 1).contains(id);
    }

    /// The producer of each token that has not expired.
    public List<Bytes> tracked(long now) {
        var producers = new ArrayList<Bytes>();
        group(PRODUCERS)
                .pendingFrom(oldest(now))
                .forEach(each -> producers.add(each.delivery().consumer()));
        return producers;
    }

    /// The operations that remember a new token, and drop old ones.
    ///
    /// The token of an old entry has expired from the start. It drops no expired tokens while they
    /// are few, so that [#has] notices the repetition of a request.
    public List<StreamOperation> add(Bytes producer, Bytes token, StreamId id, long now) {
        var producers = group(PRODUCERS);
        var excess = Math.clamp(producers.countOwned(producer) + 1L - get(Figure.MOST), 0, SWEPT);
        var dropped = new TreeSet<>(producers.owned(producer, StreamId.ZERO, excess));
        producers.find(id).ifPresent(_ -> dropped.add(id));
        var oldest = oldest(now);
        var sweeps = id.compareTo(oldest) >= 0 || producers.pending().size() >= get(Figure.MOST);
        for (var each : producers.pendingFrom(StreamId.ZERO)) {
            if (!sweeps || dropped.size() >= SWEPT || each.id().compareTo(oldest) >= 0) {
                break;
            }
            dropped.add(each.id());
        }
        var operations = new ArrayList<>(set(Figure.ADDED, get(Figure.ADDED) + 1));
        drop(PRODUCERS, dropped, operations);
        drop(TOKENS, dropped, operations);
        operations.addAll(put(PRODUCERS, producer, id, 1));
        operations.addAll(put(TOKENS, name(producer, token), id, 1));
        return operations;
    }

    /// A name is deleted with its last entry.
    private void drop(Bytes table, Set<StreamId> ids, List<StreamOperation> operations) {
        var group = group(table);
        var byName = new TreeMap<Bytes, List<StreamId>>();
        for (var id : ids) {
            group.find(id)
                    .ifPresent(each ->
                            byName.computeIfAbsent(
                                            each.delivery().consumer(), _ -> new ArrayList<>())
                                    .add(id));
        }
        byName.forEach((name, own) ->
                operations.add(
                        own.size() == group.countOwned(name)
                                ? new StreamOperation.DeleteConsumer(table, name)
                                : new StreamOperation.Acknowledge(table, own)));
    }

    public List<StreamOperation> set(Figure figure, long value) {
        return put(FIGURES, Bytes.EMPTY, figure.id(), value);
    }

    /// The operations that drop all tokens.
    public List<StreamOperation> clear() {
        return Stream.of(PRODUCERS, TOKENS)
                .filter(stream::hasGroup)
                .<StreamOperation>map(StreamOperation.DestroyGroup::new)
                .toList();
    }

    private List<StreamOperation> put(Bytes table, Bytes name, StreamId id, long count) {
        var claim =
                new StreamOperation.Claim(
                        table, name, 0, List.of(new StreamOperation.Claimed(id, count)));
        return stream.hasGroup(table)
                ? List.of(claim)
                : List.of(new StreamOperation.RestoreGroup(table), claim);
    }
}
