package io.minidote.link.tcp;

import io.minidote.base.Decoded;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// Reader of the first frame of a connection, for relays that treat callers differently.
public final class Hellos {
    private Hellos() {}

    /// The name of the node that has opened a connection; empty unless that begins with a hello in
    /// plain text.
    ///
    /// @param connection must support marks, and keeps its position
    public static Optional<String> caller(InputStream connection) throws IOException {
        connection.mark(Integer.BYTES + LinkFrame.MAX_HELLO_BYTES);
        var length = new DataInputStream(connection).readInt();
        var frame =
                connection.readNBytes(
                        length < 0 || length > LinkFrame.MAX_HELLO_BYTES ? 0 : length);
        connection.reset();
        return LinkFrame.decode(frame)
                        instanceof Decoded.Value<LinkFrame>(LinkFrame.Hello(var introduction, _, _))
                ? Optional.of(introduction.name())
                : Optional.empty();
    }
}
