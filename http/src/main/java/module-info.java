/// The HTTP interface of a node: an API in JSON, metrics, health checks and the console.
@org.jspecify.annotations.NullMarked
module io.minidote.http {
    requires static org.jspecify;
    requires transitive io.minidote.core;
    requires transitive io.minidote.doors;
    requires transitive io.minidote.node;
    requires io.minidote.search;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.prometheus.metrics.instrumentation.jvm;
    requires io.prometheus.metrics.model;
    requires io.prometheus.writer.text;
    requires org.slf4j;
    requires tools.jackson.databind;

    exports io.minidote.http;
    exports io.minidote.ports;
}
