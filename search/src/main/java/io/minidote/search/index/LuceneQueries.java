package io.minidote.search.index;

import io.minidote.search.query.Clause;
import io.minidote.search.query.Effort;
import io.minidote.search.query.QueryOptions;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.GeoPoint;
import io.minidote.search.schema.SearchException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.lucene.document.DoubleField;
import org.apache.lucene.document.LatLonPoint;
import org.apache.lucene.geo.GeoUtils;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.AutomatonQuery;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.ConstantScoreQuery;
import org.apache.lucene.search.MultiTermQuery;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermInSetQuery;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.automaton.LevenshteinAutomata;

/// Translates clauses for Lucene. Only text and `*` have a score.
final class LuceneQueries {

    /// Lucene leaves this constant factor of BM25 out, and Redis does not.
    private static final double BM25_SCALE = 2.2;

    private static final double HEAVIEST = 1e15;
    private static final int MOST_TERMS = 16_384;
    private static final int BYTES_PER_TERM = 2_048;

    /// The automaton of a longer word takes more time than it saves.
    private static final int LONGEST_AUTOMATON = 32;

    private static final Query INDEXED = new TermQuery(Layout.INDEXED);

    private final Definition definition;
    private final QueryOptions options;
    private final Snapshot snapshot;
    private final Effort effort;
    private int terms;

    LuceneQueries(Definition definition, QueryOptions options, Snapshot snapshot, Effort effort) {
        this.definition = definition;
        this.options = options;
        this.snapshot = snapshot;
        this.effort = effort;
    }

    static SearchException tooManyTerms() {
        return SearchException.invalid(
                "The words of a query times their fields are at most %s; name the fields with @",
                MOST_TERMS);
    }

    /// @param weight the factor of its score
    Query of(Clause clause, double weight) throws IOException {
        return switch (clause) {
            case Clause.All() -> constant(INDEXED, weight);
            case Clause.And and -> all(and, weight);
            case Clause.Or(var parts) -> {
                var any = new BooleanQuery.Builder();
                for (var part : parts) {
                    any.add(of(part, weight), Occur.SHOULD);
                }
                yield any.build();
            }
            case Clause.Not _, Clause.Preferred _ -> all(new Clause.And(List.of(clause)), weight);
            case Clause.Weighted(var inner, var factor) ->
                    of(inner, Math.min(HEAVIEST, weight * factor));
            case Clause.Word word -> inAny(word.fields(), weight, field -> word(field, word));
            case Clause.Fuzzy fuzzy -> inAny(fuzzy.fields(), weight, field -> fuzzy(field, fuzzy));
            case Clause.Phrase(var fields, var words) ->
                    inAny(
                            fields,
                            weight,
                            field -> {
                                words.forEach(_ -> count());
                                return new PhraseQuery(
                                        field.id(),
                                        words.stream().map(Layout::term).toArray(BytesRef[]::new));
                            });
            case Clause.Range(var field, var least, var most) ->
                    constant(DoubleField.newRangeQuery(field.id(), least, most), 0);
            case Clause.Circle(var field, var centre, var metres) ->
                    constant(
                            LatLonPoint.newDistanceQuery(
                                    field.id(),
                                    centre.latitude(),
                                    centre.longitude(),
                                    metres * GeoUtils.EARTH_MEAN_RADIUS_METERS / GeoPoint.EARTH),
                            0);
            case Clause.Missing(var field) -> constant(new TermQuery(Layout.missing(field)), 0);
            case Clause.Keys(var keys) ->
                    new BooleanQuery.Builder()
                            .add(INDEXED, Occur.FILTER)
                            .add(
                                    new TermInSetQuery(
                                            Layout.KEY, keys.stream().map(Layout::term).toList()),
                                    Occur.FILTER)
                            .build();
            case Clause.Within(var distance, var radius) ->
                    new VerifiedQuery(
                            INDEXED,
                            leaf -> {
                                var values = new LeafValues(leaf.reader());
                                return document -> {
                                    effort.step();
                                    return values.distance(distance, document) <= (float) radius;
                                };
                            });
        };
    }

    private static Query constant(Query query, double score) {
        return new BoostQuery(new ConstantScoreQuery(query), (float) Math.abs(score));
    }

