package io.minidote.search.schema;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.crdt.json.path.DocumentError;
import io.minidote.crdt.json.path.JsonPath;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One field of an index.
///
/// @param id its name in the index files
/// @param identifier the field of a hash, or the text of `path`
/// @param path null in an index on hashes
/// @param name its name in queries
/// @param separator splits a value into tags; empty for none
public record Attribute(
        String id,
        Bytes identifier,
        @Nullable JsonPath path,
        Bytes name,
        Type type,
        Set<Flag> flags,
        double weight,
        String separator,
        @Nullable VectorSpace vectors) {

    public enum Type {
        TEXT,
        TAG,
        NUMERIC,
        GEO,
        VECTOR
    }

    /// In the order of FT.INFO.
    public enum Flag {
        CASESENSITIVE,
        SORTABLE,
        UNF,
        NOSTEM,
        NOINDEX,
        WITHSUFFIXTRIE,
        INDEXEMPTY,
        INDEXMISSING;

        private boolean fits(Type type) {
            return switch (this) {
                case CASESENSITIVE -> type == Type.TAG;
                case NOSTEM -> type == Type.TEXT;
                case WITHSUFFIXTRIE, INDEXEMPTY -> type == Type.TAG || type == Type.TEXT;
                case SORTABLE, UNF, NOINDEX -> type != Type.VECTOR;
                case INDEXMISSING -> true;
            };
        }
    }

    static Attribute read(Arguments in, int number, boolean isJson) {
        var identifier = in.word("SCHEMA");
        var name = in.take("AS") ? in.word("AS") : identifier;
        if (name.length() == 0) {
            throw SearchException.invalid("Field name cannot be empty");
        }
        var type = type(in, name);
        var vectors = type == Type.VECTOR ? VectorSpace.read(in) : null;
        var flags = EnumSet.noneOf(Flag.class);
        var weight = 1.0;
        var separator = isJson ? "" : ",";
        while (true) {
            var flag =
                    Stream.of(Flag.values())
                            .filter(each -> each.fits(type) && each.name().equals(in.peek()))
                            .findFirst();

            if (flag.isPresent() && in.take(flag.get().name())) {
                flags.add(flag.get());
            } else if (type == Type.TEXT && !beginsField(in) && in.take("WEIGHT")) {
                weight = weight(in.number("weight"));
            } else if (type == Type.TEXT && in.take("PHONETIC")) {
                throw SearchException.unsupported("PHONETIC");
            } else if (type == Type.TAG && in.take("SEPARATOR")) {
                separator = Words.text(in.word("SEPARATOR"));
                if (in.previous().length() != 1) {
                    throw SearchException.invalid(
                            "Tag separator must be a single character. Got `%s`", separator);
                }
            } else {
                break;
            }
        }
        if (flags.contains(Flag.NOINDEX) && flags.contains(Flag.INDEXMISSING)) {
            throw SearchException.invalid(
                    "Field `%s` cannot be defined with both `NOINDEX` and `INDEXMISSING`", name);
        }
        if (flags.contains(Flag.SORTABLE)
                && (isJson || type == Type.NUMERIC || flags.contains(Flag.CASESENSITIVE))) {
            flags.add(Flag.UNF);
        }
        var path = isJson ? path(identifier) : null;
        if (vectors != null && path != null && !path.isSingle()) {
            throw SearchException.unsupported("A path to several vectors");
        }
        return new Attribute(
                Integer.toString(number),
                identifier,
                path,
                name,
                type,
                flags,
                weight,
                separator,
                vectors);
    }

    /// The next field may be called `weight`.
    private static boolean beginsField(Arguments in) {
        return in.peek(1).equals("AS")
                || Stream.of(Type.values()).anyMatch(type -> type.name().equals(in.peek(1)));
    }

    private static Type type(Arguments in, Bytes name) {
        if (!in.hasNext()) {
            throw SearchException.invalid("Field `%s` does not have a type", name);
        }
        for (var type : Type.values()) {
            if (in.take(type.name())) {
                return type;
            }
        }
        throw in.take("GEOSHAPE")
                ? SearchException.unsupported("GEOSHAPE")
                : SearchException.invalid("Invalid field type for field `%s`", name);
    }

    /// Checks the weight of a field or a clause.
    public static double weight(double weight) {
        if (weight < 0 || weight > 1e9) {
            throw SearchException.invalid(
                    "Invalid value (%s) for `weight`: it is from 0 to 1e9", weight);
        }
        return weight;
    }

    /// As in Redis, `$name` means `$.name`.
    static JsonPath path(Bytes text) {
        var lacksDot = text.length() > 1 && text.at(0) == '$' && ".[ ".indexOf(text.at(1)) < 0;
        try {
            return JsonPath.parse(
                    lacksDot
                            ? ByteWriter.joined(Bytes.of("$."), text.slice(1, text.length()))
                            : text);
        } catch (DocumentError wrong) {
            throw SearchException.invalid("Invalid JSONPath '%s': %s", text, wrong.why());
        }
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /// Whether a query for values of this type can find it.
    public boolean isIndexedAs(Type wanted) {
        return type == wanted && !has(Flag.NOINDEX);
    }

    /// Only for a vector field.
    public VectorSpace space() {
        return Objects.requireNonNull(vectors);
    }

    /// A tag as it is indexed.
    public String tag(String text) {
        return has(Flag.CASESENSITIVE) ? text : Words.lower(text);
    }

    /// The same for equal fields.
    String canonical() {
        return List.of(
                        identifier.length(),
                        identifier,
                        name.length(),
                        name,
                        type,
                        flags,
                        weight,
                        separator)
                + " "
                + vectors;
    }
}
