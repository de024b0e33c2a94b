package io.minidote.crdt;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Capability;
import io.minidote.base.Iterators;
import io.minidote.base.Quota;
import io.minidote.base.Weighed;
import io.minidote.clock.CausalReader;
import io.minidote.clock.CausalWriter;
import io.minidote.clock.DotSet;
import io.minidote.clock.HybridTime;
import io.minidote.clock.ReplicaId;
import io.minidote.clock.VectorClock;
import io.minidote.crdt.Pieces.Verb;
import io.minidote.crdt.dots.Beaten;
import io.minidote.crdt.dots.Original;
import io.minidote.crdt.dots.Stamp;
import io.minidote.crdt.json.Content;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.crdt.json.Losses;
import io.minidote.crdt.json.Preparation;
import io.minidote.crdt.json.Shortening;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.PathOperation;
import io.minidote.image.ImageReader;
import io.minidote.image.ImageWriter;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.json.JsonValue;
import io.minidote.json.TextValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A JSON document whose concurrent changes merge.
///
/// An update addresses a path, and applies to whichever value wins there. Of concurrent assignments
/// at one path the newest wins as a whole. Concurrent inserts, increments and new members all stay.
/// A removal drops only the entries that it has seen, and hides concurrent updates inside them.
public record JsonDocument(Content content, Shortening shortening)
        implements Crdt<JsonDocument, JsonOperation, JsonEffect> {

    public static final JsonDocument EMPTY = new JsonDocument(Content.EMPTY, Shortening.NONE);

    public static final DataType<JsonDocument, JsonOperation, JsonEffect> TYPE =
            new JsonDocumentType();

    /// The value that clients see; null if there is none.
    public @Nullable JsonValue root() {
        return content.root();
    }

    @Override
    public Prepared<JsonEffect> prepare(JsonOperation operation, ReplicaId self) {
        return prepare(operation, self, Capability.PLAIN_LEVEL);
    }

    @Override
    public Prepared<JsonEffect> prepare(JsonOperation operation, ReplicaId self, int level) {
        return outcome(() -> content.prepare(operation, self, level, shortening));
    }

    @Override
    public JsonEffect underRules(JsonEffect effect, Stamp stamp, int level) {
        return Capability.TIMED_DOCUMENTS.isIn(level) ? content.timed(effect, stamp) : effect;
    }

    /// An assignment of the root drops all entries that it has seen.
    @Override
    public Optional<Predicate<JsonEffect>> undoes(JsonOperation operation) {
        return operation instanceof JsonOperation.Assign(var place, _) && place.isRoot()
                ? Optional.of(_ -> true)
                : Optional.empty();
    }

    private static <T> Prepared<T> outcome(Supplier<Optional<T>> preparation) {
        try {
            return preparation.get().map(Prepared::as).orElseGet(Prepared::nothing);
        } catch (Preparation.Refusal refusal) {
            return Prepared.refused(refusal.why());
        }
    }

    @Override
    public JsonDocument apply(JsonEffect effect, Stamp stamp) {
        var next = shortening.apply(effect, stamp);
        return with(
                next.map(content.apply(shortening.map(effect, stamp), stamp), shortening, _ -> {}),
                next);
    }

    private JsonDocument with(Content changed, Shortening next) {
        return changed == content && next == shortening
                ? this
                : new JsonDocument(changed, next.beside(changed));
    }

    @Override
    public JsonDocument merge(VectorClock mine, JsonDocument other, VectorClock theirs) {
        return merge(mine, other, theirs, _ -> {});
    }

    @Override
    public JsonDocument merge(
            VectorClock mine, JsonDocument other, VectorClock theirs, LongConsumer room) {
        // A state from before a stable shortening has other order keys, but no update of its own.
        if (mine.covers(theirs) != theirs.covers(mine)
                && !content.isEmpty()
                && !other.content.isEmpty()) {
            return mine.covers(theirs) ? this : other;
        }
        var next = shortening.merge(mine, other.shortening, theirs);
        return with(mapped(next, room).merge(mine, other.mapped(next, room), theirs, room), next);
    }

    private Content mapped(Shortening next, LongConsumer room) {
        return next.map(content, shortening, room);
    }

    @Override
    public Prepared<JsonEffect> again(JsonEffect effect, Original original) {
        return outcome(() -> content.again(effect, original));
    }

    /// The compact text; empty bytes if there is no document.
    @Override
    public Bytes value() {
        var root = root();
        return root == null ? Bytes.EMPTY : root.text();
    }

    @Override
    public boolean exists() {
        return content.exists();
    }

    @Override
    public List<Beaten> beaten() {
        return Losses.assignments(content);
    }

    /// A later effect of the same transaction may show the entries again, so see [#lossesSince].
    @Override
    public List<Beaten> beaten(JsonEffect effect) {
        return List.of();
    }

    /// A search for the updates of a replica that an earlier state showed, and this one hides.
    public Losses lossesSince(JsonDocument earlier, ReplicaId origin) {
        return Losses.of(origin, () -> earlier.mapped(shortening, _ -> {}), content);
    }

    @Override
    public Optional<HybridTime> assignedAt(ReplicaId origin) {
        return content.assignedAt(origin);
    }

    /// Any change inside the document counts: without the assignment of the root it shows nothing.
    @Override
    public boolean incrementedSince(ReplicaId origin, long seen) {
        return content.changedSince(origin, seen);
    }

    @Override
    public JsonDocument stabilize(VectorClock stable) {
        return stabilize(stable, Quota.unlimited());
    }

    /// Each step would list all due children again. `limit.value` bounds their number.
    @Override
    public JsonDocument stabilizeInSteps(VectorClock stable) {
        return stabilize(stable);
    }

    @Override
    public JsonDocument stabilize(VectorClock stable, Quota quota) {
        var rest = content.stabilize(stable, quota);
        var isCutShort = quota.isSpent() && rest.awaitsStability().anyMatch(stable::contains);
        return with(rest, isCutShort ? shortening : shortening.stabilize(stable));
    }

    @Override
    public DotSet awaitsStability() {
        return shortening.awaited(content.awaitsStability());
    }

    @Override
    public long weight() {
        return Weighed.object(8) + content.weight() + shortening.weight();
    }

    @Override
    public String toString() {
        return content.toString();
    }

    /// The operations and the codec of a [JsonDocument].
    static final class JsonDocumentType
            extends DeclaredType<JsonDocument, JsonOperation, JsonEffect> {

        JsonDocumentType() {
            super(
                    "json",
                    JsonDocument.EMPTY,
                    new Pieces<>(
                            (document, sink) -> JsonPieces.write(document.root(), sink),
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
            return state.content().isCompact() && state.shortening().isEmpty()
                    ? Integer.MAX_VALUE
                    : 0;
        }

        @Override
        public int effectLevel(JsonEffect effect) {
            return effect.hasPatches() ? Capability.TIMED_DOCUMENTS.level() : 0;
        }

        @Override
        public int stateLevel(JsonDocument state) {
            return state.content().hasPatches() ? Capability.TIMED_DOCUMENTS.level() : 0;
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

        /// The [Pieces] of a [JsonDocument]. A piece has a JSON text, and then the steps to its
        /// place: an index, or a name behind a dot.
        static final class JsonPieces {

            /// A document is divided from this multiple of a sink's limit on. A whole one is
            /// restored faster, and at once.
            private static final int WHOLE = 32;

            /// The weight of an element beside its text.
            private static final int ELEMENT = 16;

            /// An object with shorter members on average stays whole. Each added member keeps a
            /// dot.
            private static final int MEMBER = 512;

            private static final byte NAME = '.';

            private record Child(Bytes step, JsonValue value) {}

            private JsonPieces() {}

            /// @param root null if there is no document
            static void write(@Nullable JsonValue root, Pieces.Sink sink) {
                if (root == null || root.length() / WHOLE <= sink.limit()) {
                    sink.add(Verb.ASSIGN, List.of(root == null ? Bytes.EMPTY : root.text()));
                } else {
                    assign(root, List.of(), sink);
                }
            }

            private static void assign(JsonValue value, List<Bytes> steps, Pieces.Sink sink) {
                sink.add(Verb.ASSIGN, words(start(value, sink).text(), steps));
                fill(value, steps, sink);
            }

            private static void append(List<Child> elements, List<Bytes> steps, Pieces.Sink sink) {
                var length =
                        elements.stream()
                                .mapToLong(each -> start(each.value, sink).length() + 1)
                                .sum();
                var array =
                        ByteWriter.collect(
                                length + 1,
                                out -> {
                                    for (var element : elements) {
                                        out.writeByte(out.total() == 0 ? '[' : ',');
                                        start(element.value, sink).writeTo(out);
                                    }
                                    out.writeByte(']');
                                });
                sink.add(Verb.APPEND, words(array, steps));
                var first = elements.getFirst(); // a divided element is alone
                fill(first.value, inside(steps, first), sink);
            }

            private static boolean isDivided(JsonValue value, Pieces.Sink sink) {
                return value.length() > sink.limit()
                        && value.kind().isContainer()
                        && (value.kind() == JsonValue.Kind.ARRAY
                                || value.length() / MEMBER >= value.size());
            }

            /// A value without the children that [#fill] adds.
            private static JsonValue start(JsonValue value, Pieces.Sink sink) {
                return isDivided(value, sink)
                        ? new TextValue(
                                Bytes.of(value.kind() == JsonValue.Kind.ARRAY ? "[]" : "{}"))
                        : value;
            }

            private static void fill(JsonValue value, List<Bytes> steps, Pieces.Sink sink) {
                if (!isDivided(value, sink)) {
                    return;
                }
                var cursor = value.children();
                if (value.kind() == JsonValue.Kind.OBJECT) {
                    sink.forEach(
                            Iterators.<Child>until(() ->
                                    cursor.next()
                                            ? new Child(step(cursor.name()), cursor.value())
                                            : null),
                            member -> assign(member.value, inside(steps, member), sink));
                } else {
                    var index = new long[1];
                    var elements =
                            Iterators.<Child>until(() ->
                                    cursor.next()
                                            ? new Child(Bytes.of(index[0]++), cursor.value())
                                            : null);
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

        /// The operations of a [JsonDocument] by name.
        static final class JsonSyntax {

            static final List<Syntax<JsonOperation>> ALL =
                    Stream.concat(
                                    Stream.of(PathOperation.Verb.values()).map(JsonSyntax::of),
                                    Stream.of(
                                            Syntax.plain(
                                                    "reset",
                                                    "removes all that it has seen",
                                                    JsonOperation.RESET)))
                            .toList();

            private JsonSyntax() {}

            private static Syntax<JsonOperation> of(PathOperation.Verb verb) {
                return new Syntax<>(
                        verb.toString(),
                        verb.arguments,
                        verb.meaning,
                        words -> {
                            try {
                                return new Syntax.Parsed.Operation<>(
                                        PathOperation.parse(verb, words));
                            } catch (DocumentError error) {
                                return new Syntax.Parsed.Malformed<>(error.why());
                            }
                        });
            }
        }
    }
}
