package io.minidote.doors.redis.types;

import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamGroup;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.types.Changes.GroupConsumer;
import io.minidote.doors.redis.types.Changes.PendingEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Writes the commands that turn a stream into a later state of it.
///
/// Redis only appends. For an entry that arrives late, the entries after it are deleted, the last
/// id is set back, and they are added again. They stay pending meanwhile.
public final class StreamDifference {

    private static final StreamId LEAST = new StreamId(0, 1);

    private final Output out;
    private final KeyCommands commands;
    private final Bytes key;
    private final EntryStream old;
    private final EntryStream stream;

    /// Whether the follower is older than Redis 7.0, and so has no counters.
    private final boolean isOld;

    /// The pending entries and the consumers that may differ.
    private final Set<PendingEntry> pending = new HashSet<>();

    private final Set<GroupConsumer> consumers = new HashSet<>();

    /// The groups in which any pending entry may differ.
    private final Set<Bytes> wholeGroups = new TreeSet<>();

    /// The ids of the entries to delete at the end. That includes deleted entries which become
    /// pending: Redis claims only entries that it has.
    private final NavigableSet<StreamId> deleted = new TreeSet<>();

    StreamDifference(KeyCommands commands, EntryStream old, EntryStream stream) {
        this.commands = commands;
        this.old = old;
        this.stream = stream;
        out = commands.out;
        isOld = commands.isOld;
        key = commands.key();
    }

    /// @return false if the stream must be replaced
    boolean write(Changes changes) {
        if (isTrimmedMuch(changes)) {
            return false;
        }
        findGroupChanges(changes);
        var first = findEntryChanges(changes);
        if (!old.exists()) {
            out.command("XGROUP", "CREATE", key, "", 0, "MKSTREAM");
            out.command("XGROUP", "DESTROY", key, "");
        } else if (first.equals(Optional.of(LEAST))) {
            return false; // the last id can't go back to 0-0
        }
        first.ifPresent(this::addFrom);
        if (first.isPresent()
                || old.added() != stream.added()
                || !old.lastId().equals(stream.lastId())) {
            // The number can't be less than the length, which still includes `deleted`.
            writeLastId(GroupPlace.added(stream) + deleted.size());
        }
        writeGroups();
        deleted.forEach(id -> out.command("XDEL", key, id));
        if (!deleted.isEmpty()) {
            writeLastId(GroupPlace.added(stream));
        }
        return true;
    }

    /// Completes a stream from a file without counters.
    void writeCounters() {
        writeLastId(GroupPlace.added(stream));
        for (var name : StreamProducers.otherGroups(stream)) {
            writePlace("SETID", name, GroupPlace.of(stream, stream.group(name).orElseThrow()));
        }
    }

    private void writeLastId(long added) {
        if (isOld) {
            out.command("XSETID", key, stream.lastId());
        } else {
            out.command("XSETID", key, stream.lastId(), "ENTRIESADDED", added);
        }
    }

    private void writePlace(String subcommand, Bytes group, GroupPlace place) {
        if (isOld) {
            out.command("XGROUP", subcommand, key, group, place.last());
        } else {
            out.command(
                    "XGROUP", subcommand, key, group, place.last(), "ENTRIESREAD", place.read());
        }
    }

    private void findGroupChanges(Changes changes) {
        pending.addAll(changes.all(PendingEntry.class));
        consumers.addAll(changes.all(GroupConsumer.class));
        var whole =
                old.exists()
                        ? changes.all(Changes.Group.class).stream()
                                .map(Changes.Group::group)
                                .toList()
                        : StreamProducers.otherGroups(stream);
        whole.stream().filter(stream::hasGroup).forEach(wholeGroups::add);
        for (var name : wholeGroups) {
            for (var group :
                    Stream.of(old, stream).flatMap(each -> each.group(name).stream()).toList()) {
                group.consumerNames().forEach(each -> consumers.add(new GroupConsumer(name, each)));
            }
        }
        pending.removeIf(
                each -> !stream.hasGroup(each.group()) || wholeGroups.contains(each.group()));
    }

    /// The pending entries that differ. Those of whole groups are read on demand.
    private Stream<PendingEntry> changedPending() {
        var gone = inWholeGroups(old).filter(each -> delivery(stream, each).isEmpty());
        return Stream.concat(pending.stream(), Stream.concat(inWholeGroups(stream), gone))
                .filter(each -> !delivery(old, each).equals(delivery(stream, each)));
    }

    private Stream<PendingEntry> inWholeGroups(EntryStream state) {
        return wholeGroups.stream()
                .filter(state::hasGroup)
                .mapMulti((name, found) -> {
                    for (var each : state.group(name).orElseThrow().pendingFrom(StreamId.ZERO)) {
                        found.accept(new PendingEntry(name, each.id()));
                    }
                });
    }

