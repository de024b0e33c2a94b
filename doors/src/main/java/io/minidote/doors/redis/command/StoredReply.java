package io.minidote.doors.redis.command;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.Decoded;
import io.minidote.base.Fingerprint;
import io.minidote.base.ScriptHash;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.replica.Intent;
import io.minidote.replica.NamedRequest;
import io.minidote.replica.RequestId;
import io.minidote.replica.Response;
import java.util.Optional;
import java.util.stream.Stream;

/// An update that is done once under the name its client gave it, and answered each time as it was
/// the first time, by whichever replica.
///
/// What is kept is the answer as it is written: in RESP2, and behind that in RESP3. An update that
/// fails, or finds what it watched touched, has done nothing; that is answered and not kept.
public final class StoredReply {

    /// A command that has waited for nothing.
    private static final Answer.Written NOTHING_CAME =
            new Answer.Written(Bytes.of("*-1\r\n"), Bytes.of("_\r\n"));

    private final RequestId request;
    private final Bytes user;
    private final boolean readsAll;
    private final Fingerprint content = new Fingerprint().add("redis");
    private final long longest;

    /// What is answered where nothing is kept.
    private volatile Optional<Answer> notDone = Optional.empty();

    /// @param readsAll whether the user may read all keys
    /// @param longest how many bytes an answer may have
    public StoredReply(RequestId request, Bytes user, boolean readsAll, long longest) {
        this.request = request;
        this.user = user;
        this.readsAll = readsAll;
        this.longest = longest;
    }

    /// Adds a command to those by which a repetition is recognized. EVAL counts as EVALSHA, because
    /// client libraries change between the two by themselves.
    public void include(Request command) {
        var row = command.command();
        content.add(command.bucket()).add(command.size());
        if (row.runsScripts() && row.has(Trait.SENDS_SCRIPT)) {
            content.add("EVALSHA").add(Request.upper(ScriptHash.of(command.word(1))));
        } else if (row.runsScripts() && row.has(Trait.NAMES_SCRIPT)) {
            content.add("EVALSHA").add(command.keyword(1));
        } else {
            content.add(command.keyword(0)).add(command.size() > 1 ? command.word(1) : Bytes.EMPTY);
        }
        command.from(Math.min(2, command.size())).forEach(content::add);
    }

    public RequestId id() {
        return request;
    }

    /// The words of a request as its client has sent it, behind its request id if it has one.
    public static Bytes[] words(Optional<StoredReply> kept, Request command) {
        return Stream.concat(
                        kept.stream()
                                .flatMap(it ->
                                        Stream.of(Bytes.of("MINIDOTE.ONCE"), it.id().bytes())),
                        command.from(0).stream())
                .toArray(Bytes[]::new);
    }

    public Intent once(Intent intent) {
        return keeping(intent)
                .once(
                        NamedRequest.of(request, user, content, readsAll),
                        answer -> write((Answer) answer, new RespWriter(longest)));
    }

    private Intent keeping(Intent intent) {
        return intent.instead(writing ->
                switch (intent.on(writing)) {
                    case Intent.Outcome.Done(Answer answer) when isNothing(answer) -> {
                        notDone = Optional.of(answer);
                        yield new Intent.Outcome.Refused("nothing has been done");
                    }
                    case Intent.Outcome.Expects expects -> expects.with(this::keeping);
                    case Intent.Outcome.Done done -> done;
                    case Intent.Outcome.Refused refused -> refused;
                });
    }

    /// Whether an update with this answer has done nothing.
    public static boolean isNothing(Answer answer) {
        return answer instanceof Answer.Failure || answer == Answer.NO_ARRAY;
    }

    /// The answer of an update that has done nothing, or else `otherwise`.
    public Answer answer(Response response, Answer otherwise) {
        if (response instanceof Response.Unknown) {
            var id = Errors.shortened(request.bytes());
            return new Answer.Failure(
                    "UNKNOWN %s may have happened; repeat it with MINIDOTE.ONCE %s"
                            .formatted(id, id));
        }
        return response instanceof Response.Refused ? notDone.orElse(otherwise) : otherwise;
    }

    /// An answer as it is kept.
    public static Bytes write(Answer answer, RespWriter writer) {
        var bytes = new ByteWriter();
        bytes.writeBytes(writer.bytes(answer, RespWriter.RESP2));
        bytes.writeBytes(writer.bytes(answer, RespWriter.RESP3));
        return bytes.toBytes();
    }

    /// The stored answer. If a client that stores no answers of this kind was first, it is only
    /// known that the request has been done.
    static Answer read(Bytes kept) {
        return switch (Decoded.of(kept, in -> new Answer.Written(in.readBytes(), in.readBytes()))) {
            case Decoded.Value<Answer.Written>(var written) ->
                    written.equals(NOTHING_CAME) ? Answer.NO_ARRAY : written;
            case Decoded.Malformed<Answer.Written> _ -> Answer.OK;
        };
    }
}
