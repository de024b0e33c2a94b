package io.minidote.search.service;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.MalformedBytes;
import io.minidote.search.index.Visibility;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
import io.minidote.search.query.SearchBudget;
import io.minidote.search.schema.Arguments;
import io.minidote.search.schema.SearchException;
import io.minidote.search.schema.Value;
import io.minidote.state.StoredIndex;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// A request to another shard, and the bytes of requests and replies.
sealed interface ShardMessage {

    int VERSION = 1;

    /// The version of a check.
    int VERSION_OF_CHECK = 2;

    /// The version of [Next].
    int VERSION_OF_NEXT = 3;

    // The first byte of a reply.
    int FAILED = 0;
    int COMPLETE = 1;
    int CONTINUED = 2;

    /// The replies that the asking node accepts beside all rows.
    enum Form {
        ROWS,
        PARTIAL_GROUPS,
        CURSOR
    }

    String UNKNOWN_VERSION = "This version of FT._SHARD is not supported";

    /// The end of each message.
    ///
    /// @param definition the words of the index at the asking node; empty if it has none
    record Sender(SearchCaller caller, List<Bytes> definition) {}

    /// @param definition the hash of the definition at the asking node
    record Read(Lookup lookup, long definition, Sender sender, Form form) implements ShardMessage {}

    /// Continues the cursor of a [Read].
    ///
    /// @param position the number of rows received so far. It reveals a lost reply
    record Next(long cursor, long position, Step step, Sender sender) implements ShardMessage {
        enum Step {
            READ,
            KEEP,
            DELETE
        }
    }

    /// @param isCheck whether the shard only reports a refusal, and changes nothing
    record Change(IndexEdit edit, boolean isCheck, Sender sender) implements ShardMessage {}

    Sender sender();

    default Bytes encode() {
        var out = new ByteWriter();
        out.writeVarint(
                this instanceof Next
                        ? VERSION_OF_NEXT
                        : this instanceof Change change && change.isCheck
                                ? VERSION_OF_CHECK
                                : VERSION);
        out.writeBoolean(this instanceof Read);
        switch (this) {
            case Next(var cursor, var position, var step, _) -> {
                out.writeVarint(cursor);
                out.writeVarint(position);
                out.writeText(step.name());
            }
            case Read(var lookup, var definition, _, _) -> {
                writeHead(
                        out,
                        lookup.kind(),
                        lookup.index().bucket(),
                        lookup.index().name(),
                        lookup.words());
                writeWords(out, lookup.user().patterns());
                out.writeText(lookup.token());
                out.writeLong(definition);
            }
            case Change(var edit, _, _) ->
                    writeHead(out, edit.kind(), edit.bucket(), edit.name(), edit.words());
        }
        out.writeBytes(sender().caller.user());
        out.writeText(sender().caller.command());
        writeWords(out, sender().definition);
        if (this instanceof Read read) {
            out.writeText(read.form.name());
        }
        return out.toBytes();
    }

    private static void writeHead(
            ByteWriter out, Enum<?> kind, Bytes bucket, Bytes name, List<Bytes> words) {
        out.writeText(kind.name());
        out.writeBytes(bucket);
        out.writeBytes(name);
        writeWords(out, words);
    }

    /// The receiver has to limit a decoded lookup to the rights of its user.
    static ShardMessage decode(Bytes message) {
        try {
            var in = new ByteReader(message);
            var version = in.readVarint();
            if (version < VERSION || version > VERSION_OF_NEXT) {
                throw new SearchException(SearchException.Reason.INVALID, UNKNOWN_VERSION);
            }
            var isRead = in.readBoolean();
            if (version == VERSION_OF_NEXT) {
                return new Next(
                        in.readVarint(),
                        in.readVarint(),
                        readKind(in, Next.Step.class),
                        readSender(in));
            }
            return isRead
                    ? readLookup(in)
                    : new Change(
                            new IndexEdit(
                                    readKind(in, IndexEdit.Kind.class),
                                    in.readBytes(),
                                    in.readBytes(),
                                    readWords(in)),
                            version == VERSION_OF_CHECK,
                            readSender(in));
        } catch (MalformedBytes malformed) {
            throw SearchException.invalid("The message is malformed: %s", malformed);
        }
    }

