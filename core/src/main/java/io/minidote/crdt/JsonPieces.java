package io.minidote.crdt;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Iterators;
import io.minidote.crdt.Pieces.Verb;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import java.util.ArrayList;
import java.util.List;

/// The [Pieces] of a [JsonDocument]. A piece has a JSON text, and then the steps to its place: an
/// index, or a name behind a dot.
final class JsonPieces {

    /// A document is divided from this multiple of a sink's limit on. A whole one is restored
    /// faster, and at once.
    private static final int WHOLE = 32;

    /// The weight of an element beside its text.
    private static final int ELEMENT = 16;

    private static final byte NAME = '.';

    private record Child(Bytes step, JsonValue value) {}

    private JsonPieces() {}

    static void write(JsonDocument document, Pieces.Sink sink) {
        var root = document.root();
        if (root == null || root.length() / WHOLE <= sink.limit()) {
            sink.add(Verb.ASSIGN, List.of(document.value()));
        } else {
            assign(root, List.of(), sink);
        }
    }

    private static void assign(JsonValue value, List<Bytes> steps, Pieces.Sink sink) {
        sink.add(Verb.ASSIGN, words(start(value, sink), steps));
        fill(value, steps, sink);
    }

    private static void append(List<Child> elements, List<Bytes> steps, Pieces.Sink sink) {
        var array = new ByteWriter();
        for (var element : elements) {
            array.writeByte(array.length() == 0 ? '[' : ',');
            array.writeRaw(start(element.value, sink));
        }
        array.writeByte(']');
        sink.add(Verb.APPEND, words(array.toBytes(), steps));
        var first = elements.getFirst(); // a divided element is alone
        fill(first.value, inside(steps, first), sink);
    }

    private static boolean isDivided(JsonValue value, Pieces.Sink sink) {
        return value.length() > sink.limit() && value.kind().isContainer();
    }

    /// The text of a value, without the children that [#fill] adds.
    private static Bytes start(JsonValue value, Pieces.Sink sink) {
        return isDivided(value, sink)
                ? Bytes.of(value.kind() == JsonValue.Kind.ARRAY ? "[]" : "{}")
                : value.text();
    }

    private static void fill(JsonValue value, List<Bytes> steps, Pieces.Sink sink) {
        if (!isDivided(value, sink)) {
            return;
        }
        var cursor = value.children();
        if (value.kind() == JsonValue.Kind.OBJECT) {
            sink.forEach(
                    Iterators.<Child>until(() ->
                            cursor.next() ? new Child(step(cursor.name()), cursor.value()) : null),
                    member -> assign(member.value, inside(steps, member), sink));
        } else {
            var index = new long[1];
            var elements =
                    Iterators.<Child>until(() ->
                            cursor.next() ? new Child(Bytes.of(index[0]++), cursor.value()) : null);
            sink.forEach(
                    Iterators.batches(
                            elements, each -> each.value.length() + ELEMENT, sink.limit()),
                    batch -> append(batch, steps, sink));
        }
    }

    private static Bytes step(Bytes name) {
        var step = new ByteWriter();
        step.writeByte(NAME);
        step.writeRaw(name);
        return step.toBytes();
    }

    private static List<Bytes> inside(List<Bytes> steps, Child child) {
        var longer = new ArrayList<>(steps);
        longer.add(child.step);
        return longer;
    }

    private static List<Bytes> words(Bytes text, List<Bytes> steps) {
        var words = new ArrayList<>(steps);
        words.addFirst(text);
        return words;
    }

    static JsonOperation read(Verb verb, List<Bytes> words) {
        if (!(JsonText.parse(words.getFirst()) instanceof JsonText text)) {
            throw new IllegalArgumentException("the piece of a document is no JSON");
        }
        var place = place(words.subList(1, words.size()));
        if (verb == Verb.ASSIGN) {
            return new JsonOperation.Assign(place, text);
        }
        Pieces.require(verb == Verb.APPEND && text.value().kind() == JsonValue.Kind.ARRAY);
        var elements = new ArrayList<JsonText>();
        for (var each = text.value().children(); each.next(); ) {
            elements.add(JsonText.of(each.value()));
        }
        Pieces.require(!elements.isEmpty());
        return new JsonOperation.Insert(place, JsonOperation.Insert.END, elements);
    }

    private static JsonPlace place(List<Bytes> steps) {
        Pieces.require(steps.size() <= JsonText.DEEPEST);
        var place = JsonPlace.ROOT;
        for (var step : steps) {
            if (step.length() > 0 && step.at(0) == NAME) {
                place = place.member(step.slice(1, step.length()));
            } else {
                var index = Pieces.natural(step);
                Pieces.require(index <= Integer.MAX_VALUE);
                place = place.element((int) index);
            }
        }
        return place;
    }
}
