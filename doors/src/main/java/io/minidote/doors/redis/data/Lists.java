package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.LIST;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.Sequence.Operation;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.BulkStrings;
import io.minidote.doors.redis.types.ListKeys;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.replica.Writing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Commands on lists: objects of the type `sequence`. [Pops] has the commands that remove and
/// return elements, and [BlockingPops] those that wait for elements.
public final class Lists {

    static final RedisType<Sequence, Operation, Effect> KIND = ListKeys.KIND;

    /// The ends of a list.
    enum End {
        LEFT,
        RIGHT;

        /// The end in a word of a request; empty if the word is neither.
        static Optional<End> of(Request request, int word) {
            return switch (request.keyword(word)) {
                case "LEFT" -> Optional.of(LEFT);
                case "RIGHT" -> Optional.of(RIGHT);
                default -> Optional.empty();
            };
        }
    }

    static final String POPS =
            "removes what this replica has seen: two replicas may return the same " + "element";
    static final String MOVES =
            "an insert and a removal, visible together: nothing is lost, and two replicas that move"
                    + " the same element leave it at both destinations. Within one list it is a move:"
                    + " the element is there once, and a concurrent removal wins";

    private static final String PUSHES =
            "nothing is lost: concurrent pushes at one end each stay together, in "
                    + "one order everywhere";
    private static final String TAKES_AWAY =
            "removes what this replica has seen; concurrent inserts stay";

    public static final List<Command> COMMANDS =
            List.of(
                    pushing(
                            "lpush",
                            "Inserts elements at the front, one after the other.",
                            End.LEFT,
                            false),
                    pushing("rpush", "Appends elements.", End.RIGHT, false),
                    pushing("lpushx", "LPUSH if the list exists.", End.LEFT, true),
                    pushing("rpushx", "RPUSH if the list exists.", End.RIGHT, true),
                    LIST.write(
                            "lpop key [count]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.TAKEN_FROM),
                            "Removes the first elements and returns them.",
                            POPS,
                            (writing, request) -> Pops.pop(writing, request, End.LEFT),
                            KeyEvent.named("lpop")),
                    LIST.write(
                            "rpop key [count]",
                            Manner.TAKES_AT_ONCE,
                            Keys.ONE.as(KeyAccess.TAKEN_FROM),
                            "Removes the last elements and returns them.",
                            POPS,
                            (writing, request) -> Pops.pop(writing, request, End.RIGHT),
                            KeyEvent.named("rpop")),
                    LIST.write(
                            "lmpop numkeys key … LEFT|RIGHT [COUNT count]",
                            Manner.TAKES,
                            Keys.counted(1).as(KeyAccess.TAKEN_FROM),
                            "Removes elements from the first list that has any, and returns them.",
                            POPS,
                            Pops.FIRST::several,
                            Pops.FIRST.event()),
                    LIST.write(
                            "lmove source destination LEFT|RIGHT LEFT|RIGHT",
                            Manner.ADDS,
                            Keys.TWO.as(KeyAccess.TAKEN_FROM, KeyAccess.EXTENDED),
                            "Moves an element from an end of one list to an end of another.",
                            MOVES,
                            Pops::move,
                            Pops.MOVED),
                    LIST.write(
                            "rpoplpush source destination",
                            Manner.ADDS,
                            Keys.TWO.as(KeyAccess.TAKEN_FROM, KeyAccess.EXTENDED),
                            "LMOVE from the right to the left.",
                            MOVES,
                            (writing, request) -> Pops.move(writing, request, End.RIGHT, End.LEFT),
                            Pops.ROTATED),
                    LIST.read(
                            "llen key",
                            Manner.READS_AT_ONCE,
                            Keys.ONE.as(KeyAccess.LOOKED_AT),
                            "Returns the number of elements.",
                            KIND.looking((list, _) -> Answer.number(list.size()))),
                    LIST.read(
                            "lrange key start end",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the elements from start to end.",
                            Lists::range,
                            Fact.Work.SHORT),
                    LIST.read(
                            "lindex key index",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the element at an index.",
                            KIND.looking(Lists::element),
                            Fact.Work.SHORT),
                    LIST.read(
                            "lpos key element [RANK rank] [COUNT matches] [MAXLEN length]",
                            Manner.READS,
                            Keys.ONE,
                            "Returns the index of an element, or all of them.",
                            ListSearch::answer,
                            ReadWork.SEARCH),
                    LIST.write(
                            "lset key index element",
                            Manner.ADDS,
                            Keys.ONE.as(KeyAccess.UPDATED),
                            "Replaces an element.",
                            "sets the element that this replica sees there, even if its index changes: the newest assignment wins, a removal wins over both",
                            KIND.changing(Lists::set)),
                    LIST.write(
                            "linsert key BEFORE|AFTER pivot element",
                            Manner.ADDS,
                            Keys.ONE.as(KeyAccess.EXTENDED),
                            "Inserts an element before or after another.",
                            "inserts beside the element that this replica sees",
                            Lists::insert),
                    LIST.write(
                            "lrem key count element",
                            Manner.TAKES,
                            Keys.ONE.as(KeyAccess.SHORTENED),
                            "Removes elements equal to a value: from the front, from the end if the "
                                    + "count is negative, all if it is 0.",
                            TAKES_AWAY,
                            Lists::remove,
                            KeyEvent.named("lrem")),
                    LIST.write(
                            "ltrim key start end",
                            Manner.TAKES,
                            Keys.ONE.as(KeyAccess.SHORTENED),
                            "Removes all elements except those from start to end.",
                            TAKES_AWAY,
                            Lists::trim,
                            KeyEvent.named("ltrim")));

