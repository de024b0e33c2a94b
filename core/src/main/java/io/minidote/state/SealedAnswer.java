package io.minidote.state;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Fingerprint;
import java.util.List;
import java.util.Optional;

/// A remembered answer with its seal: the fingerprints of the user and of the request.
///
/// Stored data may have answers without a seal. An answer of the Redis door is two byte strings,
/// the replies in RESP2 and RESP3. The seal is an attribute of RESP3 at the start of the second
/// string. An answer of another form follows as a third string.
///
/// Answers are remembered as they were written. So no second format has to be kept in step, and a
/// repeated answer can't differ. A command that has failed has done nothing, and is not remembered.
public record SealedAnswer(Seal seal, Bytes answer) {

    private static final Bytes BEFORE = Bytes.of("|1\r\n+seal\r\n+");
    private static final Bytes AFTER = Bytes.of("\r\n");
    private static final int LENGTH = BEFORE.length() + 2 * Fingerprint.LENGTH + AFTER.length();

    /// Both parts are results of a [Fingerprint].
    public record Seal(Bytes user, Bytes request) {}

    private record Replies(Bytes resp2, Bytes resp3) {}

    /// The form in transactions and snapshots.
    public Bytes stored() {
        var out = new ByteWriter();
        if (Decoded.of(answer, in -> new Replies(in.readBytes(), in.readBytes()))
                instanceof Decoded.Value<Replies>(var replies)) {
            write(replies, out);
        } else {
            write(new Replies(Bytes.EMPTY, Bytes.EMPTY), out);
            out.writeBytes(answer);
        }
        return out.toBytes();
    }

    private void write(Replies replies, ByteWriter out) {
        out.writeBytes(replies.resp2());
        out.writeVarint((long) LENGTH + replies.resp3().length());
        List.of(BEFORE, seal.user(), seal.request(), AFTER, replies.resp3()).forEach(out::writeRaw);
    }

    /// Empty if the stored answer has no seal.
    public static Optional<SealedAnswer> of(Bytes stored) {
        return Decoded.of(stored, SealedAnswer::read)
                        instanceof Decoded.Value<SealedAnswer>(var sealed)
                ? Optional.of(sealed)
                : Optional.empty();
    }

    /// The fingerprint of the user of a stored answer; empty if it has no seal.
    public static Optional<Bytes> user(Bytes stored) {
        return of(stored).map(sealed -> sealed.seal().user());
    }

    private static SealedAnswer read(ByteReader in) {
        var resp2 = in.readBytes();
        var length = in.readCount("bytes");
        if (length < LENGTH || !in.readRaw(BEFORE.length()).equals(BEFORE)) {
            throw in.malformed(in.position(), "a seal", "none");
        }
        var seal = new Seal(in.readRaw(Fingerprint.LENGTH), in.readRaw(Fingerprint.LENGTH));
        var _ = in.readRaw(AFTER.length());
        var replies = new ByteWriter();
        replies.writeBytes(resp2);
        replies.writeBytes(in.readRaw(length - LENGTH));
        return new SealedAnswer(seal, in.remaining() > 0 ? in.readBytes() : replies.toBytes());
    }
}
