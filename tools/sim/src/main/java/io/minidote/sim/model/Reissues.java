package io.minidote.sim.model;

import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.DisableWinsFlag;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.LastWriterWinsRegister;
import io.minidote.crdt.RemoveWinsSet;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.TwoPhaseSet;
import io.minidote.transaction.Transaction;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The rule for a reissue: it has the result that its original would have if it arrived now.
///
/// docs/consistency.md names the conflicts that a forgotten replica can't win or lose as after a
/// healed partition. An object with such a conflict keeps the result of the reissue.
record Reissues(Commits commits) {

    private static final String NO_CONTENT = "no content";

    /// The types that drop the loser of two concurrent assignments when both are stable.
    private static final List<DataType<?, ?, ?>> HIDE_LOSERS =
            List.of(StringValue.TYPE, LastWriterWinsRegister.TYPE, ScoredSet.TYPE);

    void judge(Commit reissue, Transaction.Reissued transaction) {
        var original = reissue.original;
        var isThere =
                original.issues.stream()
                        .anyMatch(it -> it.number != reissue.number && reissue.saw(it));
        if (transaction.effects().isEmpty()
                && (!reissue.isReissue()
                        || isThere
                        || original.isListed
                        || original.hasId && transaction.once().isEmpty())) {
            return; // it only tells that nothing is missing; a client may have repeated its request
        } else if (!reissue.isReissue() || isThere) {
            throw new Mismatch(
                    "%s repeats a transaction that %s",
                    reissue, isThere ? "its replica has" : "no log has had");
        }
        var late = arrive(reissue, new BitSet());
        var sparing = original.expiries.isEmpty() ? late : arrive(reissue, original.expiries);
        var objects =
                Stream.concat(original.changes.stream(), reissue.changes.stream())
                        .map(change -> Map.entry(change.place(), change.type()))
                        .distinct()
                        .toList();
        for (var object : objects) {
            var place = object.getKey();
            var type = object.getValue();
            // Content that had only looked expired stays. That is certain if the clock was far
            // ahead.
            if (!hasExpiries(original, place.key())
                    || type != Expiry.TYPE && !isSame(place, type, reissue, sparing)) {
                compare(place, type, reissue, mustSpare(original, place) ? sparing : late);
            }
        }
    }

    /// The original as a transaction that arrives now.
    ///
    /// @param without the indexes of the changes that it leaves out
    private Commit arrive(Commit reissue, BitSet without) {
        var original = reissue.original;
        var seen = reissue.before();
        reissue.before().stream()
                .filter(it -> !hasSeen(original, commits.get(it)))
                .forEach(seen::clear);
        var late = commits.imagined(reissue.first, original.time, seen);
        late.author = "the original";
        late.level = original.level;
        late.madeAs = Collections.max(List.of(original.first, reissue.first));
        for (var i = without.nextClearBit(0);
                i < original.changes.size();
                i = without.nextClearBit(i + 1)) {
            var change = original.changes.get(i);
            change.place().add(change.type(), late.update(change.update().operation(), null));
        }
        return late;
    }

    private static boolean hasExpiries(Commit original, Place key) {
        return original.expiries.stream()
                .anyMatch(it -> original.changes.get(it).place().key().equals(key));
    }

    /// An assignment replaces the content of its key under a right clock, too.
    private static boolean mustSpare(Commit original, Place place) {
        return (original.tooEarly.contains(place) || original.tooEarly.contains(place.key()))
                && original.changes.stream()
                        .noneMatch(it ->
                                it.place().equals(place.key())
                                        && it.update().operation()
                                                instanceof StringValue.Operation.Assign);
    }

    private static Reader healed(Commit reissue, Commit late) {
        var commits = reissue.before();
        commits.set(late.number);
        return new Reader(commits, Reader.BEFORE_ALL);
    }

    private static boolean isSame(
            Place place, DataType<?, ?, ?> type, Commit reissue, Commit late) {
        return type != Deletions.TYPE
                && value(healed(reissue, late), place, type)
                        .equals(value(new Reader(reissue.past, Reader.BEFORE_ALL), place, type));
    }

