package io.minidote.search.schema;

import io.minidote.base.Bytes;
import io.minidote.clock.HybridTime;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Field;
import io.minidote.crdt.HyperLogLog;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.path.Budget;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.JsonPath;
import io.minidote.crdt.json.path.Match;
import io.minidote.json.JsonValue;
import io.minidote.replica.Writing;
import io.minidote.state.Slot;
import io.minidote.state.View;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The hash or JSON document at one key of a view.
public final class Source {

    public static final Bytes ROOT = Bytes.of("$");

    /// After concurrent writes of different types, clients of Redis see the first of these.
    private static final List<DataType<?, ?, ?>> SHOWN =
            List.of(
                    StringValue.TYPE,
                    RecursiveResetMap.TYPE,
                    AddWinsSet.TYPE,
                    ScoredSet.TYPE,
                    Sequence.TYPE,
                    HyperLogLog.TYPE,
                    EntryStream.TYPE,
                    JsonDocument.TYPE);

    /// A longer value is neither a language nor a score.
    private static final int LONGEST_OPTION = 64 << 10;

    private final Definition definition;
    private final Bytes key;
    private final Slot slot;
    private final HybridTime time;
    private final RecursiveResetMap hash;
    private final @Nullable JsonValue root;

    private Source(
            Definition definition,
            Bytes key,
            Slot slot,
            HybridTime time,
            RecursiveResetMap hash,
            @Nullable JsonValue root) {
        this.definition = definition;
        this.key = key;
        this.slot = slot;
        this.time = time;
        this.hash = hash;
        this.root = root;
    }

    public static Source in(View view, Bytes bucket, Bytes key, Definition definition) {
        var slot = view.objects().slot(bucket, key);
        var time = view.time();
        return new Source(
                definition,
                key,
                slot,
                time,
                slot.get(RecursiveResetMap.TYPE, time),
                definition.isJson() ? slot.get(JsonDocument.TYPE, time).root() : null);
    }

    /// Only the content of a key in a transaction, without its expiry and its other types.
    public static Source contentIn(
            Writing writing, Bytes bucket, Bytes key, Definition definition) {
        return new Source(
                definition,
                key,
                Slot.EMPTY,
                writing.time(),
                writing.read(new Key<>(bucket, key, RecursiveResetMap.TYPE)),
                definition.isJson()
                        ? writing.read(new Key<>(bucket, key, JsonDocument.TYPE)).root()
                        : null);
    }

    public Bytes key() {
        return key;
    }

    public boolean exists() {
        return definition.isJson() ? root != null : hash.exists();
    }

    /// Whether it exists, and no object of another type hides it.
    public boolean isShown() {
        return isShown(definition, slot.types(time));
    }

    public static boolean isShown(Definition definition, List<DataType<?, ?, ?>> types) {
        for (var type : SHOWN) {
            if (types.contains(type)) {
                return type == (definition.isJson() ? JsonDocument.TYPE : RecursiveResetMap.TYPE);
            }
        }
        return false;
    }

    /// The next expiry of the key or of a field; [View#NEVER] if there is none.
    public long until() {
        return Math.min(
                slot.deadline(),
                slot.get(RecursiveResetMap.TYPE).dueAfter(time.millis()).orElse(View.NEVER));
    }

    /// From this time on the key has looked as it does now. Before it, expired content may show.
    public long since() {
        var now = time.millis();
        if (slot.deadline() <= now) {
            return slot.deadline();
        }
        var hasExpiredFields =
                slot.get(RecursiveResetMap.TYPE).dueAfter(0).orElse(View.NEVER) <= now;
        return hasExpiredFields ? now : 0;
    }

    /// A field of the hash.
    public @Nullable Bytes field(Bytes name) {
        var value = hash.get(new Field<>(name, StringValue.TYPE));
        return value.exists() ? value.value() : null;
    }

    /// Up to `most` matches: the first one, and the later ones that hold more than `null`.
    ///
    /// @throws SearchException if the path takes too long
    public List<Match> select(@Nullable JsonPath path, int most) {
        try {
            return root == null || path == null
                    ? List.of()
                    : path.select(root, new Budget(), most, Source::hasContent);
        } catch (DocumentError tooLong) {
            throw SearchException.invalid("%s", tooLong.why());
        }
    }

    private static boolean hasContent(JsonValue value) {
        if (value.kind() != JsonValue.Kind.ARRAY) {
            return value.kind() != JsonValue.Kind.NULL;
        }
        for (var each = value.children(); each.next(); ) {
            if (each.value().kind() != JsonValue.Kind.NULL) {
                return true;
            }
        }
        return false;
    }

    /// Null if the document lacks it. Of several matches of a path, the first counts.
    ///
    /// @param room gets the length of a JSON value before its copy
    public @Nullable Value read(Column column, LongConsumer room) {
        if (definition.isJson()) {
            var matches = select(column.path(), 1);
            if (!matches.isEmpty()) {
                room.accept(matches.getFirst().value().length());
                return Value.of(matches.getFirst().value());
            }
        }
        var stored = definition.isJson() ? null : field(column.identifier());
        if (stored != null) {
            return column.value(stored);
        }
        return column.identifier().equals(Column.KEY) ? new Value.Text(key) : null;
    }

    /// Passes all fields of a hash, or a whole JSON document as `$`.
    public void readAll(LongConsumer room, BiConsumer<Bytes, Value> action) {
        if (root != null) {
            room.accept(root.length());
            action.accept(ROOT, new Value.Text(root.text()));
        } else {
            hash.forEach(
                    StringValue.TYPE,
                    (name, value) -> {
                        if (!Objects.equals(name, definition.scoreField())
                                && !Objects.equals(name, definition.languageField())) {
                            action.accept(name, new Value.Text(value.value()));
                        }
                    });
        }
    }

    public Language language() {
        return option(definition.languageField())
                .flatMap(name -> Language.find(name.bytes().text()))
                .orElse(definition.language());
    }

    /// The factor of its scores.
    public double score() {
        return option(definition.scoreField())
                .orElse(Value.nil())
                .number()
                .orElse(definition.score());
    }

    private Optional<Value> option(@Nullable Bytes field) {
        if (field == null) {
            return Optional.empty();
        }
        var column = Column.of(definition, field, field);
        return select(column.path(), 1).stream()
                        .anyMatch(it -> it.value().length() > LONGEST_OPTION)
                ? Optional.empty()
                : Optional.ofNullable(read(column, _ -> {}));
    }
}
