package io.minidote.migration.importing;

import io.minidote.client.SlotOwner;
import io.minidote.doors.redis.Commands;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.migration.load.Capacity;
import io.minidote.migration.load.NeededRoom;
import io.minidote.migration.load.Room;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/// Assigns items to the shards of the target.
///
/// @param limits of each shard
record Router(List<SlotOwner> shards, List<Limits> limits) {

    record Limits(Capacity capacity, int databases, Room room) {}

    /// For a dry run without a node.
    public static final Router USUAL =
            new Router(
                    List.of(SlotOwner.ONLY),
                    List.of(
                            new Limits(
                                    Capacity.USUAL,
                                    16,
                                    new Room("", "", Room.UNKNOWN, 0, Room.UNKNOWN))));

    public static Router of(List<TargetNode> nodes) {
        return new Router(
                nodes.stream().map(TargetNode::shard).toList(),
                nodes.stream().map(TargetNode::limits).toList());
    }

    Capacity least() {
        return limits.stream().map(Limits::capacity).reduce(Capacity::least).orElseThrow();
    }

    /// An empty estimate for each shard.
    List<NeededRoom> estimates() {
        return shards.stream().map(_ -> new NeededRoom()).toList();
    }

    /// Describes the first shard that has too little room.
    Optional<String> excess(List<NeededRoom> estimates) {
        return IntStream.range(0, shards.size())
                .mapToObj(i -> estimates.get(i).excess(limits.get(i).room()))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /// Whether a command needs keys of several slots, so that no shard can run it.
    boolean isAcrossSlots(Item item) {
        var parts = new ArrayList<Item>();
        route(item, (part, _) -> parts.add(part));
        return item instanceof Item.Call && parts.getFirst() instanceof Item.Data;
    }

    int databases() {
        return limits.stream().mapToInt(Limits::databases).min().orElseThrow();
    }

    /// Passes on an item, or its parts, with the index of each shard that needs it.
    void route(Item item, ObjIntConsumer<Item> toShard) {
        if (IndexCommands.includes(item)) {
            IntStream.range(0, shards.size())
                    .forEach(i -> toShard.accept(IndexCommands.forNode(item), i));
            return;
        }
        if (shards.size() == 1) {
            toShard.accept(item, 0);
            return;
        }
        Commands.itemSlots()
                .divide(
                        item,
                        (part, slot) -> {
                            for (var i = 0; i < shards.size(); i++) {
                                if (shards.get(i).owns(slot)) {
                                    toShard.accept(part, i);
                                }
                            }
                        });
    }
}
