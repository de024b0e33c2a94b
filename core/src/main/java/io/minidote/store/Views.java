package io.minidote.store;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The versions of a [Table] that may still be read.
///
/// Readers do not report when they have finished. A version may be read as long as its [Lease] is
/// reachable, and the garbage collector knows that. So no reader can cause a record to be freed too
/// early, and no reader has to close anything. The drawback is that the end of a view is noticed
/// only at the next collection.
final class Views {

    /// The right to read a version. Its view holds it, and so does each read in progress.
    record Lease(long version) {}

    private static final class Held extends WeakReference<Object> {
        final long version;

        Held(Lease lease) {
            super(lease);
            version = lease.version();
        }

        boolean isGone() {
            return refersTo(null);
        }
    }

    /// In ascending order of versions.
    private final List<Held> held = new ArrayList<>();

    /// Cleared by the next collection, after which a search for views that are gone is useful.
    private WeakReference<Object> canary = new WeakReference<>(new Object());

    /// All versions up to this one are gone, except [#pinned].
    private long gone;

    /// Versions that outlived a collection in which a later one was gone: few, in ascending order.
    private long[] pinned = {};

    /// Adds a version that is about to be handed to readers.
    Lease add(long version) {
        var lease = new Lease(version);
        held.add(new Held(lease));
        return lease;
    }

    /// Finds the views that are gone, if there was a collection.
    ///
    /// @return whether there was one
    boolean look() {
        // A marking clears the canary at its begin, but old views only at its end.
        if (!canary.refersTo(null) && (held.isEmpty() || !held.getFirst().isGone())) {
            return false;
        }
        canary = new WeakReference<>(new Object());
        for (var view : held) {
            if (view.isGone()) {
                gone = Math.max(gone, view.version);
            }
        }
        held.removeIf(Held::isGone);
        pinned =
                held.stream()
                        .mapToLong(view -> view.version)
                        .filter(version -> version < gone)
                        .toArray();
        return true;
    }

    long gone() {
        return gone;
    }

    /// Whether a view of `from` or later, but before `to`, is pinned.
    boolean isPinned(long from, long to) {
        if (pinned.length == 0 || pinned[0] >= to || pinned[pinned.length - 1] < from) {
            return false; // nearly always
        }
        var found = Arrays.binarySearch(pinned, from);
        var next = found >= 0 ? found : -found - 1;
        return next < pinned.length && pinned[next] < to;
    }

    long newestPinned() {
        return pinned[pinned.length - 1];
    }

    /// Whether every view up to `version` is gone.
    boolean areGone(long version) {
        return version <= gone && (pinned.length == 0 || pinned[0] > version);
    }

    int pinnedCount() {
        return pinned.length;
    }

    /// Drops all views but some, as a collection would.
    void keepOnly(long... versions) {
        held.stream()
                .filter(view -> Arrays.stream(versions).noneMatch(kept -> kept == view.version))
                .forEach(WeakReference::clear);
        canary.clear();
    }
}
