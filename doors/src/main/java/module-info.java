/// How clients come in.
@org.jspecify.annotations.NullMarked
module io.minidote.doors {
    requires static org.jspecify;
    requires com.dynatrace.hash4j;
    requires io.minidote.core;
    requires io.minidote.lua;
    requires io.netty.buffer;
    requires io.netty.common;
    requires io.netty.handler;
    requires transitive io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.classes.io_uring;
    requires io.netty.transport.unix.common;
    requires jdk.management;
    requires jdk.net;
    requires org.slf4j;

    exports io.minidote.doors.heap to
            io.minidote.cli,
            io.minidote.http,
            io.minidote.search;
    exports io.minidote.doors.redis;
    exports io.minidote.doors.redis.backup to
            io.minidote.migration;
    exports io.minidote.doors.redis.data to
            io.minidote.benchmark,
            io.minidote.http;
    exports io.minidote.doors.redis.ingest to
            io.minidote.migration;
    exports io.minidote.doors.redis.options;
    exports io.minidote.doors.redis.protocol;
    exports io.minidote.doors.redis.rdb to
            io.minidote.migration;
    exports io.minidote.doors.redis.statistics;
    exports io.minidote.doors.sockets to
            io.minidote.cli,
            io.minidote.http;
    exports io.minidote.doors.users;
    exports io.minidote.doors.redis.access to
            io.minidote.search;
    exports io.minidote.doors.redis.client to
            io.minidote.search;
    exports io.minidote.doors.redis.command to
            io.minidote.benchmark,
            io.minidote.cli,
            io.minidote.http,
            io.minidote.search;
    exports io.minidote.doors.redis.connection to
            io.minidote.search;
}
