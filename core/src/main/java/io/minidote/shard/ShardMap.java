package io.minidote.shard;

import io.minidote.base.Bytes;
import io.minidote.base.Invariant;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/// The shards of a database, as a member of `own` sees them. Each slot has exactly one owner.
///
/// @param all in the order of their slots
public record ShardMap(List<Shard> all, Shard own) {

    public ShardMap {
        all = complete(all);
        Invariant.check(all.contains(own), "%s is not in its map", own);
    }

    /// Sorts shards by their slots.
    ///
    /// @throws IllegalArgumentException if slots overlap or are missing, or a name or address is
    ///   used twice
    public static List<Shard> complete(List<Shard> shards) {
        var sorted = shards.stream().sorted(Comparator.comparingInt(Shard::first)).toList();
        var used = new TreeSet<String>();
        var next = 0;
        var previous = "";
        for (var shard : sorted) {
            require(used.add(shard.name()), "two shards have the name %s", shard.name());
            require(used.add(shard.address()), "two shards have the address %s", shard.address());
            require(shard.first() <= next, "no shard has the slots %d-%d", next, shard.first() - 1);
            require(
                    shard.first() == next,
                    "%s and %s overlap in the slots %d-%d",
                    previous,
                    shard.name(),
                    shard.first(),
                    Math.min(next - 1, shard.last()));
            next = shard.last() + 1;
            previous = shard.name();
        }
        require(next == Slots.COUNT, "no shard has the slots %d-%d", next, Slots.COUNT - 1);
        return sorted;
    }

    private static void require(boolean condition, String message, Object... values) {
        if (!condition) {
            throw new IllegalArgumentException(message.formatted(values));
        }
    }

    public List<Shard> others() {
        return all.stream().filter(shard -> !shard.equals(own)).toList();
    }

    public Shard owner(int slot) {
        return all.stream().filter(shard -> shard.owns(slot)).findFirst().orElseThrow();
    }

    /// Whether the own shard serves a request with this [common slot][Slots#common].
    public boolean serves(int slot) {
        return own.owns(slot) || slot == Slots.NONE;
    }

    /// The reason why it does not.
    public String refusal(int slot) {
        if (slot == Slots.SEVERAL) {
            return "the keys of a request or transaction must be in one slot: give them the same hash tag, as in {user1}:cart and {user1}:name";
        }
        var owner = owner(slot);
        return "slot %d belongs to shard %s at %s, and this is shard %s"
                .formatted(slot, owner.name(), owner.address(), own.name());
    }

    /// The place of a shard in this map, in words. Nodes store and compare the text, so it must not
    /// change. It leaves out the addresses, which may differ between sites.
    public String identity(Shard shard) {
        var layout = new CRC32C();
        all.forEach(
                each -> layout.update(Bytes.of(each.name() + "=" + each.slots() + ",").toArray()));
        return "shard "
                + shard.name()
                + " (slots "
                + shard.slots()
                + ", one of "
                + all.size()
                + " in map "
                + Long.toHexString(layout.getValue())
                + ")";
    }
}
