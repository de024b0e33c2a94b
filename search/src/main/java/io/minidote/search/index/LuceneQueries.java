package io.minidote.search.index;

import io.minidote.search.query.Clause;
import io.minidote.search.query.QueryOptions;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.query.Selection;
import io.minidote.search.schema.Attribute;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.GeoPoint;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.lucene.document.DoubleField;
import org.apache.lucene.document.LatLonPoint;
import org.apache.lucene.geo.GeoUtils;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.ConstantScoreQuery;
import org.apache.lucene.search.DisjunctionMaxQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermInSetQuery;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.NumericUtils;

/// Translates clauses for Lucene. Text and `*` have a score. Tags have one if the query weights or
/// prefers a tag.
final class LuceneQueries {

    private static final double HEAVIEST = 1e15;

    /// More alternatives for one field share one scorer.
    private static final int SHORT_LIST = 16;

    /// The work of Lucene can double with each level that it sees at once. A [MeteredQuery] hides
    /// the deeper ones.
    private static final int FREE_LEVELS = 4;

    private static final Query INDEXED = new TermQuery(Layout.INDEXED);

    private final List<Attribute> textFields;
    private final QueryOptions options;
    private final Snapshot snapshot;
    private final SearchBudget budget;
    private final MeteredQuery.Meter meter;
    private final TextQueries words;
    private final boolean ranksTags;
    private int depth;

    private LuceneQueries(
            Definition definition,
            Selection selection,
            Snapshot snapshot,
            boolean scores,
            SearchBudget budget) {
        this.snapshot = snapshot;
        this.budget = budget;
        options = selection.options();
        textFields =
                definition.attributes().stream()
                        .filter(field -> field.type() == Attribute.Type.TEXT)
                        .toList();
        meter = new MeteredQuery.Meter(budget);
        words = new TextQueries(textFields, options, snapshot, scores, meter, budget);
        ranksTags = scores && weightsTag(selection.clause(), false);
    }

    static Weight weigh(
            Definition definition,
            Selection selection,
            Snapshot snapshot,
            boolean scores,
            SearchBudget budget)
            throws IOException {
        return snapshot.weigh(
                new LuceneQueries(definition, selection, snapshot, scores, budget)
                        .of(selection.clause(), 1),
                scores);
    }

    private static boolean weightsTag(Clause clause, boolean isWeighted) {
        return switch (clause) {
            case Clause.Word word -> isWeighted && isTag(word);
            case Clause.Weighted(var inner, _) -> weightsTag(inner, true);
            case Clause.Preferred(var inner) -> weightsTag(inner, true);
            case Clause.Or(var parts) -> has(parts, part -> weightsTag(part, isWeighted));
            case Clause.And and -> has(and.parts(), part -> weightsTag(part, isWeighted));
            default -> false;
        };
    }

