/// The database as a function of what happens to it: no files, sockets, threads, clocks or chance.
@org.jspecify.annotations.NullMarked
module io.minidote.core {
    requires static org.jspecify;

    exports io.minidote.base;
    exports io.minidote.broadcast;
    exports io.minidote.clock;
    exports io.minidote.codec;
    exports io.minidote.comparison;
    exports io.minidote.crdt;
    exports io.minidote.crdt.dots;
    exports io.minidote.crdt.entries;
    exports io.minidote.crdt.json;
    exports io.minidote.crdt.json.path;
    exports io.minidote.crdt.pieces;
    exports io.minidote.crdt.registers;
    exports io.minidote.crdt.sequence;
    exports io.minidote.crdt.stream;
    exports io.minidote.engine;
    exports io.minidote.eviction;
    exports io.minidote.execution;
    exports io.minidote.json;
    exports io.minidote.limit;
    exports io.minidote.membership;
    exports io.minidote.replica;
    exports io.minidote.shard;
    exports io.minidote.state;
    exports io.minidote.store;
    exports io.minidote.strong;
    exports io.minidote.transaction;
}
