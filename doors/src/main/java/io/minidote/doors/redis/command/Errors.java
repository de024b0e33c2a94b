package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.budget.HeapFull;
import io.minidote.codec.ClockText;
import io.minidote.crdt.Key;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.Glob;
import io.minidote.doors.redis.protocol.RawText;
import io.minidote.replica.Response;
import io.minidote.state.ExpiryHold;
import io.minidote.state.Move;
import io.minidote.state.ReservedBuckets;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Errors in Redis's words.
public final class Errors {

    public static final Answer WRONG_TYPE =
            new Answer.Failure("WRONGTYPE Operation against a key holding the wrong kind of value");
    public static final Answer SYNTAX = Answer.error("syntax error");
    public static final Answer NOT_AN_INTEGER =
            Answer.error("value is not an integer or out of range");
    public static final Answer OUT_OF_RANGE = Answer.error("value is out of range");
    public static final Answer NOT_A_FLOAT = Answer.error("value is not a valid float");
    public static final Answer NOT_FINITE = Answer.error("increment would produce NaN or Infinity");
    public static final Answer OFFSET_OUT_OF_RANGE = Answer.error("offset is out of range");
    public static final Answer NO_SUCH_KEY = Answer.error("no such key");
    public static final Answer TOO_LONG =
            Answer.error("string exceeds maximum allowed size (proto-max-bulk-len)");
    public static final Answer DECREMENT_OVERFLOW = Answer.error("decrement would overflow");
    public static final Answer INVALID_CURSOR = Answer.error("invalid cursor");
    public static final Answer INDEX_OUT_OF_RANGE = Answer.error("DB index is out of range");
    public static final Answer NESTED_MULTI = Answer.error("MULTI calls can not be nested");
    public static final Answer WATCH_INSIDE_MULTI =
            Answer.error("WATCH inside MULTI is not allowed");
    public static final Answer EXEC_WITHOUT_MULTI = Answer.error("EXEC without MULTI");
    public static final Answer DISCARD_WITHOUT_MULTI = Answer.error("DISCARD without MULTI");
    public static final Answer ONLY_DATA_IS_KEPT =
            Answer.error(
                    "a transaction with a request id is about data alone: what is answered about the"
                            + " connection is not kept");
    public static final Answer NOT_BEGUN =
            Answer.error("there is no interactive transaction: MINIDOTE.BEGIN begins one");
    public static final Answer READ_ONLY =
            new Answer.Failure("READONLY You can't write against a read only replica.");
    public static final Answer ONLY_AT_HUBS = Answer.error(ReservedBuckets.ONLY_AT_HUBS);
    public static final Answer UNBLOCKED =
            new Answer.Failure("UNBLOCKED client unblocked via CLIENT UNBLOCK");
    public static final Answer TIMEOUT_NOT_AN_INTEGER =
            Answer.error("timeout is not an integer or out of range");
    public static final Answer TIMEOUT_NEGATIVE = Answer.error("timeout is negative");
    public static final Answer TRANSACTION_ABORTED =
            new Answer.Failure("EXECABORT Transaction discarded because of previous errors.");
    public static final Answer PATTERN_TOO_LONG =
            Answer.error("a pattern has at most %d bytes".formatted(Glob.LONGEST));
    public static final Answer TOO_MANY_CLIENTS = Answer.error("max number of clients reached");
    public static final Answer ANSWERS_NOT_TAKEN =
            Answer.error(
                    "closing: requests were sent and their answers not taken, more than"
                            + " limit.client-output holds; take answers while sending");
    public static final Answer ANSWER_TOO_LONG =
            Answer.error("closing: an answer is longer than limit.client-output");
    public static final Answer OUT_OF_MEMORY =
            new Answer.Failure("OOM command not allowed when used memory > 'maxmemory'.");
    public static final Answer NO_PASSWORD =
            Answer.error(
                    "AUTH <password> called without any password configured for the default user."
                            + " Are you sure your configuration is correct?");
    public static final Answer NO_AUTH = new Answer.Failure("NOAUTH Authentication required.");
    public static final Answer HELLO_WITHOUT_AUTH =
            new Answer.Failure(
                    "NOAUTH HELLO must be called with the client already authenticated, otherwise the"
                            + " HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client"
                            + " and select the RESP protocol version at the same time");
    public static final Answer WRONG_PASSWORD =
            new Answer.Failure("WRONGPASS invalid username-password pair or user is disabled.");

    private static final int ECHOED = 128;

    public static final Answer HEAP_FULL = Answer.error(HeapFull.WHY);

    private Errors() {}

    public static Answer unknownCommand(Request request) {
        var said =
                new StringBuilder("unknown command '")
                        .append(shortened(request.word(0)))
                        .append(request.size() == 1 ? "'" : "', with args beginning with: ");
        var from = said.length();
        for (var i = 1; i < request.size() && said.length() - from < ECHOED; i++) {
            said.append('\'').append(shortened(request.word(i))).append("' ");
        }
        return Answer.error(said.toString());
    }

    public static Answer wrongArity(String command) {
        return Answer.error("wrong number of arguments for '" + command + "' command");
    }

