package io.minidote.migration.importing;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.ingest.ItemCodec;
import io.minidote.doors.redis.rdb.Item;
import java.nio.charset.StandardCharsets;

/// A key of a source.
record KeyName(long database, Bytes key) {

    /// @param word from a connection whose characters are bytes
    static KeyName of(long database, String word) {
        return new KeyName(database, Bytes.owning(word.getBytes(StandardCharsets.ISO_8859_1)));
    }

    String word() {
        return new String(key.toArray(), StandardCharsets.ISO_8859_1);
    }

    @Override
    public String toString() {
        return ItemCodec.name(Item.skipped(database, key, ""));
    }
}
