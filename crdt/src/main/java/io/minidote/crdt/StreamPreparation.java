package io.minidote.crdt;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/// Turns operations on a stream into effects.
///
/// @param self the replica that received the operations
record StreamPreparation(EntryStream stream, ReplicaId self) {

    Prepared<StreamEffect> of(StreamOperation operation) {
        return switch (operation) {
            case StreamOperation.Add(var id, var words) ->
                    id.compareTo(stream.lastId()) > 0
                            ? Prepared.as(add(id, StreamEntry.pack(words)))
                            : Prepared.refused(
                                    "the id %s is not greater than %s, the last one"
                                            .formatted(id, stream.lastId()));
            case StreamOperation.Append(var millis, var words) ->
                    add(stream.lastId().generate(millis, self, false), words);
            case StreamOperation.Restore(var id, var words) ->
                    add(
                            id.compareTo(stream.lastId()) > 0
                                    ? Optional.of(id)
                                    : stream.lastId().generate(0, self, false),
                            words);
            case StreamOperation.Delete(var ids) -> {
                var there = new TreeSet<>(ids);
                there.removeIf(id -> !stream.contains(id));
                yield there.isEmpty()
                        ? Prepared.nothing()
                        : Prepared.as(new StreamEffect.Delete(List.copyOf(there)));
            }
            case StreamOperation.Trim(var upTo) ->
                    stream.lanes().stream().allMatch(lane -> lane.countUpTo(upTo) == 0)
                            ? Prepared.nothing()
                            : Prepared.as(new StreamEffect.Trim(upTo));
            case StreamOperation.TrimSparingLate(var upTo) ->
                    of(new StreamOperation.Trim(stream.sparingLate(upTo)));
            case StreamOperation.SetLast(var id, var added) -> setLast(id, added);
            case StreamOperation.Reset() ->
                    stream.exists() ? Prepared.as(new StreamEffect.Reset()) : Prepared.nothing();
            case StreamOperation.CreateGroup(var group, var after) ->
                    create(group, after, stream.upTo(after));
            case StreamOperation.RestoreGroup(var group) ->
                    create(group, StreamId.ZERO, VectorClock.EMPTY);
            case StreamOperation.MarkDelivered(var group, var consumer, var upTo) ->
                    ofGroup(
                            new StreamEffect.Deliver(
                                    group, consumer, upTo, stream.upTo(upTo), List.of()));
            case StreamOperation.MoveGroup(var group, var after) ->
                    ofGroup(new StreamEffect.MoveGroup(group, after, stream.upTo(after)));
            case StreamOperation.DestroyGroup(var group) ->
                    ofGroup(new StreamEffect.DestroyGroup(group));
            case StreamOperation.CreateConsumer(var group, var consumer) ->
                    ofGroup(new StreamEffect.CreateConsumer(group, consumer));
            case StreamOperation.DeleteConsumer(var group, var consumer) ->
                    ofGroup(new StreamEffect.DeleteConsumer(group, consumer));
            case StreamOperation.Deliver(_, _, var most, _) when most < 0 ->
                    Prepared.refused("most counts entries from 0, not " + most);
            case StreamOperation.Deliver(var group, var consumer, var most, var keeps) ->
                    stream.group(group)
                            .map(found -> deliver(group, consumer, stream.due(found, most), keeps))
                            .orElseGet(() -> noGroup(group));
            case StreamOperation.RestoreConsumer(var group, var consumer, var seen, var active) ->
                    ofGroup(
                            new StreamEffect.RestoreConsumer(
                                    group, consumer, Math.max(0, seen), Math.max(0, active)));
            case StreamOperation.Acknowledge(var group, var ids) ->
                    ofGroup(new StreamEffect.Acknowledge(group, sorted(ids)));
            case StreamOperation.AddPending(_, _, _, var entry) when entry.deliveries() < 0 ->
                    Prepared.refused("the deliveries of entries count from 0");
            case StreamOperation.AddPending(var group, var consumer, var millis, var entry) ->
                    ofGroup(
                            new StreamEffect.AddPending(
                                    group, consumer, Math.max(0, millis), entry));
            case StreamOperation.Claim(_, _, _, var entries)
                    when entries.stream().anyMatch(entry -> entry.deliveries() < 0) ->
                    Prepared.refused("the deliveries of entries count from 0");
            case StreamOperation.Claim(var group, var consumer, var millis, var entries) ->
                    ofGroup(
                            new StreamEffect.Claim(
                                    group, consumer, Math.max(0, millis), sorted(entries)));
        };
    }

    private static <T extends Comparable<T>> List<T> sorted(List<T> some) {
        for (var i = 1; i < some.size(); i++) {
            if (some.get(i - 1).compareTo(some.get(i)) >= 0) {
                return List.copyOf(new TreeSet<>(some));
            }
        }
        return some;
    }

    private Prepared<StreamEffect> create(Bytes group, StreamId after, VectorClock skipped) {
        return stream.hasGroup(group)
                ? Prepared.refused("the group '%s' exists".formatted(group))
                : Prepared.as(new StreamEffect.CreateGroup(group, after, skipped));
    }

    private Prepared<StreamEffect> ofGroup(StreamEffect.OfGroup effect) {
        return stream.hasGroup(effect.group()) ? Prepared.as(effect) : noGroup(effect.group());
    }

    private static Prepared<StreamEffect> noGroup(Bytes name) {
        return Prepared.refused("there is no group '%s'".formatted(name));
    }

    private static Prepared<StreamEffect> deliver(
            Bytes group, Bytes consumer, List<StreamEntry> due, boolean keeps) {
        if (due.isEmpty()) {
            return Prepared.nothing();
        }
        var read = EntryStream.read(VectorClock.EMPTY, due);
        List<StreamId> pending =
                keeps ? sorted(due.stream().map(StreamEntry::id).toList()) : List.of();
        return Prepared.as(
                new StreamEffect.Deliver(group, consumer, due.getLast().id(), read, pending));
    }

    private Prepared<StreamEffect> add(Optional<StreamId> id, List<Bytes> words) {
        return id.map(found -> add(found, StreamEntry.pack(words)))
                .map(Prepared::as)
                .orElseGet(() -> Prepared.refused("the stream has no more ids"));
    }

    private StreamEffect add(StreamId id, Bytes packed) {
        var heard = new ArrayList<Dot>();
        for (var lane : stream.lanes()) {
            if (!lane.replica().equals(self)) {
                heard.add(lane.lastDot());
            }
        }
        return new StreamEffect.Add(id, stream.lane(self).added() + 1, DotSet.of(heard), packed);
    }

    private Prepared<StreamEffect> setLast(StreamId id, OptionalLong added) {
        if (id.compareTo(stream.lastId()) < 0) {
            return Prepared.refused(
                    "the last id is %s, and can't go back to %s".formatted(stream.lastId(), id));
        }
        var own = stream.lane(self).added();
        return Prepared.as(
                new StreamEffect.SetLast(
                        id, added.isPresent() ? added.getAsLong() - (stream.added() - own) : own));
    }
}
