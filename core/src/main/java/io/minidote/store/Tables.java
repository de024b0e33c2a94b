package io.minidote.store;

import io.minidote.base.Bytes;
import java.util.Map;
import java.util.TreeMap;

/// The tables of one writer, with the memory that they hold beside the data. Only that writer's
/// thread may use it.
public final class Tables {

    /// Maximum number of records of a table that one [#reclaim] examines.
    private static final int AT_A_TIME = 1 << 16;

    private final Map<Bytes, Table<?>> byBucket = new TreeMap<>();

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

    /// Frees records whose views the garbage collector has found gone. Otherwise only the updates
    /// of a table do so.
    public void reclaim() {
        byBucket.values().forEach(table -> table.reclaim(AT_A_TIME));
    }

    /// Frees replaced records without a garbage collection. No view but the newest may be read
    /// afterwards.
    public void dropOldVersions() {
        byBucket.values().forEach(Table::dropOldVersions);
    }
}
