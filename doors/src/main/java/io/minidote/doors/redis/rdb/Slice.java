package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import java.util.List;
import java.util.Locale;

/// A part of a value. The slices of a value, in their order, create it at an empty key.
public record Slice(Kind kind, List<Bytes> words) {

    /// The meaning of the words. Numbers and stream ids are text.
    public enum Kind {
        /// The whole string.
        STRING,
        LIST,
        SET,

        /// Members, each with its score in the eight bytes of a `double`.
        SORTED_SET,

        /// Fields, each with its value.
        HASH,

        /// Fields, each with its value and its expiry in milliseconds, or 0.
        EXPIRING_HASH,

        /// For each entry of a stream: its id, the number of its words, and these words.
        ENTRIES,

        /// The last id of a stream, and the number of entries ever added.
        LAST_ID,

        /// The name of a group, its last delivered id, and the number of entries it has read, or
        /// -1.
        GROUP,

        /// A group and a consumer.
        CONSUMER,

        /// For each pending entry: group, consumer, id, time of delivery, number of deliveries.
        PENDING,

        /// The reason why Minidote can't hold the value. It cancels the slices before it.
        SKIPPED
    }

    /// The reason for skipping something of `length` bytes, with the setting that admits it.
    static String tooLong(String what, long length) {
        return String.format(
                Locale.ROOT,
                "%s has %,d bytes; %s",
                what,
                length,
                length > RdbInput.LONGEST
                        ? "limit.value can't admit more than 512 MiB"
                        : "it needs limit.value = \"%d MiB\" at every node, and 16 times that as heap"
                                .formatted(Math.ceilDiv(length, 1 << 20)));
    }

    public static Slice skipped(String why) {
        return new Slice(Kind.SKIPPED, List.of(Bytes.of(why)));
    }
}
