/// A cluster in one thread from one seed, and a checker for every promise.
@org.jspecify.annotations.NullMarked
module io.minidote.sim {
    requires static org.jspecify;
    requires io.minidote.history;
    requires transitive io.minidote.core;
    requires transitive io.minidote.storage;

    exports io.minidote.sim;
    exports io.minidote.sim.checker;
    exports io.minidote.sim.cost;
    exports io.minidote.sim.disk;
    exports io.minidote.sim.model;
    exports io.minidote.sim.options;
    exports io.minidote.sim.tally;
    exports io.minidote.sim.workload;
}
