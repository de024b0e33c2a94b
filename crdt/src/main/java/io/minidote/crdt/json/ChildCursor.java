package io.minidote.crdt.json;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Passes the shown children of a node in their order, and unpacks one run at a time.
final class ChildCursor {

    private final JsonNode parent;
    private final Queue<Siblings> leaves;
    private final Queue<JsonNode> unpacked = new ArrayDeque<>();

    ChildCursor(JsonNode parent) {
        this.parent = parent;
        leaves = new ArrayDeque<>(parent.children.leaves());
    }

    boolean hasNext() {
        return !unpacked.isEmpty() || !leaves.isEmpty();
    }

    JsonNode peek() {
        if (unpacked.isEmpty()) {
            unpacked.addAll(Children.nodes(leaves.remove(), parent.value().dot()));
        }
        return unpacked.element();
    }

    JsonNode next() {
        var _ = peek();
        return unpacked.remove();
    }

    /// Whether it has a next child, before which the other cursor has none.
    boolean isNotBehind(ChildCursor other) {
        return hasNext()
                && (!other.hasNext()
                        || Children.compare(
                                        peek(), other.peek().firstKey(), other.peek().firstName())
                                <= 0);
    }

    /// Passes the run before which both cursors stand; null if there is none.
    @Nullable TextRun takeEqualRun(ChildCursor other) {
        if (unpacked.isEmpty()
                && other.unpacked.isEmpty()
                && leaves.peek() instanceof TextRun run
                && run.equals(other.leaves.peek())) {
            leaves.remove();
            other.leaves.remove();
            return run;
        }
        return null;
    }
}
