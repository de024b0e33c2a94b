package io.minidote.migration.importing;

import io.minidote.doors.redis.Commands;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.doors.redis.rdb.Item;
import io.minidote.migration.load.NeededRoom;
import io.minidote.migration.load.Progress;
import java.util.List;

/// Estimates the memory of an import, and lists the items that would be skipped.
final class DryRun implements Import {

    private final Router router;
    private final Progress progress;
    private final List<Progress> parts;
    private final List<NeededRoom> needed;
    private long skipped;
    private boolean hasCommands;

    public DryRun(Router router, Sources sources, Progress progress) {
        this.router = router;
        this.progress = progress;
        parts = sources.divide(progress);
        needed = router.estimates();
    }

    @Override
    public Destination destination(int source) {
        return new Destination(router, parts.get(source)) {
            @Override
            Position begin(Position start, boolean withCommands) {
                hasCommands = withCommands;
                return start;
            }

            @Override
            void add(Item item, Position before) {
                progress.count(item);
                router.route(item, DryRun.this::check);
            }

            @Override
            void commit(Position reached) {}
        };
    }

    private void check(Item item, int shard) {
        var databases = router.limits().get(shard).databases();
        var obstacle =
                IndexCommands.includes(item)
                        ? IndexCommands.obstacle(item)
                        : Commands.obstacle(item, databases);
        if (obstacle.isEmpty()) {
            needed.get(shard).add(item);
        } else if (!item.continues() || item.database() < databases) {
            skipped++;
            progress.note("would skip %s: %s", ItemCodec.name(item), obstacle.get());
        }
    }

    @Override
    public boolean finish() {
        progress.say("the source has %s; %,d would be skipped", progress.counts(), skipped);
        for (var i = 0; i < router.shards().size(); i++) {
            progress.say(
                    "the keys need about %,d bytes of memory at each node%s%s",
                    needed.get(i).memory(),
                    router.shards().get(i).place(),
                    hasCommands ? ", without the data that the commands add" : "");
        }
        var excess = router.excess(needed);
        excess.ifPresent(why -> progress.say("that is too much: %s", why));
        return skipped == 0 && excess.isEmpty();
    }
}
