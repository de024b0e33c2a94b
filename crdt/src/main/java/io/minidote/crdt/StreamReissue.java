package io.minidote.crdt;

import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Rivals;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// The rules of [Crdt#again] for a stream. An entry keeps its id, and so arrives late like one from
/// the other side of a partition.
final class StreamReissue {

    private final EntryStream stream;
    private final Original original;

    StreamReissue(EntryStream stream, Original original) {
        this.stream = stream;
        this.original = original;
    }

    Prepared<StreamEffect> of(StreamEffect effect) {
        return switch (effect) {
            case StreamEffect.Add add -> add(add);
            case StreamEffect.SetLast(var id, _) ->
                    Prepared.as(new StreamEffect.SetLast(id, stream.lane(original.self()).added()));
            case StreamEffect.Delete(var ids) ->
                    delete(ids.stream().flatMap(id -> entries(id).stream()).toList());
            case StreamEffect.Trim(var upTo) -> trim(upTo, effect);
            case StreamEffect.Reset _ -> reset(effect);
            case StreamEffect.OfGroup ofGroup -> ofGroup(ofGroup);
        };
    }

    // --- entries

    private Prepared<StreamEffect> add(StreamEffect.Add add) {
        var own = stream.lane(original.self());
        if (add.id().compareTo(own.top()) <= 0) {
            original.note("it gets a new id, because its node has added a later entry");
            return stream.prepare(
                    new StreamOperation.Restore(add.id(), StreamEntry.unpack(add.packed())),
                    original.self());
        }
        var heard = new ArrayList<Dot>();
        seenUpTo(add.id())
                .cutTo(original.self(), 0)
                .forEach((replica, counter) -> heard.add(new Dot(replica, counter)));
        return Prepared.as(
                new StreamEffect.Add(add.id(), own.added() + 1, DotSet.of(heard), add.packed()));
    }

    /// The clock of the entries up to an id that the original had seen.
    private VectorClock seenUpTo(StreamId id) {
        var seen = VectorClock.EMPTY;
        for (var lane : stream.lanes()) {
            var count =
                    lane.entries()
                            .count((leaf, at) ->
                                    leaf.id(at).compareTo(id) <= 0
                                            && original.saw(
                                                    new Dot(lane.replica(), leaf.counter(at))));
            seen = count == 0 ? seen : seen.with(lane.entries().at(count - 1).dot());
        }
        return seen;
    }

    private List<StreamEntry> entries(StreamId id) {
        return stream.range(id, id, Integer.MAX_VALUE);
    }

    /// Deletes those of some entries that the original had seen.
    private Prepared<StreamEffect> delete(List<StreamEntry> entries) {
        var ids = new TreeSet<StreamId>();
        for (var entry : entries) {
            if (original.saw(entry.dot())
                    && ids.add(entry.id())
                    && !entries(entry.id()).stream().allMatch(same -> original.saw(same.dot()))) {
                return Prepared.refused(entry.id() + ": " + Rivals.UNSEEN);
            }
        }
        return ids.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(new StreamEffect.Delete(List.copyOf(ids)));
    }

    /// @param whole the effect that removes all entries up to the id
    private Prepared<StreamEffect> trim(StreamId upTo, StreamEffect whole) {
        var candidates = new ArrayList<StreamEntry>();
        var sawAll = true;
        for (var lane : stream.lanes()) {
            var count = lane.countUpTo(upTo);
            if (count > 0) {
                var first = lane.entries().at(0).counter();
                var last = lane.entries().at(count - 1).counter();
                if (original.past().share(lane.replica(), first, last) == Original.Share.NONE) {
                    sawAll = false;
                } else {
                    candidates.addAll(lane.entries().slice(0, count));
                }
            }
        }
        return sawAll && candidates.stream().allMatch(entry -> original.saw(entry.dot()))
                ? Prepared.as(whole)
                : delete(candidates);
    }

    private Prepared<StreamEffect> reset(StreamEffect reset) {
        if (!stream.exists()) {
            return Prepared.nothing();
        }
        var sawAll = stream.lanes().stream().allMatch(lane -> original.saw(lane.lastDot()));
        var sawGroup = false;
        for (var group : stream.groups().entries()) {
            sawAll &= original.sawAll(group.getValue().each().dots());
            sawGroup |= original.sawAny(group.getValue().each().dots());
        }
        var trim =
                trim(StreamId.GREATEST, sawAll ? reset : new StreamEffect.Trim(StreamId.GREATEST));
        return sawGroup && !trim.equals(Prepared.as(reset))
                ? Prepared.refused(Rivals.UNSEEN)
                : trim;
    }

    // --- consumer groups

