package io.minidote.crdt;

import io.minidote.base.Weighed;
import io.minidote.clock.Dot;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.DotFun;
import io.minidote.crdt.dots.Stamp;
import java.util.function.Predicate;

/// The creations of one consumer group that no deletion has seen, nearly always one. Concurrent
/// creations are kept apart, because a deletion may have seen only some of them.
///
/// @param each the state of each creation
/// @param combined the group that clients see: the union of `each`. It is not stored
public record GroupCreations(DotFun<StreamGroup> each, StreamGroup combined) implements Weighed {

    static final GroupCreations NONE = of(DotFun.empty());

    /// With several creations, the cost grows with the number of pending entries.
    static GroupCreations of(DotFun<StreamGroup> each) {
        return new GroupCreations(
                each,
                each instanceof DotFun.Entry<StreamGroup> only
                        ? only.value()
                        : each.entries().stream()
                                .map(DotFun.Entry::value)
                                .reduce(StreamGroup::and)
                                .orElse(StreamGroup.EMPTY));
    }

    GroupCreations apply(StreamEffect.OfGroup effect, Stamp stamp) {
        return switch (effect) {
            case StreamEffect.CreateGroup(_, var place, var skipped) ->
                    of(each.with(stamp.dot(), StreamGroup.at(stamp.dot(), place, skipped)));
            case StreamEffect.DestroyGroup _ -> without(stamp::saw);
            default -> change(effect, stamp);
        };
    }

    /// An effect changes only the dots that it has seen, and it has seen no dot in an unseen
    /// creation. So applying it to the union gives the union of the results.
    private GroupCreations change(StreamEffect.OfGroup effect, Stamp stamp) {
        if (!each.anyMatch(creation -> stamp.saw(creation.dot()))) {
            return this;
        }
        var changed = each.map(stamp::saw, group -> group.apply(effect, stamp));
        return isOne() ? of(changed) : new GroupCreations(changed, combined.apply(effect, stamp));
    }

    GroupCreations without(Predicate<Dot> saw) {
        return of(each.without(saw));
    }

    GroupCreations merge(VectorClock mine, GroupCreations other, VectorClock theirs) {
        var merged = each.merge(mine, other.each, theirs);
        for (var entry : other.each.entries()) {
            merged =
                    merged.map(
                            dot -> dot.equals(entry.dot()) && each.contains(dot),
                            group -> group.merge(mine, entry.value(), theirs));
        }
        return of(merged);
    }

    /// An estimate of the heap that [#merge] takes.
    long bytesToMerge(GroupCreations other) {
        var both = weight() + other.weight();
        return each instanceof DotFun.Entry<StreamGroup> here
                        && other.each instanceof DotFun.Entry<StreamGroup> there
                        && here.dot().equals(there.dot())
                ? Math.min(both, 8L * Extent.ELEMENT * differences(here.value(), there.value()))
                : both;
    }

    private static long differences(StreamGroup one, StreamGroup other) {
        return one.pending().differences(other.pending())
                + one.consumers().differences(other.consumers());
    }

    private boolean isOne() {
        return each instanceof DotFun.Entry<StreamGroup>;
    }

    @Override
    public long weight() {
        return Weighed.object(8) + each.weight() + (isOne() ? 0 : combined.weight());
    }
}