    private static Read readLookup(ByteReader in) {
        var kind = readKind(in, Lookup.Kind.class);
        var index = StoredIndex.index(in.readBytes(), in.readBytes());
        var words = readWords(in);
        var keys = new Visibility(readWords(in), _ -> false);
        var token = in.readText();
        var definition = in.readLong();
        var sender = readSender(in);
        return new Read(
                new Lookup(kind, index, words, keys, sender.caller, token),
                definition,
                sender,
                readKind(in, Form.class));
    }

    private static Sender readSender(ByteReader in) {
        return new Sender(new SearchCaller(in.readBytes(), in.readText()), readWords(in));
    }

    private static <E extends Enum<E>> E readKind(ByteReader in, Class<E> type) {
        return new Arguments(List.of(in.readBytes())).oneOf("FT._SHARD", type);
    }

    private static void writeWords(ByteWriter out, List<Bytes> words) {
        out.writeAll(words, out::writeBytes);
    }

    private static List<Bytes> readWords(ByteReader in) {
        return in.readAll("words", in::readBytes);
    }

    /// The reply with a result, or with its failure.
    static Bytes reply(Supplier<Cursors.Portion> result) {
        var out = new ByteWriter();
        try {
            var portion = result.get();
            var page = portion.page();
            out.writeByte(portion.cursor() == 0 ? COMPLETE : CONTINUED);
            if (portion.cursor() != 0) {
                out.writeVarint(portion.cursor());
            }
            out.writeVarint(page.total());
            for (var row : page.rows()) {
                out.writeBytes(row.key());
                out.writeLong(Double.doubleToLongBits(row.score()));
                out.writeLong(Double.doubleToLongBits(row.distance()));
                writeValue(out, Objects.requireNonNullElse(row.order(), Value.nil()));
                out.writeVarint(row.fields().size());
                row.fields()
                        .forEach((name, value) -> {
                            out.writeBytes(name);
                            writeValue(out, value);
                        });
            }
        } catch (SearchException failed) {
            out.writeByte(FAILED);
            out.writeText(failed.reason().name());
            out.writeText(failed.getMessage());
        }
        return out.toBytes();
    }

    /// @throws SearchException if the shard has failed so
    static Page page(Bytes reply, SearchBudget budget) {
        var in = new ByteReader(reply);
        var kind = in.readVarint();
        if (kind == CONTINUED) {
            var _ = in.readVarint();
        } else if (kind == FAILED) {
            throw new SearchException(readKind(in, SearchException.Reason.class), in.readText());
        }
        var page = new Page(in.readVarint(), new ArrayList<>());
        while (in.remaining() > 0) {
            var key = in.readBytes();
            var score = Double.longBitsToDouble(in.readLong());
            var distance = Double.longBitsToDouble(in.readLong());
            var order = readValue(in);
            var row =
                    new Row(
                            key,
                            score,
                            distance,
                            order.equals(Value.nil()) ? null : order,
                            new LinkedHashMap<>());
            for (var left = in.readCount("fields"); left > 0; left--) {
                row.fields().put(in.readBytes(), readValue(in));
            }
            budget.hold(row.weight());
            page.rows().add(row);
        }
        return page;
    }

    /// The cursor with the further rows of a reply; 0 if there are none.
    static long cursor(Bytes reply) {
        var in = new ByteReader(reply);
        return in.readVarint() == CONTINUED ? in.readVarint() : 0;
    }

    private static void writeValue(ByteWriter out, Value value) {
        switch (value) {
            case Value.Null _ -> out.writeByte(0);
            case Value.Real(var number) -> {
                out.writeByte(1);
                out.writeLong(Double.doubleToLongBits(number));
            }
            case Value.Text(var bytes) -> {
                out.writeByte(2);
                out.writeBytes(bytes);
            }
            case Value.Many(var values) -> {
                out.writeByte(3);
                out.writeAll(values, each -> writeValue(out, each));
            }
        }
    }

    private static Value readValue(ByteReader in) {
        return switch ((int) in.readVarint(3, "kinds of values")) {
            case 0 -> Value.nil();
            case 1 -> Value.of(Double.longBitsToDouble(in.readLong()));
            case 2 -> new Value.Text(in.readBytes());
            default -> new Value.Many(in.readAll("values", () -> readValue(in)));
        };
    }
}
