package io.minidote.membership;

import io.minidote.base.Bytes;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.membership.RunHistory.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// The records that a replica keeps of its own runs, for its identity checks.
///
/// A [RunHistory] has only the latest runs. That suffices for a member, which reports the run that
/// it knows last. But the replica must still find that run after any number of starts without a
/// link. So each run adds one element to a set, and keeps it until a later run is stable.
///
/// A record also has the number of all events that the replica had when the run began. A replica
/// never loses an event that it has reported. So a run that began with fewer events than an earlier
/// report began on a rolled-back disk.
public final class RunRecords {

    private static final Pattern ELEMENT =
            Pattern.compile("^([0-9a-f]{16}) ([0-9]{1,18}) ([0-9]{1,18})$");

    /// Maximum records that one transaction removes.
    private static final int REMOVED_TOGETHER = 8;

    private record Entry(Run run, long events) {}

    /// The oldest first.
    private final List<Entry> entries;

    public RunRecords(AddWinsSet stored) {
        entries =
                stored.value().stream()
                        .flatMap(element -> ELEMENT.matcher(element.text()).results())
                        .map(RunRecords::read)
                        .sorted(Comparator.comparingLong(entry -> entry.run().from()))
                        .toList();
    }

    private static Entry read(MatchResult found) {
        return new Entry(
                new Run(Long.parseUnsignedLong(found.group(1), 16), Long.parseLong(found.group(2))),
                Long.parseLong(found.group(3)));
    }

    /// The set has the name of the replica's [RunHistory].
    public static Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> key(
            ReplicaId replica) {
        return new Key<>(Upgrade.BUCKET, RunHistory.key(replica).key(), AddWinsSet.TYPE);
    }

    /// @param events the number of all events that the replica has before the run
    public static Bytes element(Run run, long events) {
        return Bytes.of("%016x %d %d".formatted(run.name(), run.from(), events));
    }

    /// All runs of a replica that some data has.
    public static RunHistory runs(AddWinsSet records, LastWriterWinsRegister latest) {
        return new RunRecords(records).with(RunHistory.read(latest.value()));
    }

    /// All known runs. Stored data may have runs without a record, which are only in `latest`.
    public RunHistory with(RunHistory latest) {
        return new RunHistory(entries.stream().map(Entry::run).toList()).and(latest);
    }

    /// The number of all events at the begin of the first run that follows these own events.
    public OptionalLong eventsAtRunAfter(long own) {
        return entries.stream()
                .filter(entry -> entry.run().from() >= own)
                .mapToLong(Entry::events)
                .findFirst();
    }

    /// The oldest elements that no member needs, because it knows a later run.
    ///
    /// @param stable the number of the replica's stable events
    public List<Bytes> superseded(long stable) {
        var elements = new ArrayList<Bytes>();
        for (var i = 0; i < Math.min(REMOVED_TOGETHER, entries.size() - 1); i++) {
            if (entries.get(i + 1).run().from() < stable) {
                elements.add(element(entries.get(i).run(), entries.get(i).events()));
            }
        }
        return elements;
    }
}
