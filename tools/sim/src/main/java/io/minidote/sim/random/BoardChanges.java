package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import io.minidote.sim.workload.Board;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes of the [Board]. Each is chosen when it runs, so that it fits the document there.
public final class BoardChanges {

    private static final List<Bytes> NAMES = List.of(Bytes.of("a"), Bytes.of("b"), Bytes.of("n"));
    private static final JsonPlace LIST = JsonPlace.ROOT.member(Bytes.of("b"));

    /// Inserts in a row between the newest elements. A few such rows need shorter order keys.
    private static final int ROW = 8;

    private final Chance chance;
    private int words;
    private int bits;

    public BoardChanges(Chance chance) {
        this.chance = chance;
    }

    /// Mostly changes the board before another intent.
    public Intent before(Intent last) {
        return writing -> {
            var isRow = chance.percent(20);
            var count = isRow ? ROW : chance.below(6);
            for (var i = 0; i < count; i++) {
                var root = writing.read(Board.KEY).root();
                var change = new Change<>(Board.KEY, isRow ? inMiddle(root) : any(root));
                if (Change.all(List.of(change)).on(writing)
                        instanceof Intent.Outcome.Refused refused) {
                    return refused;
                }
            }
            return last.on(writing);
        };
    }

    private JsonOperation inMiddle(@Nullable JsonValue root) {
        var list = LIST.in(root);
        if (list == null || list.kind() != JsonValue.Kind.ARRAY) {
            return root == null ? any(null) : new JsonOperation.Assign(LIST, JsonText.of("[]"));
        }
        return new JsonOperation.Insert(LIST, list.size() / 2, List.of(word()));
    }

    private JsonOperation any(@Nullable JsonValue root) {
        if (root == null) {
            return assignment(JsonPlace.ROOT);
        }
        var place = JsonPlace.ROOT;
        var value = root;
        while (value.size() > 0 && chance.percent(85)) {
            place =
                    value.kind() == JsonValue.Kind.OBJECT
                            ? place.member(chance.pick(NAMES))
                            : place.element(chance.below(value.size()));
            value = place.in(root);
            if (value == null) {
                return assignment(place);
            }
        }
        return switch (chance.below(10)) {
            case 0 -> new JsonOperation.Remove(place);
            case 1 -> new JsonOperation.Clear(place);
            case 2 -> assignment(place);
            default -> fitting(place, value);
        };
    }

    private JsonOperation fitting(JsonPlace place, JsonValue value) {
        return switch (value.kind()) {
            case OBJECT -> assignment(place.member(chance.pick(NAMES)));
            case ARRAY ->
                    new JsonOperation.Insert(
                            place, chance.below(value.size() + 1), List.of(object()));
            case STRING -> new JsonOperation.Append(place, word());
            default ->
                    bits < Long.SIZE - 2
                            ? new JsonOperation.Calculate(place, Arithmetic.ADD, 1L << bits++)
                            : assignment(place);
        };
    }

    private JsonOperation assignment(JsonPlace place) {
        var value = place.isRoot() || chance.percent(40) ? object() : word();
        return switch (chance.below(4)) {
            case 0 -> new JsonOperation.Create(place, value);
            case 1 -> new JsonOperation.Merge(place, value);
            default -> new JsonOperation.Assign(place, value);
        };
    }

    private JsonText object() {
        return JsonText.of("{\"a\":%s,\"b\":[%s],\"n\":0}".formatted(word(), word()));
    }

    private JsonText word() {
        return JsonText.of("\"<" + ++words + ">\"");
    }
}
