package io.minidote.doors.redis.command;

import io.minidote.base.Bytes;
import io.minidote.shard.Slots;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The positions of the keys in a request, and the command's access to them.
///
/// @param first 0 if no key has a fixed position
/// @param last counted from the end where it is negative
/// @param bucketBefore the distance from each key back to the word with its bucket; 0 if the keys
///   are in the connection's database
/// @param movable finds further keys, whose positions depend on the request
/// @param access null for a command that reads the values of its keys
public record Keys(
        int first,
        int last,
        int step,
        int bucketBefore,
        @Nullable Finder movable,
        @Nullable Access access) {

    public static final Keys NONE = at(0, 0, 0);
    public static final Keys ONE = at(1, 1, 1);
    public static final Keys SECOND = at(2, 2, 1);
    public static final Keys TWO = at(1, 2, 1);
    public static final Keys ALL = at(1, -1, 1);
    public static final Keys ALL_BUT_LAST = at(1, -2, 1);

    private static final Pattern INTEGER = Pattern.compile("\\s*([+-]?[0-9]{1,18})");

    @FunctionalInterface
    public interface Finder {
        /// Adds the keys to `found`. Returns false if the request has an invalid number of keys.
        boolean add(List<Bytes> words, List<Bytes> found);
    }

    @FunctionalInterface
    public interface Access {
        /// @param place of the key among the keys
        KeyAccess of(List<Bytes> words, int place);
    }

    public static Keys at(int first, int last, int step) {
        return new Keys(first, last, step, 0, null, null);
    }

    /// The word at `at` gives the number of keys behind it.
    public static Keys counted(int at) {
        return NONE.andCounted(at, 1);
    }

    /// @param distance between two of the counted keys
    public Keys andCounted(int at, int distance) {
        return and((words, found) -> {
            var count = count(words.get(at));
            if (count < 1 || (count - 1L) * distance >= words.size() - at - 1) {
                return false;
            }
            for (var i = 0; i < count; i++) {
                found.add(words.get(at + 1 + i * distance));
            }
            return true;
        });
    }

    /// The integer at the beginning of a word, as Redis reads it here: the command itself may
    /// refuse the word.
    private static int count(Bytes word) {
        var whole = word.integer();
        if (whole.isPresent()) {
            return (int) whole.getAsLong(); // nearly always
        }
        var beginning = INTEGER.matcher(word.text());
        return beginning.lookingAt() ? (int) Long.parseLong(beginning.group(1)) : 0;
    }

    public Keys and(Finder more) {
        return new Keys(first, last, step, bucketBefore, more, access);
    }

    public Keys behindBucket(int distance) {
        return new Keys(first, last, step, distance, movable, access);
    }

    public Keys as(KeyAccess all) {
        return as(all, all);
    }

    public Keys as(KeyAccess ofFirst, KeyAccess ofOthers) {
        return new Keys(
                first, last, step, bucketBefore, movable, (_, at) -> at == 0 ? ofFirst : ofOthers);
    }

    /// For an access that depends on the words of the request.
    public Keys as(Function<List<Bytes>, KeyAccess> all) {
        return new Keys(first, last, step, bucketBefore, movable, (words, _) -> all.apply(words));
    }

    /// Whether word 1 is the only key.
    public boolean isOne() {
        return last == 1 && movable == null;
    }

    public boolean exist() {
        return first > 0 || movable != null;
    }

    /// The position of the last fixed key in a request with so many words; -1 if there is none.
    public int lastOf(int words) {
        return first == 0 ? -1 : last < 0 ? words + last : Math.min(last, words - 1);
    }

    /// The bucket of the fixed key at a position.
    public Bytes bucket(Request request, int at) {
        return bucketBefore == 0 ? request.bucket() : request.word(at - bucketBefore);
    }

    /// The keys; empty if the request has an invalid number of keys.
    public Optional<List<Bytes>> in(List<Bytes> words) {
        var found = new ArrayList<Bytes>();
        for (int i = first, end = lastOf(words.size()); i <= end; i += step) {
            found.add(words.get(i));
        }
        return movable == null || movable.add(words, found) ? Optional.of(found) : Optional.empty();
    }

    /// @param place of the key among the keys
    public KeyAccess accessTo(List<Bytes> words, int place) {
        return access == null ? KeyAccess.READ : access.of(words, place);
    }

    /// The [common slot][Slots#common] of the keys.
    public int slot(List<Bytes> words) {
        var slot = Slots.NONE;
        if (movable != null) {
            for (var key : in(words).orElse(List.of())) {
                slot = Slots.common(slot, Slots.of(key));
            }
            return slot;
        }
        for (int i = first, end = lastOf(words.size()); i <= end; i += step) {
            if (bucketBefore == 0 || Slots.divide(words.get(i - bucketBefore))) {
                slot = Slots.common(slot, Slots.of(words.get(i)));
            }
        }
        return slot;
    }
}
