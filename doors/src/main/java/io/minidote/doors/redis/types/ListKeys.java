package io.minidote.doors.redis.types;

import static io.minidote.doors.redis.types.Changes.SPOT_WEIGHT;

import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.Sequence.Effect;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Lists. The elements that no effect names are the same in two states, and in the same order.
/// Redis removes and inserts only by value, so a follower gets a marker at the index first.
public final class ListKeys extends RedisType<Sequence, Sequence.Operation, Effect> {

    public static final ListKeys KIND = new ListKeys();

    private static final int IN_RDB = 1;

    private ListKeys() {
        super(Sequence.TYPE, "list", "quicklist", 'l');
    }

    @Override
    public String event(Effect effect) {
        return switch (effect) {
            case Effect.Insert _ -> "linsert";
            case Effect.Delete _, Effect.DeleteRanges _ -> "lrem";
            case Effect.Set _ -> "lset";
            case Effect.Move _, Effect.MoveFrom _, Effect.Reset _, Effect.Clear _ ->
                    unnamed(type(), effect);
        };
    }

    @Override
    public void writeRdb(Sequence list, RdbOutput out) {
        out.begin(IN_RDB);
        out.number(list.size());
        forEach(list, 0, out::string);
    }

    @Override
    public void create(Sequence list, KeyCommands out) {
        out.command("UNLINK");
        forEach(list, 0, each -> out.command("RPUSH", each));
    }

    @Override
    void note(Effect effect, Dot dot, Changes changes) {
        var spot = new Changes.ListEffect(effect, dot);
        switch (effect) {
            case Effect.Insert(_, var elements) ->
                    changes.add(spot, SPOT_WEIGHT + elements.weight());
            case Effect.Delete(var names) -> changes.add(spot, SPOT_WEIGHT * names.size());
            case Effect.MoveFrom(var move, var places) ->
                    changes.add(spot, SPOT_WEIGHT * (move.names().size() + places.size()));
            case Effect.DeleteRanges(var ranges) -> changes.add(spot, SPOT_WEIGHT * ranges.size());
            case Effect.Set(_, var element) -> changes.add(spot, SPOT_WEIGHT + element.weight());
            case Effect.Move _, Effect.Reset _, Effect.Clear _ -> changes.addWhole();
        }
    }

    @Override
    public boolean writeDifference(Sequence old, Sequence list, Changes changes, KeyCommands out) {
        var removed = indexes(old, list, changes);
        var added = indexes(list, list, changes);
        if (removed == null || added == null) {
            return false;
        }
        var kept = old.size() - removed.length;
        if (kept == 0 || kept != list.size() - added.length) {
            return false;
        }
        if (Arrays.equals(removed, added)) {
            for (var index : added) {
                out.command("LSET", index, list.get(index).orElseThrow());
            }
        } else {
            remove(removed, old.size(), out);
            add(added, list, out);
        }
        return true;
    }

    /// Null if they are too many.
    private static long @Nullable [] indexes(Sequence list, Sequence newest, Changes changes) {
        var found = LongStream.builder();
        var room = new long[] {Changes.mostElements(3 * Long.BYTES)};
        LongConsumer indexes =
                index -> {
                    if (--room[0] >= 0) {
                        found.add(index);
                    }
                };
        for (var each : changes.all(Changes.ListEffect.class)) {
            list.indexesOf(each.effect(), each.dot(), indexes);
            if (each.effect() instanceof Effect.DeleteRanges(var ranges)) {
                ranges.forEach(range -> list.indexesRemoved(range, newest, indexes));
            }
        }
        return room[0] < 0 ? null : found.build().sorted().distinct().toArray();
    }

    private static void remove(long[] indexes, long size, KeyCommands out) {
        var front = countAtFront(indexes);
        var back = countAtBack(indexes, size);
        for (var i = front; i < indexes.length - back; i++) {
            out.command("LSET", indexes[i], out.marker);
        }
        var inside = indexes.length - front - back;
        if (inside > 0) {
            out.command("LREM", indexes[front] < size / 2 ? inside : -inside, out.marker);
        }
        if (front + back > 0) {
            out.command("LTRIM", front, -1 - back);
        }
    }

    private static void add(long[] indexes, Sequence list, KeyCommands out) {
        var front = countAtFront(indexes);
        var back = countAtBack(indexes, list.size());
        for (var index = front - 1; index >= 0; index--) {
            out.command("LPUSH", list.get(index).orElseThrow());
        }
        for (var i = front; i < indexes.length - back; i++) {
            var before = indexes[i] - 1;
            out.command("LSET", before, out.marker);
            out.command("LINSERT", "AFTER", out.marker, list.get(indexes[i]).orElseThrow());
            out.command("LSET", before, list.get(before).orElseThrow());
        }
        forEach(list, list.size() - back, each -> out.command("RPUSH", each));
    }

    private static int countAtFront(long[] indexes) {
        var count = 0;
        while (count < indexes.length && indexes[count] == count) {
            count++;
        }
        return count;
    }

    private static int countAtBack(long[] indexes, long size) {
        var count = 0;
        while (count < indexes.length && indexes[indexes.length - 1 - count] == size - 1 - count) {
            count++;
        }
        return count;
    }

    private static void forEach(Sequence list, long from, Consumer<Bytes> action) {
        list.view().listIterator(Math.toIntExact(from)).forEachRemaining(action);
    }
}
