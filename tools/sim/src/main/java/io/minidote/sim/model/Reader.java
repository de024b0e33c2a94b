package io.minidote.sim.model;

import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.StringValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The data as a replica with some commits must show it at a time.
///
/// @param commits their numbers
/// @param now in milliseconds since 1970
/// @param drafted the ends of lives that a running request has changed
record Reader(BitSet commits, long now, Map<Place, Long> drafted) {

    /// A time at which nothing has expired.
    static final long BEFORE_ALL = -1;

    private static final int LISTED = 40;

    Reader(BitSet commits, long now) {
        this(commits, now, Collections.emptyMap());
    }

    /// The updates that count: those that have seen every deletion of their object.
    History history(Place place, DataType<?, ?, ?> type) {
        var all = new History(place.updates(type)).where(it -> commits.get(it.commit().number));
        if (all.isEmpty()) {
            return all;
        }
        for (var at = place; at != null; at = at.parent) {
            if (!at.updates(Deletions.TYPE).isEmpty()
                    && (at.parent == null
                            ? at.isDeletable(place.outermost(type))
                            : at.equals(place) && at.isDeletable(type))) {
                var deletions = history(at, Deletions.TYPE).latest();
                all = all.where(update -> deletions.stream().allMatch(update::saw));
            }
        }
        return place.key().wholeValues.without(all, commits, type, place.parent == null);
    }

    /// The end of the life that counts at a place, in milliseconds since 1970.
    long end(Place place) {
        var own = drafted.get(place);
        if (own != null) {
            return own;
        }
        var lives = history(place, Expiry.TYPE);
        return lives.isEmpty() ? Lives.NEVER : Lives.end(lives, assignment(place));
    }

    Optional<Update> assignment(Place place) {
        return Strings.assignment(history(place, StringValue.TYPE));
    }

    boolean hasEnded(Place place) {
        return place.expires(StringValue.TYPE) && end(place) <= now;
    }

    /// The value of an object that is no map, also if it has expired.
    Expected value(Place place, DataType<?, ?, ?> type) {
        return Meanings.of(type, history(place, type));
    }

    /// Whether an object meets a condition. For a map it is one in a field that has not expired.
    boolean has(Place place, DataType<?, ?, ?> type, Predicate<Expected> condition) {
        if (!Fields.isMap(type)) {
            return condition.test(value(place, type));
        }
        for (var field : place.fields(type).values()) {
            for (var inner : field.types()) {
                if (has(field, inner, condition) && !(field.expires(inner) && hasEnded(field))) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Whether an object that can have the life of this place meets a condition.
    boolean hasContent(Place place, Predicate<Expected> condition) {
        return place.types().stream()
                .filter(type -> place.parent == null || type == StringValue.TYPE)
                .anyMatch(type -> has(place, type, condition));
    }

    /// The updates of a place, for a message. Each names the latest earlier ones that it had seen.
    String describe(Place place, DataType<?, ?, ?> type) {
        var all = new ArrayList<Update>();
        for (var at = place; at != null; at = at.parent) {
            all.addAll(at.updates(Deletions.TYPE));
            all.addAll(at.updates(Expiry.TYPE));
        }
        for (var each : place.types()) {
            if (each == type
                    || type == Expiry.TYPE
                    || each == StringValue.TYPE && !place.updates(Expiry.TYPE).isEmpty()) {
                all.addAll(place.updates(each));
            }
        }
        all.removeIf(update -> !commits.get(update.commit().number));
        all.sort(
                Comparator.<Update>comparingInt(it -> it.commit().number)
                        .thenComparingInt(Update::index));
        var history = new History(all);
        var text = new StringBuilder("the updates:");
        for (var update : all.subList(Math.max(0, all.size() - LISTED), all.size())) {
            var seen = history.where(update::saw).latest().stream().map(it -> it.commit().number);
            text.append(
                    "%n  #%d %s, after %s: %s"
                            .formatted(
                                    update.commit().number,
                                    update.commit(),
                                    seen.toList(),
                                    brief(update.operation())));
        }
        return text.toString();
    }

    /// The beginning of a long value.
    static String brief(@Nullable Object value) {
        var text = String.valueOf(value).replaceAll("(.{1,5}?)\\1{9,}", "$1…");
        return text.length() > 400 ? text.substring(0, 400) + "…" : text;
    }
}
