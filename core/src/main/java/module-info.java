/// The database as a function of what happens to it: no files, sockets, threads, clocks or chance.
/// Programs see the packages that docs/java.md lists. The others are for Minidote's own modules.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // those modules are built later
module io.minidote.core {
    requires transitive io.minidote.crdt;
    requires static org.jspecify;

    exports io.minidote.codec;
    exports io.minidote.limit;
    exports io.minidote.replica;
    exports io.minidote.broadcast to
            io.minidote.benchmark,
            io.minidote.cli,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.node,
            io.minidote.sim,
            io.minidote.storage;
    exports io.minidote.comparison to
            io.minidote.http,
            io.minidote.node,
            io.minidote.sim;
    exports io.minidote.server to
            io.minidote.node,
            io.minidote.sim;
    exports io.minidote.eviction to
            io.minidote.doors,
            io.minidote.http,
            io.minidote.node,
            io.minidote.sim;
    exports io.minidote.execution to
            io.minidote.benchmark,
            io.minidote.sim,
            io.minidote.doors,
            io.minidote.node,
            io.minidote.storage;
    exports io.minidote.server.life to
            io.minidote.node,
            io.minidote.sim;
    exports io.minidote.membership to
            io.minidote.benchmark,
            io.minidote.cli,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.node,
            io.minidote.search,
            io.minidote.sim,
            io.minidote.storage;
    exports io.minidote.move to
            io.minidote.sim,
            io.minidote.doors;
    exports io.minidote.near to
            io.minidote.cli,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.node,
            io.minidote.search,
            io.minidote.sim;
    exports io.minidote.scope to
            io.minidote.benchmark,
            io.minidote.cli,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.migration,
            io.minidote.node,
            io.minidote.search,
            io.minidote.sim,
            io.minidote.storage;
    exports io.minidote.shard to
            io.minidote.benchmark,
            io.minidote.cli,
            io.minidote.client,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.migration,
            io.minidote.node,
            io.minidote.search;
    exports io.minidote.state to
            io.minidote.benchmark,
            io.minidote.cli,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.migration,
            io.minidote.node,
            io.minidote.search,
            io.minidote.sim,
            io.minidote.storage;
    exports io.minidote.store to
            io.minidote.storage,
            io.minidote.doors,
            io.minidote.search,
            io.minidote.node,
            io.minidote.sim;
    exports io.minidote.strong to
            io.minidote.migration,
            io.minidote.node,
            io.minidote.sim,
            io.minidote.storage;
    exports io.minidote.transaction to
            io.minidote.benchmark,
            io.minidote.cli,
            io.minidote.doors,
            io.minidote.node,
            io.minidote.sim,
            io.minidote.storage;
    exports io.minidote.transfer to
            io.minidote.node,
            io.minidote.storage;
    exports io.minidote.turn to
            io.minidote.node,
            io.minidote.sim;
    exports io.minidote.watch to
            io.minidote.node,
            io.minidote.search;
}
