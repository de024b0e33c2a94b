package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.History.Event;
import io.minidote.crdt.StreamOperation.Claimed;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.draft.Draft;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A stream has the entries that were added and that no later deletion, trim or reset has seen.
///
/// A group gets each entry that is after its place, or that was not known when and where the group
/// was created. A delivery of an entry includes the earlier entries of the same replica: they were
/// all delivered before.
@Tag("slow")
class EntryStreamTest extends CrdtContract<EntryStream, StreamOperation, StreamEffect> {

    private static final List<Bytes> GROUPS = List.of(Bytes.of("g"), Bytes.of("h"));
    private static final List<Bytes> CONSUMERS = List.of(Bytes.of("c"), Bytes.of("d"));

    /// The latest id, in the order in which operations are issued.
    private int latest;

    /// The entries that each delivery has taken, by the number of its event.
    private final Map<Integer, List<Event<StreamOperation>>> taken = new HashMap<>();

    @Override
    public void begin() {
        latest = 0;
        taken.clear();
    }

    // --- the value of a stream

    /// @param due the ids of the next entries for the group. A restored stream may have more of
    ///   them, so equal groups need not have the same
    /// @param pending the consumer of each pending entry
    private record Group(List<StreamId> due, SortedMap<StreamId, Bytes> pending) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Group that && pending.equals(that.pending);
        }

        @Override
        public int hashCode() {
            return pending.hashCode();
        }
    }

    private record Shown(List<List<Bytes>> entries, SortedMap<Bytes, Group> groups) {}

    @Override
    public Object shown(Crdt<?, StreamOperation, ?> state) {
        var stream =
                (EntryStream)
                        (state instanceof Twist.Twisted<?, ?, ?> twisted ? twisted.state() : state);
        var groups = new TreeMap<Bytes, Group>();
        for (var name : stream.groupNames()) {
            var group = stream.group(name).orElseThrow();
            var creations = stream.groups().find(name).orElseThrow();
            if (state == stream) {
                assertThat(group).isEqualTo(GroupCreations.of(creations.each()).combined());
            }
            var pending = new TreeMap<StreamId, Bytes>();
            for (var each : group.pending()) {
                pending.put(each.id(), each.delivery().consumer());
            }
            var due = stream.due(group, Integer.MAX_VALUE);
            assertThat(stream.countDue(group)).isEqualTo(due.size());
            groups.put(name, new Group(due.stream().map(StreamEntry::id).toList(), pending));
        }
        return new Shown(stream.value(), groups);
    }

    @Override
    public boolean allows(Object shown, History<StreamOperation> visible) {
        var right = (Shown) value(visible);
        return shown.equals(right) && dues((Shown) shown).equals(dues(right));
    }

    private static List<List<StreamId>> dues(Shown shown) {
        return shown.groups().values().stream().map(Group::due).toList();
    }

    // --- the expected value

    @Override
    public Object value(History<StreamOperation> history) {
        var entries =
                entries(history)
                        .map(event -> {
                            var words = new ArrayList<>(List.of(Bytes.of(id(event).toString())));
                            words.addAll(((StreamOperation.Add) event.operation()).words());
                            return List.copyOf(words);
                        })
                        .toList();
        var groups = new TreeMap<Bytes, Group>();
        for (var name : GROUPS) {
            if (creations(history, name).findAny().isPresent()) {
                groups.put(
                        name,
                        new Group(
                                due(history, name).stream().map(EntryStreamTest::id).toList(),
                                pending(history, name)));
            }
        }
        return new Shown(entries, groups);
    }

    @Override
    public boolean exists(History<StreamOperation> history) {
        return history.stream()
                .filter(event ->
                        event.operation() instanceof StreamOperation.Add
                                || event.operation() instanceof StreamOperation.SetLast
                                || event.operation() instanceof StreamOperation.CreateGroup)
                .anyMatch(event ->
                        lives(
                                history,
                                event,
                                later ->
                                        event.operation()
                                                        instanceof
                                                        StreamOperation.CreateGroup(var name, _)
                                                && later
                                                        instanceof
                                                        StreamOperation.DestroyGroup(var gone)
                                                && gone.equals(name)));
    }

    /// Whether no event that has seen this one has undone it.
    private static boolean lives(
            History<StreamOperation> history,
            Event<StreamOperation> event,
            Predicate<StreamOperation> undoes) {
        return history.after(event)
                .map(Event::operation)
                .noneMatch(later -> later instanceof StreamOperation.Reset || undoes.test(later));
    }

    private static StreamId id(Event<StreamOperation> event) {
        return ((StreamOperation.Add) event.operation()).id();
    }

    private static Stream<Event<StreamOperation>> entries(History<StreamOperation> history) {
        return history.stream()
                .filter(event -> event.operation() instanceof StreamOperation.Add)
                .filter(event -> lives(history, event, later -> takes(later, id(event))))
                .sorted(Comparator.comparing(EntryStreamTest::id));
    }

    private static boolean takes(StreamOperation operation, StreamId id) {
        return operation instanceof StreamOperation.Delete(var ids) && ids.contains(id)
                || operation instanceof StreamOperation.Trim(var upTo) && id.compareTo(upTo) <= 0;
    }

    private static Stream<Event<StreamOperation>> creations(
            History<StreamOperation> history, Bytes group) {
        return history.stream()
                .filter(event ->
                        event.operation() instanceof StreamOperation.CreateGroup(var name, _)
                                && name.equals(group))
                .filter(event ->
                        lives(history, event, new StreamOperation.DestroyGroup(group)::equals));
    }

    /// The places where a group began: each creation, or the event that moved it since.
    private static List<Event<StreamOperation>> places(
            History<StreamOperation> history, Bytes group) {
        var creations = creations(history, group).toList();
        return history.stream()
                .filter(event ->
                        creations.contains(event)
                                || moves(event.operation(), group)
                                        && creations.stream().anyMatch(event::saw))
                .filter(event -> lives(history, event, later -> moves(later, group)))
                .toList();
    }

    private static boolean moves(StreamOperation operation, Bytes group) {
        return operation instanceof StreamOperation.MoveGroup(var name, _) && name.equals(group);
    }

    private static boolean skips(Event<StreamOperation> place, Event<StreamOperation> entry) {
        var after =
                place.operation() instanceof StreamOperation.CreateGroup(_, var created)
                        ? created
                        : ((StreamOperation.MoveGroup) place.operation()).after();
        return place.saw(entry) && id(entry).compareTo(after) <= 0;
    }

    private List<Event<StreamOperation>> due(History<StreamOperation> history, Bytes group) {
        var places = places(history, group);
        if (places.isEmpty()) {
            return List.of();
        }
        return entries(history)
                .filter(entry -> places.stream().anyMatch(place -> !skips(place, entry)))
                .filter(entry ->
                        places.stream()
                                .filter(place -> !skips(place, entry))
                                .noneMatch(place -> isGiven(history, group, place, entry)))
                .toList();
    }

    private boolean isGiven(
            History<StreamOperation> history,
            Bytes group,
            Event<StreamOperation> place,
            Event<StreamOperation> entry) {
        return history.after(place)
                .filter(later ->
                        later.operation() instanceof StreamOperation.Deliver(var name, _, _, _)
                                && name.equals(group))
                .flatMap(later -> taken(history, later).stream())
                .anyMatch(other ->
                        other.dot().replica().equals(entry.dot().replica())
                                && other.dot().counter() >= entry.dot().counter());
    }

    private List<Event<StreamOperation>> taken(
            History<StreamOperation> history, Event<StreamOperation> delivery) {
        var known = taken.get(delivery.number());
        if (known == null) {
            var deliver = (StreamOperation.Deliver) delivery.operation();
            var seen = new History<>(history.stream().filter(delivery::saw).toList());
            var due = due(seen, deliver.group());
            known = due.subList(0, Math.min(due.size(), deliver.most()));
            taken.put(delivery.number(), known);
        }
        return known;
    }

    private SortedMap<StreamId, Bytes> pending(History<StreamOperation> history, Bytes group) {
        var creations = creations(history, group).toList();
        var pending = new TreeMap<StreamId, Bytes>();
        history.stream()
                .filter(event -> delivers(event, group) && creations.stream().anyMatch(event::saw))
                .sorted(History.BY_TIME)
                .forEach(event ->
                        delivered(history, event, group)
                                .forEach((id, consumer) -> {
                                    if (history.after(event)
                                            .noneMatch(later ->
                                                    ends(history, later, group, id, consumer))) {
                                        pending.put(id, consumer);
                                    }
                                }));
        return pending;
    }

    private static boolean delivers(Event<StreamOperation> event, Bytes group) {
        return event.operation() instanceof StreamOperation.Deliver(var name, _, _, _)
                        && name.equals(group)
                || event.operation() instanceof StreamOperation.Claim(var of, _, _, _)
                        && of.equals(group);
    }

    /// The entries that an event makes pending, and their consumers.
    private Map<StreamId, Bytes> delivered(
            History<StreamOperation> history, Event<StreamOperation> event, Bytes group) {
        if (!delivers(event, group)) {
            return Map.of();
        }
        var delivered = new HashMap<StreamId, Bytes>();
        if (event.operation()
                        instanceof StreamOperation.Deliver(var name, var consumer, _, var keeps)
                && name.equals(group)
                && keeps) {
            taken(history, event).forEach(entry -> delivered.put(id(entry), consumer));
        }
        if (event.operation() instanceof StreamOperation.Claim(var name, var consumer, _, var ids)
                && name.equals(group)) {
            ids.forEach(each -> delivered.put(each.id(), consumer));
        }
        return delivered;
    }

    private boolean ends(
            History<StreamOperation> history,
            Event<StreamOperation> later,
            Bytes group,
            StreamId id,
            Bytes consumer) {
        return later.operation() instanceof StreamOperation.Acknowledge(var name, var ids)
                        && name.equals(group)
                        && ids.contains(id)
                || later.operation().equals(new StreamOperation.DeleteConsumer(group, consumer))
                || delivered(history, later, group).containsKey(id);
    }

    // --- operations

    @Override
    DataType<EntryStream, StreamOperation, StreamEffect> type() {
        return EntryStream.TYPE;
    }

    private StreamId some(Random random) {
        return new StreamId(Math.max(1, latest - random.nextInt(6)), 0);
    }

    @Override
    public StreamOperation operation(Random random) {
        var group = GROUPS.get(random.nextInt(GROUPS.size()));
        var consumer = CONSUMERS.get(random.nextInt(CONSUMERS.size()));
        return switch (random.nextInt(24)) {
            case 0, 1 -> new StreamOperation.Delete(List.of(some(random), some(random)));
            case 2 -> new StreamOperation.Trim(some(random));
            case 3 -> new StreamOperation.Reset();
            case 4 -> new StreamOperation.SetLast(new StreamId(++latest, 0), OptionalLong.empty());
            case 5, 6 -> new StreamOperation.CreateGroup(group, some(random));
            case 7 -> new StreamOperation.MoveGroup(group, some(random));
            case 8 -> new StreamOperation.DestroyGroup(group);
            case 9 -> new StreamOperation.CreateConsumer(group, consumer);
            case 10 -> new StreamOperation.DeleteConsumer(group, consumer);
            case 11, 12, 13 ->
                    new StreamOperation.Deliver(
                            group, consumer, 1 + random.nextInt(3), random.nextInt(4) > 0);
            case 14, 15 -> new StreamOperation.Acknowledge(group, List.of(some(random)));
            case 16 ->
                    new StreamOperation.Claim(
                            group, consumer, 5, List.of(new Claimed(some(random), 2)));
            default ->
                    new StreamOperation.Add(
                            new StreamId(++latest, 0),
                            List.of(Bytes.of("f"), Bytes.of(random.nextInt(9))));
        };
    }

    @Override
    List<StreamEffect> effects() {
        return List.of();
    }

    @Override
    List<StreamEffect> laterEffects() {
        var a = new ReplicaId("a", 1);
        var group = Bytes.of("g");
        var ann = Bytes.of("ann");
        var first = new StreamId(1000, 0);
        var words = StreamEntry.pack(List.of(Bytes.of("f"), Bytes.of("v")));
        return List.of(
                new StreamEffect.Add(first, 1, DotSet.EMPTY, words),
                new StreamEffect.Add(
                        new StreamId(1000, 70_000), 1, new Dot(a, 1), StreamEntry.pack(List.of())),
                new StreamEffect.CreateGroup(group, StreamId.ZERO, VectorClock.EMPTY),
                new StreamEffect.CreateGroup(Bytes.of("h"), first, VectorClock.EMPTY.with(a, 1)),
                new StreamEffect.Deliver(
                        group, ann, first, VectorClock.EMPTY.with(a, 1), List.of(first)),
                new StreamEffect.Add(new StreamId(1001, 70_000), 2, DotSet.EMPTY, words),
                new StreamEffect.Claim(group, Bytes.of("bob"), 5, List.of(new Claimed(first, 3))),
                new StreamEffect.CreateConsumer(Bytes.of("h"), ann),
                new StreamEffect.Acknowledge(group, List.of(new StreamId(7, 7))),
                new StreamEffect.SetLast(StreamId.GREATEST, -3),
                new StreamEffect.Trim(new StreamId(5, 0)),
                new StreamEffect.Delete(List.of(new StreamId(8, 0), new StreamId(9, 0))),
                new StreamEffect.DeleteConsumer(group, Bytes.of("carl")),
                new StreamEffect.MoveGroup(Bytes.of("h"), StreamId.ZERO, VectorClock.EMPTY),
                new StreamEffect.DestroyGroup(Bytes.of("i")));
    }

    @Override
    Map<String, Twist<EntryStream, StreamOperation, StreamEffect>> broken() {
        return Map.of(
                "a deletion takes out entries it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof StreamEffect.Trim),
                "a reset takes out entries it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof StreamEffect.Reset),
                "an acknowledgement ends deliveries it has not seen",
                Twist.silencesTheUnseen(effect -> effect instanceof StreamEffect.Acknowledge),
                "a group has been given all entries with lesser ids, as in Redis",
                new Twist<>() {
                    @Override
                    public EntryStream apply(EntryStream state, StreamEffect effect, Stamp stamp) {
                        return state.apply(
                                effect
                                                instanceof
                                                StreamEffect.Deliver(
                                                        var group,
                                                        var consumer,
                                                        var last,
                                                        _,
                                                        var pending)
                                        ? new StreamEffect.Deliver(
                                                group, consumer, last, Trial.EVERYTHING, pending)
                                        : effect,
                                stamp);
                    }
                },
                "a merge brings back what was removed",
                Twist.mergesWithoutClocks(),
                "a merge takes what is new for removed",
                Twist.mergesAsIfItKnewAll());
    }

    // --- readers

    private static final ReplicaId A = new ReplicaId("a", 1);
    private static final ReplicaId B = new ReplicaId("b", 2);

    private static EntryStream add(EntryStream state, ReplicaId at, long counter, long millis) {
        var operation = new StreamOperation.Add(new StreamId(millis, 0), List.of());
        var effect = ((Prepared.Effect<StreamEffect>) state.prepare(operation, at)).effect();
        return apply(state, effect, at, counter);
    }

    private static EntryStream apply(
            EntryStream state, StreamEffect effect, ReplicaId at, long counter) {
        var dot = new Dot(at, counter);
        return state.apply(
                effect, new Stamp(dot, dot, state.everything(), new HybridTime(counter)));
    }

    private static List<Long> unread(EntryStream state, VectorClock read) {
        return state.unread(read, 100).stream().map(entry -> entry.id().millis()).toList();
    }

    /// Replica a has 1 and 3, replica b has 2 and 4. Each adds another entry when it has all of
    /// these.
    private static EntryStream ofTwo() {
        var a = add(add(EntryStream.EMPTY, A, 1, 1), A, 2, 3);
        var b = add(add(EntryStream.EMPTY, B, 1, 2), B, 2, 4);
        var both = a.merge(VectorClock.EMPTY.with(A, 2), b, VectorClock.EMPTY.with(B, 2));
        return add(add(both, A, 3, 5), B, 3, 6);
    }

    /// After a removal ids begin again, so another entry may have the id of a removed one.
    @Test
    void aMergeReplacesARemovedEntryWhoseIdWasUsedAgain() {
        var before = add(EntryStream.EMPTY, A, 1, 7);
        var removed = apply(before, new StreamEffect.Reset(), A, 2);
        var after =
                apply(
                        removed,
                        new StreamEffect.Add(
                                new StreamId(7, 0),
                                1,
                                DotSet.EMPTY,
                                StreamEntry.pack(List.of(Bytes.of("f"), Bytes.of("new")))),
                        A,
                        3);
        var seen = VectorClock.EMPTY.with(A, 1);
        var all = VectorClock.EMPTY.with(A, 3);
        assertThat(before.merge(seen, after, all)).isEqualTo(after);
        assertThat(after.merge(all, before, seen)).isEqualTo(after);
        assertThat(before.merge(seen, removed, VectorClock.EMPTY.with(A, 2)).value()).isEmpty();
    }

    @Test
    void aMergeAppliesTheDeletionsOfBothSidesAcrossLeaves() {
        var whole = EntryStream.EMPTY;
        for (var i = 1; i <= 300; i++) {
            whole = add(whole, A, i, i);
        }
        var mine = VectorClock.EMPTY.with(A, 301);
        var theirs = VectorClock.EMPTY.with(A, 300).with(B, 1);
        var random = new Random(80);
        for (var round = 0; round < 100; round++) {
            var deletion = deletion(random);
            var a = apply(whole, deletion(random), A, 301);
            var b = apply(whole, deletion, B, 1);
            var expected = apply(a, deletion, B, 1).value();
            assertThat(a.merge(mine, b, theirs).value()).isEqualTo(expected);
            assertThat(b.merge(theirs, a, mine).value()).isEqualTo(expected);
        }
    }

    /// A range of several leaves, and scattered entries.
    private static StreamEffect deletion(Random random) {
        var middle = random.nextInt(300);
        return new StreamEffect.Delete(
                LongStream.rangeClosed(1, 300)
                        .filter(i -> Math.abs(i - middle) < 40 || random.nextInt(5) == 0)
                        .mapToObj(i -> new StreamId(i, 0))
                        .toList());
    }

    @Test
    void anIdTellsWhichEntriesItsWriterHadSeen() {
        var stream = ofTwo();
        assertThat(unread(stream, VectorClock.EMPTY)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
        assertThat(unread(stream, stream.readUpTo(new StreamId(3, 0), List::of)))
                .as("a reader of 3 need not have read the entries of b")
                .containsExactly(2L, 4L, 5L, 6L);
        assertThat(unread(stream, stream.readUpTo(new StreamId(5, 0), List::of)))
                .containsExactly(6L);
        assertThat(unread(stream, stream.readUpTo(new StreamId(3, 7), List::of)))
                .as("an id without an entry counts as a number")
                .containsExactly(4L, 5L, 6L);
    }

    @Test
    void aGeneratedIdIdentifiesItsWriterAfterRemoval() {
        var own = StreamId.ZERO.generate(10, A, false).orElseThrow();
        assertThat(own.generate(10, A, false))
                .hasValueSatisfying(
                        next -> assertThat(next.sequence() - own.sequence()).isEqualTo(1L << 32));
        assertThat(own.hasNumberOf(A)).isTrue();
        assertThat(own.hasNumberOf(B)).isFalse();
        var stream = ofTwo();
        var id = new StreamId(10, own.sequence());
        var effect =
                ((Prepared.Effect<StreamEffect>)
                                stream.prepare(new StreamOperation.Add(id, List.of()), A))
                        .effect();
        var more = add(apply(stream, effect, A, 4), A, 5, 11);
        var less = apply(more, new StreamEffect.Delete(List.of(id)), A, 6);
        assertThat(unread(less, less.readUpTo(id, List::of)))
                .as("6 was not known at a when it added the entry before")
                .containsExactly(6L, 11L);
    }

    @Test
    void idsAreGeneratedUpToTheGreatest() {
        assertThat(new StreamId(5, 3).generate(5, A, true)).contains(new StreamId(5, 4));
        assertThat(new StreamId(5, 3).generate(6, A, true)).contains(new StreamId(6, 0));
        assertThat(new StreamId(5, -1).generate(2, A, true)).contains(new StreamId(6, 0));
        assertThat(new StreamId(5, -1).generate(2, A, false))
                .hasValueSatisfying(id -> assertThat(id.millis()).isEqualTo(6));
        assertThat(StreamId.GREATEST.generate(2, A, true)).isEmpty();
        assertThat(StreamId.GREATEST.generate(2, A, false)).isEmpty();
        assertThat(StreamId.parse(Bytes.of("18446744073709551615-18446744073709551615"), 0))
                .contains(StreamId.GREATEST);
        assertThat(StreamId.parse(Bytes.of("18446744073709551616-1"), 0)).isEmpty();
    }

    /// Combining the creations again would take time for each pending entry.
    @Test
    void aChangeOfAGroupThatWasCreatedTwiceLeavesOtherPendingEntriesInPlace() {
        var name = GROUPS.getFirst();
        var stream = EntryStream.EMPTY;
        for (var at : List.of(A, B)) {
            var claimed = List.of(new Claimed(new StreamId(at.incarnation(), 0), 1));
            var first = new Dot(at, 1);
            stream =
                    apply(
                            stream,
                            new StreamEffect.CreateGroup(name, StreamId.ZERO, VectorClock.EMPTY),
                            at,
                            1);
            stream =
                    stream.apply(
                            new StreamEffect.Claim(name, CONSUMERS.getFirst(), 5, claimed),
                            new Stamp(first.plus(1), first, VectorClock.EMPTY, HybridTime.ZERO));
        }
        var before = stream.group(name).orElseThrow().pending();
        var dot = new Dot(A, 3);
        var after =
                stream.apply(
                        new StreamEffect.CreateConsumer(name, CONSUMERS.getLast()),
                        new Stamp(
                                dot,
                                dot,
                                VectorClock.EMPTY.with(A, 2).with(B, 2),
                                HybridTime.ZERO));
        assertThat(before.size()).isEqualTo(2);
        assertThat(after.group(name).orElseThrow().pending()).isSameAs(before);
    }

    /// A transaction of a on `seen`, whose first event has the counter 4.
    private static Draft<EntryStream, StreamOperation, StreamEffect> draft(
            EntryStream seen, EntryStream newest) {
        var first = new Dot(A, 4);
        return new Draft<>(
                seen,
                newest,
                A,
                offset -> new Stamp(first.plus(offset), first, seen.everything(), HybridTime.ZERO));
    }

    /// A group that the transaction then creates or moves would skip the entry.
    @Test
    void aTransactionSetsNoLastIdBehindAnOwnEntryThatItHasNotSeen() {
        var seen = add(EntryStream.EMPTY, A, 1, 1);
        for (var added : List.of(OptionalLong.empty(), OptionalLong.of(2))) {
            var setLast = new StreamOperation.SetLast(new StreamId(9, 0), added);
            assertThat(draft(seen, add(seen, A, 2, 2)).update(setLast, 0))
                    .isInstanceOf(Prepared.Refused.class);
            assertThat(draft(seen, add(seen, B, 1, 2)).update(setLast, 0))
                    .isInstanceOf(Prepared.Effect.class);
        }
    }

    /// After the removal, the replica's number of entries is again that of the view.
    @Test
    void aTransactionAddsNoEntryBehindAnUnseenOneOfARecreatedStream() {
        var seen = add(EntryStream.EMPTY, A, 1, 1);
        var newest = add(apply(seen, new StreamEffect.Reset(), A, 2), A, 3, 2);
        var add = new StreamOperation.Add(new StreamId(9, 0), List.of());
        assertThat(draft(seen, newest).update(add, 0)).isInstanceOf(Prepared.Refused.class);
    }

    @Test
    void concurrentEntriesWithEqualIdsAreKept() {
        var a = add(EntryStream.EMPTY, A, 1, 7);
        var b = add(EntryStream.EMPTY, B, 1, 7);
        var both = a.merge(VectorClock.EMPTY.with(A, 1), b, VectorClock.EMPTY.with(B, 1));
        assertThat(both.size()).isEqualTo(2);
        assertThat(both.upToAllBut(1)).contains(new StreamId(6, -1));
        assertThat(apply(both, new StreamEffect.Delete(List.of(new StreamId(7, 0))), A, 2).size())
                .isZero();
    }
}
