package io.minidote.doors.redis.data.zset;

import static io.minidote.doors.redis.command.CommandGroup.SORTED_SET;
import static io.minidote.doors.redis.data.zset.SortedSetPops.FIRST;

import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Command.Manner;
import io.minidote.doors.redis.command.KeyAccess;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Keys;
import io.minidote.doors.redis.data.Blocking;
import io.minidote.doors.redis.data.BlockingPops;
import io.minidote.doors.redis.data.zset.SortedSetPops.End;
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
                            (writing, request) -> FIRST.awaitOne(writing, request, End.MIN),
                            Blocking.LAST,
                            KeyEvent.named("zpopmin")),
                    SORTED_SET.write(
                            "bzpopmax key … timeout",
                            Manner.WAITS_AT_ONCE,
                            Keys.ALL_BUT_LAST.as(KeyAccess.TAKEN_FROM),
                            "ZPOPMAX on the first set that has members; otherwise waits.",
                            CONCURRENT,
                            (writing, request) -> FIRST.awaitOne(writing, request, End.MAX),
                            Blocking.LAST,
                            KeyEvent.named("zpopmax")),
                    SORTED_SET.write(
                            "bzmpop timeout numkeys key … MIN|MAX [COUNT count]",
                            Manner.WAITS,
                            Keys.counted(2).as(KeyAccess.TAKEN_FROM),
                            "ZMPOP; waits if all sets are empty.",
                            CONCURRENT,
                            FIRST::awaitSeveral,
                            Blocking.FIRST,
                            FIRST.event()));

    private BlockingSortedSetPops() {}
}
