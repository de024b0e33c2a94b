package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Request;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the commands of an append-only file or of a replication stream.
public final class CommandReader {

    private static final int LONGEST_LINE = 4 << 10;
    private static final String FOREIGN = "this is neither a snapshot nor a command of Redis";

    private final RdbInput in;
    private final int longestWord;
    private final long longestCommand;
    private long database;
    private boolean isInTransaction;

    /// A command beyond the two limits, which are in bytes, is reported as skipped.
    public CommandReader(RdbInput in, long database, int longestWord, long longestCommand) {
        this.in = in;
        this.database = database;
        this.longestWord = longestWord;
        this.longestCommand = longestCommand;
    }

    public long database() {
        return database;
    }

    /// Whether a MULTI was read, and its EXEC not yet.
    public boolean isInTransaction() {
        return isInTransaction;
    }

    /// Reads one command or annotation. Returns null if it is not about data.
    public @Nullable Item next() throws IOException {
        if (in.peek() == '#') {
            in.require(line(in).startsWith("#TS:"), FOREIGN);
            return null;
        }
        var count = header('*');
        in.require(count > 0, "a command has no name");
        var words = new ArrayList<Bytes>();
        var room = longestCommand;
        var total = 0L;
        var longest = 0L;
        for (var i = 0L; i < count; i++) {
            var length = header('$');
            if (length > in.remaining() && length <= RdbInput.LONGEST) {
                throw new EOFException("the data ends inside a command");
            }
            total += length + Integer.BYTES;
            longest = Math.max(longest, length);
            room = length > longestWord ? -1 : room - length - Integer.BYTES;
            if (room >= 0) {
                Charges.listed(words.size());
                words.add(Bytes.owning(in.bytes((int) length)));
            } else {
                in.skip(length);
            }
            in.require(
                    in.octet() == '\r' && in.octet() == '\n',
                    "an argument has another length than it states");
        }
        return room >= 0
                ? interpret(words)
                : Item.skipped(
                        database,
                        words.size() > 1 ? words.get(1) : Bytes.EMPTY,
                        total - longest < LONGEST_LINE
                                ? RdbValue.tooLong("a value", longest)
                                : RdbValue.tooLong("a command", total));
    }

    private @Nullable Item interpret(List<Bytes> words) {
        switch (Request.upper(words.getFirst())) {
            case "SELECT" ->
                    database =
                            words.getLast()
                                    .integer()
                                    .orElseThrow(() -> in.bad("SELECT names no database"));
            case "MULTI" -> isInTransaction = true;
            case "EXEC" -> isInTransaction = false;
            case "PING", "REPLCONF" -> {}
            default -> {
                return new Item.Call(database, words);
            }
        }
        return null;
    }

    private long header(char kind) throws IOException {
        in.require(in.octet() == kind, FOREIGN);
        var number = 0L;
        for (var digit = in.octet(); digit != '\r'; digit = in.octet()) {
            in.require(
                    digit >= '0' && digit <= '9' && number < Integer.MAX_VALUE,
                    "a length in a command is damaged");
            number = 10 * number + digit - '0';
        }
        in.require(in.octet() == '\n', "a length in a command is damaged");
        return number;
    }

    /// The next line, without its end.
    public static String line(RdbInput in) throws IOException {
        var line = new StringBuilder();
        for (var next = in.octet(); next != '\n'; next = in.octet()) {
            in.require(line.length() < LONGEST_LINE, "a line has no end");
            line.append((char) next);
        }
        return line.toString().strip();
    }
}
