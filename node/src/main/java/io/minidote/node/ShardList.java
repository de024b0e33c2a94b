package io.minidote.node;

import io.minidote.base.Excerpt;
import io.minidote.link.Place;
import io.minidote.shard.Shard;
import io.minidote.shard.ShardMap;
import io.minidote.shard.Slots;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The notation of `shard.map`.
final class ShardList {

    /// Each node has a connection to each other shard.
    private static final int MOST_SHARDS = 256;

    private static final Pattern ENTRY =
            Pattern.compile("(" + Shard.NAME + ")@([^=]+)(?:=([0-9]{1,5})-([0-9]{1,5}))?");

    private ShardList() {}

    static List<Shard> parse(String text) {
        if (text.isBlank()) {
            return List.of();
        }
        var entries = text.split(",", -1);
        if (entries.length > MOST_SHARDS) {
            throw new IllegalArgumentException(
                    "there are at most %d shards".formatted(MOST_SHARDS));
        }
        var hasRanges = text.contains("=");
        var shards = new ArrayList<Shard>();
        for (var i = 0; i < entries.length; i++) {
            var entry = ENTRY.matcher(entries[i].strip());
            if (!entry.matches() || hasRanges != (entry.group(3) != null)) {
                throw new IllegalArgumentException(
                        "'%s' is not name@host:port%s, with a name of up to 32 letters, digits, - and _ that begins with a letter"
                                .formatted(Excerpt.of(entries[i]), hasRanges ? "=first-last" : ""));
            }
            var place = Place.parse(entry.group(2));
            if (place.isAnywhere()) {
                throw new IllegalArgumentException("clients can't connect to " + place);
            }
            var first = hasRanges ? Integer.parseInt(entry.group(3)) : start(i, entries.length);
            var last =
                    hasRanges ? Integer.parseInt(entry.group(4)) : start(i + 1, entries.length) - 1;
            shards.add(new Shard(entry.group(1), place.host(), place.port(), first, last));
        }
        return ShardMap.complete(shards);
    }

    /// The first slot of one of `count` equal ranges.
    private static int start(int index, int count) {
        return (index * Slots.COUNT + count / 2) / count;
    }

    static String print(List<Shard> shards) {
        return shards.stream()
                .map(each ->
                        "%s@%s=%s"
                                .formatted(
                                        each.name(),
                                        new Place(each.host(), each.port()),
                                        each.slots()))
                .collect(Collectors.joining(","));
    }

    /// @throws WrongConfiguration if `shard.name` and `shard.map` don't fit together
    static Optional<ShardMap> of(
            String name, String nameSource, List<Shard> all, String mapSource) {
        var own = all.stream().filter(shard -> shard.name().equals(name)).findFirst();
        if (own.isEmpty() && !(name.isEmpty() && all.isEmpty())) {
            throw new WrongConfiguration(
                    "shard.name is '%s' (%s), but must be one of shard.map (%s), which has %s"
                            .formatted(
                                    Excerpt.of(name),
                                    nameSource,
                                    mapSource,
                                    all.isEmpty()
                                            ? "no shards"
                                            : all.stream()
                                                    .map(Shard::name)
                                                    .collect(Collectors.joining(", "))));
        }
        return own.map(shard -> new ShardMap(all, shard));
    }
}
