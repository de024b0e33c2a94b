/// Finds a running node, logs in, and talks to it.
@org.jspecify.annotations.NullMarked
module io.minidote.client {
    requires static org.jspecify;
    requires info.picocli;
    requires io.minidote.node;

    exports io.minidote.client;

    opens io.minidote.client to
            info.picocli;
}
