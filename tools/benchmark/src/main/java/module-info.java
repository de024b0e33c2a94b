/// Measures Minidote beside other systems.
@org.jspecify.annotations.NullMarked
module io.minidote.benchmark {
    requires static org.jspecify;
    requires io.minidote.core;
    requires io.minidote.doors;
    requires io.minidote.local;
    requires io.minidote.node;
    requires io.minidote.sim;
    requires io.minidote.storage;
    requires java.management;
    requires jdk.management;
    requires tools.jackson.core;

    exports io.minidote.benchmark;
    exports io.minidote.benchmark.report;
    exports io.minidote.benchmark.texts;
    exports io.minidote.benchmark.workload;
}
