package io.minidote.search.index;

import io.minidote.search.query.Effort;
import io.minidote.search.schema.Attribute;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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

/// The documents with a word or tag that begins with a prefix and passes a test. Unlike an
/// automaton it takes no time to build, and ends at the time limit.
final class TermScan extends MultiTermQuery {

    private static final int ANY_ONE = -1;
    private static final int ANY_MANY = -2;

    private final BytesRef prefix;
    private final Predicate<String> test;
    private final Effort effort;

    TermScan(Attribute field, String prefix, Predicate<String> test, Effort effort) {
        super(field.id(), CONSTANT_SCORE_REWRITE);
        this.prefix = new BytesRef(prefix);
        this.test = test;
        this.effort = effort;
    }

    @Override
    protected TermsEnum getTermsEnum(Terms terms, AttributeSource unused) throws IOException {
        return new FilteredTermsEnum(terms.iterator()) {
            {
                setInitialSeekTerm(prefix);
            }

            @Override
            protected AcceptStatus accept(BytesRef term) {
                effort.step();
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
    static Predicate<String> wildcard(String text, Effort effort) {
        var parsed = IntStream.builder();
        for (var each = text.codePoints().iterator(); each.hasNext(); ) {
            var c = each.nextInt();
            parsed.add(
                    c == '\\' && each.hasNext()
                            ? each.nextInt()
                            : c == '?' ? ANY_ONE : c == '*' ? ANY_MANY : c);
        }
        var pattern = parsed.build().toArray();
        return word -> matches(pattern, word.codePoints().toArray(), effort);
    }

    private static boolean matches(int[] pattern, int[] word, Effort effort) {
        var next = 0;
        var afterStar = -1;
        var skipped = 0;
        for (var at = 0; at < word.length || next < pattern.length; effort.step()) {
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
    static Predicate<String> near(String text, int edits, Effort effort) {
        var wanted = text.codePoints().toArray();
        return word -> {
            if (Math.abs(word.codePointCount(0, word.length()) - wanted.length) > edits) {
                return false;
            }
            var row = IntStream.rangeClosed(0, wanted.length).toArray();
            for (var letter : word.codePoints().toArray()) {
                effort.step();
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
