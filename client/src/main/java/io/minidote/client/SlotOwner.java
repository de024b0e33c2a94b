package io.minidote.client;

import io.minidote.shard.Slots;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// A shard of Minidote, or a primary of a Redis Cluster.
///
/// @param isAsked whether it is the server that has listed it
public record SlotOwner(String host, int port, BitSet slots, boolean isAsked) {

    /// The only server of a database without shards.
    public static final SlotOwner ONLY =
            new SlotOwner("", 0, slots(" 0-" + (Slots.COUNT - 1)), true);

    /// A line of CLUSTER NODES: id, address with an optional host name, flags, five further words,
    /// slots.
    private static final Pattern LINE =
            Pattern.compile(
                    "(?m)^\\S+ ([^\\s@]*):(\\d{1,5})(?:@\\d+(?:,([^\\s,]+))?\\S*)? (\\S+)(?: \\S+){5}( \\d.*)");

    /// The servers with slots in a reply to CLUSTER NODES, in the order of their slots.
    public static List<SlotOwner> parse(String nodes) {
        return LINE.matcher(nodes)
                .results()
                .map(line ->
                        new SlotOwner(
                                line.group(line.group(3) == null ? 1 : 3),
                                Integer.parseInt(line.group(2)),
                                slots(line.group(5)),
                                line.group(4).contains("myself")))
                .sorted(Comparator.comparingInt(owner -> owner.slots.nextSetBit(0)))
                .toList();
    }

    private static BitSet slots(String ranges) {
        var slots = new BitSet();
        for (var range = Pattern.compile(" (\\d{1,5})(?:-(\\d{1,5}))?").matcher(ranges);
                range.find(); ) {
            var first = Integer.parseInt(range.group(1));
            slots.set(
                    first,
                    1
                            + (range.group(2) == null
                                    ? first
                                    : Math.max(first, Integer.parseInt(range.group(2)))));
        }
        return slots;
    }

    /// Data without a slot, such as a function, belongs to every shard.
    public boolean owns(int slot) {
        return slot == Slots.NONE || slots.get(slot);
    }

    /// For the end of a message; empty without shards.
    public String place() {
        return port == 0 ? "" : " (shard at %s:%d)".formatted(host, port);
    }
}
