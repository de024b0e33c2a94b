/// Tests a cluster of processes under faults, and judges the recorded history.
@org.jspecify.annotations.NullMarked
module io.minidote.torture {
    requires static org.jspecify;
    requires io.minidote.core;
    requires io.minidote.history;
    requires io.minidote.local;
    requires io.minidote.node;

    exports io.minidote.torture;
    exports io.minidote.torture.fault;
    exports io.minidote.torture.verdict;
}
