package io.minidote.doors.redis.ingest;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.RequestKeys;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.shard.Slots;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;

/// Assigns the items of an import to slots.
public record ItemSlots(CommandTable commands) {

    /// Passes on an item, or its parts, each with its slot. [Slots#NONE] means every shard.
    public void divide(Item item, ObjIntConsumer<Item> parts) {
        if (item instanceof Item.Data data) {
            parts.accept(item, Slots.of(data.key()));
            return;
        }
        var words = item.words();
        switch (Request.upper(words.getFirst())) {
            case "FUNCTION", "SCRIPT", "SWAPDB", "FLUSHALL", "FLUSHDB" ->
                    parts.accept(item, Slots.NONE);
            case "DEL", "UNLINK" -> keyByKey(item, 1, parts);
            case "MSET", "MSETNX" ->
                    keyByKey(item, 2, parts); // Redis passes on only an MSETNX that has succeeded
            default -> {
                var slot = slot(words);
                var fit =
                        slot == Slots.SEVERAL
                                ? Item.skipped(
                                        item.database(),
                                        words.get(1),
                                        Request.upper(words.getFirst())
                                                + " uses keys of several slots; give them the same hash tag")
                                : item;
                parts.accept(fit, Math.max(0, slot));
            }
        }
    }

    private static void keyByKey(Item item, int width, ObjIntConsumer<Item> parts) {
        var words = item.words();
        for (var at = 1; at < words.size(); at += width) {
            var one = new ArrayList<>(words.subList(at, Math.min(at + width, words.size())));
            one.addFirst(words.getFirst());
            parts.accept(new Item.Call(item.database(), one), Slots.of(words.get(at)));
        }
    }

    private int slot(List<Bytes> words) {
        var command = commands.asked(words.toArray(Bytes[]::new)).orElse(null);
        if (command == null || !command.takes(words.size())) {
            return Slots.NONE;
        }
        var slot = command.name().equals("spublish") ? Slots.of(words.get(1)) : Slots.NONE;
        for (var key : RequestKeys.of(command, words).orElse(List.of())) {
            slot = Slots.common(slot, Slots.of(key));
        }
        for (var i = 3; command.name().equals("sort") && i < words.size(); i++) {
            var star = new String(words.get(i).toArray(), StandardCharsets.ISO_8859_1).indexOf('*');
            if (star >= 0 && Request.upper(words.get(i - 1)).matches("BY|GET")) {
                slot = Slots.common(slot, Slots.ofPrefix(words.get(i).slice(0, star)));
            }
        }
        return slot;
    }
}
