/// What survives a crash: the operation log, snapshots, and the directory they stand in.
@org.jspecify.annotations.NullMarked
module io.minidote.storage {
    requires static org.jspecify;
    requires transitive io.minidote.core;
    requires microraft;
    requires org.slf4j; // for MicroRaft, which declares no module

    exports io.minidote.consensus;
    exports io.minidote.reissue;
    exports io.minidote.storage;
    exports io.minidote.storage.side;
}
