package io.minidote.link.repeats;

import io.minidote.base.ByteReader;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.broadcast.PeerMessage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Restores the messages in the repeats of one peer.
public final class RepeatReader {

    /// The answer to a repeat that can't be restored. Its receiver calls [RepeatWriter#end].
    public static final Bytes ASK_FOR_WHOLE =
            Bytes.owning(new byte[] {(byte) RepeatedKind.ASK_FOR_WHOLE});

    /// A repeat is restored up to this length. It is short, but its bases need not be.
    private static final int MOST_BYTES = 1 << 20;

    private final Map<RepeatedKind, Bytes> bases = new EnumMap<>(RepeatedKind.class);

    public static boolean isRepeat(Bytes message) {
        return message.length() > 0 && message.at(0) == (byte) RepeatedKind.REPEAT;
    }

    /// Takes a message that has arrived whole.
    public synchronized void keep(PeerMessage message, Bytes bytes) {
        var kind = RepeatedKind.of(message);
        if (kind != null) {
            bases.put(kind, bytes);
        }
    }

    /// The messages of a repeat; empty if a base was lost, or the repeat is malformed.
    public synchronized Optional<List<Bytes>> restore(Bytes repeat) {
        return Decoded.of(repeat, this::read) instanceof Decoded.Value<List<Bytes>>(var messages)
                ? Optional.of(messages)
                : Optional.empty();
    }

    private List<Bytes> read(ByteReader in) {
        in.require(in.skip(RepeatedKind.REPEAT), "a repeat");
        var claimed = in.readInt();
        var checksum = new CRC32C();
        var messages = new ArrayList<Bytes>();
        for (var length = 0L; in.remaining() > 0; length += messages.getLast().length()) {
            var number = in.readVarint(RepeatedKind.ALL.size() - 1L, "a kind of message");
            var kind = RepeatedKind.ALL.get((int) number);
            var base = bases.get(kind);
            if (base == null || length > MOST_BYTES) {
                throw in.malformed(in.position(), "a base", "none");
            }
            var bytes = base.toArray();
            for (var left = in.readVarint(kind.mostChanges, "changes"); left > 0; left--) {
                bytes[(int) in.readVarint(bytes.length - 1L, "a position")] = (byte) in.readByte();
            }
            checksum.update(bytes);
            messages.add(Bytes.owning(bytes));
        }
        in.require((int) checksum.getValue() == claimed, "the checksum of the messages");
        return messages;
    }
}
