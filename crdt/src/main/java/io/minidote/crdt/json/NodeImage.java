package io.minidote.crdt.json;

import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import io.minidote.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The image of a document that is a tree: its nodes and runs of text, as memory divides them.
final class NodeImage {
    private NodeImage() {}

    static void write(JsonNode node, ImageWriter image) {
        image.item().writeBoolean(node.exists);
        image.count(node.values.size());
        for (var value : node.values) {
            NodeCodec.writeHead(value, node.step, image.item());
            image.bytes(value.whole());
            writeSiblings(value.parts() == null ? null : value.parts().pieces(), image);
        }
        image.count(node.shown == null ? 0 : node.values.indexOf(node.shown) + 1);
        var blocks = LeafTree.list(node.edits.tree());
        image.count(blocks.size());
        blocks.forEach(block -> NodeCodec.writeEdits(block.firstLeaf().list(), image.item()));
        image.count(node.edits.known());
        writeSiblings(node.children.pieces(), image);
        writeSiblings(node.unparked().hidden, image);
    }

    private static void writeSiblings(@Nullable Siblings siblings, ImageWriter image) {
        var leaves = LeafTree.list(siblings);
        image.count(leaves.size());
        for (var any : leaves) {
            var leaf = any instanceof HiddenRun hidden ? hidden.run() : any;
            var out = image.item();
            out.writeBoolean(leaf instanceof TextRun);
            if (leaf instanceof TextRun run) {
                image.bytes(run.text());
                out.writeVarint(run.count());
                OrderKey.write(run.firstKey(), 0, out);
                run.notes().write(out);
                out.writeBoolean(run.areMembers());
            } else if (leaf instanceof JsonNode node) {
                PathStep.write(node.step, out);
                write(node, image);
            }
        }
    }

    static JsonNode read(PathStep step, int depth, ImageReader image) {
        image.require(depth <= JsonText.DEEPEST, "fewer levels in a document");
        var exists = image.item().readBoolean();
        var values = new ArrayList<Assigned>(1);
        for (var left = image.count(); left > 0; left--) {
            var value = NodeCodec.readValue(step, image.item(), image::bytes);
            var text =
                    value.isObject()
                            ? Assigned.OBJECT
                            : value.isArray() ? Assigned.ARRAY : value.text();
            values.add(
                    value.withText(text, value.folded())
                            .withParts(Children.of(readSiblings(depth, image))));
        }
        var shown = (int) image.item().readVarint(values.size(), "the shown value");
        var edits = readEdits(image);
        var children = Children.of(readSiblings(depth, image));
        var hidden = readSiblings(depth, image);
        image.require(
                hidden.stream().noneMatch(leaf -> leaf instanceof TextRun run && !run.isInserted()),
                "only inserted elements in hidden runs");
        hidden.replaceAll(leaf -> leaf instanceof TextRun run ? HiddenRun.of(run) : leaf);
        return new JsonNode(
                step,
                exists,
                List.copyOf(values),
                shown == 0 ? null : values.get(shown - 1),
                edits,
                children,
                LeafTree.<Siblings>of(hidden),
                Children.NONE);
    }

    private static JsonEdits readEdits(ImageReader image) {
        EditTree tree = null;
        for (var left = image.count(); left > 0; left--) {
            tree = LeafTree.concat(tree, JsonEdits.of(NodeCodec.readRanked(image.item())).tree());
        }
        var known = image.count();
        return tree == null ? JsonEdits.NONE : new JsonEdits(tree, known);
    }

    private static List<Siblings> readSiblings(int depth, ImageReader image) {
        var leaves = new ArrayList<Siblings>();
        for (var left = image.count(); left > 0; left--) {
            var in = image.item();
            if (in.readBoolean()) {
                var text = image.bytes();
                leaves.add(
                        new TextRun(
                                text,
                                (int) in.readVarint(text.length(), "children"),
                                OrderKey.readWhole(null, in),
                                Notes.readKept(in),
                                in.readBoolean()));
            } else {
                leaves.add(read(PathStep.read(in), depth + 1, image));
            }
        }
        return leaves;
    }
}
