package io.minidote.sim.model;

import io.minidote.clock.HybridTime;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Replacements;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.replica.ExpirySettings;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// The requests that have replaced or created the whole value of one key, and the rules for them.
final class WholeValues {

    /// @param mayLose false if it has no way to undo its content
    /// @param isDocument whether it writes nothing but a document
    /// @param keepsLife whether it is a `JSON.SET` of an existing key
    private record Replacement(
            Commit commit, boolean mayLose, boolean isDocument, boolean keepsLife) {

        /// Two documents decide by their roots.
        boolean undoes(Replacement other) {
            return beats(commit, other.commit) && !(keepsLife && other.isDocument);
        }
    }

    /// A `JSON.SET` without a record. The replica of an older value removes that.
    ///
    /// @param millis the time of day at its replica
    private record Unrecorded(Commit commit, long millis) {}

    /// @param millis the time of day at which it has found the key empty
    private record Creation(Commit commit, long millis) {}

    private final List<Replacement> replacements = new ArrayList<>();
    private final List<Creation> creations = new ArrayList<>();
    private final List<Unrecorded> unrecorded = new ArrayList<>();

    void replaced(Commit commit, boolean mayLose, boolean isDocument) {
        replacements.add(new Replacement(commit, mayLose, isDocument, false));
    }

    /// A client has assigned the root of the document, in place of a value of any type.
    ///
    /// @param logged the effects of its transaction on the key
    void savedDocument(Commit commit, long millis, List<Object> logged) {
        var keepsLife = logged.contains(Replacements.Operation.RECORDED_DOCUMENT);
        if (keepsLife || logged.contains(Replacements.Operation.WHOLE)) {
            replacements.add(new Replacement(commit, false, true, keepsLife));
        } else {
            unrecorded.add(new Unrecorded(commit, millis));
        }
    }

    /// Whether a replica may remove an object, because its own value loses against a document that
    /// it is about to get. A record leaves only the life to it.
    boolean givesWay(Commit removal, Place key, DataType<?, ?, ?> type) {
        var recorded =
                replacements.stream()
                        .filter(it -> it.keepsLife && type == Expiry.TYPE)
                        .map(Replacement::commit);
        var own =
                Stream.concat(
                                assignments(key),
                                key.updates(JsonDocument.TYPE).stream()
                                        .filter(WholeValues::isRoot)
                                        .map(Update::commit))
                        .filter(it -> it.first.replica().equals(removal.first.replica()))
                        .toList();
        return Stream.concat(recorded, unrecorded.stream().map(Unrecorded::commit))
                .filter(document -> !removal.saw(document))
                .anyMatch(document -> own.stream().anyMatch(it -> isNewer(document, it)));
    }

    private Stream<Commit> assignments(Place key) {
        return Stream.concat(
                replacements.stream().map(Replacement::commit),
                key.updates(StringValue.TYPE).stream()
                        .filter(it -> it.operation() instanceof StringValue.Operation.Assign)
                        .map(Update::commit));
    }

    /// A document needs a record if its replica lacks a value from before the tolerance.
    void judgeDocuments(Place key, Reader reader, Removals removals) {
        for (var document : unrecorded) {
            var before = document.millis - ExpirySettings.TOLERANCE.toMillis();
            if (reader.commits().get(document.commit.number)) {
                assignments(key)
                        .filter(it -> reader.commits().get(it.number) && it.time.millis() < before)
                        .filter(it -> beats(document.commit, it))
                        .filter(it -> removals.isAwaited(it, document.commit))
                        .findFirst()
                        .ifPresent(older -> {
                            throw new Mismatch(
                                    "the document of %s at %s does not replace the older value of %s",
                                    document.commit, key, older);
                        });
            }
        }
    }

    void created(Commit commit, long millis) {
        creations.add(new Creation(commit, millis));
    }

    /// Whether one of some commits is a replacement that a commit has not seen.
    boolean hasUnseen(Commit by, BitSet commits) {
        return replacements.stream()
                .anyMatch(it -> commits.get(it.commit.number) && !by.saw(it.commit));
    }

    private static boolean beats(Commit one, Commit other) {
        return !one.saw(other) && !other.saw(one) && isNewer(one, other);
    }

