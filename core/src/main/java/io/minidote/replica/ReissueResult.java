package io.minidote.replica;

import io.minidote.transaction.UnsentUpdate;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The result of [Input.Reissue]. The caller stores the remarks, and then asks again with the
/// updates that are left.
///
/// @param passed the number of the first updates that are reissued, were reissued before, or are
///   closed
/// @param remarks on later updates, in their order
public record ReissueResult(int passed, List<Remark> remarks) {

    public ReissueResult {
        remarks = List.copyOf(remarks);
    }

    /// Texts that must be on disk before an update is passed. After a crash nothing could tell
    /// them.
    ///
    /// @param texts by the positions of the effects
    /// @param isListed whether the update must not be reissued. Otherwise the texts are notes on
    ///   conflicts
    public record Remark(UnsentUpdate on, SortedMap<Integer, String> texts, boolean isListed) {

        public Remark {
            texts = Collections.unmodifiableSortedMap(new TreeMap<>(texts));
        }

        /// Lets the next request pass the update.
        public void markStored() {
            if (isListed) {
                on.close();
            } else {
                on.addNoted(texts.keySet());
            }
        }
    }
}
