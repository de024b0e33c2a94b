package io.minidote.membership;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.transaction.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The _fold marks_ of retired replicas. Once a mark is stable, each replica drops the data that it
/// has kept only for the retired one, and [folds][io.minidote.crdt.dots.TotalsFold] its totals.
///
/// A member issues the mark when the retirement is stable. So the past of the mark contains every
/// update that had seen only some events of the retired replica, and every member that has the mark
/// has those updates.
///
/// Marks are replicated data: the elements `NUMBER REPLICA ISSUER COUNTER` of the set at [#KEY].
/// Members that don't hear each other may mark the same replica. Each of these marks is sufficient.
///
/// @param marks in ascending order of their numbers
public record Folds(List<Mark> marks) {

    public static final Folds NONE = new Folds(List.of());

    public static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> KEY =
            new Key<>(Upgrade.BUCKET, Bytes.of("folded"), GrowOnlySet.TYPE);

    private static final Pattern ELEMENT =
            Pattern.compile("([0-9]{1,9}) (\\S+) (\\S+) ([1-9][0-9]{0,17})");

    /// @param number the number of marks that its issuer had
    /// @param by the event that has added it
    public record Mark(int number, ReplicaId retired, Dot by) {}

    /// The replicas whose totals both sides of a merge fold first, and the stable clock of each
    /// side.
    public record OfMerge(SortedSet<ReplicaId> origins, VectorClock mine, VectorClock theirs) {

        public static final OfMerge NONE =
                new OfMerge(Collections.emptySortedSet(), VectorClock.EMPTY, VectorClock.EMPTY);
    }

    public Folds {
        marks = List.copyOf(marks);
    }

    /// @param stored the set at [#KEY]
    public static Folds of(GrowOnlySet stored) {
        if (!stored.exists()) {
            return NONE; // nearly always
        }
        var marks = new ArrayList<Mark>();
        stored.elements().list().forEach(element -> read(element).ifPresent(marks::add));
        marks.sort(Comparator.comparingInt(Mark::number).thenComparing(Mark::by));
        return new Folds(marks);
    }

    private static Optional<Mark> read(Bytes element) {
        var words = ELEMENT.matcher(element.text());
        if (!words.matches()) {
            return Optional.empty();
        }
        var number = Integer.parseInt(words.group(1));
        var by =
                ReplicaId.parse(words.group(3))
                        .map(issuer -> new Dot(issuer, Long.parseLong(words.group(4))));
        return ReplicaId.parse(words.group(2))
                .flatMap(retired -> by.map(dot -> new Mark(number, retired, dot)));
    }

    /// The transaction that marks a retired replica.
    ///
    /// @param next the dot that it will have
    public Transaction mark(ReplicaId retired, Dot next) {
        return Transaction.adding(
                KEY, marks.size() + " " + retired + " " + next.replica() + " " + next.counter());
    }

    /// The replicas with a mark in `clock`.
    public SortedSet<ReplicaId> within(VectorClock clock) {
        if (marks.isEmpty()) {
            return Collections.emptySortedSet();
        }
        var marked = new TreeSet<ReplicaId>();
        for (var mark : marks) {
            if (clock.contains(mark.by())) {
                marked.add(mark.retired());
            }
        }
        return marked;
    }

    /// The folds that either side of a merge may have made. The marks of one side are enough: a
    /// side that lacks a mark which is stable at the other has no event that the other lacks.
    ///
    /// @param mine the stable clock of this side
    public OfMerge ofMerge(VectorClock mine, VectorClock theirs) {
        return new OfMerge(within(mine.join(theirs)), mine, theirs);
    }

    /// The replicas that may get a mark now, in the order of their retirements.
    public List<ReplicaId> due(Membership membership, VectorClock stable) {
        var numbers = numbers();
        return inOrder(membership).stream()
                .filter(replica -> !numbers.containsKey(replica))
                .filter(replica -> stable.contains(retirement(membership, replica)))
                .toList();
    }

    /// All retired replicas, the latest last. Of those without a mark only the retirements by one
    /// member have a known order.
    public List<ReplicaId> inOrder(Membership membership) {
        var numbers = numbers();
        return membership.retired().keySet().stream()
                .sorted(
                        Comparator.<ReplicaId>comparingInt(
                                        replica -> numbers.getOrDefault(replica, Integer.MAX_VALUE))
                                .thenComparing(replica -> retirement(membership, replica)))
                .toList();
    }

    private static Dot retirement(Membership membership, ReplicaId replica) {
        return Optional.ofNullable(membership.retired().get(replica)).orElseThrow().by();
    }

    private NavigableMap<ReplicaId, Integer> numbers() {
        var numbers = new TreeMap<ReplicaId, Integer>();
        marks.forEach(mark -> numbers.putIfAbsent(mark.retired(), mark.number()));
        return numbers;
    }

    /// The keys in [Upgrade#BUCKET] that go with a retired replica: its announcements. Its runs
    /// stay, because a copy of its disk may return: see [CommonPast].
    public static List<Bytes> keysOf(ReplicaId retired) {
        return List.of(Upgrade.key(retired).key());
    }
}
