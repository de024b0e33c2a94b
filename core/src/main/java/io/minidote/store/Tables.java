package io.minidote.store;

import io.minidote.base.Bytes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The tables of one writer, with the memory that they hold beside the data. Only that writer's
/// thread may use it.
public final class Tables {

    /// Maximum number of records of a table that one [#step] examines.
    private static final int AT_A_TIME = 1 << 12;

    private final NavigableMap<Bytes, Table<?>> byBucket = new TreeMap<>();

    /// The bucket of the latest step. The tables take turns.
    private Bytes latest = Bytes.EMPTY;

    /// Notes the newest content of a bucket.
    public void note(Bytes bucket, KeyMap<?> content) {
        if (content instanceof TableView<?> view) {
            byBucket.put(bucket, view.table());
        } else {
            byBucket.remove(bucket);
        }
    }

    /// Bytes of the replaced records that are not free yet.
    public long oldBytes() {
        var bytes = 0L;
        for (var table : byBucket.values()) {
            bytes += table.oldBytes();
        }
        return bytes;
    }

    /// Bytes of all chunks that the newest versions and the old ones leave free.
    public long freeBytes() {
        return byBucket.values().stream().mapToLong(Table::freeBytes).sum();
    }

    /// Bytes of compacted chunks that wait for garbage collections.
    public long returningBytes() {
        return byBucket.values().stream().mapToLong(table -> table.compaction().returning()).sum();
    }

    /// Requests the compaction of the tables that have stayed sparse since the previous call.
    public void review() {
        byBucket.values().forEach(table -> table.compaction().review());
    }

    /// Requests the compaction of all tables with free memory.
    public void requestAll() {
        byBucket.values().forEach(table -> table.compaction().requestAll());
    }

    /// For tests: the next steps move every record.
    public void moveAll() {
        byBucket.values().forEach(table -> table.compaction().closeAll());
    }

    /// Works for about a millisecond on one table. It frees records whose views the garbage
    /// collector has found gone, or continues a compaction. The content of no view changes.
    ///
    /// @return whether there was work
    public boolean step() {
        return step(byBucket.tailMap(latest, false)) || step(byBucket.headMap(latest, true));
    }

    private boolean step(Map<Bytes, Table<?>> some) {
        for (var each : some.entrySet()) {
            if (each.getValue().reclaim(AT_A_TIME) || each.getValue().compact()) {
                latest = each.getKey();
                return true;
            }
        }
        return false;
    }

    /// Frees replaced records without a garbage collection, and compacts sparse tables. No read may
    /// be in progress, and no view but the newest may be read afterwards.
    public void dropOldVersions() {
        byBucket.values().forEach(Table::dropOldVersions);
    }
}
