package io.minidote.shard;

/// A cluster that owns the slots from `first` to `last`.
///
/// @param host with `port` the address for Redis clients, which leads to one of its members
public record Shard(String name, String host, int port, int first, int last) {

    /// The pattern of names. `/` is reserved for the parts of a split shard, as in `s1/s4`.
    public static final String NAME = "[A-Za-z][A-Za-z0-9_-]{0,31}";

    public Shard {
        if (first < 0 || first > last || last >= Slots.COUNT) {
            throw new IllegalArgumentException(
                    "%s has the slots %d-%d, which is no range within 0-%d"
                            .formatted(name, first, last, Slots.COUNT - 1));
        }
    }

    public boolean owns(int slot) {
        return slot >= first && slot <= last;
    }

    /// Without brackets around an IPv6 address, as cluster clients expect it.
    public String address() {
        return host + ":" + port;
    }

    public String slots() {
        return first + "-" + last;
    }
}
