package io.minidote.doors.redis.types;

import io.minidote.base.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/// Finds the stretches in which two lists differ, in linear time.
///
/// After a difference it continues at the nearest window of elements that both lists have. A wide
/// window is not misled by repeated values. Narrower ones then divide the stretch before it.
final class Alignment {

    private static final int WIDEST = 36;
    private static final int NARROWING = 6;

    /// The old elements from `oldFrom` up to `oldTo` have become the new ones from `from` up to
    /// `to`.
    record Stretch(int oldFrom, int oldTo, int from, int to) {}

    private final List<Bytes> old;
    private final List<Bytes> now;
    private final List<Stretch> found = new ArrayList<>();

    private Alignment(List<Bytes> old, List<Bytes> now) {
        this.old = old;
        this.now = now;
    }

    /// In ascending order.
    static List<Stretch> differences(List<Bytes> old, List<Bytes> now) {
        var alignment = new Alignment(old, now);
        alignment.divide(new Stretch(0, old.size(), 0, now.size()), WIDEST);
        return alignment.found;
    }

    private void divide(Stretch whole, int window) {
        var rest = trimmed(whole);
        while (rest.oldFrom < rest.oldTo || rest.from < rest.to) {
            if (window == 0 || rest.oldFrom == rest.oldTo || rest.from == rest.to) {
                found.add(rest);
                return;
            }
            var first = beforeCommonWindow(rest, window);
            divide(first, window / NARROWING);
            rest = trimmed(new Stretch(first.oldTo, rest.oldTo, first.to, rest.to));
        }
    }

    /// Without the equal elements at both ends.
    private Stretch trimmed(Stretch in) {
        var shorter = Math.min(in.oldTo - in.oldFrom, in.to - in.from);
        var head = 0;
        while (head < shorter && old.get(in.oldFrom + head).equals(now.get(in.from + head))) {
            head++;
        }
        var tail = 0;
        while (head + tail < shorter
                && old.get(in.oldTo - 1 - tail).equals(now.get(in.to - 1 - tail))) {
            tail++;
        }
        return new Stretch(in.oldFrom + head, in.oldTo - tail, in.from + head, in.to - tail);
    }

    private Stretch beforeCommonWindow(Stretch in, int window) {
        var olds = new HashMap<Integer, Integer>();
        var news = new HashMap<Integer, Integer>();
        for (int i = in.oldFrom, j = in.from;
                i + window <= in.oldTo || j + window <= in.to;
                i++, j++) {
            if (i + window <= in.oldTo) {
                var hash = old.subList(i, i + window).hashCode();
                olds.putIfAbsent(hash, i);
                var at = news.get(hash);
                if (at != null && areEqual(i, at, window)) {
                    return new Stretch(in.oldFrom, i, in.from, at);
                }
            }
            if (j + window <= in.to) {
                var hash = now.subList(j, j + window).hashCode();
                news.putIfAbsent(hash, j);
                var at = olds.get(hash);
                if (at != null && areEqual(at, j, window)) {
                    return new Stretch(in.oldFrom, at, in.from, j);
                }
            }
        }
        return in;
    }

    private boolean areEqual(int oldFrom, int from, int window) {
        return old.subList(oldFrom, oldFrom + window).equals(now.subList(from, from + window));
    }
}
