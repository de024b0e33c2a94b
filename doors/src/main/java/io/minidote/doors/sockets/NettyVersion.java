package io.minidote.doors.sockets;

/// The check for a Netty that is too old. The dependency management of a program can replace the
/// version that the doors declare. This class names no type of Netty, so it loads with any version.
public final class NettyVersion {

    /// A class that is new in Netty 4.2.
    private static final String MARK = "io.netty.channel.IoHandlerFactory";

    private NettyVersion() {}

    /// @throws IllegalStateException with the remedy, unless the program has Netty 4.2
    public static void demand() {
        try {
            Class.forName(MARK, false, NettyVersion.class.getClassLoader());
        } catch (ClassNotFoundException _) {
            throw new IllegalStateException(
                    "Minidote's ports need Netty 4.2, but the program has an older one. Spring Boot"
                            + " 3 chooses Netty 4.1: set the property netty.version to 4.2.22.Final"
                            + " or newer in the build, or import that version of io.netty:netty-bom"
                            + " before Boot's versions");
        }
    }
}
