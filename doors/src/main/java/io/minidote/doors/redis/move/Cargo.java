package io.minidote.doors.redis.move;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.crdt.pieces.Piece;
import io.minidote.state.Location;
import java.util.ArrayList;
import java.util.List;

/// One item of a batch. It is never stored, and both databases run the same format level.
///
/// @param number see [Kind]
record Cargo(Kind kind, Location at, long number, List<Bytes> words) {

    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final Location NOWHERE = new Location(Bytes.EMPTY, Bytes.EMPTY);

    enum Kind {
        /// Deletes the keys of the slots from the first word to the second.
        CLEAR,
        /// Replaces a key by the portion in the word, or adds to it. The number is its expiry, or
        /// 0. The sender may give the word in several parts, so that it copies no long value.
        PORTION,
        /// Adds the portion in each word to a key, all concurrently. The number is its expiry.
        CONCURRENT,
        /// Removes the elements of the piece in the word from a `set_2p`, for ever.
        BAN,
        /// Empties a large key.
        EMPTY,
        /// A command that changes a key as it was before. The number is the expiry that it had.
        COMMAND,
        /// A request id and its answer.
        ANSWER
    }

    static Cargo clear(int first, int last) {
        return new Cargo(Kind.CLEAR, NOWHERE, 0, List.of(Bytes.of(first), Bytes.of(last)));
    }

    static Cargo answer(Bytes request, Bytes answer) {
        return new Cargo(Kind.ANSWER, NOWHERE, 0, List.of(request, answer));
    }

    /// About its size in a batch and in a transaction.
    long bytes() {
        var bytes = 32L + at.bucket().length() + at.key().length();
        for (var word : words) {
            bytes += word.length();
        }
        return bytes;
    }

    void write(ByteWriter out) {
        out.writeVarint(KINDS.indexOf(kind));
        out.writeBytes(at.bucket());
        out.writeBytes(at.key());
        out.writeVarint(number);
        if (kind == Kind.PORTION) {
            out.writeVarint(1);
            out.writeVarint(words.stream().mapToLong(Bytes::length).sum());
            words.forEach(part -> Piece.writeWord(part, out));
        } else {
            out.writeAll(words, out::writeBytes);
        }
    }

    /// @throws io.minidote.base.MalformedBytes if the data is damaged
    static List<Cargo> readAll(Bytes data) {
        var all = new ArrayList<Cargo>();
        for (var in = new ByteReader(data); in.remaining() > 0; ) {
            var kind = KINDS.get((int) in.readVarint(KINDS.size() - 1L, "a kind of item"));
            var at = new Location(in.readBytes(), in.readBytes());
            all.add(new Cargo(kind, at, in.readVarint(), in.readAll("words", in::readBytes)));
        }
        return all;
    }
}
