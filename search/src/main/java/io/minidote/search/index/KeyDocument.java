package io.minidote.search.index;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.crdt.json.path.Match;
import io.minidote.json.JsonValue;
import io.minidote.replica.Writing;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.GeoPoint;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Source;
import io.minidote.search.schema.Value;
import io.minidote.search.schema.Words;
import io.minidote.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.DoubleDocValuesField;
import org.apache.lucene.document.DoubleField;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.document.LatLonPoint;
import org.apache.lucene.document.LongPoint;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.Term;
import org.apache.lucene.util.BytesRef;

/// Makes the Lucene document of one key. The indexer and the overlay both use it.
public final class KeyDocument {

    /// The fingerprint of a key that has no document.
    static final long ABSENT = 0;

    private static final int MOST_VALUES = 100_000;

    /// So many matches always exclude a document, also if the first one is `null`.
    private static final int MOST_MATCHES = MOST_VALUES + 3;

    /// Lucene buffers a whole document, in about ten times its size.
    private static final int MOST_BYTES = 4 << 20;

    private final Definition definition;
    private final Source source;
    private final List<Field> fields = new ArrayList<>();
    private long bytes;

    private KeyDocument(Definition definition, Source source) {
        this.definition = definition;
        this.source = source;
    }

    /// A hash of everything that the document is made from.
    static long fingerprint(Definition definition, Source source, long seed) {
        if (!source.exists()) {
            return ABSENT;
        }
        var out = new ByteWriter();
        out.writeLong(source.until());
        out.writeBoolean(source.isShown());
        try {
            out.writeText(source.language().name());
            out.writeLong(Double.doubleToLongBits(source.score()));
            for (var attribute : definition.attributes()) {
                if (definition.isJson()) {
                    var matches = source.select(attribute.path(), MOST_MATCHES);
                    out.writeVarint(matches.size());
                    matches.forEach(match -> out.writeLong(hash(match.value(), seed)));
                } else {
                    var value = source.field(attribute.identifier());
                    out.writeLong(value == null ? ABSENT : value.hash(seed));
                }
            }
        } catch (SearchException failed) {
            out.writeText(failed.getMessage());
        }
        return out.toBytes().hash(seed) | 1;
    }

    private static long hash(JsonValue value, long seed) {
        if (value.length() <= MOST_BYTES) {
            return value.text().hash(seed);
        }
        var checksum = new CRC32C();
        return ByteWriter.stream(value.length(), value::writeTo, checksum::update) << Integer.SIZE
                | checksum.getValue();
    }

    static List<Field> of(Definition definition, Source source, long fingerprint) {
        var document = new KeyDocument(definition, source);
        if (source.isShown()) {
            document.addAttributes();
        }
        var fields = document.fields;
        fields.add(new StringField(Layout.KEY, Layout.term(source.key()), Field.Store.NO));
        fields.add(new BinaryDocValuesField(Layout.KEY, new BytesRef(source.key().toArray())));
        fields.add(new NumericDocValuesField(Layout.FINGERPRINT, fingerprint));
        if (source.until() != View.NEVER) {
            fields.add(new LongPoint(Layout.UNTIL, source.until()));
        }
        return fields;
    }

    /// Whether an index has this key in a transaction.
    public static boolean isIndexed(
            Writing writing, Bytes bucket, Bytes key, Definition definition) {
        return Source.isShown(definition, writing.types(bucket, key))
                && new KeyDocument(definition, Source.contentIn(writing, bucket, key, definition))
                        .addAttributes();
    }

    /// One malformed value excludes the whole document, as in Redis.
    ///
    /// @return false if it is excluded
    private boolean addAttributes() {
        try {
            for (var attribute : definition.attributes()) {
                if (!attribute.has(Attribute.Flag.NOINDEX)
                        || attribute.has(Attribute.Flag.SORTABLE)) {
                    add(attribute);
                }
            }
            if (source.score() != definition.score()) {
                fields.add(new DoubleDocValuesField(Layout.SCORE, source.score()));
            }
            mark(Layout.INDEXED);
            return true;
        } catch (SearchException malformed) {
            fields.clear();
            mark(Layout.FAILED);
            fields.add(
                    new BinaryDocValuesField(Layout.ERROR, new BytesRef(malformed.getMessage())));
            return false;
        }
    }

    private void mark(Term term) {
        fields.add(new StringField(term.field(), term.bytes(), Field.Store.NO));
    }

    private void add(Attribute attribute) {
        var matches = source.select(attribute.path(), MOST_MATCHES);
        var stored = definition.isJson() ? null : source.field(attribute.identifier());
        if (stored == null && matches.isEmpty()) {
            if (attribute.has(Attribute.Flag.INDEXMISSING)) {
                mark(Layout.missing(attribute));
            }
            return;
        }
        if (attribute.type() != Attribute.Type.VECTOR) {
            count(stored != null ? stored.length() : 0);
            var values = stored != null ? List.of(stored) : scalars(attribute, matches);
            if (stored != null) {
                LeafColumn.write(attribute, new Value.Text(stored), fields);
            } else {
                LeafColumn.write(attribute, matches.getFirst().value(), fields);
            }
            add(attribute, values);
        } else if (stored != null) {
            add(attribute, attribute.space().decode(stored, "The vector's"));
        } else if (matches.getFirst().value().kind() != JsonValue.Kind.NULL) {
            add(attribute, attribute.space().decode(matches.getFirst().value()));
        }
    }

