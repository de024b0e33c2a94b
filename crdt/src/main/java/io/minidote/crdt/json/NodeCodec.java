package io.minidote.crdt.json;

import io.minidote.base.Bytes;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.crdt.json.Assigned.Strength;
import io.minidote.crdt.json.EditTree.Ranked;
import io.minidote.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A document that is not packable, as bytes. They depend only on its entries, not on the way in
/// which memory divides them: all packable children that follow each other are one text with notes.
final class NodeCodec {

    private static final int END = 0;
    private static final int PACKED = 1;
    private static final int NODE = 2;

    /// The kinds of values. A stable value and a part have no time.
    private static final int DIRECT = 0;

    private static final int WEAK = 1;
    private static final int STABLE = 2;
    private static final int PART = 3;
    private static final int PATCH = 4;

    /// The most bytes that are copied at a time.
    private static final int PIECE = 64 << 10;

    private NodeCodec() {}

    static void writeWithLength(JsonNode root, CausalWriter outer) {
        writeWithLength(CausalWriter::new, out -> write(root, out), outer);
    }

    /// The first pass only counts, so the bytes are never in memory together.
    ///
    /// @return the writer of the second pass
    static CausalWriter writeWithLength(
            Supplier<CausalWriter> writers, Consumer<CausalWriter> content, CausalWriter outer) {
        var counter = writers.get();
        counter.drainInto(_ -> {});
        content.accept(counter);
        outer.writeVarint(counter.total());
        var out = writers.get();
        out.drainInto(bytes -> {
            while (bytes.hasRemaining()) {
                outer.writeRaw(bytes, Math.min(PIECE, bytes.remaining()));
            }
        });
        content.accept(out);
        out.drain();
        return out;
    }

    private static Bytes write(JsonNode root) {
        var out = new CausalWriter();
        write(root, out);
        return out.toBytes();
    }

    private static void write(JsonNode node, CausalWriter out) {
        if (node.step instanceof PathStep.Element) {
            out.writeBoolean(node.exists);
        }
        out.writeVarint(node.values.size());
        for (var value : node.values) {
            writeValue(value, node.step, out);
        }
        writeEdits(node.edits.list(), out);
        out.writeVarint(node.edits.known());
        var packable = new ArrayList<Siblings>();
        var children = new AttachedChildren(node.unparked());
        for (var each = children.shown(); each.hasNext(); ) {
            var leaf = each.next();
            if (leaf.isPackable()) {
                packable.add(leaf);
            } else {
                writePacked(packable, node, out);
                writeChild((JsonNode) leaf, out);
            }
        }
        writePacked(packable, node, out);
        children.hidden().forEachRemaining(child -> writeChild(child, out));
        out.writeByte(END);
    }

    private static void writeChild(JsonNode child, CausalWriter out) {
        out.writeByte(NODE);
        PathStep.write(child.step, out);
        write(child, out);
    }

    private static void writePacked(List<Siblings> leaves, JsonNode parent, CausalWriter out) {
        var all = LeafTree.of(leaves);
        if (all != null) {
            out.writeByte(PACKED);
            out.writeVarint(all.length() + 1);
            out.writeByte(parent.value().text().at(0));
            all.writeChildren(out);
            out.writeByte(parent.value().text().at(1));
            Notes.write(leaves, out);
            leaves.clear();
        }
    }

    static void writeValue(Assigned value, PathStep step, CausalWriter out) {
        writeHead(value, step, out);
        out.writeVarint(value.length());
        value.writeText(JsonEdits.NONE, out);
    }

    /// Writes a value without its text.
    static void writeHead(Assigned value, PathStep step, CausalWriter out) {
        out.writeDot(value.dot());
        if (value.time() == Assigned.NO_TIME) {
            out.writeByte(value.isPart() ? PART : STABLE);
        } else {
            out.writeByte(
                    value.isPatch() ? PATCH : value.strength() == Strength.WEAK ? WEAK : DIRECT);
            out.writeVarint(value.time());
        }
        if (step instanceof PathStep.Member) {
            out.writeVarint(value.position());
        }
        out.writeVarint(value.folded());
    }

    /// @param isKept whether this replica has written the bytes, so that the text needs no check
    static Assigned readValue(PathStep step, int depth, boolean isKept, CausalReader in) {
        return readValue(
                step, in, () -> isKept ? in.readBytes() : JsonEffect.readValue(depth, in).bytes());
    }

