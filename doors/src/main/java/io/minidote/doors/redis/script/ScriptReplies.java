package io.minidote.doors.redis.script;

import io.minidote.base.Bytes;
import io.minidote.crdt.StringValue;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.doors.redis.protocol.RawText;
import io.minidote.doors.redis.protocol.RespWriter;
import io.minidote.lua.Arguments;
import io.minidote.lua.LuaError;
import io.minidote.lua.LuaString;
import io.minidote.lua.LuaTable;
import io.minidote.lua.Nil;
import io.minidote.lua.ScriptStopped;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Converts between what commands answer and the values of scripts, by Redis's rules.
final class ScriptReplies {

    static final LuaString ERROR = LuaString.of("err");
    private static final LuaString STATUS = LuaString.of("ok");
    private static final LuaString DOUBLE = LuaString.of("double");
    private static final LuaString MAP = LuaString.of("map");
    private static final LuaString SET = LuaString.of("set");
    private static final LuaString BIG_NUMBER = LuaString.of("big_number");
    private static final LuaString VERBATIM = LuaString.of("verbatim_string");
    private static final LuaString STRING = LuaString.of("string");
    private static final LuaString FORMAT = LuaString.of("format");

    /// An array that contains itself ends here.
    private static final int DEEPEST = 100;

    /// What such an end counts for, in bytes: a table with many of them is refused soon.
    private static final int OF_AN_END = 4096;

    private ScriptReplies() {}

    static Bytes bytes(LuaString string) {
        Charges.bytes(string.length());
        // A copy lets the charges include each use of a long string.
        return Bytes.owning(string.toArray());
    }

    static LuaString string(Bytes bytes) {
        Charges.bytes(bytes.length());
        return LuaString.owning(bytes.toArray());
    }

    private static LuaTable single(LuaString key, Object value) {
        var table = new LuaTable(0, 1);
        table.set(key, value);
        return table;
    }

    static LuaTable error(String message) {
        return single(ERROR, LuaString.owning(RawText.bytes(message)));
    }

    /// The error that a function of `redis` raises.
    static LuaError refusal(Arguments arguments, String why) {
        return arguments.raise(error("ERR " + why));
    }

    static LuaTable status(LuaString word) {
        return single(STATUS, word);
    }

    /// What an error says: the value that was raised, if it is a text.
    static String text(LuaError error) {
        return error.value() instanceof LuaString text
                ? bytes(text).text()
                : String.valueOf(error.getMessage());
    }

    // --- from a command to the script

    /// @param protocol which the script has chosen; it decides about maps, sets and nil
    static Object toScript(Answer answer, int protocol, RespWriter writer) {
        return switch (answer) {
            case Answer.Status(var word) -> status(LuaString.of(word));
            case Answer.Failure(var error) -> error(error);
            case Answer.Whole(var value) -> (double) value;
            case Answer.Bulk(var bytes) -> string(bytes);
            case Answer.Nil _ -> nothing(protocol);
            case Answer.Value(StringValue state) when state.exists() -> string(state.value());
            case Answer.Later later -> toScript(later.now(), protocol, writer);
            default -> {
                var out = Unpooled.buffer();
                writer.write(answer, protocol, out);
                yield read(out, protocol);
            }
        };
    }

    private static Object nothing(int protocol) {
        return protocol == RespWriter.RESP3 ? Nil.NIL : Boolean.FALSE;
    }

    private static String line(ByteBuf in) {
        var length = in.bytesBefore((byte) '\r');
        var line = in.readCharSequence(length, StandardCharsets.UTF_8).toString();
        in.skipBytes(2);
        return line;
    }

    private static long number(ByteBuf in) {
        var number = 0L;
        var sign = 1;
        for (var next = in.readByte(); next != '\r'; next = in.readByte()) {
            if (next == '-') {
                sign = -1;
            } else {
                number = 10 * number + next - '0';
            }
        }
        in.skipBytes(1);
        return sign * number;
    }

