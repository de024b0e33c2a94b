package io.minidote.cli.importing;

import io.minidote.doors.redis.Commands;
import io.minidote.doors.redis.backup.ImportSize;
import io.minidote.doors.redis.ingest.Items;
import io.minidote.doors.redis.rdb.Item;

/// Estimates the memory of an import, and lists the items that would be skipped.
public final class DryRun extends Destination {

    private final ImportSize size = new ImportSize();
    private long skipped;
    private boolean hasCommands;

    public DryRun(Capacity capacity, Progress progress) {
        super(capacity, progress);
    }

    @Override
    Position begin(Position start, boolean hasCommands) {
        this.hasCommands = hasCommands;
        return start;
    }

    @Override
    void add(Item item, Position before) {
        progress.count(item);
        var obstacle = Commands.obstacle(item, capacity.databases());
        if (obstacle.isEmpty()) {
            size.add(item, System.currentTimeMillis());
        } else if (!item.continues() || item.database() < capacity.databases()) {
            skipped++;
            progress.note("would skip %s: %s", Items.name(item), obstacle.get());
        }
    }

    @Override
    boolean finish(Position end) {
        var bytes = size.bytes();
        progress.say("the source has %s; %,d would be skipped", progress.counts(), skipped);
        progress.say(
                "the keys need about %,d bytes of memory at each node%s",
                bytes, hasCommands ? ", without the data that the commands add" : "");
        if (bytes > capacity.memory()) {
            progress.say("that is too much: memory.max allows %,d", capacity.memory());
        }
        return skipped == 0 && bytes <= capacity.memory();
    }
}