    private static boolean isNewer(Commit one, Commit other) {
        var order = one.time.compareTo(other.time);
        return (order == 0 ? one.first.replica().compareTo(other.first.replica()) : order) > 0;
    }

    /// A replacement removes the older ones among the concurrent replacements, assignments of the
    /// string or the root, and lives. One that keeps the life removes neither lives nor roots.
    ///
    /// @param isAtKey whether the object lies at the key, and not in a field
    History without(History all, BitSet commits, DataType<?, ?, ?> type, boolean isAtKey) {
        if (replacements.isEmpty() || type == Deletions.TYPE) {
            return all;
        }
        var known = replacements.stream().filter(it -> commits.get(it.commit.number)).toList();
        var left = new ArrayList<Update>();
        var isLife = isAtKey && type == Expiry.TYPE;
        var overRoots = new ArrayList<Commit>();
        for (var update : all.updates()) {
            var isOlder =
                    isAtKey
                            && known.stream()
                                    .filter(it -> !it.keepsLife || type == StringValue.TYPE)
                                    .anyMatch(it -> beats(it.commit, update.commit()));
            if (isLife) {
                left.add(
                        isOlder && isTimed(update)
                                ? with(update, new Expiry.Operation.Reset())
                                : update);
            } else if (isOlder && isRoot(update)) {
                left.add(with(update, JsonOperation.RESET));
                known.stream()
                        .filter(it -> !it.keepsLife && beats(it.commit, update.commit()))
                        .forEach(it -> overRoots.add(it.commit));
            } else if (!(isOlder && update.operation() instanceof StringValue.Operation.Assign)) {
                left.add(update);
            }
        }
        // The document that such a client saw may have had a root that is gone.
        left.replaceAll(it ->
                overRoots.stream().allMatch(it.commit()::saw) ? it : with(it, it.operation()));
        for (var loser : isLife ? List.<Replacement>of() : known) {
            var winners = known.stream().filter(it -> it.undoes(loser)).toList();
            if (loser.mayLose && !winners.isEmpty()) {
                left.removeIf(update -> loser.commit.saw(update.commit()));
                // The value that such a client saw may have had content that has gone with the
                // loser.
                left.replaceAll(update ->
                        winners.stream().noneMatch(it -> update.commit().saw(it.commit))
                                ? with(update, update.operation())
                                : update);
            }
        }
        return new History(left);
    }

    private static boolean isRoot(Update update) {
        return update.operation() instanceof DocumentTree.Logged(_, var effect)
                && effect.assignsRoot();
    }

    private static boolean isTimed(Update life) {
        return !(life.operation() instanceof Expiry.Operation.ExpireAt
                || life.operation() instanceof Expiry.Operation.Persist);
    }

    private static Update with(Update update, Object operation) {
        return new Update(update.commit(), update.index(), operation, null);
    }

    /// A life that has ended a key must not have ended before a concurrent creation of its value.
    void judgeEnd(Place key, Reader reader, Removals removals) {
        var end = reader.end(key);
        for (var creation : creations) {
            var commit = creation.commit;
            if (!reader.commits().get(commit.number)
                    || end >= creation.millis - ExpirySettings.TOLERANCE.toMillis()) {
                continue;
            }
            var lives = reader.history(key, Expiry.TYPE);
            var time = HybridTime.ofMillis(creation.millis);
            var isEndedByEarlier =
                    lives.latest().stream()
                            .filter(life -> Lives.given(life.operation()).orElse(-1) == end)
                            .anyMatch(life ->
                                    Lives.hadEnded(life, time)
                                            && life.time().millis() < end
                                            && life.time().compareTo(commit.time) < 0
                                            && !commit.saw(life.commit())
                                            && removals.isAwaited(life.commit(), commit));
            if (isEndedByEarlier
                    && lives.stream()
                            .noneMatch(it ->
                                    it.commit().number != commit.number && it.commit().saw(commit))
                    && reader.history(key, Deletions.TYPE).isEmpty()) {
                throw new Mismatch(
                        "a life until %d ends the value at %s that %s has created later%n%s",
                        end, key, commit, reader.describe(key, Expiry.TYPE));
            }
        }
    }
}
