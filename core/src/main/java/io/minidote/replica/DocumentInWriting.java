package io.minidote.replica;

import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.OpenDocument;
import io.minidote.json.JsonValue;
import org.jspecify.annotations.Nullable;

/// A document in the transaction of an intent. A refused operation is a [DocumentError].
public record DocumentInWriting(
        Writing writing, Key<JsonDocument, JsonOperation, JsonEffect> key, ValueLimit limit)
        implements OpenDocument {

    @Override
    public @Nullable JsonValue root() {
        return writing.read(key).root();
    }

    @Override
    public void apply(JsonOperation operation) {
        if (limit.update(writing, key, operation)
                instanceof Prepared.Refused<JsonEffect>(var why)) {
            throw new DocumentError(why);
        }
    }
}