    private Lists() {}

    private static Command pushing(String name, String summary, End end, boolean needsList) {
        var event = Pops.pushed(end == End.LEFT ? "lpush" : "rpush");
        return LIST.write(
                name + " key element …",
                Manner.ADDS_AT_ONCE,
                Keys.ONE.as(KeyAccess.EXTENDED),
                summary,
                PUSHES,
                (writing, request) -> push(writing, request, end, needsList),
                needsList ? new Fact[] {event} : new Fact[] {event, Trait.ONLY_ADDS});
    }

    private static Answer push(Writing writing, Request request, End end, boolean onlyOld) {
        return KIND.change(
                writing,
                request,
                (key, list) ->
                        onlyOld && !list.exists()
                                ? Answer.ZERO
                                : push(
                                        writing,
                                        key,
                                        end,
                                        request.from(2),
                                        Answer.number(list.size() + request.size() - 2)));
    }

    /// Pushes elements to an end, one after the other.
    static Answer push(
            Writing writing,
            Key<Sequence, Operation, Effect> key,
            End end,
            List<Bytes> elements,
            Answer done) {
        return RedisType.update(
                writing,
                key,
                end == End.LEFT
                        ? Operation.Insert.elements(0, elements.reversed())
                        : Operation.Insert.elements(-1, elements),
                done);
    }

    static List<Bytes> slice(Sequence list, long from, long to) {
        charge(list, to - from);
        return list.slice(from, to);
    }

    /// Reserves memory for a copy of some elements.
    private static void charge(Sequence list, long count) {
        Charges.bytes(
                count < 2
                        ? 0
                        : Sequence.TYPE.extent().value().applyAsLong(list) / list.size() * count);
    }

    private static Answer elements(Sequence list, Range range) {
        var count = range.to() - range.from();
        charge(list, count);
        var reply = new BulkStrings((list.elementBytes() + Long.BYTES) * (count + 1));
        list.forEach(range.from(), range.to(), reply::add);
        return reply.build(Answer.Shape.ARRAY);
    }

