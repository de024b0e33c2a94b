package io.minidote.crdt.json.path;

import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonValue;
import org.jspecify.annotations.Nullable;

/// A document in a transaction.
public interface OpenDocument {

    /// Null if the document does not exist.
    @Nullable JsonValue root();

    /// @throws RuntimeException if the operation is refused
    void apply(JsonOperation operation);
}
