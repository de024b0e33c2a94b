package io.minidote.search.index;

import io.minidote.search.schema.Words;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.BytesTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.util.AttributeFactory;
import org.jspecify.annotations.Nullable;

/// The words of a text field, each with its stem at the same position. As in Redis, stop words take
/// no position.
final class TextTokens extends TokenStream {

    private static final int SHORTEST_STEMMED = 4;

    /// The distance between two values of a JSON array, so that no phrase spans them.
    private static final int GAP = 100;

    private final BytesTermAttribute term = addAttribute(BytesTermAttribute.class);
    private final PositionIncrementAttribute position =
            addAttribute(PositionIncrementAttribute.class);
    private final Iterator<String> texts;
    private final Set<String> stopWords;
    private final @Nullable Stemmer stemmer;
    private Words.Splitter words;
    private @Nullable String stem;

    TextTokens(List<String> texts, Set<String> stopWords, @Nullable Stemmer stemmer) {
        super(AttributeFactory.DEFAULT_ATTRIBUTE_FACTORY);
        this.texts = texts.iterator();
        this.stopWords = stopWords;
        this.stemmer = stemmer;
        words = new Words.Splitter(this.texts.next(), stopWords);
    }

    @Override
    public boolean incrementToken() {
        if (stem != null) {
            term.setBytesRef(Layout.stem(stem));
            position.setPositionIncrement(0);
            stem = null;
            return true;
        }
        position.setPositionIncrement(1);
        var word = words.next();
        while (word == null) {
            if (!texts.hasNext()) {
                return false;
            }
            words = new Words.Splitter(texts.next(), stopWords);
            position.setPositionIncrement(GAP);
            word = words.next();
        }
        var bytes = Layout.term(word);
        term.setBytesRef(bytes);
        var stemmed =
                stemmer == null || bytes.length < SHORTEST_STEMMED ? word : stemmer.stem(word);
        stem = stemmed.equals(word) ? null : stemmed;
        return true;
    }
}