    private static Answer range(ReadContext context, Request request) {
        var start = request.word(2).integer();
        var end = request.word(3).integer();
        if (start.isEmpty() || end.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        return KIND.look(
                context,
                request,
                list ->
                        Range.of(start.getAsLong(), end.getAsLong(), list.size())
                                .map(range -> elements(list, range))
                                .orElse(Answer.NOTHING));
    }

    private static Answer element(Sequence list, Request request) {
        var index = request.word(2).integer();
        if (!list.exists()) {
            return Answer.NIL;
        }
        return index.isEmpty()
                ? Errors.NOT_AN_INTEGER
                : list.get(fromFront(index.getAsLong(), list))
                        .<Answer>map(Answer.Bulk::new)
                        .orElse(Answer.NIL);
    }

    /// The index counted from the front; negative if it is before the first element.
    private static long fromFront(long index, Sequence list) {
        return index < 0 ? list.size() + index : index;
    }

    private static Answer set(Writing writing, Request request, Sequence list) {
        if (!list.exists()) {
            return Errors.NO_SUCH_KEY;
        }
        var index = request.word(2).integer();
        if (index.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        var at = fromFront(index.getAsLong(), list);
        return at < 0 || at >= list.size()
                ? Answer.error("index out of range")
                : RedisType.update(
                        writing, KIND.key(request, 1), new Operation.Set(at, request.word(3)));
    }

    private static Answer insert(Writing writing, Request request) {
        var place = request.keyword(2);
        if (!place.equals("BEFORE") && !place.equals("AFTER")) {
            return Errors.SYNTAX;
        }
        return KIND.change(
                writing,
                request,
                (key, list) -> {
                    if (!list.exists()) {
                        return Answer.ZERO;
                    }
                    var found = ListSearch.indexes(list, request.word(3), End.LEFT, list.size(), 1);
                    if (found.isEmpty()) {
                        return Answer.number(-1);
                    }
                    var at = found.getFirst() + (place.equals("AFTER") ? 1 : 0);
                    var insert = Operation.Insert.elements(at, List.of(request.word(4)));
                    return RedisType.update(
                            writing, key, insert, () -> Answer.number(list.size() + 1));
                });
    }

    private static Answer remove(Writing writing, Request request) {
        var count = request.word(2).integer();
        if (count.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        if (count.getAsLong() == Long.MIN_VALUE) {
            return ListSearch.outOfRange();
        }
        var end = count.getAsLong() < 0 ? End.RIGHT : End.LEFT;
        var most = count.getAsLong() == 0 ? Long.MAX_VALUE : Math.abs(count.getAsLong());
        return KIND.change(
                writing,
                request,
                (key, list) -> {
                    var found = ListSearch.indexes(list, request.word(3), end, list.size(), most);
                    if (found.isEmpty()) {
                        return Answer.ZERO;
                    }
                    var delete =
                            new Operation.DeleteEach(
                                    ranges(end == End.LEFT ? found : found.reversed()));
                    return RedisType.update(writing, key, delete, Answer.number(found.size()));
                });
    }

    /// Joins ascending indexes into ranges.
    private static List<Operation.Delete> ranges(List<Long> indexes) {
        var ranges = new ArrayList<Operation.Delete>();
        for (var index : indexes) {
            if (!ranges.isEmpty() && ranges.getLast().index() + ranges.getLast().count() == index) {
                var before = ranges.removeLast();
                ranges.add(new Operation.Delete(before.index(), before.count() + 1));
            } else {
                ranges.add(new Operation.Delete(index, 1));
                Charges.element();
            }
        }
        return ranges;
    }

    private static Answer trim(Writing writing, Request request) {
        var start = request.word(2).integer();
        var end = request.word(3).integer();
        if (start.isEmpty() || end.isEmpty()) {
            return Errors.NOT_AN_INTEGER;
        }
        return KIND.change(
                writing,
                request,
                (key, list) -> {
                    var size = list.size();
                    var kept = Range.of(start.getAsLong(), end.getAsLong(), size);
                    var operation =
                            kept.isEmpty()
                                    ? new Operation.Reset()
                                    : new Operation.DeleteEach(
                                            List.of(
                                                    new Operation.Delete(0, kept.get().from()),
                                                    new Operation.Delete(kept.get().to(), size)));
                    return RedisType.update(writing, key, operation);
                });
    }
}
