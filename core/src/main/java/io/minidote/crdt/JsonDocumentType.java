package io.minidote.crdt;

import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.crdt.json.Content;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.Shortening;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import java.util.List;
import java.util.function.Supplier;

/// The operations and the codec of a [JsonDocument].
final class JsonDocumentType extends DeclaredType<JsonDocument, JsonOperation, JsonEffect> {

    JsonDocumentType() {
        super(
                "json",
                JsonDocument.LEVEL,
                JsonDocument.EMPTY,
                new Pieces<>(
                        JsonPieces::write,
                        (verb, words, _) -> List.of(JsonPieces.read(verb, words))),
                new Extent<>(_ -> 0, JsonDocument::weight, document -> 3 * document.weight()),
                "a JSON document where concurrent changes of different parts all stay");
    }

    @Override
    public List<Syntax<JsonOperation>> operations() {
        return JsonSyntax.ALL;
    }

    @Override
    public boolean hasJsonValues() {
        return true;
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
    public int longestKept(JsonDocument state) {
        return state.content().isCompact() && state.shortening().isEmpty() ? Integer.MAX_VALUE : 0;
    }

    @Override
    public int effectLevel(JsonEffect effect) {
        return effect.isExtended() ? Content.EXTENDED : super.effectLevel(effect);
    }

    @Override
    public int stateLevel(JsonDocument state) {
        return !state.shortening().isEmpty() || state.content().hasExactEdits()
                ? Content.EXTENDED
                : super.stateLevel(state);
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
        state.shortening().write(out);
        state.content().write(out);
    }

    @Override
    public void writeImage(JsonDocument state, ImageWriter image) {
        var out = image.item();
        out.writeBoolean(state.shortening().isEmpty());
        state.shortening().write(out);
        state.content().writeImage(image);
    }

    @Override
    public JsonDocument readImage(ImageReader image) {
        var in = image.item();
        var shortening = in.readBoolean() ? Shortening.NONE : Shortening.read(in);
        return new JsonDocument(Content.readImage(image), shortening);
    }

    @Override
    public JsonDocument readState(CausalReader in) {
        var shortening = Shortening.read(in);
        return new JsonDocument(Content.read(in), shortening);
    }

    @Override
    public JsonDocument readKept(CausalReader in) {
        var shortening = Shortening.read(in);
        return new JsonDocument(Content.readKept(in), shortening);
    }
}
