package io.minidote.runtime;

import io.minidote.state.StoredIndex;
import io.minidote.state.View;
import io.minidote.watch.ChangedObjects;
import io.minidote.watch.ViewChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The changed objects that the search indexes have not taken yet, together with the view that
/// shows them. It records only while it has a reader and an index is defined.
public final class ChangeJournal {

    /// The approximate memory of an entry, without its bytes.
    private static final int ENTRY = 64;

    private static final long MOST_BYTES = 8 << 20;

    /// @param view the published view
    /// @param objects all changes since the previous portion; null if some are unknown
    public record Portion(View view, @Nullable List<ChangedObjects> objects) {}

    private final Supplier<View> published;
    private @Nullable Runnable reader;
    private @Nullable List<ChangedObjects> objects;
    private long bytes;
    private long number;
    private boolean hasIndexes;

    ChangeJournal(Supplier<View> published) {
        this.published = published;
    }

    /// Sets the only reader.
    ///
    /// @param begin runs whenever there is a first index; it must not block
    public void readBy(Runnable begin) {
        boolean begins;
        synchronized (this) {
            reader = begin;
            hasIndexes = hasIndexes(published.get());
            begins = hasIndexes;
        }
        if (begins) {
            begin.run();
        }
    }

    public static boolean hasIndexes(View view) {
        return view.objects().size(StoredIndex.BUCKET) > 0;
    }

    /// Publishes a view and records its changes in one step.
    void publish(View view, ViewChanges changes, Consumer<View> show) {
        Runnable begin;
        synchronized (this) {
            show.accept(view);
            var had = hasIndexes;
            hasIndexes = reader != null && hasIndexes(view);
            begin = hasIndexes && !had ? reader : null;
            var follows = changes.view() == view && changes.number() == number + 1;
            number = changes.number();
            add(hasIndexes && follows ? changes.objects() : null);
        }
        if (begin != null) {
            begin.run();
        }
    }

    private void add(@Nullable List<ChangedObjects> more) {
        if (objects == null || more == null || bytes > MOST_BYTES) {
            objects = null;
            return;
        }
        for (var each : more) {
            objects.add(each);
            bytes += ENTRY + each.bytes().length();
        }
    }

    public synchronized Portion take() {
        var portion = new Portion(published.get(), objects);
        objects = new ArrayList<>();
        bytes = 0;
        return portion;
    }
}