    static Assigned readValue(PathStep step, CausalReader in, Supplier<Bytes> text) {
        var dot = in.readDot();
        var kind = (int) in.readVarint(PATCH, "a kind of value");
        var hasTime = kind != STABLE && kind != PART;
        if (!hasTime && step instanceof PathStep.Root) {
            throw in.malformed(in.position(), "a root with a time", "one without");
        }
        var strength =
                switch (kind) {
                    case WEAK -> Strength.WEAK;
                    case PART -> Strength.PART;
                    case PATCH -> Strength.PATCH;
                    default -> Strength.DIRECT;
                };
        var time = hasTime ? in.readVarint(Long.MAX_VALUE, "a time") : Assigned.NO_TIME;
        var position =
                step instanceof PathStep.Member ? in.readVarint(OrderKey.MOST, "a position") : 0;
        var folded = in.readVarint(OrderKey.MOST, "a rank");

        var value = new Assigned(dot, strength, time, position, text.get(), folded);
        if (kind == PATCH && !value.isObject()) {
            throw in.malformed(in.position(), "an object of a patch", "another value");
        }
        if (folded > 0 && value.isContainer()) {
            throw in.malformed(in.position(), "edits in a scalar", "some in a container");
        }
        return value;
    }

    /// Reads foreign bytes. They are valid if they are the bytes of the result.
    static JsonNode read(CausalReader outer) {
        var start = outer.position();
        var bytes = outer.readBytes();
        var in = new CausalReader(bytes);
        var root = read(PathStep.Root.STEP, Content.TOP, 0, in);
        if (root.isEmpty() || root.isPackable() || write(root).compareTo(bytes) != 0) {
            throw outer.malformed(start, "a document in its only form", "another form");
        }
        return root;
    }

    private static JsonNode read(PathStep step, @Nullable Dot owner, int depth, CausalReader in) {
        if (depth > JsonText.DEEPEST) {
            throw in.malformed(in.position(), "a depth of at most " + JsonText.DEEPEST, "more");
        }
        var exists = step instanceof PathStep.Element && in.readBoolean();
        var values = in.readAscending("values", _ -> readShallow(step, depth, in), Assigned::dot);
        var node = JsonNode.empty(step).with(exists, List.copyOf(values), readEdits(in), owner);
        var children = new TreeMap<PathStep, JsonNode>();
        for (var kind = readKind(in); kind != END; kind = readKind(in)) {
            if (kind == PACKED) {
                readPacked(node, depth, in).forEach(child -> children.put(child.step, child));
            } else {
                var child = PathStep.read(in);
                children.put(child, read(child, node.ownerOf(child), depth + 1, in));
            }
        }
        return node.withChildren(children.values());
    }

    private static long readKind(CausalReader in) {
        return in.readVarint(NODE, "a kind of children");
    }

    private static Assigned readShallow(PathStep step, int depth, CausalReader in) {
        var value = readValue(step, depth, false, in);
        if (value.isContainer() && value.text().length() > 2) {
            throw in.malformed(in.position(), "a container without children", "a full one");
        }
        return value.withText(value.text(), value.folded());
    }

    private static JsonEdits readEdits(CausalReader in) {
        var edits = readRanked(in);
        var first =
                edits.stream().takeWhile(edit -> edit.rank() == edits.getFirst().rank()).count();
        var known = (int) in.readVarint(first, "the stable edits of a rank");
        return known == 0 ? JsonEdits.of(edits) : new JsonEdits(JsonEdits.of(edits).tree(), known);
    }

    private static List<JsonNode> readPacked(JsonNode parent, int depth, CausalReader in) {
        var start = in.position();
        var text = JsonEffect.readValue(depth, in).value();
        if (parent.shown == null
                || !parent.shown.isContainer()
                || parent.shown.text().at(0) != text.all().at(0)) {
            throw in.malformed(start, "children of the value that is shown", "others");
        }
        return Slice.inside(text, Notes.read(text, in).list()).nodes(parent.shown.dot());
    }

    static void writeEdits(List<Ranked> edits, CausalWriter out) {
        out.writeVarint(edits.size());
        for (var edit : edits) {
            out.writeVarint(edit.rank());
            out.writeDot(edit.dot());
            JsonEdit.write(edit.edit(), out);
        }
    }

    static List<Ranked> readRanked(CausalReader in) {
        return in.readAscending(
                "edits", _ -> new Ranked(in.readCounter(), in.readDot(), JsonEdit.read(in)));
    }
}
