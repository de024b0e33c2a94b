package io.minidote.replica;

/// Receives reports of changes, on a thread that has other things to do: nothing here may block.
public interface Watcher {

    /// @return whether to go on; else the watch is over
    boolean told(WatchEvent event);

    /// The watch has ended. A new one can resume from the clock of the last event.
    ///
    /// @param why [Response.Loading] or [Response.Stopped]; [Response.Refused] after a move
    void ended(Response why);
}