    /// A reissue that the original had seen counts under each of its dots.
    private static boolean hasSeen(Commit original, Commit other) {
        return other.original.issues.stream().anyMatch(original::saw);
    }

    private void compare(Place place, DataType<?, ?, ?> type, Commit reissue, Commit late) {
        var healed = healed(reissue, late);
        if (type == Deletions.TYPE || isOpen(place, type, reissue, late)) {
            return;
        }
        var reissued = new Reader(reissue.past, Reader.BEFORE_ALL);
        var isLife = type == Expiry.TYPE;
        var expected = isLife ? life(healed, reissued, place) : value(healed, place, type);
        var found = isLife ? life(reissued, healed, place) : value(reissued, place, type);
        var lacksContent = isLife && (expected.equals(NO_CONTENT) || found.equals(NO_CONTENT));
        if (!expected.equals(found)
                && !(lacksContent && hasOpenContent(place, reissue, late))
                && !lacksOnlyLosers(place, type, reissue, late)) {
            var both = (BitSet) reissue.past.clone();
            both.set(late.number);
            throw new Mismatch(
                    "%s changes the %s at %s otherwise than its original%n  expected: %s%n  found:    %s%n%s",
                    reissue,
                    type.name(),
                    place,
                    Reader.brief(expected),
                    Reader.brief(found),
                    new Reader(both, Reader.BEFORE_ALL).describe(place, type));
        }
    }

    /// Whether an object may have another result than after a healed partition.
    private boolean isOpen(Place place, DataType<?, ?, ?> type, Commit reissue, Commit late) {
        return restsOnMissing(place, type, reissue)
                || restsOnRevived(place, type, reissue)
                || hasStatedConflict(place, type, late, healed(reissue, late));
    }

    /// Whether such an object may be the only content beside a life.
    private boolean hasOpenContent(Place place, Commit reissue, Commit late) {
        return late.changes.stream()
                .filter(it -> it.place().equals(place) || it.place().key().equals(place))
                .anyMatch(it ->
                        isOpen(it.place(), it.type(), reissue, late)
                                || lacksOnlyLosers(it.place(), it.type(), reissue, late));
    }

    /// Whether a value differs only because an unseen assignment stays lost. The cluster has then
    /// shown the value that the original had seen, or the original has beaten that assignment
    /// before it removed its own. The reissue has the original's result.
    private boolean lacksOnlyLosers(
            Place place, DataType<?, ?, ?> type, Commit reissue, Commit late) {
        if (!HIDE_LOSERS.contains(type)) {
            return false;
        }
        var expected = parts(healed(reissue, late).commits(), place, type);
        var found = parts(reissue.past, place, type);
        var shown = parts(reissue.before(), place, type);
        var seen = parts(late.before(), place, type);
        var own = parts(late.past, place, type);
        return !expected.equals(found)
                && Stream.concat(expected.keySet().stream(), found.keySet().stream())
                        .filter(it -> !Objects.equals(expected.get(it), found.get(it)))
                        .allMatch(it ->
                                Objects.equals(found.get(it), own.get(it))
                                        && (Objects.equals(shown.get(it), seen.get(it))
                                                || hasWonEarlier(place, type, it, reissue)));
    }

    /// Whether the value of the original wins at a part of an object, before its last change there.
    private boolean hasWonEarlier(
            Place place, DataType<?, ?, ?> type, Object part, Commit reissue) {
        var changes = reissue.original.changes;
        return IntStream.range(0, changes.size())
                .filter(it ->
                        changes.get(it).place().equals(place) && changes.get(it).type() == type)
                .skip(1)
                .anyMatch(next -> {
                    var later = new BitSet();
                    later.set(next, changes.size());
                    var begun = arrive(reissue, later);
                    var own = parts(begun.past, place, type).get(part);
                    return own != null
                            && own.equals(
                                    parts(healed(reissue, begun).commits(), place, type).get(part));
                });
    }

