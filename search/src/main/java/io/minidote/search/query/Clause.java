package io.minidote.search.query;

import io.minidote.base.Bytes;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.GeoPoint;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Words;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed query. Its parameters and the names of its fields are resolved.
public sealed interface Clause {

    Clause ALL = new All();
    Clause NONE = new Or(List.of());

    record All() implements Clause {}

    /// @param slop the greatest number of other words between the words; -1 for that of the request
    record And(List<Clause> parts, int slop, boolean inOrder) implements Clause {
        public And(List<Clause> parts) {
            this(parts, -1, false);
        }
    }

    record Or(List<Clause> parts) implements Clause {}

    record Not(Clause inner) implements Clause {}

    /// Matches every document, and adds to the score of some.
    record Preferred(Clause inner) implements Clause {}

    record Weighted(Clause inner, double weight) implements Clause {}

    /// A word in any of some text fields, or a tag.
    record Word(List<Attribute> fields, String text, Shape shape) implements Clause {}

    enum Shape {
        STEMMED,
        EXACT,
        PREFIX,
        SUFFIX,
        INFIX,
        WILDCARD;

        /// The shape of one of several words. The stars of a pattern stay at the outer ends.
        Shape ofPart(boolean isFirst, boolean isLast) {
            var opens = isFirst && (this == SUFFIX || this == INFIX);
            var continues = isLast && (this == PREFIX || this == INFIX);
            return opens ? (continues ? INFIX : SUFFIX) : continues ? PREFIX : STEMMED;
        }
    }

    /// A parameter with separators. It matches by all its words, or as one word.
    record Split(And words, Clause whole) implements Clause {}

    record Fuzzy(List<Attribute> fields, String text, int edits) implements Clause {}

    record Phrase(List<Attribute> fields, List<String> words) implements Clause {}

    /// Both ends belong to it.
    record Range(Attribute field, double least, double most) implements Clause {}

    record Circle(Attribute field, GeoPoint centre, double metres) implements Clause {}

    record Missing(Attribute field) implements Clause {}

    record Keys(List<Bytes> keys) implements Clause {}

    record Within(Distance distance, double radius) implements Clause {}

    /// The distance from a vector.
    ///
    /// @param name its name in results, if they show it
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record Distance(Attribute field, float[] vector, @Nullable Bytes name) {}

    /// The `count` nearest matches.
    ///
    /// @param candidates `EF_RUNTIME`
    record Nearest(Distance distance, int count, int candidates) {}

    static Clause range(
            @Nullable Attribute field,
            double least,
            boolean isAbove,
            double most,
            boolean isBelow) {
        if (field == null
                || !field.isIndexedAs(Attribute.Type.NUMERIC)
                || least > most
                || least == most && (isAbove || isBelow)) {
            return NONE;
        }
        var first = (isAbove ? Math.nextUp(least) : least) + 0.0;
        var last = (isBelow ? Math.nextDown(most) : most) + 0.0;
        return first > last ? NONE : new Range(field, first, last);
    }

    static Clause circle(@Nullable Attribute field, GeoPoint centre, double radius, String unit) {
        var metres =
                radius
                        * switch (Words.lower(unit)) {
                            case "m" -> 1;
                            case "km" -> 1_000;
                            case "mi" -> 1_609.34;
                            case "ft" -> 0.3048;
                            default -> throw SearchException.invalid("Invalid GeoFilter unit");
                        };
        if (metres <= 0) {
            throw SearchException.invalid("Invalid GeoFilter radius");
        }
        return field == null || !field.isIndexedAs(Attribute.Type.GEO)
                ? NONE
                : new Circle(field, centre, Math.min(metres, 4 * GeoPoint.EARTH));
    }
}
