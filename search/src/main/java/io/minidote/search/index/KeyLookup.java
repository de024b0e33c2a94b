package io.minidote.search.index;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.util.List;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;

/// Finds the documents of keys in the files. For one thread.
final class KeyLookup {

    /// @param document its number in the reader; -1 if there is none
    record Found(int document, long fingerprint) {}

    private static final Found NOTHING = new Found(-1, KeyDocument.ABSENT);

    private final List<LeafReaderContext> leaves;
    private final TermsEnum[] keys;

    KeyLookup(DirectoryReader reader) throws IOException {
        leaves = reader.leaves();
        keys = new TermsEnum[leaves.size()];
        for (var leaf : leaves) {
            keys[leaf.ord] = Terms.getTerms(leaf.reader(), Layout.KEY).iterator();
        }
    }

    Found find(Bytes key) throws IOException {
        var term = Layout.term(key);
        for (var leaf : leaves) {
            if (keys[leaf.ord].seekExact(term)) {
                var live = leaf.reader().getLiveDocs();
                var documents = keys[leaf.ord].postings(null, PostingsEnum.NONE);
                var fingerprints = DocValues.getNumeric(leaf.reader(), Layout.FINGERPRINT);
                while (documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                    if ((live == null || live.get(documents.docID()))
                            && fingerprints.advanceExact(documents.docID())) {
                        return new Found(
                                leaf.docBase + documents.docID(), fingerprints.longValue());
                    }
                }
            }
        }
        return NOTHING;
    }
}