    /// A stream would take too much stack in a deep query.
    private static boolean has(List<Clause> parts, Predicate<Clause> test) {
        for (var part : parts) {
            if (test.test(part)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isTag(Clause.Word word) {
        return word.fields().getFirst().type() == Attribute.Type.TAG;
    }

    /// @param weight the factor of its score
    private Query of(Clause clause, double weight) throws IOException {
        depth++;
        var query = translate(clause, weight);
        depth--;
        return depth > 0 && depth % FREE_LEVELS == 0
                ? new MeteredQuery(query, budget, false, true)
                : query;
    }

    private Query translate(Clause clause, double weight) throws IOException {
        return switch (clause) {
            case Clause.All() -> constant(meter.postings(INDEXED, 1), weight);
            case Clause.And and -> all(and, weight);
            case Clause.Or or -> any(or, weight);
            case Clause.Split(var parts, var whole) ->
                    new DisjunctionMaxQuery(List.of(all(parts, weight), of(whole, weight)), 0);
            case Clause.Not _, Clause.Preferred _ -> all(new Clause.And(List.of(clause)), weight);
            case Clause.Weighted(var inner, var factor) ->
                    of(inner, Math.min(HEAVIEST, weight * factor));
            case Clause.Word word ->
                    isTag(word)
                            ? constant(tag(word), ranksTags ? weight : 0)
                            : words.word(word, weight);
            case Clause.Fuzzy fuzzy -> words.fuzzy(fuzzy, weight);
            case Clause.Phrase phrase -> words.phrase(phrase, weight);
            case Clause.Range(var field, var least, var most) ->
                    constant(meter.set(DoubleField.newRangeQuery(field.id(), least, most)), 0);
            case Clause.Circle(var field, var centre, var metres) ->
                    constant(
                            meter.set(
                                    LatLonPoint.newDistanceQuery(
                                            field.id(),
                                            centre.latitude(),
                                            centre.longitude(),
                                            metres
                                                    * GeoUtils.EARTH_MEAN_RADIUS_METERS
                                                    / GeoPoint.EARTH)),
                            0);
            case Clause.Missing(var field) ->
                    constant(meter.postings(new TermQuery(Layout.missing(field)), 1), 0);
            case Clause.Keys(var keys) ->
                    new BooleanQuery.Builder()
                            .add(INDEXED, Occur.FILTER)
                            .add(
                                    meter.set(
                                            new TermInSetQuery(
                                                    Layout.KEY,
                                                    keys.stream().map(Layout::term).toList())),
                                    Occur.FILTER)
                            .build();
            case Clause.Within(var distance, var radius) ->
                    new VerifiedQuery(
                            meter.postings(INDEXED, 1),
                            leaf -> {
                                var values = new LeafValues(leaf.reader());
                                return document -> {
                                    budget.step();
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
        var excluded = new ArrayList<Clause>();
        for (var part : and.parts()) {
            switch (part) {
                case Clause.Not(var inner) -> excluded.add(inner);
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
        // As alternatives, the tags or ranges of a long list share one scorer.
        for (var part :
                excluded.size() > SHORT_LIST ? List.of(new Clause.Or(excluded)) : excluded) {
            all.add(of(part, weight), Occur.MUST_NOT);
        }
        if (!isRestricted) {
            all.add(meter.postings(INDEXED, 1), Occur.FILTER);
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
            budget.check();
            parts.add(snapshot.weigh(text, false));
        }
        var proximity = new Proximity(parts, textFields, slop, inOrder, budget);
        return new VerifiedQuery(
                meter.postings(INDEXED, 1), leaf -> document -> proximity.holds(leaf, document));
    }

    /// Whether each of its matches has positions in a text.
    private static boolean isText(Clause clause) {
        return switch (clause) {
            case Clause.Word(var fields, var text, _) ->
                    !text.isEmpty() && fields.getFirst().type() == Attribute.Type.TEXT;
            case Clause.Fuzzy _, Clause.Phrase _, Clause.Split _ -> true;
            case Clause.Weighted(var inner, _) -> isText(inner);
            case Clause.Or(var parts) -> !has(parts, part -> !isText(part));
            case Clause.And and -> has(and.parts(), LuceneQueries::isText);
            default -> false;
        };
    }

    private Query tag(Clause.Word tag) {
        var field = tag.fields().getFirst();
        if (tag.text().isEmpty()) {
            return meter.postings(new TermQuery(Layout.empty(field)), 1);
        }
        var selector = TermScan.selector(tag, budget);
        return selector == null
                ? meter.postings(new TermQuery(new Term(field.id(), Layout.term(tag.text()))), 1)
                : meter.set(new TermScan(field, selector, Set.of()));
    }

    private Query any(Clause.Or or, double weight) throws IOException {
        var any = new BooleanQuery.Builder();
        var lists = new LinkedHashMap<String, List<Clause>>();
        for (var open = new ArrayDeque<>(or.parts()); !open.isEmpty(); budget.step()) {
            switch (open.remove()) {
                case Clause.Or(var parts) -> open.addAll(parts);
                case Clause.Range range ->
                        lists.computeIfAbsent(range.field().id(), _ -> new ArrayList<>())
                                .add(range);
                case Clause.Word tag
                        when isTag(tag)
                                && tag.shape() == Clause.Shape.EXACT
                                && !tag.text().isEmpty() ->
                        lists.computeIfAbsent(tag.fields().getFirst().id(), _ -> new ArrayList<>())
                                .add(tag);
                case Clause other -> any.add(of(other, weight), Occur.SHOULD);
            }
        }
        for (var list : lists.entrySet()) {
            var parts = list.getValue();
            if (parts.size() <= SHORT_LIST) {
                for (var part : parts) {
                    any.add(of(part, weight), Occur.SHOULD);
                }
            } else if (parts.getFirst() instanceof Clause.Range) {
                any.add(ranges(list.getKey(), parts), Occur.SHOULD);
            } else {
                var tags =
                        parts.stream().map(tag -> Layout.term(((Clause.Word) tag).text())).toList();
                any.add(
                        constant(
                                meter.set(new TermInSetQuery(list.getKey(), tags)),
                                ranksTags ? weight : 0),
                        Occur.SHOULD);
            }
        }
        return any.build();
    }

    /// Takes the documents between the outermost bounds, and looks their numbers up in the ranges.
    private Query ranges(String field, List<Clause> parts) {
        var sorted =
                parts.stream()
                        .map(Clause.Range.class::cast)
                        .sorted(Comparator.comparingDouble(Clause.Range::least))
                        .toList();
        var begins = sorted.stream().mapToDouble(Clause.Range::least).toArray();
        // The greatest number in this range or an earlier one.
        var reaches = sorted.stream().mapToDouble(Clause.Range::most).toArray();
        for (var i = 1; i < reaches.length; i++) {
            reaches[i] = Math.max(reaches[i - 1], reaches[i]);
        }
        return new VerifiedQuery(
                meter.set(DoubleField.newRangeQuery(field, begins[0], reaches[reaches.length - 1])),
                leaf -> {
                    var numbers = DocValues.getSortedNumeric(leaf.reader(), field);
                    return document -> {
                        budget.step();
                        for (var left =
                                        numbers.advanceExact(document)
                                                ? numbers.docValueCount()
                                                : 0;
                                left > 0;
                                left--) {
                            var number = NumericUtils.sortableLongToDouble(numbers.nextValue());
                            var found = Arrays.binarySearch(begins, number);
                            var last = found >= 0 ? found : -found - 2;
                            if (last >= 0 && number <= reaches[last]) {
                                return true;
                            }
                        }
                        return false;
                    };
                });
    }
}