    private boolean isTrimmedMuch(Changes changes) {
        var count = new long[1];
        var most = Changes.mostElements(Price.LIST.of(1, 0));
        if (old.size() > most) {
            RdbStreamWriter.forEach(old, StreamId.ZERO, changes.trimmed(), _ -> count[0]++);
        }
        return count[0] > most;
    }

    private static Optional<StreamGroup.Delivery> delivery(EntryStream stream, PendingEntry entry) {
        return stream.group(entry.group())
                .flatMap(group -> group.find(entry.id()))
                .map(StreamGroup.Pending::delivery);
    }

    /// @return the least id that must be added
    private Optional<StreamId> findEntryChanges(Changes changes) {
        var added = new TreeSet<StreamId>();
        if (!old.exists()) {
            added.add(LEAST);
        }
        Consumer<StreamId> compare =
                id -> {
                    var was = old.range(id, id, 1);
                    var is = stream.range(id, id, 2);
                    if (is.size() > 1) {
                        commands.omit(RdbStreamWriter.REPEATED_IDS);
                    }
                    if (is.isEmpty()) {
                        was.forEach(_ -> deleted.add(id));
                    } else if (was.isEmpty() || !was.getFirst().dot().equals(is.getFirst().dot())) {
                        added.add(id);
                    }
                };
        changes.all(Changes.Entry.class).forEach(entry -> compare.accept(entry.id()));
        RdbStreamWriter.forEach(
                old, StreamId.ZERO, changes.trimmed(), entry -> compare.accept(entry.id()));
        changedPending()
                .forEach(each -> {
                    var id = each.id();
                    if (delivery(stream, each).isPresent()
                            && !stream.contains(id)
                            && !old.contains(id)) {
                        if (added.floor(id) == null) {
                            added.add(id);
                        }
                        deleted.add(id);
                        Charges.listed(deleted.size());
                    }
                });
        return added.stream().findFirst();
    }

    private void addFrom(StreamId first) {
        if (first.compareTo(old.lastId()) <= 0) {
            RdbStreamWriter.forEach(
                    old, first, StreamId.GREATEST, entry -> out.command("XDEL", key, entry.id()));
            if (!isOld) {
                // The last id can't go below the greatest deleted one.
                out.command("XSETID", key, old.lastId(), "MAXDELETEDID", LEAST);
            }
            out.command("XSETID", key, first.previous().orElseThrow());
        }
        var placeholders = new ArrayDeque<>(deleted.tailSet(first));
        RdbStreamWriter.forEach(
                stream,
                first,
                StreamId.GREATEST,
                entry -> {
                    while (!placeholders.isEmpty()
                            && placeholders.element().compareTo(entry.id()) < 0) {
                        out.command("XADD", key, placeholders.remove(), "", "");
                    }
                    var words = new ArrayList<Object>(List.of("XADD", key, entry.id()));
                    words.addAll(entry.wordViews());
                    out.command(words.toArray());
                });
        placeholders.forEach(id -> out.command("XADD", key, id, "", ""));
    }

    private void writeGroups() {
        for (var name : StreamProducers.otherGroups(old)) {
            if (!stream.hasGroup(name)) {
                out.command("XGROUP", "DESTROY", key, name);
            }
        }
        for (var name : StreamProducers.otherGroups(stream)) {
            var was = old.group(name).map(group -> GroupPlace.of(old, group));
            var is = GroupPlace.of(stream, stream.group(name).orElseThrow());
            if (!was.equals(Optional.of(is))) {
                writePlace(was.isEmpty() ? "CREATE" : "SETID", name, is);
            }
        }
        changedPending().forEach(this::writePending);
        for (var each : consumers) {
            var group = stream.group(each.group());
            if (group.isPresent()) {
                var exists =
                        group.get().has(each.name()) || group.get().countOwned(each.name()) > 0;
                out.command(
                        "XGROUP",
                        exists ? "CREATECONSUMER" : "DELCONSUMER",
                        key,
                        each.group(),
                        each.name());
            }
        }
    }

    private void writePending(PendingEntry entry) {
        var found = delivery(stream, entry);
        if (found.isEmpty()) {
            out.command("XACK", key, entry.group(), entry.id());
            return;
        }
        var delivery = found.get();
        out.command(
                "XCLAIM",
                key,
                entry.group(),
                delivery.consumer(),
                0,
                entry.id(),
                "TIME",
                delivery.millis(),
                "RETRYCOUNT",
                delivery.count(),
                "FORCE",
                "JUSTID");
    }
}
