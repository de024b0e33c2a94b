package io.minidote.doors.redis.data;

import static io.minidote.doors.redis.command.CommandGroup.LIST;
import static io.minidote.doors.redis.data.Pops.FIRST;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lists.End;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.List;

/// Commands that pop an element of a list, or wait until there is one.
public final class BlockingPops {

    public static final String WAITS =
            "; waits for elements from any replica; clients of this replica are "
                    + "served in order";

    public static final List<Command> COMMANDS =
            List.of(
                    LIST.write(
                            "blpop key … timeout",
                            Manner.WAITS,
                            Keys.ALL_BUT_LAST.as(KeyAccess.TAKEN_FROM),
                            "LPOP on the first list that has elements; otherwise waits up to the "
                                    + "timeout, 0: for ever.",
                            Lists.POPS + WAITS,
                            (writing, request) -> FIRST.awaitOne(writing, request, End.LEFT),
                            Blocking.LAST,
                            KeyEvent.named("lpop")),
                    LIST.write(
                            "brpop key … timeout",
                            Manner.WAITS,
                            Keys.ALL_BUT_LAST.as(KeyAccess.TAKEN_FROM),
                            "RPOP on the first list that has elements; otherwise waits.",
                            Lists.POPS + WAITS,
                            (writing, request) -> FIRST.awaitOne(writing, request, End.RIGHT),
                            Blocking.LAST,
                            KeyEvent.named("rpop")),
                    LIST.write(
                            "blmpop timeout numkeys key … LEFT|RIGHT [COUNT count]",
                            Manner.WAITS,
                            Keys.counted(2).as(KeyAccess.TAKEN_FROM),
                            "LMPOP; waits if all lists are empty.",
                            Lists.POPS + WAITS,
                            FIRST::awaitSeveral,
                            Blocking.FIRST,
                            FIRST.event()),
                    LIST.write(
                            "blmove source destination LEFT|RIGHT LEFT|RIGHT timeout",
                            Manner.WAITS_AND_ADDS,
                            Keys.TWO.as(KeyAccess.TAKEN_FROM, KeyAccess.EXTENDED),
                            "LMOVE; waits if the list is empty.",
                            Lists.MOVES + WAITS,
                            BlockingPops::move,
                            Blocking.LAST,
                            Pops.MOVED),
                    LIST.write(
                            "brpoplpush source destination timeout",
                            Manner.WAITS_AND_ADDS,
                            Keys.TWO.as(KeyAccess.TAKEN_FROM, KeyAccess.EXTENDED),
                            "RPOPLPUSH; waits if the list is empty.",
                            Lists.MOVES + WAITS,
                            (writing, request) ->
                                    move(writing, request, End.RIGHT, End.LEFT, request.word(3)),
                            Blocking.LAST,
                            Pops.ROTATED));

    private BlockingPops() {}

    private static Answer move(Writing writing, Request request) {
        var from = End.of(request, 3);
        var to = End.of(request, 4);
        return from.isEmpty() || to.isEmpty()
                ? Errors.SYNTAX
                : move(writing, request, from.get(), to.get(), request.word(5));
    }

    private static Answer move(Writing writing, Request request, End from, End to, Bytes timeout) {
        var source = List.of(request.word(1));
        return Blocking.answer(
                writing,
                timeout,
                List.of(Lists.KIND.key(request, 1)),
                now -> Pops.move(now, request, from, to),
                again ->
                        Blocking.shown(Lists.KIND, again, request.bucket(), source).isEmpty()
                                ? Answer.NIL
                                : Pops.move(again, request, from, to));
    }
}
