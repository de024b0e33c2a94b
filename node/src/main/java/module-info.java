/// One running node: how it reaches its peers, the loop that steps its replica, its configuration
/// and administration, and the API for programs that have it inside.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // search, cli and torture are built later
module io.minidote.node {
    requires static org.jspecify;
    requires transitive io.minidote.core;
    requires com.github.luben.zstd_jni;
    requires io.minidote.storage;
    requires jdk.management;
    requires org.jgroups;
    requires org.slf4j;
    requires org.tomlj;

    exports io.minidote.api;
    exports io.minidote.link;
    exports io.minidote.link.tcp to
            io.minidote.cli,
            io.minidote.torture;
    exports io.minidote.link.tls;
    exports io.minidote.memory;
    exports io.minidote.node;
    exports io.minidote.node.metrics;
    exports io.minidote.node.report;
    exports io.minidote.runtime to
            io.minidote.search;
}
