package io.minidote.search.index;

import io.minidote.base.Bytes;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.Source;
import io.minidote.state.View;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.memory.MemoryIndex;
import org.jspecify.annotations.Nullable;

/// A reader of the files, with the keys that have changed since. Searches share it until another
/// key changes.
final class Overlay {

    /// Changed values beyond this weight are left to the indexer.
    private static final long HEAVIEST = 1 << 20;

    /// A result that holds from one time until before another, unless keys change.
    private record Timed<T>(T value, long from, long until) {
        boolean holdsIn(View view) {
            return from <= view.time().millis() && view.time().millis() < until;
        }
    }

    /// @param hidden the document in `files` that is out of date; -1 for none
    private record Correction(DirectoryReader files, int hidden, @Nullable IndexReader added) {}

    /// One state of a key that the files may lack. Its next change makes another object.
    static final class Change {
        final Bytes key;
        private volatile long weight = -1;
        private volatile @Nullable Timed<Correction> correction;

        Change(Bytes key) {
            this.key = key;
        }
    }

    final Bytes bucket;
    final Definition definition;
    private final DirectoryReader files;
    private final long seed;
    private final List<Change> changes;
    private volatile @Nullable Timed<Snapshot> snapshot;

    Overlay(
            Bytes bucket,
            Definition definition,
            DirectoryReader files,
            long seed,
            List<Change> changes) {
        this.bucket = bucket;
        this.definition = definition;
        this.files = files;
        this.seed = seed;
        this.changes = changes;
    }

    /// Keeps the files open until [#release].
    void retain() {
        files.incRef();
    }

    void release() {
        try {
            files.decRef();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    boolean isLight(View view) {
        var weight = 0L;
        for (var change : changes) {
            if (change.weight < 0) {
                change.weight = view.objects().slot(bucket, change.key).weight();
            }
            weight += change.weight;
        }
        return weight <= HEAVIEST;
    }

    /// @param view has no other changes than those of this overlay
    Snapshot snapshot(View view, SearchBudget budget) throws IOException {
        var known = snapshot;
        if (known != null && known.holdsIn(view)) {
            return known.value;
        }
        var hidden = IntStream.builder();
        var added = new ArrayList<IndexReader>();
        var from = Long.MIN_VALUE;
        var until = View.NEVER;
        var lookup = new KeyLookup(files);
        for (var change : changes) {
            var each = change.correction;
            if (each == null || each.value.files != files || !each.holdsIn(view)) {
                budget.check();
                each = correct(change.key, view, lookup);
                change.correction = each;
            }
            from = Math.max(from, each.from);
            until = Math.min(until, each.until);
            if (each.value.hidden >= 0) {
                hidden.add(each.value.hidden);
            }
            if (each.value.added != null) {
                added.add(each.value.added);
            }
        }
        var made = Snapshot.of(files, hidden.build().sorted().toArray(), added);
        snapshot = new Timed<>(made, from, until);
        return made;
    }

    private Timed<Correction> correct(Bytes key, View view, KeyLookup lookup) throws IOException {
        var source = Source.in(view, bucket, key, definition);
        var fingerprint = KeyDocument.fingerprint(definition, source, seed);
        var old = lookup.find(key);
        var differs = old.fingerprint() != fingerprint;
        IndexReader added = null;
        if (differs && source.exists()) {
            var memory = new MemoryIndex();
            KeyDocument.of(definition, source, fingerprint)
                    .forEach(field -> memory.addField(field, null));
            memory.freeze();
            added = memory.createSearcher().getIndexReader();
        }
        return new Timed<>(
                new Correction(files, differs ? old.document() : -1, added),
                view.time().millis(),
                source.exists() ? source.until() : View.NEVER);
    }
}
