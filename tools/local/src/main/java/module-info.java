/// Starts nodes as processes on this machine, and talks to them.
@org.jspecify.annotations.NullMarked
module io.minidote.local {
    requires static org.jspecify;
    requires java.management;

    exports io.minidote.local;
}
