package io.minidote.migration.importing;

import io.minidote.client.SlotOwner;
import io.minidote.doors.redis.Commands;
import io.minidote.doors.redis.rdb.Item;
import java.util.List;
import java.util.function.ObjIntConsumer;

/// Assigns items to the shards of the target.
///
/// @param capacities the limits of each shard
record Router(List<SlotOwner> shards, List<Capacity> capacities) {

    /// For a dry run without a node.
    public static final Router USUAL = new Router(List.of(SlotOwner.ONLY), List.of(Capacity.USUAL));

    public static Router of(List<TargetNode> nodes) {
        return new Router(
                nodes.stream().map(TargetNode::shard).toList(),
                nodes.stream().map(TargetNode::capacity).toList());
    }

    Capacity least() {
        return capacities.stream().reduce(Capacity::least).orElseThrow();
    }

    /// Passes on an item, or its parts, with the index of each shard that needs it.
    void route(Item item, ObjIntConsumer<Item> toShard) {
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
