package io.minidote.doors.redis.export;

import io.minidote.base.Bytes;
import io.minidote.crdt.Sequence;
import java.util.Arrays;
import java.util.stream.LongStream;

/// Writes the commands that turn a list into a later state of it. The elements that no effect names
/// are the same in both, and in the same order.
///
/// @param marker no element of any list. Redis removes and inserts only by value, so the marker is
///   put at the index first
record ListDifference(Output out, Bytes key, String marker) {

    /// @return false if the list must be replaced
    boolean write(Sequence old, Sequence list, ChangedParts parts) {
        var removed = indexes(old, list, parts);
        var added = indexes(list, list, parts);
        var kept = old.size() - removed.length;
        if (kept == 0 || kept != list.size() - added.length) {
            return false;
        }
        if (Arrays.equals(removed, added)) {
            for (var index : added) {
                out.command("LSET", key, index, list.get(index).orElseThrow());
            }
        } else {
            remove(removed, old.size());
            add(added, list);
        }
        return true;
    }

    private static long[] indexes(Sequence list, Sequence newest, ChangedParts parts) {
        var indexes = LongStream.builder();
        for (var each : parts.all(ChangedParts.ListEffect.class)) {
            list.indexesOf(each.effect(), each.dot(), indexes);
            if (each.effect() instanceof Sequence.Effect.DeleteRanges(var ranges)) {
                ranges.forEach(range -> list.indexesRemoved(range, newest, indexes));
            }
        }
        return indexes.build().sorted().distinct().toArray();
    }

    private void remove(long[] indexes, long size) {
        var front = countAtFront(indexes);
        var back = countAtBack(indexes, size);
        for (var i = front; i < indexes.length - back; i++) {
            out.command("LSET", key, indexes[i], marker);
        }
        var inside = indexes.length - front - back;
        if (inside > 0) {
            out.command("LREM", key, indexes[front] < size / 2 ? inside : -inside, marker);
        }
        if (front + back > 0) {
            out.command("LTRIM", key, front, -1 - back);
        }
    }

    private void add(long[] indexes, Sequence list) {
        var front = countAtFront(indexes);
        var back = countAtBack(indexes, list.size());
        for (var index = front - 1; index >= 0; index--) {
            out.command("LPUSH", key, list.get(index).orElseThrow());
        }
        for (var i = front; i < indexes.length - back; i++) {
            var before = indexes[i] - 1;
            out.command("LSET", key, before, marker);
            out.command("LINSERT", key, "AFTER", marker, list.get(indexes[i]).orElseThrow());
            out.command("LSET", key, before, list.get(before).orElseThrow());
        }
        RedisKey.forEach(
                list, list.size() - back, list.size(), each -> out.command("RPUSH", key, each));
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
}
