package io.minidote.strong;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.replica.Response;
import io.minidote.state.StrongKeys;
import io.minidote.transaction.Announcement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The results of consecutive calls of one process. They travel in the last transaction of their
/// entry, so the asking node gets them by any way that brings it the entry.
///
/// @param results each is [Bytes], a refusal, or [Kept]
record Answers(long process, long first, List<Object> results) {
    /// The asking node has run the call itself, and has kept the result of each run.
    record Kept(int run) {}

    private static final int BYTES = 0;
    private static final int KEPT = 1;
    private static final int REFUSED = 2;
    private static final int OUT_OF_MEMORY = 3;
    private static final int NO_ROOM = 4;

    /// Begins the text of a [#REFUSED] that is a [Response.NoQuorum].
    private static final String NO_QUORUM = "no quorum: ";

    /// The same for a [Response.Busy]. Its limit and a space follow.
    private static final String BUSY = "busy: ";

    /// The maximum length of a result.
    static int length(Object result) {
        return 20
                + switch (result) {
                    case Bytes bytes -> bytes.length();
                    default -> refusalText(result).map(Bytes::length).orElse(0);
                };
    }

    /// Present for the results that travel as [#REFUSED].
    private static Optional<Bytes> refusalText(Object result) {
        return switch (result) {
            case Response.Refused(var why) -> Optional.of(Bytes.of(why));
            case Response.NoQuorum(var why) -> Optional.of(Bytes.of(NO_QUORUM + why));
            case Response.Busy(var limit, var why) ->
                    Optional.of(Bytes.of(BUSY + limit + " " + why));
            default -> Optional.empty();
        };
    }

    Announcement announcement() {
        var out = new ByteWriter();
        out.writeLong(process);
        out.writeVarint(first);
        for (var result : results) {
            switch (result) {
                case Bytes bytes -> {
                    out.writeByte(BYTES);
                    out.writeBytes(bytes);
                }
                case Kept(var run) -> {
                    out.writeByte(KEPT);
                    out.writeVarint(run);
                }
                case Response.Refused _, Response.NoQuorum _, Response.Busy _ -> {
                    out.writeByte(REFUSED);
                    out.writeBytes(refusalText(result).orElseThrow());
                }
                case Response.OutOfMemory(var used, var max) -> {
                    out.writeByte(OUT_OF_MEMORY);
                    out.writeVarint(used);
                    out.writeVarint(max);
                }
                case Response.NoRoom() -> out.writeByte(NO_ROOM);
                default ->
                        throw new IllegalArgumentException(
                                "the result of a command is Bytes, not " + result.getClass());
            }
        }
        return new Announcement(StrongKeys.ANSWERS, out.toBytes());
    }

    /// Empty if they are for another process, or malformed.
    static Optional<Answers> read(Announcement message, long process) {
        var text = message.text();
        return text.length() > Long.BYTES
                        && new ByteReader(text).readLong() == process
                        && Decoded.of(text, Answers::readAll)
                                instanceof Decoded.Value<Answers>(var answers)
                ? Optional.of(answers)
                : Optional.empty();
    }

    private static Response refusal(String text) {
        var words = text.split(" ", 3);
        if (text.startsWith(BUSY) && words.length == 3) {
            return new Response.Busy(words[1], words[2]);
        }
        return text.startsWith(NO_QUORUM)
                ? new Response.NoQuorum(text.substring(NO_QUORUM.length()))
                : new Response.Refused(text);
    }

    private static Answers readAll(ByteReader in) {
        var answers = new Answers(in.readLong(), in.readVarint(), new ArrayList<>());
        while (in.remaining() > 0) {
            answers.results.add(
                    switch ((int) in.readVarint(NO_ROOM, "a kind of result")) {
                        case BYTES -> in.readBytes();
                        case KEPT -> new Kept((int) in.readVarint(Integer.MAX_VALUE, "a run"));
                        case REFUSED -> refusal(in.readBytes().text());
                        case OUT_OF_MEMORY ->
                                new Response.OutOfMemory(in.readVarint(), in.readVarint());
                        default -> new Response.NoRoom();
                    });
        }
        return answers;
    }
}
