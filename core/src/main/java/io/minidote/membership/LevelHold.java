package io.minidote.membership;

import io.minidote.base.Bytes;
import io.minidote.crdt.GrowOnlySet;
import io.minidote.crdt.Key;
import io.minidote.transaction.Transaction;
import java.util.Comparator;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/// An operator's order that no member requires a higher format level, so that each can go back to
/// its earlier release.
///
/// Orders are replicated data: the elements `holds NUMBER LEVEL` and `releases NUMBER` of the set
/// at [#KEY]. So they outlast restarts and members. The highest number counts, and of concurrent
/// orders the hold.
///
/// @param number of the latest order; 0 if there is none
/// @param level empty unless a level is held
public record LevelHold(int number, OptionalInt level) {

    public static final Key<GrowOnlySet, GrowOnlySet.Operation, GrowOnlySet.Operation> KEY =
            new Key<>(Upgrade.BUCKET, Bytes.of("level hold"), GrowOnlySet.TYPE);

    /// The command that ends a hold.
    public static final String RELEASE = "minidote admin release-level";

    private static final Pattern ELEMENT =
            Pattern.compile("(?:holds|releases) ([0-9]{1,9})(?: ([0-9]{1,9}))?");

    private static final Comparator<LevelHold> ORDER =
            Comparator.comparingInt(LevelHold::number).thenComparingInt(it -> it.level.orElse(-1));

    /// @param stored the set at [#KEY]
    public static LevelHold of(GrowOnlySet stored) {
        var latest = new LevelHold(0, OptionalInt.empty());
        for (var element : stored.elements().list()) {
            var found = ELEMENT.matcher(element.text());
            if (found.matches()) {
                var order =
                        new LevelHold(
                                Integer.parseInt(found.group(1)),
                                found.group(2) == null
                                        ? OptionalInt.empty()
                                        : OptionalInt.of(Integer.parseInt(found.group(2))));
                latest = ORDER.compare(order, latest) > 0 ? order : latest;
            }
        }
        return latest;
    }

    public boolean isHeld() {
        return level.isPresent();
    }

    /// Whether it keeps the members from this level.
    public boolean prevents(int wanted) {
        return limit(wanted) < wanted;
    }

    /// The highest level up to `wanted` that it allows.
    public int limit(int wanted) {
        return Math.min(wanted, level.orElse(wanted));
    }

    public Transaction hold(int at) {
        return Transaction.adding(KEY, "holds " + (number + 1) + " " + at);
    }

    public Transaction release() {
        return Transaction.adding(KEY, "releases " + (number + 1));
    }

    /// The reason why the level is too low for a request.
    ///
    /// @param otherwise the reason if no level is held
    public String refusal(String otherwise) {
        return prevents(Upgrade.LEVEL)
                ? "this needs a higher format level, but level %d is held: '%s' ends the hold"
                        .formatted(level.getAsInt(), RELEASE)
                : otherwise;
    }
}
