package io.minidote.sim.model;

import io.minidote.clock.HybridTime;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.StringValue;
import io.minidote.replica.ExpirySettings;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The requests that have replaced or created the whole value of one key, and the rules for them.
final class WholeValues {

    /// @param mayLose false if it has no way to undo its content
    private record Replacement(Commit commit, boolean mayLose) {}

    /// @param millis the time of day at which it has found the key empty
    private record Creation(Commit commit, long millis) {}

    private final List<Replacement> replacements = new ArrayList<>();
    private final List<Creation> creations = new ArrayList<>();

    void replaced(Commit commit, boolean mayLose) {
        replacements.add(new Replacement(commit, mayLose));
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
        var order = one.time.compareTo(other.time);
        return !one.saw(other)
                && !other.saw(one)
                && (order == 0 ? one.first.replica().compareTo(other.first.replica()) : order) > 0;
    }

    /// A replacement removes the older ones among the concurrent replacements, assignments of the
    /// string, and lives.
    ///
    /// @param isAtKey whether the object lies at the key, and not in a field
    History without(History all, BitSet commits, DataType<?, ?, ?> type, boolean isAtKey) {
        if (replacements.isEmpty() || type == Deletions.TYPE) {
            return all;
        }
        var known = replacements.stream().filter(it -> commits.get(it.commit.number)).toList();
        var left = new ArrayList<Update>();
        var isLife = isAtKey && type == Expiry.TYPE;
        for (var update : all.updates()) {
            var isOlder =
                    isAtKey && known.stream().anyMatch(it -> beats(it.commit, update.commit()));
            if (isLife) {
                left.add(
                        isOlder && isTimed(update)
                                ? with(update, new Expiry.Operation.Reset())
                                : update);
            } else if (!(isOlder && update.operation() instanceof StringValue.Operation.Assign)) {
                left.add(update);
            }
        }
        for (var loser : isLife ? List.<Replacement>of() : known) {
            var winners = known.stream().filter(it -> beats(it.commit, loser.commit)).toList();
            if (loser.mayLose && !winners.isEmpty()) {
                left.removeIf(update -> loser.commit.saw(update.commit()));
                // The value that such a client saw had the content of the loser.
                left.replaceAll(update ->
                        update.commit().saw(loser.commit)
                                        && winners.stream()
                                                .noneMatch(it -> update.commit().saw(it.commit))
                                ? with(update, update.operation())
                                : update);
            }
        }
        return new History(left);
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
