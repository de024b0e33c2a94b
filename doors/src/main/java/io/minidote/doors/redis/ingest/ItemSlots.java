package io.minidote.doors.redis.ingest;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.CommandTable;
import io.minidote.doors.redis.command.Fact;
import io.minidote.doors.redis.command.Trait;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.shard.Slots;
import java.util.List;
import java.util.function.ObjIntConsumer;

/// Assigns the items of an import to slots.
public record ItemSlots(CommandTable commands) {

    /// The keys that a command names.
    public List<Bytes> keys(Item item) {
        var words = item.words();
        return commands.asked(words.toArray(Bytes[]::new))
                .filter(command -> command.takes(words.size()))
                .flatMap(command -> command.keys().in(words))
                .orElse(List.of());
    }

    /// Passes on an item, or the items that it divides into, each with its slot. [Slots#NONE] means
    /// every shard.
    public void divide(Item item, ObjIntConsumer<Item> to) {
        if (item instanceof Item.Data data) {
            to.accept(item, Slots.of(data.key()));
            return;
        }
        var words = item.words();
        var command = commands.asked(words.toArray(Bytes[]::new)).orElse(null);
        if (command == null || !command.takes(words.size())) {
            to.accept(item, 0);
            return;
        }
        var slot = command.slot(words);
        var divided = command.fact(Fact.Divided.class);
        if (command.has(Trait.FOR_EVERY_SHARD)) {
            to.accept(item, Slots.NONE);
        } else if (divided != null && (divided.always() || slot == Slots.SEVERAL)) {
            for (var one : divided.ofWords().apply(words)) {
                to.accept(new Item.Call(item.database(), one), Slots.of(one.get(1)));
            }
        } else if (slot == Slots.SEVERAL) {
            var why = command.spoken() + " uses keys of several slots; give them the same hash tag";
            to.accept(Item.skipped(item.database(), words.get(1), why), 0);
        } else {
            to.accept(item, Math.max(0, slot));
        }
    }
}
