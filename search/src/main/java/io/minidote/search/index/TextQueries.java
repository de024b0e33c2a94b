package io.minidote.search.index;

import io.minidote.search.query.Clause;
import io.minidote.search.query.QueryOptions;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Attribute;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.TermStates;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.BooleanClause.Occur;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.ConstantScoreQuery;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.similarities.BM25Similarity;
import org.apache.lucene.search.similarities.Similarity;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOFunction;
import org.jspecify.annotations.Nullable;

/// Translates the words of one query, and ranks them by BM25.
///
/// Lucene scores the frequency of a term and the length of its field. The rarity is a factor that
/// all forms of a word share in all fields. So a match in an unusual field or spelling gains
/// nothing.
final class TextQueries {

    static final Similarity WITHOUT_RARITY =
            new BM25Similarity() {
                @Override
                protected float idf(long frequency, long documents) {
                    return 1;
                }
            };

    /// Lucene leaves this constant factor of BM25 out, and Redis does not.
    private static final float BM25_SCALE = 2.2f;

    /// The maximum of ranked terms for the patterns of a query. Further terms get an average score.
    private static final int MOST_EXPANSIONS = 512;

    /// The factor of a fuzzy match that is not exact.
    private static final float MISSPELLED = 0.5f;

    private static final int BYTES_PER_LEAF = 64;

    private final List<Attribute> textFields;
    private final QueryOptions options;
    private final Snapshot snapshot;
    private final boolean scores;
    private final MeteredQuery.Meter meter;
    private final SearchBudget budget;

    /// The terms of the current word.
    private final Map<Term, TermStates> known = new HashMap<>();

    private int expansions;

    TextQueries(
            List<Attribute> textFields,
            QueryOptions options,
            Snapshot snapshot,
            boolean scores,
            MeteredQuery.Meter meter,
            SearchBudget budget) {
        this.textFields = textFields;
        this.options = options;
        this.snapshot = snapshot;
        this.scores = scores;
        this.meter = meter;
        this.budget = budget;
    }

    /// A word that is its own stem is indexed only once. Another word scores twice where it stands
    /// exactly, as in Redis.
    Query word(Clause.Word word, double weight) throws IOException {
        if (word.text().isEmpty()) {
            return inAny(
                    word.fields(),
                    weight,
                    field ->
                            List.of(
                                    meter.postings(
                                            new ConstantScoreQuery(
                                                    new TermQuery(Layout.empty(field))),
                                            1)));
        }
        var selector = TermScan.selector(word, budget);
        if (selector != null) {
            return pattern(word.fields(), selector, null, weight);
        }
        var exact = Set.of(Layout.term(word.text()));
        var forms = new TreeSet<>(exact);
        if (word.shape() == Clause.Shape.STEMMED && !options.isVerbatim()) {
            var stem = new Stemmer(options.language()).stem(word.text());
            forms.add(Layout.stem(stem));
            forms.add(Layout.term(stem));
        }
        return inAny(
                word.fields(),
                weight * rarity(forms),
                field -> terms(field, field.has(Attribute.Flag.NOSTEM) ? exact : forms, null));
    }

    Query fuzzy(Clause.Fuzzy fuzzy, double weight) throws IOException {
        return pattern(
                fuzzy.fields(),
                TermScan.selector(fuzzy, budget),
                Layout.term(fuzzy.text()),
                weight);
    }

    /// Lucene multiplies the score by the number of words, so the factor is their mean rarity.
    Query phrase(Clause.Phrase phrase, double weight) throws IOException {
        var words = phrase.words().stream().map(Layout::term).toArray(BytesRef[]::new);
        var rarity = 0.0;
        for (var word : words) {
            rarity += rarity(Set.of(word)) / words.length;
        }
        return inAny(
                phrase.fields(),
                weight * rarity * BM25_SCALE,
                field ->
                        List.of(
                                meter.postings(
                                        new PhraseQuery(field.id(), words), 2 * words.length)));
    }

    private Query pattern(
            List<Attribute> fields,
            TermScan.Selector selector,
            @Nullable BytesRef intended,
            double weight)
            throws IOException {
        var ranked = new TreeSet<BytesRef>();
        if (scores && intended != null) {
            ranked.add(intended);
        }
        var isComplete = scores && expand(fields, selector, ranked);
        expansions += ranked.size() * fields.size();
        return inAny(
                fields,
                weight * rarity(ranked),
                field -> {
                    var queries = terms(field, ranked, intended);
                    if (!isComplete) {
                        queries.add(
                                new BoostQuery(
                                        meter.set(new TermScan(field, selector, ranked)),
                                        intended == null ? 1 : MISSPELLED));
                    }
                    return queries;
                });
    }

    /// Each pattern may take half of the remaining expansions.
    ///
    /// @return whether `words` has all words of the pattern
    private boolean expand(List<Attribute> fields, TermScan.Selector selector, Set<BytesRef> words)
            throws IOException {
        for (var field : fields) {
            for (var leaf : snapshot.leaves()) {
                budget.check();
                var terms = leaf.reader().terms(field.id());
                var selected = terms == null ? TermsEnum.EMPTY : selector.in(terms);
                for (var term = selected.next(); term != null; term = selected.next()) {
                    if (2 * words.size() * fields.size() >= MOST_EXPANSIONS - expansions) {
                        return false;
                    }
                    words.add(BytesRef.deepCopyOf(term));
                }
            }
        }
        return true;
    }

    /// The inverse document frequency of BM25, by the field in which the word is most common.
    private double rarity(Set<BytesRef> forms) throws IOException {
        known.clear();
        if (!scores) {
            return 1;
        }
        var most = 0L;
        for (var field : textFields) {
            var plain = 0L;
            var stemmed = 0L;
            for (var form : forms) {
                var documents = states(new Term(field.id(), form)).docFreq();
                if (form.length > 0 && form.bytes[form.offset] == Layout.STEM) {
                    stemmed += documents;
                } else {
                    plain += documents;
                }
            }
            most = Math.max(most, Math.max(plain, stemmed));
        }
        var all = snapshot.searcher().getIndexReader().maxDoc();
        return Math.log((all + 1.0) / (Math.min(all, most) + 0.5));
    }

    private TermStates states(Term term) throws IOException {
        var states = known.get(term);
        if (states == null) {
            budget.check();
            states = TermStates.build(snapshot.searcher(), term, true);
            if (known.size() < MOST_EXPANSIONS) {
                known.put(term, states);
            }
        }
        return states;
    }

    private List<Query> terms(Attribute field, Set<BytesRef> words, @Nullable BytesRef intended)
            throws IOException {
        var queries = new ArrayList<Query>();
        for (var word : words) {
            var term = new Term(field.id(), word);
            var states = states(term);
            if (states.docFreq() > 0) {
                budget.hold(
                        (long) BYTES_PER_LEAF
                                * Math.min(states.docFreq(), snapshot.leaves().size()));
                queries.add(
                        new BoostQuery(
                                meter.postings(new TermQuery(term, states), 1),
                                BM25_SCALE
                                        * (intended == null || intended.equals(word)
                                                ? 1
                                                : MISSPELLED)));
            }
        }
        return queries;
    }

    private static Query inAny(
            List<Attribute> fields, double weight, IOFunction<Attribute, List<Query>> queries)
            throws IOException {
        var any = new BooleanQuery.Builder();
        for (var field : fields) {
            for (var query : queries.apply(field)) {
                any.add(
                        new BoostQuery(query, (float) Math.abs(weight * field.weight())),
                        Occur.SHOULD);
            }
        }
        return any.build();
    }
}
