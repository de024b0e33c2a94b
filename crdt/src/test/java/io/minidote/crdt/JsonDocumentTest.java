package io.minidote.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.Dot;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonStrings;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/// The specification is [JsonModel]. Operations are drawn without a look at the document, so the
/// name of a member tells which kind of value it mostly has.
@Tag("slow")
class JsonDocumentTest extends CrdtContract<JsonDocument, JsonOperation, JsonEffect> {

    private static final List<String> NAMES = List.of("o", "l", "n", "s", "b");

    private final Map<Dot, List<Object>> effectsOfEvents = new HashMap<>();

    /// The names that this trial uses; drawn with its first operation.
    private List<String> names = List.of();

    /// Whether it has values that make a document a tree of many runs.
    private boolean isLarge;

    /// Whether it often has patches of any kind at any place.
    private boolean hasManyPatches;

    /// The order of appends at format level 8 depends on stability, so [JsonEditsTest] checks it. A
    /// trial with appends has the earlier rules.
    private boolean hasAppends;

    @Override
    DataType<JsonDocument, JsonOperation, JsonEffect> type() {
        return JsonDocument.TYPE;
    }

    @Override
    public void begin() {
        effectsOfEvents.clear();
        names = List.of();
    }

    @Override
    public boolean hasLevels() {
        return !hasAppends;
    }

    @Override
    public JsonOperation operation(Random random) {
        if (names.isEmpty()) {
            names = new ArrayList<>(NAMES);
            Collections.shuffle(names, random);
            names = names.subList(0, 1 + random.nextInt(3));
            isLarge = random.nextInt(8) == 0;
            hasManyPatches = random.nextInt(3) == 0;
            hasAppends = !hasManyPatches && names.contains("s");
        }
        var place = JsonPlace.ROOT;
        var kind = "o";
        while (kind.equals("o")
                ? random.nextInt(5) > 0
                : kind.equals("l") && random.nextInt(3) == 0) {
            var name = any(names, random);
            place =
                    kind.equals("o")
                            ? place.member(Bytes.of(name))
                            : place.element(random.nextInt(3));
            kind = place.steps().size() < 3 || !name.equals("o") ? name : "n";
        }
        var value = JsonText.of(literal(kind, 2, random));
        if (hasManyPatches && random.nextInt(3) == 0) {
            var other = JsonText.of(literal(random.nextInt(3) == 0 ? "n" : "o", 1, random));
            return random.nextInt(4) == 0
                    ? new JsonOperation.Create(place, other)
                    : new JsonOperation.Merge(place, other);
        }
        return switch (random.nextInt(kind.equals("o") ? 10 : 24)) {
            case 0, 1, 2 -> new JsonOperation.Assign(place, value);
            case 3, 4, 5 -> new JsonOperation.Create(place, value);
            case 6, 7 -> new JsonOperation.Merge(place, value);
            case 8 -> new JsonOperation.Remove(place);
            case 9 -> new JsonOperation.Clear(place);
            default -> special(kind, place, random);
        };
    }

    private JsonOperation special(String kind, JsonPlace place, Random random) {
        return switch (kind) {
            case "n" ->
                    new JsonOperation.Calculate(
                            place,
                            random.nextInt(3) > 0
                                    ? Arithmetic.ADD
                                    : any(List.of(Arithmetic.values()), random),
                            any(List.<Number>of(1L, 2L, -5L, 0.1, Long.MAX_VALUE / 2), random));
            case "s" ->
                    hasAppends
                            ? new JsonOperation.Append(place, JsonText.of(literal("s", 0, random)))
                            : new JsonOperation.Toggle(place);
            case "b" -> new JsonOperation.Toggle(place);
            default ->
                    random.nextInt(6) == 0
                            ? new JsonOperation.Trim(place, random.nextInt(3), random.nextInt(6))
                            : new JsonOperation.Insert(
                                    place,
                                    random.nextInt(4) - 1,
                                    IntStream.rangeClosed(0, random.nextInt(3) / 2)
                                            .mapToObj(_ -> literal(any(names, random), 1, random))
                                            .map(JsonText::of)
                                            .toList());
        };
    }

    private String literal(String usual, int depth, Random random) {
        var kind = random.nextInt(8) == 0 && depth > 0 ? any(NAMES, random) : usual;
        var children = new ArrayList<String>();
        var isContainer = kind.equals("o") || kind.equals("l");
        for (var name : depth > 0 && isContainer ? names : List.<String>of()) {
            if (random.nextInt(5) > 0) {
                var value = random.nextInt(12) == 0 ? "null" : literal(name, depth - 1, random);
                children.add(kind.equals("o") ? "\"" + name + "\":" + value : value);
            }
        }
        for (var i = isLarge && depth > 0 && random.nextBoolean() ? 14 : 0; i > 0; i--) {
            var filler = (kind.equals("o") ? "\"f" + i + "\":\"" : "\"") + "x".repeat(700) + "\"";
            children.add(random.nextInt(children.size() + 1), filler);
        }
        return switch (kind) {
            case "o" -> "{" + String.join(",", children) + "}";
            case "l" -> "[" + String.join(",", children) + "]";
            case "n" -> random.nextInt(5) == 0 ? "2.5" : Integer.toString(random.nextInt(100));
            case "s" -> "\"" + any(List.of("x", "é", "\\n", "\\\""), random) + "\"";
            default -> Boolean.toString(random.nextBoolean());
        };
    }

