package io.minidote.crdt.json.path;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Excerpt;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonValue;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A parsed path in the dialect of Redis 8.8.
///
/// A path that is not `$` and begins with neither `$.` nor `$[` is a *legacy* path. It selects the
/// same values as with `$` or `$.` before it, but Redis commands reply with only one of them.
public final class JsonPath {

    public static final JsonPath ROOT = new JsonPath(Bytes.of("$"), false, List.of());
    public static final JsonPath LEGACY_ROOT = new JsonPath(Bytes.of("."), true, List.of());

    static final int LONGEST = 64 << 10;

    private final Bytes text;
    private final boolean isLegacy;
    private final List<Selector> selectors;

    private JsonPath(Bytes text, boolean isLegacy, List<Selector> selectors) {
        this.text = text;
        this.isLegacy = isLegacy;
        this.selectors = selectors;
    }

    /// @throws DocumentError if the path is invalid
    public static JsonPath parse(Bytes text) {
        var first = text.length() == 0 ? 0 : text.at(0);
        if (text.length() == 1 && (first == '$' || first == '.')) {
            return first == '$' ? ROOT : LEGACY_ROOT;
        }
        if (text.length() > LONGEST) {
            throw new DocumentError(
                    "the path has %d bytes, but may have %d".formatted(text.length(), LONGEST));
        }
        if (!isText(text)) {
            throw new DocumentError("the path is not UTF-8");
        }
        if (first == '$' && (text.at(1) == '.' || text.at(1) == '[')) {
            return new JsonPath(text, false, PathParser.parse(text));
        }
        var whole = new ByteWriter(text.length() + 2);
        whole.writeByte('$');
        if (first != '.') {
            whole.writeByte('.');
        }
        whole.writeRaw(text);
        return new JsonPath(text, true, PathParser.parse(whole.toBytes()));
    }

    private static boolean isText(Bytes bytes) {
        for (var i = 0; i < bytes.length(); i++) {
            if (bytes.at(i) < 0) {
                return Bytes.of(bytes.text()).equals(bytes);
            }
        }
        return true;
    }

    public Bytes text() {
        return text;
    }

    public boolean isLegacy() {
        return isLegacy;
    }

    public boolean isRoot() {
        return selectors.isEmpty();
    }

    /// Whether it consists of single names and indexes, and so selects at most one value.
    public boolean isSingle() {
        for (var selector : selectors) {
            if (!(selector instanceof Selector.Names(var names) && names.size() == 1
                    || selector instanceof Selector.Indexes(var indexes) && indexes.size() == 1)) {
                return false;
            }
        }
        return true;
    }

    /// The matches in the order of Redis. A value may match several times.
    ///
    /// @throws DocumentError if the budget is used up, or filters nest too deeply
    public List<Match> select(JsonValue root, Budget budget) {
        return select(root, budget, Integer.MAX_VALUE, _ -> true);
    }

    /// The first match, and the later ones that are wanted.
    ///
    /// @param most the search stops after so many, at least 1
    public List<Match> select(
            JsonValue root, Budget budget, int most, Predicate<JsonValue> isWanted) {
        budget.allow(root.length());
        if (!isSingle()) {
            return new Search(root, budget)
                    .select(selectors, new Match(JsonPlace.ROOT, root), most, isWanted);
        }
        var match = follow(root, selectors.size());
        return match == null ? List.of() : List.of(match);
    }

    /// The name at the end of a single path; null if it ends otherwise.
    @Nullable Bytes lastName() {
        return !isRoot() && selectors.getLast() instanceof Selector.Names(var names)
                ? names.getFirst()
                : null;
    }

    /// The match of a single path without its last selector.
    @Nullable Match parent(JsonValue root) {
        return follow(root, selectors.size() - 1);
    }

    private @Nullable Match follow(JsonValue root, int count) {
        var match = new Match(JsonPlace.ROOT, root);
        for (var i = 0; i < count && match != null; i++) {
            match =
                    selectors.get(i) instanceof Selector.Names(var names)
                            ? Search.member(match, names.getFirst())
                            : Search.element(
                                    match,
                                    ((Selector.Indexes) selectors.get(i)).indexes().getFirst());
        }
        return match;
    }

    /// The text for a message.
    @Override
    public String toString() {
        return Excerpt.of(text.text());
    }
}