    /// The scores of a sorted set by their members, or the one value of another object.
    private static Map<Object, Object> parts(BitSet commits, Place place, DataType<?, ?, ?> type) {
        var object = new Reader(commits, Reader.BEFORE_ALL).value(place, type);
        var parts = new LinkedHashMap<Object, Object>();
        if (type == ScoredSet.TYPE) {
            for (var each : (List<?>) object.value()) {
                var member = (Map.Entry<?, ?>) each;
                parts.put(member.getKey(), member.getValue());
            }
        } else if (object.mustExist()) {
            parts.put(type, object.value());
        }
        return parts;
    }

    /// A life counts only beside content. One history may leave open whether there is any, because
    /// the logged removal from a list names no values. The other then decides that for both.
    private static String life(Reader reader, Reader other, Place place) {
        var hasContent =
                reader.hasContent(place, Expected::mustExist)
                        || reader.hasContent(place, Expected::mayExist)
                                && other.hasContent(place, Expected::mustExist);
        return hasContent ? Lives.text(reader.end(place)) : NO_CONTENT;
    }

    /// A reissued list or document names other positions. It must still add the same elements.
    private static Object value(Reader reader, Place place, DataType<?, ?, ?> type) {
        if (type == Sequence.TYPE) {
            return reader.history(place, type)
                    .operations(Lists.Difference.class)
                    .filter(Lists.Difference::isInsert)
                    .toList();
        }
        return type == JsonDocument.TYPE ? "" : reader.value(place, type).value();
    }

    /// Whether the original had seen a change of the object that is not reissued. A log has only
    /// what an operation has changed after that: not a second add of an element, or a second reset.
    private static boolean restsOnMissing(Place place, DataType<?, ?, ?> type, Commit reissue) {
        return Stream.of(
                        place.updates(type),
                        place.updates(Deletions.TYPE),
                        place.key().updates(Deletions.TYPE))
                .flatMap(List::stream)
                .map(Update::commit)
                .filter(reissue.original::saw)
                .anyMatch(seen -> seen.original.issues.stream().noneMatch(reissue::saw));
    }

    /// Whether the original had seen a deletion win against an update of its replica. The reissue
    /// of that update follows the deletion, so the original has found less to change.
    private static boolean restsOnRevived(Place place, DataType<?, ?, ?> type, Commit reissue) {
        var original = reissue.original;
        var deletions =
                Stream.of(place, place.key())
                        .flatMap(it -> it.updates(Deletions.TYPE).stream())
                        .map(Update::commit)
                        .filter(it -> hasSeen(original, it))
                        .toList();
        return place.updates(type).stream()
                .map(Update::commit)
                .filter(it -> it.isReissue() && reissue.saw(it) && hasSeen(original, it))
                .anyMatch(revived ->
                        deletions.stream()
                                .anyMatch(it ->
                                        it != revived
                                                && revived.saw(it)
                                                && !hasSeen(revived.original, it)));
    }

    private boolean hasStatedConflict(
            Place place, DataType<?, ?, ?> type, Commit late, Reader healed) {
        for (var at = place; at != null; at = at.parent) {
            if (!unseen(at, Deletions.TYPE, late, healed).isEmpty()) {
                return true;
            }
        }
        if (place.key().wholeValues.hasUnseen(late, healed.commits())) {
            return true;
        }
        var unseen = unseen(place, type, late, healed);
        return switch (type.empty()) {
            case RemoveWinsSet _, DisableWinsFlag _, TwoPhaseSet _ -> !unseen.isEmpty();
            case Expiry _ ->
                    !unseen.isEmpty() || !unseen(place, StringValue.TYPE, late, healed).isEmpty();
            case StringValue _ ->
                    !unseen.isEmpty() && Strings.isEdited(healed.history(place, type));
            default -> false;
        };
    }

    private static History unseen(Place place, DataType<?, ?, ?> type, Commit late, Reader healed) {
        return healed.history(place, type).where(update -> !late.saw(update.commit()));
    }
}
