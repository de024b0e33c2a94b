package io.minidote.membership;

import io.minidote.base.Bytes;
import io.minidote.broadcast.PeerMessage;
import io.minidote.broadcast.Tagged;
import io.minidote.clock.ReplicaId;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.LastWriterWinsRegister.Operation;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/// The latest runs of one replica. A run lasts from one start of its node to the next.
///
/// Two copies of a disk begin different runs, so their lists show where their histories diverge.
/// Each replica writes its list when it begins a run, before any other event, and the list reaches
/// the members like all its events. A member reports the list together with the number of the
/// replica's events that it has. So the replica sees whether both have the same events.
///
/// Example: b has 80 events when its volume is copied. The original continues to 100 in the same
/// run and stops. The copy starts, cut off from the others, and continues to 90 in a new run. The
/// others have 100 events of b and don't know that run. So their events after the 80th are
/// different ones.
///
/// @param runs the oldest first. An announced list has at most [#MOST]; the replica itself also
///   keeps [RunRecords]
public record RunHistory(List<Run> runs) {

    /// @param name random
    /// @param from the number of the replica's events before it
    public record Run(long name, long from) {}

    public static final int MOST = 16;

    /// The dots of an announcement: one for the list, and one for its [record][RunRecords].
    public static final int DOTS = 2;

    private static final String PREFIX = "runs of ";

    /// The mark of a replica's first run, which it does not announce.
    public static final int FIRST_RUN = 1;

    /// A prime, so that each mark has at most four bytes as a varint.
    private static final int MARKS = 268_435_399;

    private static final RunHistory NONE = new RunHistory(List.of());

    public RunHistory {
        runs = List.copyOf(runs);
    }

    /// The key of a replica's list, in a bucket that clients can't use.
    public static Key<LastWriterWinsRegister, Operation, Operation> key(ReplicaId replica) {
        return new Key<>(Upgrade.BUCKET, Bytes.of(PREFIX + replica), LastWriterWinsRegister.TYPE);
    }

    /// The list of a replica in some data.
    ///
    /// @param objects reads an object of that data
    public static RunHistory stored(
            ReplicaId replica,
            Function<Key<LastWriterWinsRegister, Operation, Operation>, LastWriterWinsRegister>
                    objects) {
        return read(objects.apply(key(replica)).value());
    }

    public static boolean isKey(Key<?, ?, ?> key, ReplicaId replica) {
        return Upgrade.isAnnouncement(key) && key.equals(key(replica));
    }

    /// The replica whose list has this key.
    static Optional<ReplicaId> originOf(Key<?, ?, ?> key) {
        return Upgrade.isAnnouncement(key) && key.key().text().startsWith(PREFIX)
                ? ReplicaId.parse(key.key().text().substring(PREFIX.length()))
                : Optional.empty();
    }

    /// The list of its origin, if a transaction begins a run.
    public static Optional<RunHistory> announcedBy(Tagged<Transaction> tagged) {
        var effects = tagged.payload().effects();
        return tagged.dots() <= DOTS
                        && !effects.isEmpty()
                        && effects.getFirst().effect() instanceof Operation.Assign assign
                        && isKey(effects.getFirst().key(), tagged.first().replica())
                ? Optional.of(read(assign.value()))
                : Optional.empty();
    }

    /// Reads the result of [#text]; no runs if it is malformed.
    public static RunHistory read(Bytes text) {
        var runs = new ArrayList<Run>();
        for (var line : text.text().lines().toList()) {
            var words = line.split(" ");
            if (words.length != 2 || !line.matches("[0-9a-f]{16} [0-9]{1,18}")) {
                return NONE;
            }
            runs.add(new Run(Long.parseUnsignedLong(words[0], 16), Long.parseLong(words[1])));
        }
        return new RunHistory(runs);
    }

    public Bytes text() {
        var text = new StringBuilder();
        runs.forEach(run -> text.append("%016x %d\n".formatted(run.name(), run.from())));
        return Bytes.of(text.toString());
    }

    public boolean isEmpty() {
        return runs.isEmpty();
    }

    public RunHistory with(Run next) {
        var more = new ArrayList<>(runs);
        more.add(next);
        return new RunHistory(more.subList(Math.max(0, more.size() - MOST), more.size()));
    }

    /// The runs of both lists, which belong to one history.
    public RunHistory and(RunHistory other) {
        var all = new TreeSet<>(Comparator.comparingLong(Run::from));
        all.addAll(runs);
        all.addAll(other.runs);
        return new RunHistory(new ArrayList<>(all));
    }

    /// A short form of the name of the run in which the replica issued an event, or
    /// [PeerMessage#NO_RUN] if the list may have lost that run.
    public int markAt(long counter) {
        for (var i = runs.size() - 1; i >= 0; i--) {
            if (runs.get(i).from() < counter) {
                return mark(runs.get(i).name());
            }
        }
        return runs.size() < MOST ? FIRST_RUN : PeerMessage.NO_RUN;
    }

    /// The short form of a name, or of a sum of marks. It is larger than [#FIRST_RUN].
    public static int mark(long name) {
        return FIRST_RUN + 1 + Math.floorMod(name, MARKS);
    }

    /// Whether two marks are known to stand for different runs.
    public static boolean differ(int mark, int other) {
        return mark != other && mark != PeerMessage.NO_RUN && other != PeerMessage.NO_RUN;
    }

    /// Whether both lists reach back to a common run, so that [#common] is exact.
    public boolean meets(RunHistory other) {
        return runs.stream().anyMatch(other.runs::contains)
                || runs.size() < MOST && other.runs.size() < MOST;
    }

    /// The number of events that two histories with these runs have in common, if both are longer.
    public long common(RunHistory other) {
        for (var i = runs.size() - 1; i >= 0; i--) {
            var there = other.runs.indexOf(runs.get(i));
            if (there >= 0) {
                return Math.min(from(i + 1), other.from(there + 1));
            }
        }
        return Math.min(from(0), other.from(0));
    }

    private long from(int index) {
        return index < runs.size() ? runs.get(index).from() : Long.MAX_VALUE;
    }
}