    private Query all(Clause.And and, double weight) throws IOException {
        var all = new BooleanQuery.Builder();
        var isRestricted = false;
        var texts = new ArrayList<Query>();
        for (var part : and.parts()) {
            switch (part) {
                case Clause.Not(var inner) -> all.add(of(inner, weight), Occur.MUST_NOT);
                case Clause.Preferred(var inner) -> all.add(of(inner, weight), Occur.SHOULD);
                default -> {
                    var query = of(part, weight);
                    all.add(query, Occur.MUST);
                    isRestricted = true;
                    if (isText(part)) {
                        texts.add(query);
                    }
                }
            }
        }
        if (!isRestricted) {
            all.add(INDEXED, Occur.FILTER);
        }
        var slop = and.slop() >= 0 ? and.slop() : options.slop();
        var inOrder = and.inOrder() || options.inOrder();
        if (texts.size() > 1 && (slop >= 0 || inOrder)) {
            all.add(near(texts, slop >= 0 ? slop : Integer.MAX_VALUE, inOrder), Occur.FILTER);
        }
        return all.build();
    }

    private Query near(List<Query> texts, int slop, boolean inOrder) throws IOException {
        var parts = new ArrayList<Weight>();
        for (var text : texts) {
            effort.check();
            parts.add(snapshot.weigh(text, false));
        }
        var fields =
                definition.attributes().stream()
                        .filter(field -> field.type() == Attribute.Type.TEXT)
                        .toList();
        var proximity = new Proximity(parts, fields, slop, inOrder, effort);
        return new VerifiedQuery(INDEXED, leaf -> document -> proximity.holds(leaf, document));
    }

    /// Whether each of its matches has positions in a text.
    private static boolean isText(Clause clause) {
        return switch (clause) {
            case Clause.Word(var fields, var text, _) ->
                    !text.isEmpty() && fields.getFirst().type() == Attribute.Type.TEXT;
            case Clause.Fuzzy _, Clause.Phrase _ -> true;
            case Clause.Weighted(var inner, _) -> isText(inner);
            case Clause.Or(var parts) -> parts.stream().allMatch(LuceneQueries::isText);
            case Clause.And and -> and.parts().stream().anyMatch(LuceneQueries::isText);
            default -> false;
        };
    }

    private void count() {
        effort.check();
        effort.hold(BYTES_PER_TERM);
        if (++terms > MOST_TERMS) {
            throw tooManyTerms();
        }
    }

    private Query inAny(List<Attribute> fields, double weight, Function<Attribute, Query> queries) {
        var any = new BooleanQuery.Builder();
        for (var field : fields) {
            count();
            var query = queries.apply(field);
            any.add(
                    field.type() == Attribute.Type.TAG
                            ? constant(query, 0)
                            : new BoostQuery(
                                    query,
                                    (float)
                                            Math.abs(
                                                    weight
                                                            * field.weight()
                                                            * (query instanceof MultiTermQuery
                                                                    ? 1
                                                                    : BM25_SCALE))),
                    Occur.SHOULD);
        }
        return any.build();
    }

    private Query word(Attribute field, Clause.Word word) {
        var text = word.text();
        if (text.isEmpty()) {
            return new TermQuery(Layout.empty(field));
        }
        return switch (word.shape()) {
            case EXACT -> term(field, Layout.term(text));
            case STEMMED ->
                    options.isVerbatim() || field.has(Attribute.Flag.NOSTEM)
                            ? term(field, Layout.term(text))
                            : stemmed(field, text);
            case PREFIX -> new TermScan(field, text, _ -> true, effort);
            case SUFFIX -> new TermScan(field, "", term -> term.endsWith(text), effort);
            case INFIX -> new TermScan(field, "", term -> term.contains(text), effort);
            case WILDCARD ->
                    new TermScan(
                            field,
                            text.split("[*?\\\\]", 2)[0],
                            TermScan.wildcard(text, effort),
                            effort);
        };
    }

    /// A word that is its own stem is indexed only once. Another word scores twice where it stands
    /// exactly, as in Redis.
    private Query stemmed(Attribute field, String text) {
        var stem = new Stemmer(options.language()).stem(text);
        var forms =
                new BooleanQuery.Builder()
                        .add(term(field, Layout.term(text)), Occur.SHOULD)
                        .add(term(field, Layout.stem(stem)), Occur.SHOULD);
        return (stem.equals(text) ? forms : forms.add(term(field, Layout.term(stem)), Occur.SHOULD))
                .build();
    }

    private static Query term(Attribute field, BytesRef term) {
        return new TermQuery(new Term(field.id(), term));
    }

    private Query fuzzy(Attribute field, Clause.Fuzzy fuzzy) {
        if (fuzzy.edits() > LevenshteinAutomata.MAXIMUM_SUPPORTED_DISTANCE
                || fuzzy.text().length() > LONGEST_AUTOMATON) {
            return new TermScan(
                    field, "", TermScan.near(fuzzy.text(), fuzzy.edits(), effort), effort);
        }
        var query =
                new AutomatonQuery(
                        new Term(field.id(), fuzzy.text()),
                        new LevenshteinAutomata(fuzzy.text(), false).toAutomaton(fuzzy.edits()));
        effort.hold(query.ramBytesUsed());
        return query;
    }
}
