package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.ResettableCounter;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.sim.time.DriftingClock;
import io.minidote.sim.workload.Cart;
import io.minidote.sim.workload.Contested;
import io.minidote.sim.workload.Mark;
import io.minidote.sim.workload.Mortal;
import io.minidote.transaction.Announcement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The requests of clients: any operation of any type in the catalogue on a few keys, so that
/// replicas conflict, and marks that the checkers recognise.
public final class Workload {

    /// The bucket whose keys a cache may evict.
    public static final Bytes EVICTABLE = Bytes.of("1");

    private static final List<Bytes> BUCKETS = List.of(Bytes.of("0"), EVICTABLE);
    private static final List<Bytes> KEYS = List.of(Bytes.of("x"), Bytes.of("y"));

    /// The key whose objects sometimes expire.
    private static final Bytes MORTAL = Bytes.of("z");

    /// Maximum time until an expiry, in milliseconds.
    private static final int LONGEST_LIFE = 800;

    private static final int FEW_TYPES = 3;
    private static final int MOST_CHANGES = 4;
    private static final int RECENT = 12;

    private final Chance chance;
    private final DriftingClock clock;
    private final Operations operations;
    private final List<Mark> recent = new ArrayList<>();
    private final boolean hasDocuments;
    private final UnaryOperator<Intent> withFurther;
    private List<DataTypes.Entry> types = Operations.TYPES;
    private List<Bytes> buckets = BUCKETS;
    private List<Bytes> keys = KEYS;
    private int lowest = -2;
    private int highest = 6;

    /// The percentage of further changes that give these keys a life, or delete them.
    private int endings;

    private int items;
    private int marks;
    private int contested;
    private int turns;

    /// @param clock a clock that belongs to no node
    public Workload(
            Chance chance,
            DriftingClock clock,
            boolean hasDocuments,
            UnaryOperator<Intent> withFurther) {
        this.withFurther = withFurther;
        this.hasDocuments = hasDocuments;
        this.chance = chance;
        this.clock = clock;
        operations = new Operations(chance, this::word, this::soon);
    }

    /// Changes only few objects and elements from now on. Spread over all types, an object rarely
    /// gets two concurrent updates in a run.
    public void narrow(Chance choice) {
        types =
                Stream.generate(() -> choice.pick(Operations.TYPES))
                        .distinct()
                        .limit(FEW_TYPES)
                        .toList();
        endings = 15;
        buckets = List.of(choice.pick(BUCKETS));
        keys = KEYS.subList(0, 1);
        lowest = -1;
        highest = 2;
    }

    /// A new mark, used once.
    public Mark mark() {
        var sets = new ArrayList<>(List.of(Mark.ALL));
        for (var other : Mark.OTHERS) {
            if (chance.percent(60)) {
                sets.add(other);
            }
        }
        var mark = new Mark(Bytes.of("m" + ++marks), sets);
        recent.add(mark);
        if (recent.size() > RECENT) {
            recent.removeFirst();
        }
        return mark;
    }

    /// Marks of recent updates.
    public List<Mark> recent() {
        return List.copyOf(recent);
    }

    /// A transaction with a few changes that leaves these marks, and sometimes publishes a message.
    public Intent intent(List<Mark> marks) {
        var changes = withFurther.apply(changes(marks));
        return marks.isEmpty() || chance.percent(60) ? changes : telling(marks, changes);
    }

    private static Intent telling(List<Mark> marks, Intent intent) {
        return writing -> {
            marks.forEach(mark -> writing.announce(new Announcement(Mark.BUCKET, mark.element())));
            return intent.on(writing);
        };
    }

    private Intent changes(List<Mark> marks) {
        var changes = new ArrayList<Change<?, ?, ?>>();
        for (var mark : marks) {
            mark.sets().forEach(set -> changes.add(add(set, mark.element())));
            changes.add(
                    chance.below(changes.size() + 1),
                    new Change<>(Mark.counter(), new ResettableCounter.Operation.Increment(1)));
        }
        for (var more = chance.below(MOST_CHANGES) + (marks.isEmpty() ? 1 : 0); more > 0; more--) {
            changes.add(chance.below(changes.size() + 1), change());
        }
        return hasDocuments && chance.percent(70)
                ? withDocuments(Change.all(changes))
                : Change.all(changes);
    }

