package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.clock.Dot;
import io.minidote.crdt.json.Assigned.Strength;
import io.minidote.json.JsonText;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Applies the changes of one effect to nodes.
///
/// @param time packed
record Application(Dot dot, long time, Seen seen) {

    /// More elements are appended together.
    private static final int MANY = 32;

    JsonNode apply(JsonNode root, JsonEffect.Change change) {
        return root.update(
                change.path(), 0, Content.TOP, (node, owner) -> applyAt(node, owner, change));
    }

    private JsonNode applyAt(JsonNode node, @Nullable Dot owner, JsonEffect.Change change) {
        var removal = new Removal(seen);
        return switch (change) {
            case JsonEffect.Assign assign -> {
                var rest = removal.values(node, node.exists, owner);
                var fresh =
                        JsonNode.open(node.step, value(assign), assign.value().value(), List.of());
                yield rest.plus(fresh, rest.exists, owner);
            }
            case JsonEffect.Remove _ -> removal.all(node, owner);
            case JsonEffect.Clear _ -> removal.below(node, owner);
            case JsonEffect.RemoveRange(_, var first, var last, var array) ->
                    removal.range(node, first, last, array);
            case JsonEffect.Insert(_, var gap, var values) -> insert(node, gap, values);
            case JsonEffect.Edited(_, var rank, var edit) ->
                    node.with(node.edits.with(new EditTree.Ranked(rank, dot, edit)));
        };
    }

    /// The value with its whole text.
    Assigned value(JsonEffect.Assign assign) {
        var strength =
                switch (assign.kind()) {
                    case PLAIN -> Strength.DIRECT;
                    case WEAK -> Strength.WEAK;
                    case PATCH -> Strength.PATCH;
                };
        return new Assigned(dot, strength, time, assign.position(), assign.value().bytes(), 0);
    }

    private JsonNode insert(JsonNode array, Gap gap, List<JsonText> values) {
        var part = new Assigned(dot, Strength.PART, Assigned.NO_TIME, 0, Bytes.EMPTY, 0);
        var changed = array;
        for (var i = 0; i < values.size(); i++) {
            var step = new PathStep.Element(gap.key(dot, i), dot);
            var element = JsonNode.open(step, part, values.get(i).value(), List.of());
            changed =
                    changed.updateChild(
                            step,
                            (old, owner) ->
                                    new Removal(Seen.ALL)
                                            .all(old, owner)
                                            .plus(element, true, owner));
            if (i == 0 && values.size() > MANY && endsWith(changed, step.key())) {
                return append(changed, gap.key(dot, 1), values.subList(1, values.size()));
            }
        }
        return changed;
    }

    private static boolean endsWith(JsonNode array, OrderKey key) {
        var elements = array.children;
        return array.hidden == null
                && !elements.isEmpty()
                && elements.key(elements.count() - 1).equals(key);
    }

    /// Appends elements as text, without a node for each.
    private JsonNode append(JsonNode array, OrderKey first, List<JsonText> values) {
        var text = new ByteWriter();
        for (var value : values) {
            text.writeByte(',');
            text.writeRaw(value.bytes());
        }
        var notes = List.of(new Note(0, first, null, 0, List.of()));
        var end = Objects.requireNonNull(array.children.pieces()).leaves();
        var packer = array.children.begin(end);
        packer.addAll(
                new Slice(text.toBytes(), 1, text.length(), values.size(), notes, false), dot);
        return array.with(array.children.end(packer, end, end, null), null);
    }
}
