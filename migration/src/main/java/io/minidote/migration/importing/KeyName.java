package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import io.minidote.base.Latin1;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.doors.redis.rdb.Item;

/// A key of a source.
record KeyName(long database, Bytes key) {

    /// @param word from a connection whose characters are bytes
    static KeyName of(long database, String word) {
        return new KeyName(database, Latin1.bytes(word));
    }

    String word() {
        return Latin1.text(key);
    }

    @Override
    public String toString() {
        return ItemCodec.name(Item.skipped(database, key, ""));
    }
}
