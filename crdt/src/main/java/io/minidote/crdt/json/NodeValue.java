package io.minidote.crdt.json;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.json.JsonStrings;
import io.minidote.json.JsonValue;
import io.minidote.json.TextCursor;
import io.minidote.json.TextValue;
import org.jspecify.annotations.Nullable;

/// The value that a node shows.
record NodeValue(JsonNode node) implements JsonValue {

    private TextValue scalar() {
        return new TextValue(node.edits.applyTo(node.value().whole()));
    }

    @Override
    public Kind kind() {
        var kind = new TextValue(node.value().text()).kind();
        return kind.isNumber() && !node.edits.isEmpty() ? scalar().kind() : kind;
    }

    @Override
    public int size() {
        return node.children.count();
    }

    @Override
    public @Nullable JsonValue member(Bytes name) {
        return node.value().isObject() ? node.children.member(JsonStrings.escape(name)) : null;
    }

    @Override
    public @Nullable JsonValue element(int index) {
        return node.value().isArray() && index >= 0 && index < size()
                ? node.children.element(index)
                : null;
    }

    @Override
    public Cursor children() {
        return new Leaves(node.children.pieces());
    }

    @Override
    public boolean isTrue() {
        return scalar().isTrue();
    }

    @Override
    public Number number() {
        return scalar().number();
    }

    @Override
    public Bytes string() {
        return new TextValue(text()).string();
    }

    @Override
    public long stringLength() {
        return node.value().stringLength() + node.edits.tally().content();
    }

    @Override
    public Bytes text() {
        return node.value().isContainer() || node.value().isString() && !node.edits.isEmpty()
                ? ByteWriter.collect(length(), this::writeTo)
                : scalar().text();
    }

    @Override
    public void writeTo(ByteWriter out) {
        node.writeValue(out);
    }

    @Override
    public long length() {
        return node.valueLength();
    }

    @Override
    public String toString() {
        return text().text();
    }

    private static final class Leaves implements Cursor {
        private final @Nullable Siblings pieces;
        private int next;

        /// The current child is in the run if there is one, else it is the node.
        private @Nullable TextCursor run;

        private JsonNode node = JsonNode.empty(PathStep.Root.STEP);

        Leaves(@Nullable Siblings pieces) {
            this.pieces = pieces;
        }

        @Override
        public boolean next() {
            if (run != null && run.next()) {
                return true;
            }
            if (pieces == null || next == pieces.leaves()) {
                return false;
            }
            var leaf = LeafTree.leaf(pieces, next++);
            if (leaf instanceof TextRun(var text, _, _, _, var areMembers)) {
                run = new TextCursor(text, 0, text.length(), areMembers);
                return run.next();
            }
            run = null;
            node = (JsonNode) leaf;
            return true;
        }

        @Override
        public Bytes name() {
            return run != null ? run.name() : ((PathStep.Member) node.step).unescaped();
        }

        @Override
        public JsonValue value() {
            return run != null ? run.value() : new NodeValue(node);
        }
    }
}
