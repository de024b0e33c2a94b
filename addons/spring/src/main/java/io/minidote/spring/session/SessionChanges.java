package io.minidote.spring.session;

import io.minidote.replica.Response;
import io.minidote.replica.WatchEvent;
import io.minidote.replica.Watched;
import io.minidote.replica.Watcher;
import io.minidote.spring.store.Store;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Collects the ids of the sessions that any instance has changed. One thread at a time takes them.
final class SessionChanges implements Watcher {

    private final Store store;
    private final Runnable onChange;

    private Set<String> changed = new HashSet<>();
    private boolean hasGap;
    private volatile boolean isWatching;
    private volatile boolean isClosed;
    private volatile Runnable unwatch = () -> {};

    /// @param onChange runs on the node's writer
    SessionChanges(Store store, Runnable onChange) {
        this.store = store;
        this.onChange = onChange;
    }

    /// The changes since the previous call. The first call, and one after a gap in the watch,
    /// returns all sessions.
    ///
    /// @param known the sessions that may have disappeared in a gap
    /// @throws io.minidote.api.NotDone if the node does not serve
    Set<String> take(Supplier<Collection<String>> known) {
        var begins = !isWatching;
        if (begins) {
            isWatching = true;
            try {
                unwatch = store.watch(List.of(new Watched.OfBucket(StoredSession.BUCKET)), this);
            } catch (RuntimeException refused) {
                isWatching = false;
                throw refused;
            }
        }
        Set<String> ids;
        boolean needsAll;
        synchronized (this) {
            ids = changed;
            changed = new HashSet<>();
            needsAll = begins || hasGap;
            hasGap = false;
        }
        if (needsAll) {
            store.view().forEachKey(StoredSession.BUCKET, id -> ids.add(id.text()));
            ids.addAll(known.get());
        }
        return ids;
    }

    /// Makes the next call return all sessions, because those of this one were not handled.
    synchronized void loseTrack() {
        hasGap = true;
    }

    @Override
    public boolean told(WatchEvent event) {
        synchronized (this) {
            switch (event) {
                case WatchEvent.Happened(_, var objects) ->
                        objects.forEach(object -> changed.add(object.key().text()));
                case WatchEvent.Gap _ -> hasGap = true;
            }
        }
        onChange.run();
        return !isClosed;
    }

    @Override
    public void ended(Response why) {
        isWatching = false;
    }

    void close() {
        isClosed = true;
        unwatch.run();
    }
}
