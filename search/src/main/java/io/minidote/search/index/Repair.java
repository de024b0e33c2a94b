package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.state.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.util.IOUtils;

/// Makes the files of an index equal to the data, in portions. It serves a new index, a restart, a
/// state transfer and a lost journal alike: an unchanged key costs only its fingerprint.
///
/// Each portion may use a newer view, because the index notes all changes since the beginning.
final class Repair {

    private static final int PORTION = 256;

    private final Index index;
    private final IndexFiles files;

    /// The files at the beginning. Their keys may be gone.
    private final DirectoryReader old;

    private int document;
    private long place;
    private long walked;

    Repair(Index index, IndexFiles files, DirectoryReader old) {
        this.index = index;
        this.files = files;
        this.old = old;
        old.incRef();
    }

    /// @return whether the repair is complete
    boolean step(View view, KeyLookup known) throws IOException {
        var isWalking = document == old.maxDoc();
        var bucket = index.name.bucket();
        for (var key : isWalking ? keysOfData(view) : keysOfFiles()) {
            var source = index.source(view, key);
            if (isWalking || !source.exists()) {
                files.update(source, known, false);
            }
        }
        index.progress =
                Math.min(
                        0.99,
                        (document + walked) / (1.0 + old.maxDoc() + view.objects().size(bucket)));
        return isWalking && place == 0;
    }

    /// Expired keys are among them: see [Index#followClock].
    private List<Bytes> keysOfData(View view) {
        var keys = new ArrayList<Bytes>();
        place =
                view.objects()
                        .keys(index.name.bucket())
                        .walk(
                                place,
                                PORTION,
                                key -> {
                                    walked++;
                                    return index.definition.covers(key);
                                },
                                (key, _) -> keys.add(key));
        return keys;
    }

    private List<Bytes> keysOfFiles() throws IOException {
        var keys = new ArrayList<Bytes>();
        var leaf = old.leaves().get(ReaderUtil.subIndex(document, old.leaves()));
        var values = new LeafValues(leaf.reader());
        for (;
                keys.size() < PORTION && document < leaf.docBase + leaf.reader().maxDoc();
                document++) {
            keys.add(Layout.bytes(values.key(document - leaf.docBase)));
        }
        return keys;
    }

    void close() {
        IOUtils.closeWhileHandlingException(old::decRef);
    }
}
