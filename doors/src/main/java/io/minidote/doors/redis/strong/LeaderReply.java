package io.minidote.doors.redis.strong;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RawText;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.replica.Intent;
import io.minidote.replica.Response;
import java.util.ArrayList;

/// A reply on its way from the leader to the door of its client.
///
/// The leader encodes it in the client's protocol. Errors, the missing array and the replies of an
/// EXEC keep their form, because the door acts on them.
final class LeaderReply {

    private static final int WRITTEN = 0;
    private static final int FAILURE = 1;
    private static final int NO_ARRAY = 2;
    private static final int PARTS = 3;

    /// Begins a refusal that is a reply of the command: an error, or without text the missing
    /// array.
    private static final String UNKEPT = "-";

    private LeaderReply() {}

    /// @throws RespWriter.TooLong if a reply exceeds the writer's limit
    static Bytes write(Answer answer, boolean byCommand, int protocol, RespWriter writer) {
        var out = new ByteWriter();
        if (byCommand && answer instanceof Answer.Many(var replies)) {
            out.writeByte(PARTS);
            replies.forEach(reply -> write(reply, protocol, writer, out));
        } else {
            write(answer, protocol, writer, out);
        }
        return out.toBytes();
    }

    private static void write(Answer answer, int protocol, RespWriter writer, ByteWriter out) {
        switch (answer) {
            case Answer.ScriptFailure(var failure) -> write(failure, protocol, writer, out);
            case Answer.Failure(var error) -> {
                out.writeByte(FAILURE);
                out.writeBytes(Bytes.owning(RawText.bytes(error)));
            }
            case Answer.NilArray _ -> out.writeByte(NO_ARRAY);
            default -> {
                out.writeByte(WRITTEN);
                out.writeBytes(writer.bytes(answer, protocol));
            }
        }
    }

    /// The outcome of a request with an id that has done nothing, so that the id stays unused.
    static Intent.Outcome unkept(Answer answer) {
        return new Intent.Outcome.Refused(
                UNKEPT + (answer instanceof Answer.Failure(var error) ? error : ""));
    }

    /// The [Answer] to one command of a response, or the [Response] if the command has not run.
    static Object read(Response response, int index, Forwarded.Sender sender) {
        if (!(response instanceof Response.UpdatedEach(var clock, var results))) {
            return response;
        }
        return switch (results.get(index)) {
            case Bytes kept when sender.id().isPresent() ->
                    Errors.of(new Response.Updated(clock, kept));
            case Bytes bytes -> readAll(new ByteReader(bytes));
            case Response.Refused(var why) when why.startsWith(UNKEPT) ->
                    why.equals(UNKEPT) ? Answer.NO_ARRAY : new Answer.Failure(why.substring(1));
            case Object other -> other;
        };
    }

    private static Answer readAll(ByteReader in) {
        if (!in.skip(PARTS)) {
            return readOne(in);
        }
        var replies = new ArrayList<Answer>();
        while (in.remaining() > 0) {
            replies.add(readOne(in));
        }
        return new Answer.Many(replies);
    }

    private static Answer readOne(ByteReader in) {
        return switch (in.readByte()) {
            case FAILURE -> new Answer.Failure(RawText.of(in.readBytes()));
            case NO_ARRAY -> Answer.NO_ARRAY;
            default -> {
                var written = in.readBytes();
                yield new Answer.Written(written, written);
            }
        };
    }
}
