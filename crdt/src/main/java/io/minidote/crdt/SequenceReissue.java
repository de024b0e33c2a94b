package io.minidote.crdt;

import io.minidote.crdt.Sequence.Effect;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Rivals;
import io.minidote.crdt.sequence.Hook;
import io.minidote.crdt.sequence.Moving;
import io.minidote.crdt.sequence.Names;
import io.minidote.crdt.sequence.Position;
import io.minidote.crdt.sequence.Run;
import io.minidote.crdt.sequence.Runs;
import io.minidote.crdt.sequence.SequenceTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// The rules of [Crdt#again] for a list or text. A reissued effect names only visible elements,
/// because replicas drop removed ones at different times.
final class SequenceReissue {

    private final Sequence sequence;
    private final Runs runs;
    private final Original original;

    SequenceReissue(Sequence sequence, Original original) {
        this.sequence = sequence;
        this.original = original;
        runs = sequence.runs();
    }

    Prepared<Effect> of(Effect effect) {
        return switch (effect) {
            case Effect.Insert(var hook, var elements) ->
                    Prepared.as(new Effect.Insert(SequenceTree.hook(runs, index(hook)), elements));
            case Effect.Delete(var names) ->
                    delete(visible(names).stream().map(Run::names).toList());
            case Effect.Set set -> set(set);
            case Effect.Move(var hook, var names, _) -> move(hook, names);
            case Effect.MoveFrom(var move, _) -> move(move.hook(), move.names());
            case Effect.Reset _, Effect.Clear _ -> {
                var seen = seen(0, sequence.size());
                yield count(seen) == sequence.size()
                        ? sequence.prepare(
                                new Sequence.Operation.Reset(), original.self(), original.level())
                        : delete(seen);
            }
            case Effect.DeleteRanges(var ranges) -> deleteRanges(ranges);
        };
    }

    private Position current(Position named) {
        return Position.of(original.past().current(named.dot()), named.offset());
    }

    /// An element beside a reissued one follows that one's order, so only the first is noted.
    private long index(Hook hook) {
        var index = place(hook);
        var isAmongOwn = hook.parent().filter(it -> !current(it).equals(it)).isPresent();
        if (!isAmongOwn && (isUnseen(index - 1) || isUnseen(index))) {
            original.note("concurrent elements at the same place may have another order");
        }
        return index;
    }

    private boolean isUnseen(long index) {
        return index >= 0 && index < sequence.size() && seen(index, index + 1).isEmpty();
    }

    /// The index beside the former neighbour. Without that neighbour it is the end of the list on
    /// the same side, which is right for queues and stacks.
    private long place(Hook hook) {
        if (hook.parent().isEmpty()) {
            return 0;
        }
        var isBehind = hook.side() == Hook.Side.RIGHT;
        var neighbour = runs.find(current(hook.parent().get()));
        if (neighbour != null) {
            return neighbour.at(neighbour.index() + (isBehind ? 1 : 0)).shownBefore();
        }
        if (original.past().sawUnsent(current(hook.parent().get()).dot().replica())) {
            original.note(
                    "its neighbour was an unsent update, and may be repeated in another order");
        } else if (sequence.exists()) {
            original.note(
                    "its neighbour was removed or moved, so it stands at the "
                            + (isBehind ? "end" : "beginning"));
        }
        return isBehind ? sequence.size() : 0;
    }

    /// The stretches of the named elements that clients see, in the order of the names.
    private List<Run> visible(List<Names> named) {
        var stretches = new ArrayList<Run>();
        for (var each : named) {
            for (var written : each.typed() ? oneByOne(each) : List.of(each)) {
                var names = new Names(current(written.first()), written.typed(), written.count());
                runs.holding(names).stream()
                        .filter(place -> place.run().shown() > 0)
                        .map(place -> place.run().stretch(names))
                        .sorted(Comparator.comparing(run -> run.names().first()))
                        .forEach(stretches::add);
            }
        }
        return stretches;
    }

    private static List<Names> oneByOne(Names names) {
        return IntStream.range(0, names.count()).mapToObj(i -> names.slice(i, i + 1)).toList();
    }

    /// The elements between two indexes whose inserts the original had seen.
    private List<Names> seen(long from, long to) {
        var seen = new ArrayList<Names>();
        for (var next = from; next < to; ) {
            var place = runs.showing(next);
            var end = (int) Math.min(place.run().size(), place.index() + to - next);
            var names = place.run().names().slice(place.index(), end);
            var first = names.first();
            switch (original.past()
                    .share(first.replica(), first.counter(), names.last().counter())) {
                case ALL -> seen.add(names);
                case SOME ->
                        oneByOne(names).stream()
                                .filter(one -> original.saw(one.first().dot()))
                                .forEach(seen::add);
                case NONE -> {}
            }
            next += names.count();
        }
        return seen;
    }

    private static long count(List<Names> names) {
        return names.stream().mapToLong(Names::count).sum();
    }

    private static Prepared<Effect> delete(List<Names> names) {
        return names.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(new Effect.Delete(Names.joined(Names.sorted(Names.distinct(names)))));
    }

    private Prepared<Effect> deleteRanges(List<Sequence.Range> ranges) {
        var names = new ArrayList<Names>();
        for (var range : ranges) {
            var first = runs.find(current(range.first()));
            var last = runs.find(current(range.last()));
            var seen =
                    seen(
                            first == null ? 0 : first.shownBefore(),
                            last == null
                                    ? sequence.size()
                                    : last.at(last.index() + 1).shownBefore());
            if (!seen.isEmpty() && (first == null || last == null)) {
                return Prepared.refused("an end of its range was removed or moved");
            }
            names.addAll(seen);
        }
        return delete(names);
    }

    private Prepared<Effect> set(Effect.Set set) {
        var name = current(set.name());
        var place = runs.showing(name);
        if (place == null) {
            original.note("its element was removed");
            return Prepared.nothing();
        }
        return runs.filled(place).content() instanceof Run.Content.Assigned(var values)
                        && !Rivals.isNewest(values, original, Run.Value::bytes)
                ? Prepared.nothing()
                : Prepared.as(new Effect.Set(name, set.element()));
    }

    /// A stable move has no time any more, so the reissued one wins.
    private Prepared<Effect> move(Hook hook, List<Names> named) {
        var moved = visible(named);
        var names = moved.stream().map(Run::names).toList();
        if (count(names) < count(named)
                || moved.stream().anyMatch(run -> !original.saw(run.first().dot()))) {
            original.note("some of its elements were moved or removed concurrently");
        }
        return moved.isEmpty()
                ? Prepared.nothing()
                : Prepared.as(
                        new Effect.Move(
                                SequenceTree.hook(runs, index(hook)),
                                Names.joined(names),
                                Moving.latest(moved, original.self())));
    }
}
