package io.minidote.migration.importing;

import io.minidote.doors.redis.backup.ImportSize;
import io.minidote.doors.redis.rdb.Item;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/// The memory that the keys of an import need at a node of each shard.
final class NeededMemory {

    private final Router router;
    private final List<ImportSize> sizes;

    NeededMemory(Router router) {
        this.router = router;
        sizes = router.shards().stream().map(_ -> new ImportSize()).toList();
    }

    void add(Item item, int shard) {
        sizes.get(shard).add(item, System.currentTimeMillis());
    }

    long bytes(int shard) {
        return sizes.get(shard).bytes();
    }

    /// Describes the first shard that has too little memory.
    Optional<String> excess() {
        return IntStream.range(0, sizes.size())
                .filter(i -> bytes(i) > router.capacities().get(i).memory())
                .mapToObj(i ->
                        String.format(
                                Locale.ROOT,
                                "the keys need about %,d bytes, and memory.max allows %,d%s",
                                bytes(i),
                                router.capacities().get(i).memory(),
                                router.shards().get(i).place()))
                .findFirst();
    }
}