    private static Object read(ByteBuf in, int protocol) {
        Charges.element();
        var kind = in.readByte();
        return switch (kind) {
            case '+' -> status(LuaString.of(line(in)));
            case '-' -> error(line(in));
            case ':' -> (double) number(in);
            case '_' -> {
                in.skipBytes(2);
                yield Nil.NIL;
            }
            case '#' -> line(in).equals("t");
            case ',' -> single(DOUBLE, Double.valueOf(line(in).replace("inf", "Infinity")));
            case '(' -> single(BIG_NUMBER, LuaString.of(line(in)));
            case '$' -> {
                var length = (int) number(in);
                yield length < 0 ? nothing(protocol) : text(in, length);
            }
            case '=' -> {
                var text = text(in, (int) number(in)).toArray();
                var verbatim = new LuaTable();
                verbatim.set(FORMAT, LuaString.owning(java.util.Arrays.copyOf(text, 3)));
                verbatim.set(
                        STRING,
                        LuaString.owning(java.util.Arrays.copyOfRange(text, 4, text.length)));
                yield single(VERBATIM, verbatim);
            }
            case '%' -> {
                var pairs = number(in);
                var map = new LuaTable();
                for (; pairs > 0; pairs--) {
                    var key = read(in, protocol);
                    map.set(key, read(in, protocol));
                }
                yield single(MAP, map);
            }
            case '~' -> {
                var elements = number(in);
                var set = new LuaTable();
                for (; elements > 0; elements--) {
                    set.set(read(in, protocol), Boolean.TRUE);
                }
                yield single(SET, set);
            }
            default -> {
                var count = (int) number(in);
                if (count < 0) {
                    yield nothing(protocol);
                }
                var array = new LuaTable(count, 0);
                for (var at = 1; at <= count; at++) {
                    array.set(at, read(in, protocol));
                }
                yield array;
            }
        };
    }

    private static LuaString text(ByteBuf in, int length) {
        var bytes = new byte[length];
        in.readBytes(bytes);
        in.skipBytes(2);
        return LuaString.owning(bytes);
    }

    // --- from the script to its client

    /// Bytes that an answer may still take. A table that holds itself twice would double it with
    /// each level.
    private static final class Room {

        private static final int OF_A_VALUE = 32;

        private long bytes;

        private Room(long bytes) {
            this.bytes = bytes;
        }

        void take(long length) {
            Charges.element();
            bytes -= OF_A_VALUE + length;
            if (bytes < 0) {
                throw new ScriptStopped("not enough memory");
            }
        }
    }

    /// @param protocol which the script has chosen: only RESP3 has booleans
    /// @param bytes the limit of the answer
    /// @throws ScriptStopped where the answer takes more
    static Answer toClient(Object value, int protocol, long bytes) {
        return toClient(value, protocol, 0, new Room(bytes));
    }

    private static Answer toClient(Object value, int protocol, int depth, Room room) {
        room.take(value instanceof LuaString string ? string.length() : 0);
        return switch (value) {
            case LuaString string -> new Answer.Bulk(bytes(string));
            case Double number -> Answer.number(number.longValue());
            case Boolean truth ->
                    protocol == RespWriter.RESP3
                            ? new Answer.Truth(truth)
                            : truth ? Answer.ONE : Answer.NIL;
            case LuaTable table -> toClient(table, protocol, depth, room);
            default -> Answer.NIL;
        };
    }

    private static Answer toClient(LuaTable table, int protocol, int depth, Room room) {
        if (depth > DEEPEST) {
            room.take(OF_AN_END);
            return Answer.error("reached lua stack limit");
        }
        if (table.get(ERROR) instanceof LuaString error) {
            room.take(error.length());
            return new Answer.Failure(
                    oneLine(RawText.of(bytes(error)).replaceFirst("[\r\n]+$", "")));
        }
        if (table.get(STATUS) instanceof LuaString status) {
            room.take(status.length());
            return new Answer.Status(oneLine(bytes(status).text()));
        }
        if (table.get(DOUBLE) instanceof Double number) {
            return new Answer.Real(number);
        }
        if (table.get(MAP) instanceof LuaTable map) {
            List<Map.Entry<Answer, Answer>> pairs = new ArrayList<>();
            map.forEach((key, value) ->
                    pairs.add(
                            Map.entry(
                                    toClient(key, protocol, depth + 1, room),
                                    toClient(value, protocol, depth + 1, room))));
            return new Answer.Pairs(pairs);
        }
        if (table.get(SET) instanceof LuaTable set) {
            List<Answer> elements = new ArrayList<>();
            set.forEach((key, _) -> elements.add(toClient(key, protocol, depth + 1, room)));
            return new Answer.Distinct(elements);
        }
        if (table.get(BIG_NUMBER) instanceof LuaString digits
                && digits.toString().matches("-?[0-9]{1,1000}")) {
            return new Answer.BigNumber(new BigInteger(digits.toString()));
        }
        if (table.get(VERBATIM) instanceof LuaTable verbatim
                && verbatim.get(STRING) instanceof LuaString text) {
            room.take(text.length());
            return new Answer.Text(bytes(text).text());
        }
        List<Answer> items = new ArrayList<>();
        for (var at = 1; table.get(at) != Nil.NIL; at++) {
            items.add(toClient(table.get(at), protocol, depth + 1, room));
        }
        return new Answer.Many(items);
    }

    /// An error or a status ends with its line.
    private static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }
}
