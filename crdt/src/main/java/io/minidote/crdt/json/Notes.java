package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.ReplicaNumbers;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.json.TextValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A list of [Note]s as bytes, about three for each.
///
/// A note begins with the number of children since the one before it, and with flags for its parts.
/// Keys and counters are written as differences.
///
/// @param replicas those whose numbers the bytes contain
record Notes(List<ReplicaId> replicas, Bytes bytes) implements Weighed {

    static final Notes NONE = new Notes(List.of(), Bytes.EMPTY);

    /// The forms of a key: implied, another offset, another insert in the same slot, or any.
    private static final int IMPLIED = 0;

    private static final int OFFSET = 1;
    private static final int INSERT = 2;
    private static final int ANY_KEY = 3;
    private static final int HAS_DOT = 4;
    private static final int HAS_RANK = 8;
    private static final int HAS_INNER = 16;
    private static final int FLAG_BITS = 5;

    /// The latest counter of each replica, by its number.
    private static final class Counters {
        private long[] latest = new long[4];

        long swap(int number, long counter) {
            var before = get(number);
            latest[number] = counter;
            return before;
        }

        long get(int number) {
            if (number >= latest.length) {
                latest = Arrays.copyOf(latest, 2 * number);
            }
            return latest[number];
        }
    }

    static ReplicaNumbers numbers(List<ReplicaId> replicas) {
        var numbers = new ReplicaNumbers();
        replicas.forEach(numbers::add);
        return numbers;
    }

    static List<ReplicaId> replicas(ReplicaNumbers numbers) {
        var replicas = new ReplicaId[numbers.size()];
        Arrays.setAll(replicas, i -> numbers.replica(i + 1));
        return List.of(replicas);
    }

    static Notes of(List<Note> notes) {
        if (notes.isEmpty()) {
            return NONE;
        }
        var out = new CausalWriter(new ReplicaNumbers());
        encode(notes, new Counters(), out);
        return new Notes(replicas(out.numbers()), out.toBytes());
    }

    private static void encode(List<Note> notes, Counters counters, CausalWriter out) {
        out.writeVarint(notes.size());
        Note last = null;
        for (var note : notes) {
            encodeHead(note, last, !note.inner().isEmpty(), counters, out);
            if (!note.inner().isEmpty()) {
                encode(note.inner(), counters, out);
            }
            last = note;
        }
    }

    /// The same for the notes of packable children.
    private static void encodeLeaves(
            List<Siblings> leaves, int count, Counters counters, CausalWriter out) {
        out.writeVarint(count);
        Note last = null;
        for (var each = new NoteCursor(leaves); each.next(); last = each.note()) {
            var inner = each.note().inner();
            encodeHead(
                    each.note(), last, !each.below().isEmpty() || !inner.isEmpty(), counters, out);
            if (!each.below().isEmpty()) {
                encodeLeaves(each.below(), NoteCursor.count(each.below()), counters, out);
            } else if (!inner.isEmpty()) {
                encode(inner, counters, out);
            }
        }
    }

    private static void encodeHead(
            Note note, @Nullable Note last, boolean hasInner, Counters counters, CausalWriter out) {
        var key = note.key();
        var base = last == null ? OrderKey.FIRST : last.key();
        var form =
                note.follows(last)
                        ? IMPLIED
                        : key.sharesInsert(base)
                                ? OFFSET
                                : key.offset == 0 && key.sharesSlot(base) ? INSERT : ANY_KEY;
        var gap = note.index() - (last == null ? 0L : last.index() + 1L);
        var dot = note.dot();
        out.writeVarint(
                gap << FLAG_BITS
                        | form
                        | (dot == null ? 0 : HAS_DOT)
                        | (note.folded() == 0 ? 0 : HAS_RANK)
                        | (hasInner ? HAS_INNER : 0));
        if (form == OFFSET) {
            out.writeSigned(key.offset - base.offset);
        } else if (form == INSERT && key.replica != null) {
            encode(key.replica, key.counter, counters, out);
        } else if (form == ANY_KEY) {
            var shared = key.sharedSteps(base);
            out.writeVarint(shared);
            OrderKey.write(key, shared, out);
        }
        if (dot != null) {
            encode(dot.replica(), dot.counter(), counters, out);
        }
        if (note.folded() > 0) {
            out.writeVarint(note.folded());
        }
    }

    private static void encode(
            ReplicaId replica, long counter, Counters counters, CausalWriter out) {
        out.writeReplica(replica);
        out.writeSigned(counter - counters.swap(out.numbers().find(replica), counter));
    }

    boolean isEmpty() {
        return bytes.length() == 0;
    }

    List<Note> list() {
        return isEmpty()
                ? List.of()
                : decode(new CausalReader(bytes, numbers(replicas)), new Counters(), 0);
    }

    /// The key of the first child.
    OrderKey firstKey() {
        if (isEmpty()) {
            return OrderKey.FIRST;
        }
        var in = new CausalReader(bytes, numbers(replicas));
        in.skipVarints(1);
        var head = in.readVarint();
        return head >> FLAG_BITS > 0
                ? OrderKey.FIRST
                : decodeKey(head, OrderKey.FIRST, 0, new Counters(), in);
    }

