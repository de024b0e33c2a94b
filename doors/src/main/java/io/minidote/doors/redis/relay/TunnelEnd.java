package io.minidote.doors.redis.relay;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.clock.CausalReader;
import io.minidote.near.Tunnel;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One end of a tunnel that carries [RelaySignal]s.
abstract class TunnelEnd implements Tunnel.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(TunnelEnd.class);

    final Tunnel tunnel;
    private ByteWriter parts = new ByteWriter();

    TunnelEnd(Tunnel tunnel) {
        this.tunnel = tunnel;
    }

    /// Takes a signal on a thread of the link.
    ///
    /// @param value the bytes of [RelaySignal#DATA], or the parts before another signal
    abstract void received(RelaySignal signal, Bytes value);

    @Override
    public final void received(int kind, Bytes bytes) {
        try {
            var signal = RelaySignal.of(kind);
            if (signal == RelaySignal.DATA) {
                received(signal, bytes);
            } else if (signal == RelaySignal.PART) {
                parts.writeRaw(bytes);
                tunnel.consumed(bytes.length());
            } else {
                var value = parts.toBytes();
                parts = new ByteWriter();
                received(signal, value);
            }
        } catch (RuntimeException failed) { // also if the door has closed
            LOG.warn("closing a relayed connection: {}", failed.toString());
            tunnel.close();
            closed();
        }
    }

    /// @throws IllegalArgumentException if the value is malformed
    static <T> T decode(Bytes value, Function<CausalReader, T> read) {
        return switch (Decoded.of(new CausalReader(value), read)) {
            case Decoded.Value<T>(var decoded) -> decoded;
            case Decoded.Malformed<T> malformed ->
                    throw new IllegalArgumentException(malformed.toString());
        };
    }
}