    private void add(Attribute attribute, float[] vector) {
        fields.add(
                new KnnFloatVectorField(
                        attribute.id(), vector, Closeness.function(attribute.space())));
    }

    private void add(Attribute attribute, List<Bytes> values) {
        if (values.isEmpty()) {
            return;
        }
        if (fields.size() > MOST_VALUES) {
            throw tooManyValues();
        }
        switch (attribute.type()) {
            case TEXT -> addText(attribute, values);
            case TAG -> values.forEach(value -> addTags(attribute, Words.text(value)));
            case NUMERIC ->
                    values.forEach(value ->
                            fields.add(
                                    new DoubleField(
                                            attribute.id(), number(value), Field.Store.NO)));
            case GEO ->
                    values.stream()
                            .map(GeoPoint::parse)
                            .forEach(point ->
                                    fields.add(
                                            new LatLonPoint(
                                                    attribute.id(),
                                                    point.latitude(),
                                                    point.longitude())));
            case VECTOR -> throw new IllegalArgumentException("a vector is no scalar");
        }
        var first = values.getFirst();
        if (attribute.type() == Attribute.Type.NUMERIC) {
            // The field itself keeps its numbers in ascending order.
            if (values.size() > 1) {
                fields.add(new DoubleDocValuesField(Layout.sorted(attribute), number(first)));
            }
        } else if (attribute.has(Attribute.Flag.SORTABLE)) {
            fields.add(
                    new BinaryDocValuesField(
                            Layout.sorted(attribute),
                            attribute.has(Attribute.Flag.UNF)
                                    ? Layout.term(first)
                                    : Layout.term(Words.lower(Words.text(first)))));
        }
    }

    /// Precedes the copy of a value.
    private void count(long more) {
        bytes += more;
        if (bytes > MOST_BYTES) {
            throw SearchException.invalid("A document has at most 4 MiB of indexed text");
        }
    }

    private static double number(Bytes value) {
        return value.number()
                        .orElseThrow(
                                () -> SearchException.invalid("Invalid numeric value: '%s'", value))
                + 0.0;
    }

    private List<Bytes> scalars(Attribute attribute, List<Match> matches) {
        var values = new ArrayList<Bytes>();
        for (var match : matches) {
            if (match.value().kind() == JsonValue.Kind.ARRAY) {
                for (var each = match.value().children(); each.next(); ) {
                    addScalar(attribute, each.value(), values);
                }
            } else {
                addScalar(attribute, match.value(), values);
            }
        }
        return values;
    }

    private void addScalar(Attribute attribute, JsonValue value, List<Bytes> values) {
        if (values.size() > MOST_VALUES) {
            throw tooManyValues();
        }
        var kind = value.kind();
        var isNumeric = attribute.type() == Attribute.Type.NUMERIC;
        if (kind == JsonValue.Kind.STRING && !isNumeric) {
            count(value.stringLength());
            values.add(value.string());
        } else if (kind.isNumber() && isNumeric
                || kind == JsonValue.Kind.BOOLEAN && attribute.type() == Attribute.Type.TAG) {
            values.add(value.text());
            count(values.getLast().length());
        } else if (kind != JsonValue.Kind.NULL) {
            throw SearchException.invalid(
                    "Invalid JSON type: %s for the %s field `%s`",
                    kind, attribute.type(), attribute.name());
        }
    }

    private void addText(Attribute attribute, List<Bytes> values) {
        if (attribute.has(Attribute.Flag.INDEXEMPTY) && values.contains(Bytes.EMPTY)) {
            mark(Layout.empty(attribute));
        }
        var stemmer = attribute.has(Attribute.Flag.NOSTEM) ? null : new Stemmer(source.language());
        fields.add(
                new TextField(
                        attribute.id(),
                        new TextTokens(
                                values.stream().map(Words::text).toList(),
                                definition.stopWords(),
                                stemmer)));
    }

    private void addTags(Attribute attribute, String text) {
        var splits = !attribute.separator().isEmpty();
        for (var from = 0; from <= text.length(); ) {
            var found = splits ? text.indexOf(attribute.separator(), from) : -1;
            var to = found < 0 ? text.length() : found;
            var tag = splits ? text.substring(from, to).trim() : text;
            if (!tag.isEmpty()) {
                fields.add(
                        new StringField(
                                attribute.id(), Layout.term(attribute.tag(tag)), Field.Store.NO));
            } else if (attribute.has(Attribute.Flag.INDEXEMPTY)) {
                mark(Layout.empty(attribute));
            }
            if (fields.size() > MOST_VALUES) {
                throw tooManyValues();
            }
            from = to + 1;
        }
    }

    private static SearchException tooManyValues() {
        return SearchException.invalid("A document has at most %s indexed values", MOST_VALUES);
    }
}
