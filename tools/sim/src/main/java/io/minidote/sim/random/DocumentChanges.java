package io.minidote.sim.random;

import io.minidote.base.Bytes;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.replica.Change;
import io.minidote.replica.Intent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes of JSON documents. Each is chosen when it runs, so that it fits the document there.
public final class DocumentChanges {

    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<String> SCALARS = List.of("1", "7", "0.1", "\"s\"", "true", "null");

    private final Chance chance;

    private DocumentChanges(Chance chance) {
        this.chance = chance;
    }

    /// The same seed gives the same change of the same document.
    public static Intent intent(Key<JsonDocument, JsonOperation, JsonEffect> key, long seed) {
        return writing -> {
            var operation = new DocumentChanges(new Chance(seed)).any(writing.read(key).root());
            Change<?, ?, ?> change = new Change<>(key, operation);
            var isEdit =
                    operation instanceof JsonOperation.Append
                            || operation instanceof JsonOperation.Calculate;
            var times = isEdit && seed % 2 == 0 ? 2 : 1;
            return Change.all(Collections.nCopies(times, change)).on(writing);
        };
    }

    private JsonOperation any(@Nullable JsonValue root) {
        if (root == null) {
            return assignment(JsonPlace.ROOT);
        }
        var place = JsonPlace.ROOT;
        var value = root;
        while (value.size() > 0 && chance.percent(70)) {
            var index = chance.below(value.size());
            var each = value.children();
            for (var i = 0; i <= index; i++) {
                each.next();
            }
            var isObject = value.kind() == JsonValue.Kind.OBJECT;
            place = isObject ? place.member(each.name()) : place.element(index);
            value = each.value();
        }
        if (chance.percent(80)) {
            return fitting(place, value);
        }
        return switch (chance.below(4)) {
            case 0 -> new JsonOperation.Remove(place);
            case 1 -> new JsonOperation.Clear(place);
            default -> assignment(place);
        };
    }

    private JsonOperation fitting(JsonPlace place, JsonValue value) {
        return switch (value.kind()) {
            case OBJECT -> assignment(place.member(Bytes.of(chance.pick(NAMES))));
            case ARRAY ->
                    chance.percent(20)
                            ? new JsonOperation.Trim(place, chance.below(3), 2 + chance.below(6))
                            : new JsonOperation.Insert(
                                    place,
                                    chance.below(value.size() + 1),
                                    List.of(JsonText.of(literal(1))));
            case INTEGER, NUMBER ->
                    new JsonOperation.Calculate(
                            place,
                            chance.percent(80) ? Arithmetic.ADD : Arithmetic.MULTIPLY,
                            chance.pick(List.<Number>of(1L, -2L, 0.1)));
            case STRING ->
                    new JsonOperation.Append(place, JsonText.of("\"" + chance.below(9) + "\""));
            case BOOLEAN -> new JsonOperation.Toggle(place);
            case NULL -> assignment(place);
        };
    }

    private JsonOperation assignment(JsonPlace place) {
        var value = JsonText.of(literal(place.steps().size() < 2 ? 2 : 0));
        return switch (chance.below(4)) {
            case 0 -> new JsonOperation.Create(place, value);
            case 1 -> new JsonOperation.Merge(place, value);
            default -> new JsonOperation.Assign(place, value);
        };
    }

    private String literal(int depth) {
        if (depth == 0 || chance.percent(depth == 1 ? 50 : 10)) {
            return chance.percent(2) ? "\"" + "long ".repeat(300) + "\"" : chance.pick(SCALARS);
        }
        var isObject = chance.percent(60);
        var children = new ArrayList<String>();
        for (var name : NAMES) {
            if (chance.percent(70)) {
                children.add((isObject ? "\"" + name + "\":" : "") + literal(depth - 1));
            }
        }
        return (isObject ? "{%s}" : "[%s]").formatted(String.join(",", children));
    }
}
