package io.minidote.doors.redis.data.zset;

import static io.minidote.doors.redis.command.CommandGroup.SORTED_SET;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.ScoredSet;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Blocking;
import io.minidote.doors.redis.data.BlockingPops;
import io.minidote.doors.redis.data.Pops;
import io.minidote.doors.redis.data.zset.SortedSetPops.End;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.List;

/// Commands that pop a member of a sorted set, or wait until there is one.
public final class BlockingSortedSetPops {

    private static final String CONCURRENT = SortedSets.POPS + BlockingPops.WAITS;

    public static final List<Command> COMMANDS =
            List.of(
                    SORTED_SET.write(
                            "bzpopmin key … timeout",
                            Manner.WAITS_AT_ONCE,
                            Keys.ALL_BUT_LAST.as(KeyAccess.TAKEN_FROM),
                            "ZPOPMIN on the first set that has members; otherwise waits.",
                            CONCURRENT,
                            (writing, request) -> pop(writing, request, End.MIN),
                            Blocking.LAST,
                            KeyEvent.named("zpopmin")),
                    SORTED_SET.write(
                            "bzpopmax key … timeout",
                            Manner.WAITS_AT_ONCE,
                            Keys.ALL_BUT_LAST.as(KeyAccess.TAKEN_FROM),
                            "ZPOPMAX on the first set that has members; otherwise waits.",
                            CONCURRENT,
                            (writing, request) -> pop(writing, request, End.MAX),
                            Blocking.LAST,
                            KeyEvent.named("zpopmax")),
                    SORTED_SET.write(
                            "bzmpop timeout numkeys key … MIN|MAX [COUNT count]",
                            Manner.WAITS,
                            Keys.counted(2).as(KeyAccess.TAKEN_FROM),
                            "ZMPOP; waits if all sets are empty.",
                            CONCURRENT,
                            BlockingSortedSetPops::popFirst,
                            Blocking.FIRST,
                            Pops.event("MIN", "zpopmin", "zpopmax")));

    private BlockingSortedSetPops() {}

    private static Answer pop(Writing writing, Request request, End end) {
        var last = request.size() - 1;
        return pop(
                writing,
                request.bucket(),
                new SortedSetPops.Asked(
                        request.from(1).subList(0, last - 1), end, 1, SortedSetPops::triple),
                request.word(last));
    }

    private static Answer popFirst(Writing writing, Request request) {
        return switch (SortedSetPops.Asking.of(request, 2)) {
            case SortedSetPops.Asking.Wrong(var why) -> why;
            case SortedSetPops.Asking.For(var asked) ->
                    pop(writing, request.bucket(), asked, request.word(1));
        };
    }

    private static Answer pop(
            Writing writing, Bytes bucket, SortedSetPops.Asked asked, Bytes timeout) {
        return Blocking.answer(
                writing,
                timeout,
                asked.keys().stream().map(key -> new Key<>(bucket, key, ScoredSet.TYPE)).toList(),
                now -> SortedSetPops.popFirst(now, bucket, asked),
                again ->
                        SortedSetPops.popFirst(
                                again,
                                bucket,
                                asked.of(
                                        Blocking.shown(
                                                SortedSets.KIND, again, bucket, asked.keys()))));
    }
}
