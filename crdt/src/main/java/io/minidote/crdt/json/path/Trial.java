package io.minidote.crdt.json.path;

import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Notes the operation of one update, without changing the document.
public final class Trial implements OpenDocument {

    private final @Nullable JsonValue root;
    private JsonOperation operation = new JsonOperation.All(List.of());

    public Trial(@Nullable JsonValue root) {
        this.root = root;
    }

    @Override
    public @Nullable JsonValue root() {
        return root;
    }

    @Override
    public void apply(JsonOperation planned) {
        operation = planned;
    }

    JsonOperation operation() {
        return operation;
    }
}
