/// Starts nodes as processes on this machine.
@org.jspecify.annotations.NullMarked
module io.minidote.local {
    requires static org.jspecify;
    requires transitive io.minidote.client;
    requires java.management;

    exports io.minidote.local;
}
