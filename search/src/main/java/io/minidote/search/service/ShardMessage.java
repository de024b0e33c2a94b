package io.minidote.search.service;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.base.MalformedBytes;
import io.minidote.search.index.Visibility;
import io.minidote.search.query.Effort;
import io.minidote.search.query.Page;
import io.minidote.search.query.Row;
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

    /// The version of a check. Release 4b7549be refuses it with [#UNKNOWN_VERSION].
    int VERSION_OF_CHECK = 2;

    String UNKNOWN_VERSION = "This version of FT._SHARD is not supported";

    /// The end of each message. Release 4b7549be neither sends nor reads it.
    ///
    /// @param definition the words of the index at the asking node; empty if it has none
    record Sender(SearchCaller caller, List<Bytes> definition) {}

    /// @param definition the hash of the definition at the asking node
    record Read(Lookup lookup, long definition, Sender sender) implements ShardMessage {}

    /// @param isCheck whether the shard only reports a refusal, and changes nothing
    record Change(IndexEdit edit, boolean isCheck, Sender sender) implements ShardMessage {}

    Sender sender();

    default Bytes encode() {
        var out = new ByteWriter();
        out.writeVarint(
                this instanceof Change change && change.isCheck ? VERSION_OF_CHECK : VERSION);
        out.writeBoolean(this instanceof Read);
        switch (this) {
            case Read(var lookup, var definition, _) -> {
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
            if (version != VERSION && version != VERSION_OF_CHECK) {
                throw new SearchException(SearchException.Reason.INVALID, UNKNOWN_VERSION);
            }
            return in.readBoolean()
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
                new Lookup(kind, index, words, keys, sender.caller, token), definition, sender);
    }

    private static Sender readSender(ByteReader in) {
        return in.remaining() == 0
                ? new Sender(SearchCaller.NODE, List.of())
                : new Sender(new SearchCaller(in.readBytes(), in.readText()), readWords(in));
    }

    private static <E extends Enum<E>> E readKind(ByteReader in, Class<E> type) {
        return new Arguments(List.of(in.readBytes())).oneOf("FT._SHARD", type);
    }

    private static void writeWords(ByteWriter out, List<Bytes> words) {
        out.writeVarint(words.size());
        words.forEach(out::writeBytes);
    }

    private static List<Bytes> readWords(ByteReader in) {
        var words = new ArrayList<Bytes>();
        for (var left = in.readCount("words"); left > 0; left--) {
            words.add(in.readBytes());
        }
        return words;
    }

    /// The reply with a result, or with its failure.
    static Bytes reply(Supplier<Page> result) {
        var out = new ByteWriter();
        try {
            var page = result.get();
            out.writeBoolean(true);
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
            out.writeBoolean(false);
            out.writeText(failed.reason().name());
            out.writeText(failed.getMessage());
        }
        return out.toBytes();
    }

    /// @throws SearchException if the shard has failed so
    static Page page(Bytes reply, Effort effort) {
        var in = new ByteReader(reply);
        if (!in.readBoolean()) {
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
            effort.hold(row.weight());
            page.rows().add(row);
        }
        return page;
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
            case Value.Many _ ->
                    throw new IllegalArgumentException("only the asked node makes lists");
        }
    }

    private static Value readValue(ByteReader in) {
        return switch ((int) in.readVarint(2, "kinds of values")) {
            case 0 -> Value.nil();
            case 1 -> Value.of(Double.longBitsToDouble(in.readLong()));
            default -> new Value.Text(in.readBytes());
        };
    }
}
