package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.ReadContext;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.shard.Slots;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// CLUSTERSCAN of Valkey: a scan of one shard after the other.
///
/// A cursor is `END-{TAG}-PLACE`. The tag has the first slot that is not done, so clients route the
/// cursor like a key. The place counts for the slots from there to before `END`. If a move has
/// changed that range, its scan begins again, and misses no key.
public final class ClusterScan {

    private static final Bytes ZERO = Bytes.of(0);
    private static final int LONGEST_CURSOR = 128;
    private static final Pattern CURSOR = Pattern.compile("([^{]*)-\\{[^}]*}-([0-9]{1,20})");
    private static final Answer INVALID = Answer.error("Invalid cursor");

    /// For each slot, the smallest positive number whose text is in it. Made at the first scan.
    private static final class Tags {
        private static final int[] BY_SLOT = new int[Slots.COUNT];

        static {
            for (int tag = 1, found = 0; found < Slots.COUNT; tag++) {
                var slot = Slots.of(Bytes.of(tag));
                if (BY_SLOT[slot] == 0) {
                    BY_SLOT[slot] = tag;
                    found++;
                }
            }
        }

        private Tags() {}
    }

    private ClusterScan() {}

    /// Any shard answers the first request.
    public static int slot(List<Bytes> words) {
        return isCursor(words.get(1)) ? Slots.of(words.get(1)) : Slots.NONE;
    }

    private static boolean isCursor(Bytes word) {
        return word.length() <= LONGEST_CURSOR && CURSOR.matcher(word.text()).matches();
    }

    public static Answer page(ReadContext context, Request request) {
        var others = new ArrayList<>(request.from(0).subList(0, 2));
        var only = Slots.NONE;
        for (var i = 2; i < request.size(); i += 2) {
            if (i + 1 == request.size()) {
                return Errors.SYNTAX;
            } else if (!request.isKeyword(i, "SLOT")) {
                others.addAll(List.of(request.word(i), request.word(i + 1)));
            } else if (only != Slots.NONE) {
                return Answer.error("SLOT option can only be specified once");
            } else {
                var slot = request.word(i + 1).integer().orElse(-1);
                if (slot < 0 || slot >= Slots.COUNT) {
                    return Answer.error("Invalid or out of range slot");
                }
                only = (int) slot;
            }
        }
        var slot = only;
        var scan =
                new Request(
                        request.bucket(),
                        others.toArray(Bytes[]::new),
                        request.seed(),
                        request.door(),
                        request.login());
        return ScanOptions.read(scan, 2, null, options -> page(context, request, slot, options));
    }

    /// @param only the slot of the option, or [Slots#NONE]
    private static Answer page(
            ReadContext context, Request request, int only, ScanOptions options) {
        var word = request.word(1);
        if (word.equals(ZERO)) {
            return Answer.many(new Answer.Bulk(cursor(0, Math.max(0, only), 0)), Answer.NOTHING);
        }
        if (!isCursor(word)) {
            return INVALID;
        }
        var parts = CURSOR.matcher(word.text()).results().findFirst().orElseThrow();
        var place = ScanOptions.place(Bytes.of(parts.group(2)));
        if (place.isEmpty()) {
            return INVALID;
        }
        var first = Slots.of(word);
        if (only != Slots.NONE && only != first) {
            return Answer.error("Cursor slot mismatch with SLOT argument");
        }
        var shards = request.door().shards();
        var end =
                only == first ? first + 1 : shards == null ? Slots.COUNT : shards.own().last() + 1;
        var behind = only == first || end == Slots.COUNT ? ZERO : cursor(0, end, 0);
        return Scans.keys(
                context,
                request,
                parts.group(1).equals(Integer.toString(end)) ? place.getAsLong() : 0,
                options,
                key -> {
                    var slot = Slots.of(key);
                    return slot >= first && slot < end;
                },
                next -> next == 0 ? behind : cursor(end, first, next));
    }

    private static Bytes cursor(int end, int first, long place) {
        return Bytes.of(end + "-{" + Tags.BY_SLOT[first] + "}-" + place);
    }
}