    private static List<Note> decode(CausalReader in, Counters counters, int depth) {
        if (depth > JsonText.DEEPEST) {
            throw in.malformed(in.position(), "notes as deep as a document", "deeper ones");
        }
        var count = in.readCount("notes");
        var notes = new ArrayList<Note>(Math.min(count, 256));
        var index = -1;
        var key = OrderKey.FIRST;
        for (var i = 0; i < count; i++) {
            var head = in.readVarint((Integer.MAX_VALUE - 3L - index) << FLAG_BITS, "a note");
            var distance = (int) (head >> FLAG_BITS) + 1;
            if ((head & (1 << FLAG_BITS) - 1) == 0) {
                throw in.malformed(in.position(), "a note that says something", "an empty one");
            }
            index += distance;
            key = decodeKey(head, key, i == 0 ? index : distance, counters, in);
            var dot = (head & HAS_DOT) == 0 ? null : decodeDot(counters, in);
            var folded = (head & HAS_RANK) == 0 ? 0 : in.readVarint(OrderKey.MOST, "a rank");
            var inner = (head & HAS_INNER) == 0 ? List.<Note>of() : decode(in, counters, depth + 1);
            notes.add(new Note(index, key, dot, folded, inner));
        }
        return notes;
    }

    /// @param distance the number of children since the one with the key `base`
    private static OrderKey decodeKey(
            long head, OrderKey base, int distance, Counters counters, CausalReader in) {
        return switch ((int) head & ANY_KEY) {
            case IMPLIED -> base.plus(distance);
            case OFFSET -> base.plus(in.readSigned());
            case INSERT -> decodeInsert(base, counters, in);
            default -> decodeAnyKey(base, in);
        };
    }

    private static OrderKey decodeInsert(OrderKey base, Counters counters, CausalReader in) {
        if (base.isLiteral()) {
            throw in.malformed(in.position(), "an insert before this one", "none");
        }
        var replica = in.readReplica();
        var counter = decodeCounter(replica, counters, in);
        return new OrderKey(base.parent, base.side, base.slot, replica, counter, 0);
    }

    private static OrderKey decodeAnyKey(OrderKey base, CausalReader in) {
        var shared = (int) in.readVarint(base.depth + 1L, "the steps of the key before");
        return OrderKey.readWhole(shared == 0 ? null : base.upTo(shared - 1), in);
    }

    private static Dot decodeDot(Counters counters, CausalReader in) {
        var replica = in.readReplica();
        var counter = decodeCounter(replica, counters, in);
        if (counter < 0) {
            throw in.malformed(in.position(), "a counter from 1", Long.toString(counter));
        }
        return new Dot(replica, counter);
    }

    private static long decodeCounter(ReplicaId replica, Counters counters, CausalReader in) {
        var number = in.numbers().find(replica);
        var counter = OrderKey.checkCounter(counters.get(number) + in.readSigned(), in);
        counters.swap(number, counter);
        return counter;
    }

    /// See [Note#allDots].
    boolean allDots(Predicate<Dot> passes) {
        return replicas.isEmpty() || Note.allDots(list(), passes);
    }

    void write(CausalWriter out) {
        out.writeBytes(bytes);
        if (!isEmpty()) {
            out.writeReplicas(replicas);
        }
    }

    /// Writes the notes of packable children. Decoded together, they would take thirty times their
    /// bytes.
    static void write(List<Siblings> leaves, CausalWriter out) {
        var count = NoteCursor.count(leaves);
        if (count == 0) {
            NONE.write(out);
            return;
        }
        var used =
                NodeCodec.writeWithLength(
                        () -> new CausalWriter(new ReplicaNumbers()),
                        inner -> encodeLeaves(leaves, count, new Counters(), inner),
                        out);
        out.writeReplicas(replicas(used.numbers()));
    }

    /// Reads bytes that this replica has written.
    static Notes readKept(CausalReader in) {
        if (in.skip(0)) {
            return NONE;
        }
        var bytes = in.readBytes();
        var replicas = new ReplicaId[in.readCount("replicas")];
        Arrays.setAll(replicas, _ -> in.readReplica());
        return new Notes(List.of(replicas), bytes);
    }

    /// Reads foreign bytes, which must be the notes of the children of a value.
    static Notes read(TextValue value, CausalReader in) {
        var start = in.position();
        var notes = readKept(in);
        var list = notes.list();
        if (!notes.isEmpty() && !(of(list).equals(notes) && fit(list, value))) {
            throw in.malformed(start, "notes that fit their text", "others");
        }
        return notes;
    }

    /// Whether each note has its child, and the keys order the children as the text does.
    private static boolean fit(List<Note> notes, TextValue value) {
        var isObject = value.kind() == JsonValue.Kind.OBJECT;
        var count = 0;
        OrderKey lastKey = null;
        var lastName = Bytes.EMPTY;
        for (var each = value.children(); each.next(); count++) {
            var note = Note.of(notes, count);
            var name = each.escapedName();
            var order = lastKey == null ? 1 : note.key().compareTo(lastKey);
            if (order < 0
                    || order == 0 && name.compareTo(lastName) <= 0
                    || note.key().offset < 0
                    || note.key().offset > OrderKey.MOST
                    || isObject && !note.key().isLiteral()
                    || note.folded() > 0 && each.value().kind().isContainer()
                    || !note.inner().isEmpty() && !fit(note.inner(), each.value())) {
                return false;
            }
            lastKey = note.key();
            lastName = name;
        }
        return notes.getLast().index() < count;
    }

    @Override
    public long weight() {
        return isEmpty()
                ? 0
                : Weighed.object(8) + Weighed.array(4L * replicas.size()) + bytes.weight();
    }
}
