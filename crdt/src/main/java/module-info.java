/// The replicated data types as values, with the clocks that order their effects. Programs see the
/// packages that docs/java.md lists. The others are for Minidote's own modules.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // those modules are built later
module io.minidote.crdt {
    requires static org.jspecify;

    exports io.minidote.base;
    exports io.minidote.clock;
    exports io.minidote.crdt;
    exports io.minidote.budget to
            io.minidote.cli,
            io.minidote.core,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.migration,
            io.minidote.node,
            io.minidote.search;
    exports io.minidote.crdt.dots to
            io.minidote.benchmark,
            io.minidote.core,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.sim;
    exports io.minidote.crdt.draft to
            io.minidote.core,
            io.minidote.doors;
    exports io.minidote.crdt.entries to
            io.minidote.core,
            io.minidote.doors,
            io.minidote.sim;
    exports io.minidote.crdt.json to
            io.minidote.core,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.node,
            io.minidote.search,
            io.minidote.sim,
            io.minidote.torture;
    exports io.minidote.crdt.json.path to
            io.minidote.core,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.node,
            io.minidote.search;
    exports io.minidote.crdt.lanes to
            io.minidote.benchmark,
            io.minidote.core,
            io.minidote.doors,
            io.minidote.node,
            io.minidote.sim;
    exports io.minidote.crdt.pieces to
            io.minidote.core,
            io.minidote.doors,
            io.minidote.migration,
            io.minidote.sim;
    exports io.minidote.crdt.registers to
            io.minidote.core,
            io.minidote.doors,
            io.minidote.sim;
    exports io.minidote.crdt.sequence to
            io.minidote.core;
    exports io.minidote.crdt.stream to
            io.minidote.benchmark,
            io.minidote.core,
            io.minidote.doors,
            io.minidote.sim;
    exports io.minidote.image to
            io.minidote.core;
    exports io.minidote.json to
            io.minidote.core,
            io.minidote.doors,
            io.minidote.http,
            io.minidote.node,
            io.minidote.search,
            io.minidote.sim,
            io.minidote.torture;
}
