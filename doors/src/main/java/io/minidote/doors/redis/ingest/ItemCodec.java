package io.minidote.doors.redis.ingest;

import io.minidote.base.ByteReader;
import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import io.minidote.budget.Price;
import io.minidote.crdt.Pieces;
import io.minidote.doors.heap.Charges;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.doors.redis.rdb.RdbValue.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// ItemCodec as the bytes of MINIDOTE.INGEST APPLY, and in messages.
public final class ItemCodec {

    /// Each item begins with this tag, or with the number of its piece's kind.
    private static final int CALL = 255;

    private static final int SHOWN_BYTES = 128;

    private ItemCodec() {}

    public static void write(Item item, ByteWriter out) {
        out.writeByte(item instanceof Item.Data data ? Kind.of(data.piece()).ordinal() : CALL);
        out.writeSigned(item.database());
        out.writeVarint(item.words().size());
        for (var word : item.words()) {
            out.writeBytes(word);
        }
        if (item instanceof Item.Data data) {
            out.writeBytes(data.key());
            out.writeSigned(data.expires());
            out.writeBoolean(data.continues());
        }
    }

    static Item read(ByteReader in) {
        var tag = in.readByte() & 0xff;
        var database = in.readSigned();
        var count = in.readCount("words");
        if (count == 0 || (tag != CALL && tag >= Kind.ALL.size())) {
            throw in.malformed(in.position(), "an item", "no words or an unknown tag");
        }
        Charges.report(Price.LIST, count, 0);
        var words = new Bytes[count];
        for (var i = 0; i < count; i++) {
            words[i] = in.readBytes();
        }
        return tag == CALL
                ? new Item.Call(database, List.of(words))
                : new Item.Data(
                        database,
                        in.readBytes(),
                        in.readSigned(),
                        in.readBoolean(),
                        Kind.ALL.get(tag).piece(List.of(words)));
    }

    /// The reason why no node with these commands and databases takes an item.
    public static Optional<String> obstacle(Item item, CommandTable commands, int databases) {
        if (item.database() < 0 || item.database() >= databases) {
            return Optional.of(
                    "the node has %d databases; raise the setting databases".formatted(databases));
        }
        if (item instanceof Item.Data data) {
            return data.piece().verb() == Pieces.Verb.SKIPPED
                    ? Optional.of(item.words().getFirst().text())
                    : Optional.empty();
        }
        var command =
                commands.asked(item.words().toArray(Bytes[]::new)).filter(ItemCodec::isAboutData);
        if (command.isEmpty()) {
            return Optional.of("Minidote has no such command on data");
        }
        return command.get().takes(item.words().size())
                ? Optional.empty()
                : Optional.of("wrong number of arguments");
    }

    /// A source must not reach the users of the cluster, or buckets that are no databases.
    private static boolean isAboutData(Command command) {
        return (command.changing().isPresent() || command.reading().isPresent())
                && !command.has(Trait.NAMES_BUCKETS)
                && !command.manner().flags().contains("admin");
    }

    /// Names an item without its values.
    public static String name(Item item) {
        if (item instanceof Item.Data data) {
            return "'%s' in database %d".formatted(shown(data.key()), item.database());
        }
        var command = shown(item.words().getFirst()).toUpperCase(Locale.ROOT);
        return item.words().size() == 1 || command.equals("AUTH")
                ? command
                : "%s '%s' in database %d"
                        .formatted(command, shown(item.words().get(1)), item.database());
    }

    /// The beginning of a word, in hexadecimal if it is not printable text.
    private static String shown(Bytes word) {
        return word.length() <= SHOWN_BYTES ? word.toString() : word.slice(0, SHOWN_BYTES) + "…";
    }
}
