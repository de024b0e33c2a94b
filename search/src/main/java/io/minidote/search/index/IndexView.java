package io.minidote.search.index;

import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Definition;
import io.minidote.search.schema.SearchException;
import io.minidote.state.StoredIndex;
import io.minidote.state.TakenBack;
import io.minidote.state.View;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;

/// One view of the data, with some indexes that equal it. It keeps their files open until it is
/// closed.
public final class IndexView implements AutoCloseable {

    private final View view;
    private final Map<StoredIndex, Index> catalogue;
    private final Map<Index, Overlay> overlays;

    IndexView(View view, Map<StoredIndex, Index> catalogue, Map<Index, Overlay> overlays) {
        this.view = view;
        this.catalogue = catalogue;
        this.overlays = overlays;
        overlays.values().forEach(Overlay::retain);
    }

    public View view() {
        return view;
    }

    boolean isLight() {
        return overlays.values().stream().allMatch(overlay -> overlay.isLight(view));
    }

    /// @param name of an index or alias
    /// @throws SearchException if there is none
    public Definition definition(StoredIndex name) {
        return index(name).definition;
    }

    private Index index(StoredIndex name) {
        var index = catalogue.get(name);
        if (index == null) {
            throw Indexes.unknown(name);
        }
        return index;
    }

    public boolean knows(StoredIndex name) {
        return catalogue.containsKey(name);
    }

    /// Whether the view was opened with this index.
    public boolean has(StoredIndex name) {
        return overlays.containsKey(catalogue.get(name));
    }

    /// Runs a search in an index that it [#has].
    public <T> T search(
            StoredIndex name, Visibility user, SearchBudget budget, Reading<T> reading) {
        var index = index(name);
        return guarded(
                name,
                () -> {
                    var snapshot =
                            Objects.requireNonNull(overlays.get(index)).snapshot(view, budget);
                    var result =
                            reading.in(
                                    new Searcher(
                                            view,
                                            name.bucket(),
                                            index.definition,
                                            snapshot,
                                            user,
                                            budget));
                    index.searches.increment();
                    return result;
                });
    }

    /// Another reference to this view, which is closed separately.
    public IndexView retained() {
        return new IndexView(view, catalogue, overlays);
    }

    @FunctionalInterface
    public interface FileAccess<T> {
        T run() throws IOException;
    }

    /// Has the index built again if its files can't be read.
    public <T> T guarded(StoredIndex name, FileAccess<T> access) {
        try {
            return access.run();
        } catch (TakenBack unreadable) {
            throw new SearchException(SearchException.Reason.NOT_READY, unreadable.why());
        } catch (IOException
                | UncheckedIOException
                | InternalError damage) { // a mapped file may be cut off
            index(name).isDamaged = true;
            throw new SearchException(
                    SearchException.Reason.NOT_READY,
                    "the index is built again, because its files can't be read: " + damage);
        }
    }

    @FunctionalInterface
    public interface Reading<T> {
        T in(Searcher searcher) throws IOException;
    }

    @Override
    public void close() {
        overlays.values().forEach(Overlay::release);
    }
}
