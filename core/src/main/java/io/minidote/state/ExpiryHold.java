package io.minidote.state;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.LastWriterWinsRegister;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Keeps expired content for an import that lags behind its source.
///
/// The source may have extended a life in time, by a command that arrives here after the expiry. So
/// no replica removes content that expires after `moment`, and the transactions of the import still
/// see it. Other clients don't.
///
/// During the hold only the import changes keys: another write would alter the results of the
/// source's commands, or be overwritten by its data.
///
/// @param moment a time before all commands that are yet to come, in milliseconds since 1970
/// @param until the end of the hold, so that an abandoned import does not keep memory for ever
public record ExpiryHold(long moment, long until) {

    public static final Key<
                    LastWriterWinsRegister,
                    LastWriterWinsRegister.Operation,
                    LastWriterWinsRegister.Operation>
            KEY =
                    new Key<>(
                            Bytes.of("minidote:import"),
                            Bytes.of("hold"),
                            LastWriterWinsRegister.TYPE);

    /// The moment of an import without commands, which needs no expired content.
    public static final long ONLY_WRITES = Long.MAX_VALUE;

    public static final String READ_ONLY =
            "an unfinished import could overwrite this write; clients can write after its end, or"
                    + " after minidote import --switch or --abandon";

    private static final int BYTES = 2 * Long.BYTES;

    public static Optional<ExpiryHold> in(LastWriterWinsRegister register) {
        if (register.exists() && register.value().length() == BYTES) {
            var both = register.value().asBuffer();
            return Optional.of(new ExpiryHold(Math.max(0, both.getLong()), both.getLong()));
        }
        return Optional.empty();
    }

    /// The time up to which expired content may be removed.
    public static long limit(LastWriterWinsRegister register, long now) {
        return in(register)
                .filter(hold -> now < hold.until)
                .map(hold -> Math.min(now, hold.moment))
                .orElse(now);
    }

    public Bytes bytes() {
        return Bytes.owning(ByteBuffer.allocate(BYTES).putLong(moment).putLong(until).array());
    }
}
