/// Search in hashes and JSON documents.
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // those modules are built later
module io.minidote.search {
    requires static io.minidote.doors;
    requires static org.jspecify;
    requires transitive io.minidote.node;
    requires java.logging;
    requires java.management;
    requires org.apache.lucene.analysis.common;
    requires org.apache.lucene.core;
    requires org.apache.lucene.memory;
    requires org.slf4j;

    exports io.minidote.search;
    exports io.minidote.search.index to
            io.minidote.cli,
            io.minidote.http;
    exports io.minidote.search.query to
            io.minidote.http;
    exports io.minidote.search.redis to
            io.minidote.cli,
            io.minidote.http;
    exports io.minidote.search.schema to
            io.minidote.http,
            io.minidote.migration;
    exports io.minidote.search.service to
            io.minidote.cli,
            io.minidote.http;
}