    /// Changes documents before another intent.
    private Intent withDocuments(Intent last) {
        var first = IntStream.rangeClosed(0, chance.below(3)).mapToObj(_ -> document()).toList();
        return writing -> {
            for (var intent : first) {
                if (intent.on(writing) instanceof Intent.Outcome.Refused refused) {
                    return refused;
                }
            }
            return last.on(writing);
        };
    }

    /// An addition to the cart, or any change of a document that other clients change as well.
    public Intent document() {
        return chance.percent(15)
                ? Change.all(Cart.add("i" + ++items, chance.percent(30)))
                : DocumentChanges.intent(key(JsonDocument.TYPE), chance.below(Integer.MAX_VALUE));
    }

    /// An intent that reads and changes objects, and then refuses.
    public Intent refused(List<Mark> marks) {
        var intent = intent(marks);
        return writing -> {
            intent.on(writing);
            return new Intent.Outcome.Refused("the client has changed its mind");
        };
    }

    /// The key of an object that other clients change as well.
    public Key<?, ?, ?> key() {
        return key(chance.pick(types).type());
    }

    private <S extends Crdt<S, O, E>, O, E> Key<S, O, E> key(DataType<S, O, E> type) {
        return key(type, buckets, keys, chance);
    }

    static <S extends Crdt<S, O, E>, O, E> Key<S, O, E> key(DataType<S, O, E> type, Chance chance) {
        return key(type, BUCKETS, KEYS, chance);
    }

    private static <S extends Crdt<S, O, E>, O, E> Key<S, O, E> key(
            DataType<S, O, E> type, List<Bytes> buckets, List<Bytes> keys, Chance chance) {
        var mortal = type == Expiry.TYPE || chance.percent(20);
        return new Key<>(chance.pick(buckets), mortal ? MORTAL : chance.pick(keys), type);
    }

    private static Change<?, ?, ?> add(Bytes set, Bytes element) {
        return new Change<>(Mark.set(set), new AddWinsSet.Operation.Add(List.of(element)));
    }

    private Change<?, ?, ?> change() {
        if (chance.percent(20)) {
            return mortal();
        }
        if (chance.percent(10)) {
            return contested();
        }
        if (endings > 0 && chance.percent(endings)) {
            return chance.percent(70) ? change(Expiry.TYPE) : change(Deletions.TYPE);
        }
        return change(chance.pick(types).type());
    }

    private Change<?, ?, ?> mortal() {
        var mortal = new Mortal(chance.pick(List.of(Mortal.Kind.values())), session());
        return switch (chance.below(8)) {
            case 0 -> mortal.say(new Expiry.Operation.Persist());
            case 1, 2, 3, 4 -> mortal.say(new Expiry.Operation.ExpireAt(soon()));
            default -> mortal.add(word());
        };
    }

    private Change<?, ?, ?> contested() {
        var value = Bytes.of("v" + ++contested);
        return switch (chance.below(5)) {
            case 0 -> Contested.delete();
            case 1, 2 -> Contested.assign(value);
            default -> Contested.add(value);
        };
    }

    /// The number of a session: the permanent one, or one of the latest.
    private long session() {
        var turn = ++turns % 4;
        return turn == 0 ? 0 : clock.now().toEpochMilli() / Mortal.NEW_EVERY - turn + 1;
    }

    private <S extends Crdt<S, O, E>, O, E> Change<S, O, E> change(DataType<S, O, E> type) {
        while (true) {
            var parsed = operations.of(chance.pick(type.operations()));
            if (parsed.isPresent()) {
                return new Change<>(key(type), parsed.get());
            }
        }
    }

    /// A time soon, around which objects expire.
    private long soon() {
        return clock.now().toEpochMilli() + chance.between(-LONGEST_LIFE / 5, LONGEST_LIFE);
    }

    /// A value: mostly a small number, which also passes for an element; sometimes a long text.
    private Bytes word() {
        return chance.percent(2)
                ? Bytes.of("long ".repeat(50 + chance.below(300)))
                : Bytes.of(Long.toString(chance.between(lowest, highest)));
    }
}