    public static Answer notInTransaction(String command) {
        return Answer.error(
                "Command not allowed inside a transaction: %s waits for others, or is about the order"
                                .formatted(command)
                        + " of requests itself, and EXEC does all at once");
    }

    /// @param why ends a sentence
    public static Answer inside(String command, String why) {
        return Answer.error(
                "%s is not allowed inside an interactive transaction: %s".formatted(command, why));
    }

    /// EXEC is not carried out for this reason, and what was queued never is.
    public static Answer aborted(Answer.Failure why) {
        var words = why.error().startsWith("ERR ") ? why.error().substring(4) : why.error();
        return new Answer.Failure("EXECABORT Transaction discarded because of: " + words);
    }

    public static Answer notForSubscribers(String command) {
        return Answer.error(
                "Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
                        .formatted(command));
    }

    public static Answer unknownSubcommand(Request request) {
        return Answer.error(
                "unknown subcommand '%s'. Try %s HELP."
                        .formatted(shortened(request.word(1)), request.keyword(0)));
    }

    public static Answer wrongSubcommand(Request request) {
        return Answer.error(
                "unknown subcommand or wrong number of arguments for '%s'. Try %s HELP."
                        .formatted(shortened(request.word(1)), request.keyword(0)));
    }

    /// @param why ends a sentence
    public static Answer notThere(String command, String why) {
        return Answer.error(
                "%s is not supported: %s"
                        .formatted(command.replace('|', ' ').toUpperCase(Locale.ROOT), why));
    }

    /// The same for a word of a request, which need not be text.
    public static String shortened(Bytes word) {
        return shortened(RawText.of(word));
    }

    /// What came from outside, short enough to be shown. As in Redis, it ends at a zero byte.
    public static String shortened(String word) {
        var end = word.indexOf('\0');
        var text = end < 0 ? word : word.substring(0, end);
        return text.length() <= ECHOED ? text : text.substring(0, ECHOED) + "…";
    }

    public static Answer loading(String progress) {
        return new Answer.Failure("LOADING Minidote is loading the dataset: " + progress);
    }

    /// The end of a refusal.
    public static final String NOTHING_HAPPENED = "; nothing has happened";

    /// What a replica's response means to a client of this door.
    public static Answer of(Response response) {
        return switch (response) {
            case Response.Updated(_, Answer answer) -> answer;
            case Response.Updated(_, Bytes kept) -> StoredReply.read(kept);
            case Response.Updated _, Response.Covered _ -> Answer.OK;
            case Response.Refused(var why) -> refusal(why);
            case Response.Late(var lacking) ->
                    new Answer.Failure(
                            "TIMEOUT this replica still lacks %s of the clock".formatted(lacking));
            case Response.TooEarly(var oldest, var since) ->
                    new Answer.Failure(
                            "TOOEARLY this replica knows only what covers %s, which it had at %s"
                                    .formatted(ClockText.print(oldest), since));
            case Response.Loading(var progress) -> loading(progress);
            case Response.Busy(var limit, var why) ->
                    new Answer.Failure("BUSY %s (%s)".formatted(why, limit));
            case Response.NoQuorum(var why) ->
                    new Answer.Failure("LOADING NOQUORUM " + why + NOTHING_HAPPENED);
            case Response.NoReplicas(var why) ->
                    new Answer.Failure(
                            "NOREPLICAS Not enough good replicas to write: "
                                    + why
                                    + NOTHING_HAPPENED);
            case Response.Unknown(var why) -> new Answer.Failure("UNKNOWN " + why);
            case Response.NoRoom() ->
                    new Answer.Failure(
                            "MISCONF No space left on device: updates are refused until there is"
                                    + " room; reads go on, and so does what removes data");
            case Response.OutOfMemory _ -> OUT_OF_MEMORY;
            case Response.Stopped(var why) ->
                    new Answer.Failure(
                            "STOPPED %s; whether it has happened is not known".formatted(why));
            case Response.Changed(var objects) ->
                    new Answer.Failure(
                            "CHANGED nothing has happened, for others have changed what it has read: "
                                    + shortened(
                                            objects.stream()
                                                    .map(Key::toString)
                                                    .collect(Collectors.joining(", "))));
            case Response.Opened _,
                    Response.Aborted _,
                    Response.Watching _,
                    Response.Acknowledged _,
                    Response.Inspected _,
                    Response.Forgotten _,
                    Response.Left _,
                    Response.UpdatedEach _ ->
                    throw new IllegalStateException(
                            "this door asks for updates and clocks, not for what is answered with "
                                    + response.getClass().getSimpleName().toLowerCase(Locale.ROOT));
        };
    }

    /// The reply of work that changes nothing, or [#HEAP_FULL].
    public static Answer unlessFull(Supplier<Answer> work) {
        try {
            return work.get();
        } catch (HeapFull _) {
            return HEAP_FULL;
        }
    }

    private static Answer refusal(String why) {
        if (why.equals(ExpiryHold.READ_ONLY)) {
            return new Answer.Failure("READONLY " + why);
        }
        return why.equals(Move.READ_ONLY) ? READ_ONLY : Answer.error(why);
    }
}
