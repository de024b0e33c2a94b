package io.minidote.node;

import io.minidote.storage.FileDisk;
import java.util.OptionalLong;

/// The room on a node's disk, in bytes. Values that the file system does not report are empty.
///
/// @param size of the file system
/// @param free the part of it that the node can still use
/// @param newestSnapshot 0 if there is none
/// @param largestSnapshot updates are refused once a snapshot would be larger
public record DiskSpace(
        OptionalLong size, OptionalLong free, long newestSnapshot, OptionalLong largestSnapshot) {

    /// @param node has been started
    public static DiskSpace of(Node node) {
        var runtime = node.started();
        var log = runtime.loop.log();
        var archive = runtime.loop.archive();
        return new DiskSpace(
                runtime.storage.folder().map(FileDisk::size).orElseGet(OptionalLong::empty),
                log.knownFree(),
                archive.newestBytes(),
                archive.largestSnapshot(log));
    }
}
