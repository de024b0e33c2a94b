package io.minidote.search.index;

import io.minidote.search.query.Clause;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Attribute;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.lucene.index.FilteredTermsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.MultiTermQuery;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.util.AttributeSource;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.apache.lucene.util.automaton.CompiledAutomaton;
import org.apache.lucene.util.automaton.LevenshteinAutomata;
import org.jspecify.annotations.Nullable;

/// The documents with a word or tag that fits a pattern. The scan ends at the time limit.
final class TermScan extends MultiTermQuery {

    private static final int ANY_ONE = -1;
    private static final int ANY_MANY = -2;

    /// The automaton of a longer word takes more time than it saves.
    private static final int LONGEST_AUTOMATON = 32;

    /// Selects terms of a field.
    interface Selector {
        TermsEnum in(Terms terms) throws IOException;
    }

    private final Selector selector;
    private final Set<BytesRef> excluded;

    TermScan(Attribute field, Selector selector, Set<BytesRef> excluded) {
        super(field.id(), CONSTANT_SCORE_REWRITE);
        this.selector = selector;
        this.excluded = excluded;
    }

    @Override
    protected TermsEnum getTermsEnum(Terms terms, AttributeSource unused) throws IOException {
        return new FilteredTermsEnum(selector.in(terms), false) {
            @Override
            protected AcceptStatus accept(BytesRef term) {
                return excluded.contains(term) ? AcceptStatus.NO : AcceptStatus.YES;
            }
        };
    }

    /// Null if the word is no pattern. Unlike an automaton, a scan takes no time to build.
    static @Nullable Selector selector(Clause.Word word, SearchBudget budget) {
        var text = word.text();
        return switch (word.shape()) {
            case EXACT, STEMMED -> null;
            case PREFIX -> scan(text, _ -> true, budget);
            case SUFFIX -> scan("", term -> term.endsWith(text), budget);
            case INFIX -> scan("", term -> term.contains(text), budget);
            case WILDCARD -> scan(text.split("[*?\\\\]", 2)[0], wildcard(text, budget), budget);
        };
    }

    static Selector selector(Clause.Fuzzy fuzzy, SearchBudget budget) {
        if (fuzzy.edits() > LevenshteinAutomata.MAXIMUM_SUPPORTED_DISTANCE
                || fuzzy.text().length() > LONGEST_AUTOMATON) {
            return scan("", near(fuzzy.text(), fuzzy.edits(), budget), budget);
        }
        budget.check();
        var automaton =
                new CompiledAutomaton(
                        new LevenshteinAutomata(fuzzy.text(), false).toAutomaton(fuzzy.edits()),
                        true,
                        false);
        budget.hold(automaton.ramBytesUsed());
        return automaton::getTermsEnum;
    }

    private static Selector scan(String begin, Predicate<String> test, SearchBudget budget) {
        var prefix = new BytesRef(begin);
        return terms ->
                new FilteredTermsEnum(terms.iterator()) {
                    {
                        setInitialSeekTerm(prefix);
                    }

                    @Override
                    protected AcceptStatus accept(BytesRef term) {
                        budget.step();
                        if (!StringHelper.startsWith(term, prefix)
                                || term.bytes[term.offset] == Layout.STEM) {
                            return AcceptStatus.END;
                        }
                        return test.test(
                                        new String(
                                                term.bytes,
                                                term.offset,
                                                term.length,
                                                StandardCharsets.UTF_8))
                                ? AcceptStatus.YES
                                : AcceptStatus.NO;
                    }
                };
    }

    /// `?` stands for one character, `*` for any number, and `\` escapes the next.
    private static Predicate<String> wildcard(String text, SearchBudget budget) {
        var parsed = IntStream.builder();
        for (var each = text.codePoints().iterator(); each.hasNext(); ) {
            var c = each.nextInt();
            parsed.add(
                    c == '\\' && each.hasNext()
                            ? each.nextInt()
                            : c == '?' ? ANY_ONE : c == '*' ? ANY_MANY : c);
        }
        var pattern = parsed.build().toArray();
        return word -> matches(pattern, word.codePoints().toArray(), budget);
    }

    private static boolean matches(int[] pattern, int[] word, SearchBudget budget) {
        var next = 0;
        var afterStar = -1;
        var skipped = 0;
        for (var at = 0; at < word.length || next < pattern.length; budget.step()) {
            if (next < pattern.length && pattern[next] == ANY_MANY) {
                afterStar = ++next;
                skipped = at;
            } else if (next < pattern.length
                    && at < word.length
                    && (pattern[next] == ANY_ONE || pattern[next] == word[at])) {
                next++;
                at++;
            } else if (afterStar >= 0 && skipped < word.length) {
                next = afterStar;
                at = ++skipped;
            } else {
                return false;
            }
        }
        return true;
    }

    /// Accepts the words within a Levenshtein distance.
    private static Predicate<String> near(String text, int edits, SearchBudget budget) {
        var wanted = text.codePoints().toArray();
        return word -> {
            if (Math.abs(word.codePointCount(0, word.length()) - wanted.length) > edits) {
                return false;
            }
            var row = IntStream.rangeClosed(0, wanted.length).toArray();
            for (var letter : word.codePoints().toArray()) {
                budget.step();
                var diagonal = row[0]++;
                for (var i = 1; i < row.length; i++) {
                    var replaced = diagonal + (wanted[i - 1] == letter ? 0 : 1);
                    diagonal = row[i];
                    row[i] = Math.min(replaced, 1 + Math.min(row[i], row[i - 1]));
                }
            }
            return row[wanted.length] <= edits;
        };
    }

    @Override
    public void visit(QueryVisitor visitor) {
        visitor.visitLeaf(this);
    }

    @Override
    public String toString(String usual) {
        return "scan(" + field + ")";
    }

    @Override
    public boolean equals(Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