    private static <T> T any(List<T> list, Random random) {
        return list.get(random.nextInt(list.size()));
    }

    @Override
    public Object value(History<JsonOperation> visible) {
        return JsonModel.text(visible, effectsOfEvents);
    }

    @Override
    public boolean exists(History<JsonOperation> visible) {
        return !value(visible).equals("");
    }

    /// Each state also has to survive its codec, and its view has to agree with its text.
    @Override
    public Object shown(Crdt<?, JsonOperation, ?> state) {
        var text = ((Bytes) state.value()).text();
        if (state instanceof JsonDocument document) {
            var out = new CausalWriter();
            type().writeState(document, out);
            var read = Decoded.of(new CausalReader(out.toBytes()), type()::readState);
            assertThat(read).isEqualTo(new Decoded.Value<>(document));
            assertThat(document.exists() ? walk(document.root()) : "").isEqualTo(text);
        }
        return text;
    }

    private static String walk(JsonValue value) {
        var children = new ArrayList<String>();
        var isObject = value.kind() == JsonValue.Kind.OBJECT;
        for (var each = value.children(); each.next(); ) {
            var child = isObject ? value.member(each.name()) : value.element(children.size());
            assertThat(child.text()).isEqualTo(each.value().text());
            children.add((isObject ? JsonStrings.quote(each.name()) + ":" : "") + walk(child));
        }
        assertThat(value.size()).isEqualTo(children.size());
        return switch (value.kind()) {
            case OBJECT -> children.stream().collect(Collectors.joining(",", "{", "}"));
            case ARRAY -> children.stream().collect(Collectors.joining(",", "[", "]"));
            case INTEGER -> Long.toString((Long) value.number());
            case NUMBER -> JsonText.of((Double) value.number()).toString();
            case BOOLEAN -> Boolean.toString(value.isTrue());
            case NULL -> "null";
            case STRING -> {
                assertThat(value.stringLength()).isEqualTo(value.string().length());
                yield JsonStrings.quote(value.string()).text();
            }
        };
    }

    @Override
    List<JsonEffect> effects() {
        return List.of();
    }

    /// They are prepared with the dots that the contract gives them.
    @Override
    List<JsonEffect> laterEffects() {
        var replicas = List.of(new ReplicaId("a", 1), new ReplicaId("b", 0x0123456789ABCDEFL));
        var effects = new ArrayList<JsonEffect>();
        var state = JsonDocument.EMPTY;
        var clock = VectorClock.EMPTY;
        for (var words :
                List.of(
                        "assign [] {\"l\":[1,2,3,4],\"n\":1,\"s\":\"\",\"b\":true,\"o\":{\"x\":1}}",
                        "create [\"é\"] 1e300",
                        "insert [\"l\"] 3 5 {}",
                        "trim [\"l\"] 2 9",
                        "increment [\"n\"] -1",
                        "multiply [\"n\"] 0.5",
                        "append [\"s\"] \"\\n\"",
                        "toggle [\"b\"]",
                        "merge [] {\"o\":{\"x\":null,\"y\":{\"z\":[]}}}",
                        "clear [\"o\"]",
                        "assign [\"l\",1] null",
                        "assign [\"n\"] 7")) {
            var self = replicas.get(effects.size() % 2);
            var dot = new Dot(self, effects.size() / 2 + 1);
            var prepared = state.prepare(JsonSites.operation(words), self);
            effects.add(((Prepared.Effect<JsonEffect>) prepared).effect());
            state = state.apply(effects.getLast(), new Stamp(dot, dot, clock, HybridTime.ZERO));
            clock = clock.with(dot);
        }
        return effects;
    }

    @Override
    Map<String, Twist<JsonDocument, JsonOperation, JsonEffect>> broken() {
        return Map.of(
                "forgets too early",
                Twist.forgetsTooEarly(),
                "merges without clocks",
                Twist.mergesWithoutClocks(),
                "merges as if it knew all",
                Twist.mergesAsIfItKnewAll(),
                "a removal drops concurrent entries",
                Twist.silencesTheUnseen(JsonEffect::removes),
                "an assignment drops concurrent entries",
                Twist.silencesTheUnseen(
                        effect -> effect.changes().getFirst() instanceof JsonEffect.Assign),
                "a creation is as strong as an assignment",
                changing(change ->
                        change instanceof JsonEffect.Assign(var path, var value, _, var position)
                                ? new JsonEffect.Assign(path, value, false, position)
                                : change),
                "an assignment moves its member",
                changing(change ->
                        change instanceof JsonEffect.Assign(var path, var value, var kind, _)
                                ? new JsonEffect.Assign(path, value, kind, 0)
                                : change),
                "edits have no ranks",
                changing(change ->
                        change instanceof JsonEffect.Edited(var path, _, var edit)
                                ? new JsonEffect.Edited(path, 1, edit)
                                : change));
    }

    private static Twist<JsonDocument, JsonOperation, JsonEffect> changing(
            UnaryOperator<JsonEffect.Change> fault) {
        return new Twist<>() {
            @Override
            public JsonDocument apply(JsonDocument state, JsonEffect effect, Stamp stamp) {
                var changes = effect.changes().stream().map(fault).toList();
                return state.apply(new JsonEffect(changes), stamp);
            }
        };
    }
}
