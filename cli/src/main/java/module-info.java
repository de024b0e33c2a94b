/// The `minidote` command, which connects all modules.
@org.jspecify.annotations.NullMarked
module io.minidote.cli {
    requires ch.qos.logback.classic;
    requires ch.qos.logback.core;
    requires static org.jspecify;
    requires info.picocli;
    requires io.minidote.core;
    requires io.minidote.client;
    requires io.minidote.local;
    requires io.minidote.migration;
    requires io.minidote.storage;
    requires io.minidote.node;
    requires io.minidote.http;
    requires io.minidote.doors;
    requires io.minidote.search;
    requires jdk.management;
    requires org.slf4j;

    uses io.minidote.client.PluginCommand;

    opens io.minidote.cli to
            info.picocli;
}
