package io.minidote.crdt;

import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.json.Content;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import java.util.List;
import java.util.function.Supplier;

/// The operations and the codec of a [JsonDocument].
final class JsonDocumentType implements DataType<JsonDocument, JsonOperation, JsonEffect> {

    @Override
    public String name() {
        return "json";
    }

    @Override
    public String meaning() {
        return "a JSON document where concurrent changes of different parts all stay";
    }

    @Override
    public JsonDocument empty() {
        return JsonDocument.EMPTY;
    }

    @Override
    public List<Syntax<JsonOperation>> operations() {
        return JsonSyntax.ALL;
    }

    @Override
    public boolean inMaps() {
        return false;
    }

    @Override
    public boolean removes(JsonEffect effect) {
        return effect.removes();
    }

    @Override
    public long reach(JsonOperation operation, Supplier<JsonDocument> state, long limit) {
        return operation instanceof JsonOperation.Assign(var place, var value) && place.isRoot()
                ? value.bytes().length()
                : state.get().content().reach(operation, limit);
    }

    @Override
    public boolean isEarlierEffect(JsonEffect effect) {
        return false;
    }

    @Override
    public boolean isEarlierState(JsonDocument state) {
        return state.content().isEmpty();
    }

    @Override
    public int effectLevel(JsonEffect effect) {
        return JsonDocument.LEVEL;
    }

    @Override
    public int stateLevel(JsonDocument state) {
        return state.content().isEmpty() ? 0 : JsonDocument.LEVEL;
    }

    @Override
    public int longestKept(JsonDocument state) {
        return state.content().isCompact() ? Integer.MAX_VALUE : 0;
    }

    @Override
    public void writeEffect(JsonEffect effect, CausalWriter out) {
        effect.write(out);
    }

    @Override
    public JsonEffect readEffect(CausalReader in) {
        return JsonEffect.read(in);
    }

    @Override
    public void writeState(JsonDocument state, CausalWriter out) {
        state.content().write(out);
    }

    @Override
    public JsonDocument readState(CausalReader in) {
        return new JsonDocument(Content.read(in));
    }

    @Override
    public JsonDocument readKept(CausalReader in) {
        return new JsonDocument(Content.readKept(in));
    }

    @Override
    public String toString() {
        return name();
    }
}
