package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.base.FewElements;
import io.minidote.base.PersistentMap;
import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.lanes.StreamLane;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Entries in the order of their ids, as in a Redis stream, with consumer groups.
///
/// Replicas add entries concurrently, so an entry may arrive after others with greater ids. Readers
/// must not miss it, and the id of a reader's last entry does not tell which entries it has read. A
/// clock does: of each replica's entries, a reader has read a prefix. `StreamReaders` remembers the
/// clock for each id that this replica has returned to a reader. For an id from any source,
/// [#readUpTo] gives a lower bound.
///
/// Two rules make that work. An id is greater than all ids that its writer had seen, and an answer
/// is in the order of ids. So a reader never gets an entry before one that its writer had seen.
///
/// Nothing is kept for a removed entry.
///
/// The entries that two transactions add in the same millisecond can alternate, because their ids
/// order them. Ids identify their replica also when `forget` has left a single member, because the
/// forgotten node may still run.
///
/// A reader that comes from another replica gets all entries that the writer of its last entry had
/// not seen. Without its clock, it can miss entries at a replica that does not know a new member
/// yet.
///
/// @param lanes the entries by the replica that added them, in the order of replicas
/// @param groups the consumer groups by name
public record EntryStream(List<StreamLane> lanes, PersistentMap<Bytes, GroupCreations> groups)
        implements Crdt<EntryStream, StreamOperation, StreamEffect> {

    public static final EntryStream EMPTY = new EntryStream(List.of(), PersistentMap.empty());

    public static final DataType<EntryStream, StreamOperation, StreamEffect> TYPE =
            new StreamType();

    public EntryStream {
        lanes = List.copyOf(lanes);
    }

    // --- entries

    public int size() {
        var size = 0;
        for (var lane : lanes) {
            size += lane.entries().size();
        }
        return size;
    }

    /// The last id of the stream. Its entry may have been removed.
    public StreamId lastId() {
        var last = StreamId.ZERO;
        for (var lane : lanes) {
            last = lane.top().compareTo(last) > 0 ? lane.top() : last;
        }
        return last;
    }

    /// Number of entries ever added.
    public long added() {
        return lanes.stream().mapToLong(StreamLane::added).sum();
    }

    /// The first `most` entries with ids from `from` to `to`.
    public List<StreamEntry> range(StreamId from, StreamId to, int most) {
        return first(
                most,
                Comparator.naturalOrder(),
                lane -> {
                    var first = lane.countBelow(from);
                    return lane.entries().slice(first, Math.max(first, end(lane, to, first, most)));
                });
    }

    private static int end(StreamLane lane, StreamId to, int first, int most) {
        return (int) Math.min(lane.countUpTo(to), (long) first + most);
    }

    /// The last `most` entries with ids from `from` to `to`, in descending order.
    public List<StreamEntry> reverseRange(StreamId from, StreamId to, int most) {
        return first(
                most,
                Comparator.reverseOrder(),
                lane -> {
                    var end = lane.countUpTo(to);
                    var first = Math.max(lane.countBelow(from), (long) end - most);
                    return lane.entries().slice((int) Math.min(first, end), end).reversed();
                });
    }

    /// The first entries of all lanes together.
    private List<StreamEntry> first(
            int most,
            Comparator<StreamEntry> order,
            Function<StreamLane, List<StreamEntry>> ofLane) {
        if (lanes.size() == 1) {
            return ofLane.apply(lanes.getFirst());
        }
        var found = new ArrayList<StreamEntry>();
        for (var lane : lanes) {
            found.addAll(ofLane.apply(lane));
        }
        found.sort(order);
        return found.size() > most ? found.subList(0, most) : found;
    }

    /// Number of entries with lesser ids.
    public long countBelow(StreamId id) {
        var count = 0L;
        for (var lane : lanes) {
            count += lane.countBelow(id);
        }
        return count;
    }

    /// Whether there is an entry with this id.
    public boolean contains(StreamId id) {
        return !range(id, id, 1).isEmpty();
    }

    /// The id up to which entries must be removed so that `stay` of them remain; empty if there are
    /// not more.
    public Optional<StreamId> upToAllBut(long stay) {
        var gone = size() - stay;
        if (gone <= 0) {
            return Optional.empty();
        }
        return stay == 0 ? Optional.of(StreamId.GREATEST) : idAt((int) gone).previous();
    }

    /// The id of the entry at an index: the greatest id with no more entries before it.
    private StreamId idAt(int index) {
        if (lanes.size() == 1) {
            return lanes.getFirst().entries().at(index).id();
        }
        if (index <= 2) {
            return range(StreamId.ZERO, StreamId.GREATEST, index + 1).getLast().id();
        }
        var id = StreamId.ZERO;
        for (var lane : lanes) {
            var least = id;
            var most = index < lane.entries().size() ? lane.entries().at(index).id() : lane.top();
            var count =
                    lane.entries()
                            .count((leaf, at) -> hasFewBelow(leaf.id(at), index, least, most));
            id = count == 0 ? id : id.max(lane.entries().at(count - 1).id());
        }
        return id;
    }

    /// Whether at most `count` entries have lesser ids. That holds for `least`, and for no id
    /// beyond `most` that is asked for.
    private boolean hasFewBelow(StreamId id, int count, StreamId least, StreamId most) {
        return id.compareTo(least) <= 0 || id.compareTo(most) <= 0 && countBelow(id) <= count;
    }

    // --- readers

    /// The clock of a reader that has read all entries.
    public VectorClock everything() {
        var all = VectorClock.EMPTY;
        for (var lane : lanes) {
            all = all.with(lane.replica(), lane.last());
        }
        return all;
    }

    /// Lower bound of the entries that a reader has read if the last one it got, from any replica,
    /// had this id.
    ///
    /// If that entry was removed, the latest earlier entry of the same replica takes its place; the
    /// id contains the number of that replica. A generated id plus 1 stands for the generated id.
    /// For any other id, all entries here with lesser ids count as read.
    ///
    /// @param replicas all known replicas, also those without entries here
    public VectorClock readUpTo(StreamId last, Supplier<Collection<ReplicaId>> replicas) {
        if (last.equals(StreamId.ZERO)) {
            return VectorClock.EMPTY;
        }
        return readWith(last, replicas)
                .or(() ->
                        last.previous()
                                .filter(StreamId::hasNumber)
                                .flatMap(id -> readWith(id, replicas)))
                .orElseGet(() -> upTo(last));
    }

    /// Empty if no entry has the id and no replica has generated it.
    private Optional<VectorClock> readWith(StreamId id, Supplier<Collection<ReplicaId>> replicas) {
        var entries = all(id);
        if (!entries.isEmpty()) {
            return Optional.of(
                    VectorClock.meet(entries.stream().map(StreamEntry::readWithIt).toList()));
        }
        for (var lane : lanes) {
            if (id.hasNumberOf(lane.replica())) {
                var before = lane.countBelow(id);
                var read =
                        before == 0
                                ? VectorClock.EMPTY
                                : lane.entries().at(before - 1).readWithIt();
                return Optional.of(read.with(lane.replica(), lane.counterAt(id)));
            }
        }
        return id.hasNumber() && replicas.get().stream().anyMatch(id::hasNumberOf)
                ? Optional.of(VectorClock.EMPTY)
                : Optional.empty();
    }

    /// The clock of all entries with ids up to this one.
    VectorClock upTo(StreamId id) {
        var read = VectorClock.EMPTY;
        for (var lane : lanes) {
            read = read.with(lane.replica(), lane.counterAt(id));
        }
        return read;
    }

    /// `read`, extended by entries that reuse ids up to the reader's last one. Their writers had
    /// seen the reader's last entry, so it was deleted with the whole stream before.
    public VectorClock withoutReused(VectorClock read, StreamId last, Dot entry) {
        var more = read;
        for (var lane : lanes) {
            for (var next : lane.after(read.get(lane.replica()), 1)) {
                if (next.id().compareTo(last) <= 0 && next.readWithIt().contains(entry)) {
                    more = more.with(lane.replica(), lane.counterAt(last));
                }
            }
        }
        return more;
    }

    /// The first entries that are not in `read`, in the order of ids.
    public List<StreamEntry> unread(VectorClock read, int most) {
        return first(
                most,
                Comparator.naturalOrder(),
                lane -> lane.after(read.get(lane.replica()), most));
    }

    /// `read`, extended by these entries, which [#unread] or [#due] has returned.
    public static VectorClock read(VectorClock read, Collection<StreamEntry> entries) {
        var more = read;
        for (var entry : entries) {
            more = more.with(entry.replica(), entry.counter());
        }
        return more;
    }

    // --- consumer groups

    public boolean hasGroup(Bytes name) {
        return groups.contains(name);
    }

    public Optional<StreamGroup> group(Bytes name) {
        return groups.find(name).map(GroupCreations::combined);
    }

    /// The next entries for a group at this replica.
    public List<StreamEntry> due(StreamGroup group, int most) {
        return first(most, Comparator.naturalOrder(), lane -> group.due(lane, most));
    }

    /// Number of entries that were not yet delivered to a group.
    public long countDue(StreamGroup group) {
        return lanes.stream().mapToLong(group::countDue).sum();
    }

    /// The greatest id up to which all entries were delivered to a group. It is below the group's
    /// last id while entries that arrived late are due.
    public StreamId deliveredUpTo(StreamGroup group) {
        var next = due(group, 1);
        var last = group.last();
        return next.isEmpty() || next.getFirst().id().compareTo(last) > 0
                ? last
                : next.getFirst().id().previous().orElse(StreamId.ZERO);
    }

    /// Lowers the id up to which a client trims, so that late entries stay for each group that has
    /// reached the millisecond of that id. The client takes them for delivered. A trim beyond a
    /// group is meant to remove undelivered entries, so such a group holds nothing back.
    public StreamId sparingLate(StreamId upTo) {
        if (lanes.size() < 2) {
            return upTo;
        }
        var spared = upTo;
        for (var named : groups.entries()) {
            var group = named.getValue().combined();
            if (Long.compareUnsigned(upTo.millis(), group.last().millis()) <= 0) {
                var delivered = deliveredUpTo(group);
                if (!delivered.equals(group.last()) && delivered.compareTo(spared) < 0) {
                    spared = delivered;
                }
            }
        }
        return spared;
    }

    // --- operations

    @Override
    public Prepared<StreamEffect> prepare(StreamOperation operation, ReplicaId self) {
        return new StreamPreparation(this, self).of(operation);
    }

    /// The id was chosen on the transaction's view, which is older if the transaction is
    /// interactive. This replica must not have added an entry since then: its ids ascend, and of
    /// its own entries it has seen a prefix.
    @Override
    public Prepared<StreamEffect> confirm(StreamEffect effect, ReplicaId self) {
        return effect instanceof StreamEffect.Add(var id, var number, _, _)
                        && (number != lane(self).added() + 1 || id.compareTo(lane(self).top()) <= 0)
                ? outdated()
                : Prepared.as(effect);
    }

    /// An entry or a last id moves the end of this replica's lane. Groups and readers take all
    /// earlier entries of the lane for seen, so the transaction must have seen them.
    @Override
    public Prepared<StreamEffect> confirm(StreamEffect effect, EntryStream seen, ReplicaId self) {
        return seen != this
                        && (effect instanceof StreamEffect.Add
                                || effect instanceof StreamEffect.SetLast)
                        && lane(self).last() > seen.lane(self).last()
                ? outdated()
                : confirm(effect, self);
    }

    private static Prepared<StreamEffect> outdated() {
        return Prepared.refused(
                "the stream has new entries since the transaction began: begin it again");
    }

    StreamLane lane(ReplicaId replica) {
        for (var i = 0; i < lanes.size(); i++) {
            if (lanes.get(i).replica().equals(replica)) {
                return lanes.get(i);
            }
        }
        return StreamLane.of(replica);
    }

    @Override
    public Optional<Predicate<StreamEffect>> undoes(StreamOperation operation) {
        return operation instanceof StreamOperation.Reset
                ? Optional.of(_ -> true)
                : Optional.empty();
    }

    // --- effects and merges

    @Override
    public EntryStream apply(StreamEffect effect, Stamp stamp) {
        return switch (effect) {
            case StreamEffect.Add(var id, var number, var heard, var packed) -> {
                var lane = lane(stamp.dot().replica());
                yield with(
                        lane.with(
                                new StreamEntry(
                                        id,
                                        lane.replica(),
                                        stamp.dot().counter(),
                                        named(heard),
                                        packed),
                                number));
            }
            case StreamEffect.SetLast(var id, var number) ->
                    with(lane(stamp.dot().replica()).with(stamp.dot(), id, number));
            case StreamEffect.Delete(var ids) ->
                    each(lane -> {
                        var rest = lane;
                        for (var id : ids) {
                            rest = rest.withoutOne(stamp, id);
                        }
                        return Optional.of(rest);
                    });
            case StreamEffect.Trim(var upTo) ->
                    each(lane -> Optional.of(lane.without(stamp, upTo)));
            case StreamEffect.Reset() -> {
                var left =
                        each(lane ->
                                stamp.saw(lane.lastDot())
                                        ? Optional.empty()
                                        : Optional.of(lane.without(stamp, StreamId.GREATEST)));
                var rest = left.groups.builder();
                groups.forEach((name, all) -> put(rest, name, all.without(stamp::saw)));
                yield new EntryStream(left.lanes, rest.build());
            }
            case StreamEffect.OfGroup ofGroup -> apply(ofGroup, stamp);
        };
    }

    /// The entries with an id. Clients may have chosen the same one at several replicas.
    public List<StreamEntry> all(StreamId id) {
        return range(id, id, Integer.MAX_VALUE);
    }

    /// The same dots, with the replica ids that the lanes already hold in memory.
    @SuppressWarnings("ReferenceEquality")
    private DotSet named(DotSet dots) {
        if (!dots.anyMatch(dot -> lane(dot.replica()).replica() != dot.replica())) {
            return dots;
        }
        var named = new ArrayList<Dot>(dots.size());
        for (var dot : dots.list()) {
            named.add(new Dot(lane(dot.replica()).replica(), dot.counter()));
        }
        return DotSet.of(named);
    }

    private EntryStream with(StreamLane changed) {
        var at = 0;
        while (at < lanes.size() && lanes.get(at).replica().compareTo(changed.replica()) < 0) {
            at++;
        }
        var replaces = at < lanes.size() && lanes.get(at).replica().equals(changed.replica());
        return new EntryStream(
                FewElements.replace(lanes, at, replaces ? at + 1 : at, changed), groups);
    }

    private EntryStream each(Function<StreamLane, Optional<StreamLane>> change) {
        var changed = new ArrayList<StreamLane>(lanes.size());
        for (var lane : lanes) {
            change.apply(lane).ifPresent(changed::add);
        }
        return new EntryStream(changed, groups);
    }

    private EntryStream apply(StreamEffect.OfGroup effect, Stamp stamp) {
        var name = effect.group();
        var changed = creations(name).apply(effect, stamp);
        return new EntryStream(
                lanes,
                changed.each().isEmpty() ? groups.without(name) : groups.with(name, changed));
    }

    private static void put(
            PersistentMap.Builder<Bytes, GroupCreations> groups, Bytes name, GroupCreations all) {
        if (all.each().isEmpty()) {
            groups.remove(name);
        } else {
            groups.put(name, all);
        }
    }

    @Override
    public Prepared<StreamEffect> again(StreamEffect effect, Original original) {
        return new StreamReissue(this, original).of(effect);
    }

    @Override
    public EntryStream merge(VectorClock mine, EntryStream other, VectorClock theirs) {
        return merge(mine, other, theirs, _ -> {});
    }

    @Override
    public EntryStream merge(
            VectorClock mine, EntryStream other, VectorClock theirs, LongConsumer room) {
        var merged = new ArrayList<StreamLane>();
        var replicas = new TreeSet<ReplicaId>();
        lanes.forEach(lane -> replicas.add(lane.replica()));
        other.lanes.forEach(lane -> replicas.add(lane.replica()));
        for (var replica : replicas) {
            var here = lane(replica);
            var there = other.lane(replica);
            if (here.last() == 0) {
                news(there, mine).ifPresent(merged::add);
            } else if (there.last() == 0) {
                news(here, theirs).ifPresent(merged::add);
            } else {
                merged.add(here.merge(mine, there, theirs, room));
            }
        }
        other.groups.forEach((name, starts) -> {
            if (groups.contains(name)) {
                room.accept(creations(name).bytesToMerge(starts));
            }
        });
        var all = groups.builder();
        groups.forEach((name, starts) ->
                put(all, name, starts.merge(mine, other.creations(name), theirs)));
        other.groups.forEach((name, starts) -> {
            if (!groups.contains(name)) {
                put(all, name, starts.without(mine::contains));
            }
        });
        return new EntryStream(merged, all.build());
    }

    /// The part of a lane that is new to the other side, which has no such lane; empty if it was
    /// dropped there.
    private static Optional<StreamLane> news(StreamLane lane, VectorClock known) {
        return known.contains(lane.lastDot())
                ? Optional.empty()
                : Optional.of(lane.without(known.get(lane.replica())));
    }

    private GroupCreations creations(Bytes group) {
        return groups.getOrDefault(group, GroupCreations.NONE);
    }

    // --- values

    /// Each entry as a list: its id, then the names and values of its fields.
    @Override
    public List<List<Bytes>> value() {
        return slice(0, size());
    }

    /// The part of [#value()] with indexes from `from` up to `to`.
    public List<List<Bytes>> slice(int from, int to) {
        if (from == to) {
            return List.of();
        }
        var first = idAt(from);
        var before = Math.toIntExact(countBelow(first)); // several entries may have that id
        return range(first, StreamId.GREATEST, to - before).stream()
                .skip(from - before)
                .map(entry -> {
                    var all = new ArrayList<Bytes>();
                    all.add(Bytes.of(entry.id().toString()));
                    all.addAll(entry.words());
                    return List.copyOf(all);
                })
                .toList();
    }

    /// The names of all groups, in their order.
    public List<Bytes> groupNames() {
        return groups.sorted(Comparator.naturalOrder()).stream().map(Map.Entry::getKey).toList();
    }

    @Override
    public long weight() {
        return Weighed.object(8) + Weighed.list(lanes) + groups.weight();
    }

    @Override
    public boolean exists() {
        return !lanes.isEmpty() || !groups.isEmpty();
    }
}
