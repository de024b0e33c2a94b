package io.minidote.node;

import static io.minidote.runtime.NodeLog.LOG;

import io.minidote.replica.Response;
import io.minidote.replica.WatchEvent;
import io.minidote.replica.Watcher;

/// A watcher that can throw without harm to the replica: then its watch ends.
record GuardedWatcher(Watcher watcher) implements Watcher {

    @Override
    public boolean told(WatchEvent event) {
        try {
            return watcher.told(event);
        } catch (Exception | AssertionError | LinkageError thrown) {
            LOG.error("a watcher threw, and its watch has ended", thrown);
            return false;
        }
    }

    @Override
    public void ended(Response why) {
        try {
            watcher.ended(why);
        } catch (Exception | AssertionError | LinkageError thrown) {
            LOG.error("a watcher threw at the end of its watch", thrown);
        }
    }
}
