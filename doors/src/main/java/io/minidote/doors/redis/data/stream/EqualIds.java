package io.minidote.doors.redis.data.stream;

import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Iterators;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.StreamGroup.Delivery;
import io.minidote.crdt.StreamGroup.Pending;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.StreamOperation.Claimed;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// The pending entries of a group if clients have chosen one id at several replicas.
///
/// Such an id is pending once for each delivered entry, and each acknowledgement ends one of these
/// deliveries. It does not tell which entry it means. So a consumer that gets the id again, by a
/// claim or from its history, gets all its entries.
///
/// A delivery, claim or acknowledgement replaces all deliveries of its ids. The methods that return
/// operations name those that have to be added after it.
///
/// @param level below format level 8 an id is pending only once
record EqualIds(EntryStream stream, StreamGroup group, int level) {

    /// Entries of one replica have different ids.
    private boolean arePossible() {
        return stream.lanes().size() > 1 && Capability.EQUAL_IDS.isIn(level);
    }

    /// The deliveries of an id that clients see, one for each of its entries, the oldest first.
    private List<DotFun.Entry<Delivery>> shown(Pending pending) {
        var all = pending.deliveries().entries();
        if (all.size() == 1) {
            return all;
        }
        var sorted = new ArrayList<>(all);
        sorted.sort(Comparator.comparing(each -> each.value().time()));
        var count = arePossible() ? Math.clamp(stream.all(pending.id()).size(), 1, all.size()) : 1;
        return sorted.subList(all.size() - count, all.size());
    }

    /// The consumer of each such delivery that is not the newest of its id. The group counts none
    /// of these.
    List<Bytes> furtherOwners() {
        var owners = new ArrayList<Bytes>();
        if (arePossible()) {
            for (var pending : group.pending().contested()) {
                var shown = shown(pending);
                shown.subList(0, shown.size() - 1).forEach(it -> owners.add(it.value().consumer()));
            }
        }
        return owners;
    }

    int countPending() {
        return group.pending().size() + furtherOwners().size();
    }

    /// The pending entries from an id on, each with one delivery.
    Iterable<Pending> from(StreamId id) {
        return each(group.pendingFrom(id), Function.identity());
    }

    /// Those of them that are pending for a consumer.
    Iterable<Pending> of(Bytes consumer, StreamId from) {
        var candidates =
                furtherOwners().contains(consumer)
                        ? group.pendingFrom(from)
                        : group.pending().of(consumer, from);
        return each(candidates, all -> all.filter(it -> it.delivery().consumer().equals(consumer)));
    }

    private Iterable<Pending> each(
            Iterable<Pending> ids, Function<Stream<Pending>, Stream<Pending>> filter) {
        return () ->
                Iterators.flatMap(
                        ids.iterator(),
                        pending ->
                                filter.apply(
                                                shown(pending).stream()
                                                        .map(it -> new Pending(pending.id(), it)))
                                        .iterator());
    }

    /// After a delivery of these entries, the earlier deliveries of other entries stay pending.
    List<StreamOperation> afterDelivery(Writing writing, StreamConsumer to, List<StreamEntry> due) {
        if (!arePossible()) {
            return List.of();
        }
        var more = new ArrayList<StreamOperation>();
        for (var i = 0; i < due.size(); i++) {
            var id = due.get(i).id();
            if (i > 0 && due.get(i - 1).id().equals(id)) {
                more.add(add(to, writing.time().millis(), new Claimed(id, 1)));
            } else if (id.compareTo(group.last()) <= 0 && stream.all(id).size() > 1) {
                group.find(id)
                        .map(this::shown)
                        .orElse(List.of())
                        .forEach(each -> more.add(keep(to.group(), id, each.value())));
            }
        }
        return more;
    }

    /// After a claim, all entries of its ids are pending.
    List<StreamOperation> afterClaim(StreamConsumer by, long millis, List<Claimed> claimed) {
        if (!arePossible()) {
            return List.of();
        }
        var more = new ArrayList<StreamOperation>();
        for (var each : claimed) {
            stream.all(each.id()).stream().skip(1).forEach(_ -> more.add(add(by, millis, each)));
        }
        return more;
    }

    /// The operations that end one delivery for each of these ids, which are pending and may
    /// repeat. A consumer mostly stays at one replica, so the deliveries there end first, and of
    /// these the oldest.
    Acknowledgement acknowledge(Writing writing, Bytes name, Collection<StreamId> ids) {
        var distinct = List.copyOf(new LinkedHashSet<>(ids));
        var operations = new ArrayList<StreamOperation>();
        operations.add(new StreamOperation.Acknowledge(name, distinct));
        var count = distinct.size();
        for (var id : arePossible() ? distinct : List.<StreamId>of()) {
            var left = shown(group.find(id).orElseThrow());
            if (left.size() > 1) {
                var ended = Math.min(left.size(), Collections.frequency(ids, id));
                count += ended - 1;
                var self = writing.next().replica();
                left.stream()
                        .sorted(Comparator.comparingLong(it -> it.value().millis()))
                        .sorted(Comparator.comparing(it -> !it.replica().equals(self)))
                        .skip(ended)
                        .forEach(each -> operations.add(keep(name, id, each.value())));
            }
        }
        return new Acknowledgement(operations, count);
    }

    /// @param count number of deliveries that end
    record Acknowledgement(List<StreamOperation> operations, int count) {}

    private static StreamOperation add(StreamConsumer to, long millis, Claimed entry) {
        return new StreamOperation.AddPending(to.group(), to.name(), millis, entry);
    }

    private static StreamOperation keep(Bytes group, StreamId id, Delivery delivery) {
        return new StreamOperation.AddPending(
                group, delivery.consumer(), delivery.millis(), new Claimed(id, delivery.count()));
    }
}
