package io.minidote.crdt.json;

import io.minidote.base.Iterators;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/// Maps the order keys of one array to others with the same order and the same dots.
///
/// The steps of a long key become neighbours below its first step. Each appears twice: as the
/// parent of the keys that branch off before the long key, and of those behind it. The other keys
/// below the first step move aside by some slots. No key gets more steps. The mapping does not
/// depend on a state, so it also fits the keys of concurrent inserts.
///
/// @param path of the array
/// @param longKey has at least two steps
public record KeyMapping(List<PathStep> path, OrderKey longKey) implements Weighed {

    OrderKey map(OrderKey key) {
        var shared = key.sharedSteps(longKey);
        if (shared == 0 || key.depth == 0) {
            return key;
        }
        var chain = key.chain();
        var kept = Math.max(1, shared - 1);
        var base = shared == 1 ? chain.get(1) : longKey.upTo(1);
        var distance = Integer.signum(key.compareTo(longKey)) * (longKey.depth + 1L - shared);
        var mapped = chain.get(kept).below(chain.getFirst(), base.side, base.slot + distance);
        for (var step : chain.subList(kept + 1, chain.size())) {
            mapped = step.below(mapped, step.side, step.slot);
        }
        return mapped;
    }

    private PathStep map(PathStep step) {
        return step instanceof PathStep.Element(var key, var dot)
                ? new PathStep.Element(map(key), dot)
                : step;
    }

    private List<PathStep> map(List<PathStep> other) {
        if (other.size() <= path.size() || !other.subList(0, path.size()).equals(path)) {
            return other;
        }
        var mapped = new ArrayList<>(other);
        mapped.set(path.size(), map(other.get(path.size())));
        return mapped;
    }

    /// @param dot of its effect
    JsonEffect.Change map(JsonEffect.Change change, Dot dot) {
        var at = map(change.path());
        var isHere = at.equals(path);
        return switch (change) {
            case JsonEffect.Assign(_, var value, var kind, var position) ->
                    new JsonEffect.Assign(at, value, kind, position);
            case JsonEffect.Remove _ -> new JsonEffect.Remove(at);
            case JsonEffect.Clear _ -> new JsonEffect.Clear(at);
            case JsonEffect.RemoveRange(_, var first, var last, var array) ->
                    isHere && fits(first) && fits(last)
                            ? new JsonEffect.RemoveRange(at, map(first), map(last), array)
                            : new JsonEffect.RemoveRange(at, first, last, array);
            case JsonEffect.Insert(_, var gap, var values) ->
                    new JsonEffect.Insert(at, isHere ? Gap.of(map(gap.key(dot, 0))) : gap, values);
            case JsonEffect.Edited(_, var rank, var edit) -> new JsonEffect.Edited(at, rank, edit);
        };
    }

    /// @param room receives the bytes of the runs that are copied
    JsonNode map(JsonNode root, LongConsumer room) {
        return root.update(
                path,
                0,
                Content.TOP,
                (array, _) -> array.isEmpty() ? array : mapElements(array.unparked(), room));
    }

    private JsonNode mapElements(JsonNode array, LongConsumer room) {
        var children = array.children;
        var pieces = children.pieces();
        if (pieces != null && array.value().isArray()) {
            var top = longKey.upTo(0);
            var first = LeafTree.last(pieces, leaf -> leaf.firstKey().upTo(0).compareTo(top) < 0);
            var last = LeafTree.last(pieces, leaf -> leaf.firstKey().upTo(0).compareTo(top) <= 0);
            var packer = children.begin(first);
            for (var at = first; at <= last; at++) {
                var leaf = LeafTree.leaf(pieces, at);
                room.accept(leaf.copyBytes());
                mapAll(Children.nodes(leaf, array.value().dot())).forEach(packer::add);
            }
            children = children.end(packer, first, last + 1, null);
        }
        var hidden =
                Iterators.flatMap(
                        HiddenChildren.nodes(array.hidden),
                        node -> mapAll(List.of(node)).iterator());
        return array.with(children, HiddenChildren.of(hidden));
    }

    private List<JsonNode> mapAll(List<JsonNode> nodes) {
        return nodes.stream()
                .filter(node -> !(node.step instanceof PathStep.Element(var key, _)) || fits(key))
                .map(node -> node.at(map(node.step)))
                .toList();
    }

    /// Whether its slot can move without an overflow. No correct replica makes other keys.
    private static boolean fits(OrderKey key) {
        var slot = key.upTo(1).slot;
        return slot >= -OrderKey.MOST && slot <= OrderKey.MOST;
    }

    void write(CausalWriter out) {
        PathStep.writePath(path, out);
        OrderKey.write(longKey, 0, out);
    }

    static KeyMapping read(CausalReader in) {
        var path = PathStep.readPath(in);
        var longKey = OrderKey.readWhole(null, in);
        if (longKey.depth == 0) {
            throw in.malformed(in.position(), "a key with several steps", longKey.toString());
        }
        return new KeyMapping(path, longKey);
    }

    @Override
    public long weight() {
        return Weighed.object(8) + Weighed.list(path) + longKey.weight();
    }
}
