package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.Sequence;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lists.End;
import io.minidote.doors.redis.protocol.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Searches elements of lists, for LPOS and other commands.
final class ListSearch {

    private ListSearch() {}

    /// The indexes of an element, beginning at one end.
    ///
    /// @param within the maximum number of elements to compare, not above the size of the list
    /// @param most the maximum number of indexes
    static List<Long> indexes(Sequence list, Bytes element, End end, long within, long most) {
        var found = new ArrayList<Long>();
        var from = end == End.LEFT ? 0 : list.size() - within;
        var to = from + within;
        while (from < to && found.size() < most) {
            var index =
                    end == End.LEFT
                            ? list.indexOf(element, from, to)
                            : list.lastIndexOf(element, from, to);
            if (index < 0) {
                break;
            }
            found.add(index);
            Charges.element();
            from = end == End.LEFT ? index + 1 : from;
            to = end == End.LEFT ? to : index;
        }
        return found;
    }

    /// The error of Redis for -2⁶³ where a number must have a negative.
    static Answer outOfRange() {
        return Answer.error(
                "value is out of range, value must between %d and %d"
                        .formatted(-Long.MAX_VALUE, Long.MAX_VALUE));
    }

    /// LPOS.
    static Answer answer(ReadContext context, Request request) {
        var rank = 1L;
        var count = OptionalLong.empty();
        var length = 0L;
        var options = new OptionReader(request, 3);
        while (options.hasNext()) {
            // Each option has a value.
            switch (options.left() < 2 ? "" : options.nextKeyword()) {
                case "RANK" -> rank = rank(options);
                case "COUNT" ->
                        count = OptionalLong.of(options.nextNatural("COUNT can't be negative"));
                case "MAXLEN" -> length = options.nextNatural("MAXLEN can't be negative");
                default -> options.fail(Errors.SYNTAX);
            }
        }
        var search = new Search(rank, count, length);
        return options.unlessFailed(
                () -> Lists.KIND.look(context, request, list -> search.in(list, request.word(2))));
    }

    private static long rank(OptionReader options) {
        var rank = options.nextInteger();
        if (rank == Long.MIN_VALUE) {
            options.fail(outOfRange());
        } else if (rank == 0) {
            options.fail(
                    "RANK can't be zero: use 1 to start from the first match, 2 from"
                            + " the second ... or use negative to start from the end of the list");
        }
        return rank;
    }

    /// The arguments of LPOS.
    ///
    /// @param rank the number of the first match to return; negative from the end
    /// @param count the maximum number of matches, 0 for all; empty if the reply is a single index
    /// @param length the maximum number of elements to compare, 0 for all
    private record Search(long rank, OptionalLong count, long length) {

        Answer in(Sequence list, Bytes element) {
            var skipped = Math.abs(rank) - 1;
            var wanted = count.orElse(1);
            var found =
                    indexes(
                            list,
                            element,
                            rank < 0 ? End.RIGHT : End.LEFT,
                            length == 0 ? list.size() : Math.min(length, list.size()),
                            wanted == 0 || skipped > Long.MAX_VALUE - wanted
                                    ? Long.MAX_VALUE
                                    : skipped + wanted);
            if (count.isPresent()) {
                return new Answer.Many(found.stream().skip(skipped).map(Answer::number).toList());
            }
            return found.size() > skipped ? Answer.number(found.getLast()) : Answer.NIL;
        }
    }
}
