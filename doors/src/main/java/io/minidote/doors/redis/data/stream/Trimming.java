package io.minidote.doors.redis.data.stream;

import io.minidote.crdt.EntryStream;
import io.minidote.crdt.StreamOperation;
import io.minidote.crdt.lanes.StreamEntry;
import io.minidote.crdt.lanes.StreamId;
import io.minidote.doors.redis.data.OptionReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The limits of a stream, from the options of one XADD or XTRIM.
final class Trimming {

    /// With `~`, entries are removed in multiples of this, as in Redis, which removes whole nodes.
    private static final int NODE = 100;

    /// The default of LIMIT with `~`.
    private static final long USUAL_LIMIT = 100L * NODE;

    private static final String BOTH =
            "syntax error, MAXLEN and MINID options at the same time are not compatible";

    /// The maximum number of entries.
    private long length = Long.MAX_VALUE;

    /// The smallest id that stays, besides late entries: see [EntryStream#sparingLate].
    private StreamId least = StreamId.ZERO;

    /// The maximum number of entries to remove at once.
    private long limit;

    /// The number of removed entries is a multiple of this.
    private int step = 1;

    private boolean isSaid;
    private boolean isLimited;
    private @Nullable StreamReferences references;

    /// The operations that trim a stream. If the groups count, `step` only rounds the limit.
    List<StreamOperation> of(EntryStream stream) {
        if (references == null || references == StreamReferences.KEEPREF) {
            var upTo = upTo(stream);
            return upTo.isEmpty() ? List.of() : List.of(new StreamOperation.Trim(upTo.get()));
        }
        var needed = references.needed(stream);
        var end = least.previous().map(stream::sparingLate).orElse(StreamId.GREATEST);
        var most =
                Math.min(
                        limit < stream.size() ? limit / step * step : limit,
                        least.equals(StreamId.ZERO) ? stream.size() - length : stream.size());
        var gone = new ArrayList<StreamId>();
        for (var from = Optional.of(StreamId.ZERO); from.isPresent() && gone.size() < most; ) {
            var page =
                    stream.range(
                            from.get(),
                            Collections.min(List.of(end, needed.delivered())),
                            (int) Math.min(NODE, most - gone.size()));
            page.stream()
                    .map(StreamEntry::id)
                    .filter(id -> !needed.contains(id))
                    .forEach(gone::add);
            from = page.isEmpty() ? Optional.empty() : page.getLast().id().next();
        }
        return references.remove(stream, gone);
    }

    /// The id up to which entries are removed; empty if none are.
    private Optional<StreamId> upTo(EntryStream stream) {
        var kept = least.previous().map(stream::sparingLate).flatMap(StreamId::next).orElse(least);
        var tooMany = Math.max(stream.size() - length, stream.countBelow(kept));
        var all = tooMany >= stream.size() && tooMany <= limit;
        var gone = all ? tooMany : Math.min(tooMany, limit) / step * step;
        return gone <= 0 ? Optional.empty() : stream.upToAllBut(stream.size() - gone);
    }

    // --- parsing

    /// @return whether the next word was one of these options
    boolean reads(OptionReader options) {
        if (options.skips("MAXLEN", 1)) {
            begin(options);
            length = options.nextInteger();
            if (length < 0) {
                options.fail("The MAXLEN argument must be >= 0.");
            }
        } else if (options.skips("MINID", 1)) {
            begin(options);
            least = options.nextId(0);
        } else if (options.skips("LIMIT", 1)) {
            limit = options.nextInteger();
            isLimited = true;
            if (limit < 0) {
                options.fail("The LIMIT argument must be >= 0.");
            }
        } else if (references == null) {
            references = StreamReferences.read(options);
            return references != null;
        } else {
            return false;
        }
        return true;
    }

    private void begin(OptionReader options) {
        if (isSaid) {
            options.fail(BOTH);
        }
        isSaid = true;
        if (options.skips("~", 1)) {
            step = NODE;
        } else {
            var _ = options.skips("=", 1);
        }
    }

    /// @param mustTrim whether the request must contain a limit
    void end(OptionReader options, boolean mustTrim) {
        if (limit > 0 && !isSaid) {
            options.fail(
                    "syntax error, LIMIT cannot be used without specifying a trimming strategy");
        } else if (mustTrim && !isSaid) {
            options.fail("syntax error, XTRIM must be called with a trimming strategy");
        } else if (isLimited && step != NODE) {
            options.fail("syntax error, LIMIT cannot be used without the special ~ option");
        }
        if (limit == 0) {
            limit = step == NODE && !isLimited ? USUAL_LIMIT : Long.MAX_VALUE;
        }
    }
}