    private Prepared<StreamEffect> ofGroup(StreamEffect.OfGroup effect) {
        var name = effect.group();
        var creations = stream.groups().getOrDefault(name, GroupCreations.NONE);
        if (!(effect instanceof StreamEffect.CreateGroup)
                && !original.sawAny(creations.each().dots())) {
            return Prepared.nothing(); // the group was destroyed
        }
        var group = creations.combined();
        return switch (effect) {
            case StreamEffect.CreateGroup(_, var after, _) -> {
                if (stream.hasGroup(name)) {
                    original.note("the group was also created concurrently");
                }
                yield Prepared.as(new StreamEffect.CreateGroup(name, after, seenUpTo(after)));
            }
            case StreamEffect.DestroyGroup _ -> ifSeen(creations.each().dots(), effect);
            case StreamEffect.MoveGroup(_, var after, _) ->
                    ifSeen(
                            group.places().dots(),
                            new StreamEffect.MoveGroup(name, after, seenUpTo(after)));
            case StreamEffect.CreateConsumer _,
                    StreamEffect.RestoreConsumer _,
                    StreamEffect.AddPending _ ->
                    Prepared.as(effect);
            case StreamEffect.DeleteConsumer(_, var consumer) -> {
                var events = group.consumers().find(consumer);
                if (events.isEmpty() || original.sawAll(events.get().dots())) {
                    yield Prepared.as(effect);
                }
                var owned = group.owned(consumer, StreamId.ZERO, Integer.MAX_VALUE);
                yield acknowledge(new StreamEffect.Acknowledge(name, owned), group);
            }
            case StreamEffect.Acknowledge acknowledge -> acknowledge(acknowledge, group);
            case StreamEffect.Deliver(_, var consumer, var last, var upTo, var pending) -> {
                var advances = original.sawAny(group.places().dots());
                yield Prepared.as(
                        new StreamEffect.Deliver(
                                name,
                                consumer,
                                advances ? last : group.last(),
                                advances
                                        ? withoutGaps(group, current(upTo), pending)
                                        : VectorClock.EMPTY,
                                pending.stream().filter(id -> mayTake(group, id)).toList()));
            }
            case StreamEffect.Claim(_, var consumer, var millis, var entries) -> {
                var taken = entries.stream().filter(each -> mayTake(group, each.id())).toList();
                yield taken.isEmpty() && !entries.isEmpty()
                        ? Prepared.nothing()
                        : Prepared.as(new StreamEffect.Claim(name, consumer, millis, taken));
            }
        };
    }

    /// Ends a delivery's new position before each entry that it has not delivered. Another
    /// forgotten node may have removed that entry, in an update that is never repeated. A delivery
    /// without acknowledgements names no entries, and keeps its position.
    private VectorClock withoutGaps(StreamGroup group, VectorClock upTo, List<StreamId> pending) {
        var ids = new TreeSet<>(pending);
        var position = upTo;
        for (var lane : stream.lanes()) {
            for (var entry :
                    ids.isEmpty() ? List.<StreamEntry>of() : group.due(lane, ids.size() + 1)) {
                if (position.contains(entry.dot()) && !ids.contains(entry.id())) {
                    position = position.cutTo(lane.replica(), entry.dot().counter() - 1);
                }
            }
        }
        return position;
    }

    private Prepared<StreamEffect> ifSeen(DotSet replaced, StreamEffect effect) {
        return original.sawAll(replaced) ? Prepared.as(effect) : Prepared.refused(Rivals.UNSEEN);
    }

    /// Whether an entry has no delivery that the original had not seen. Such a delivery must stay
    /// pending.
    private boolean mayTake(StreamGroup group, StreamId id) {
        var isFree = original.sawAll(group.pending().deliveries(id).dots());
        if (!isFree) {
            original.in(id).note("it stays pending for a concurrent delivery");
        }
        return isFree;
    }

    private Prepared<StreamEffect> acknowledge(
            StreamEffect.Acknowledge acknowledge, StreamGroup group) {
        var ids =
                acknowledge.ids().stream()
                        .filter(id -> original.sawAny(group.pending().deliveries(id).dots()))
                        .filter(id -> mayTake(group, id))
                        .toList();
        return ids.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(new StreamEffect.Acknowledge(acknowledge.group(), ids));
    }

    /// The present form of a clock of delivered entries. An entry that was reissued follows all
    /// entries in the lane of its first replica.
    private VectorClock current(VectorClock delivered) {
        var current = VectorClock.EMPTY;
        for (var replica : delivered.replicas()) {
            var named = new Dot(replica, delivered.get(replica));
            for (var dot : List.of(named, original.past().current(named))) {
                var last = stream.lane(dot.replica()).last();
                current = current.with(dot.replica(), Math.min(dot.counter(), last));
            }
        }
        return current;
    }
}
