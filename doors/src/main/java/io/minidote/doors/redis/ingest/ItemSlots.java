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
                if (slot == Slots.SEVERAL) {
                    acrossSlots(item, parts);
                } else {
                    parts.accept(item, Math.max(0, slot));
                }
            }
        }
    }

    /// Redis passes on these commands only after a success, so their conditions hold.
    private static void acrossSlots(Item item, ObjIntConsumer<Item> parts) {
        var words = item.words();
        var name = Request.upper(words.getFirst());
        var single = new ArrayList<List<Bytes>>();
        switch (name) {
            case "MSETEX" -> {
                var end = (int) Math.min(words.size(), 2 + 2 * words.get(1).integer().orElse(0));
                var options =
                        words.subList(end, words.size()).stream()
                                .filter(word -> !Request.upper(word).matches("NX|XX"))
                                .toList();
                for (var at = 2; at + 1 < end; at += 2) {
                    var set =
                            new ArrayList<>(
                                    List.of(Bytes.of("SET"), words.get(at), words.get(at + 1)));
                    set.addAll(options);
                    single.add(set);
                }
            }
            case "SMOVE" -> {
                single.add(List.of(Bytes.of("SREM"), words.get(1), words.get(3)));
                single.add(List.of(Bytes.of("SADD"), words.get(2), words.get(3)));
            }
            default ->
                    parts.accept(
                            Item.skipped(
                                    item.database(),
                                    words.get(1),
                                    name
                                            + " uses keys of several slots; give them the same hash tag"),
                            0);
        }
        single.forEach(
                each -> parts.accept(new Item.Call(item.database(), each), Slots.of(each.get(1))));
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
