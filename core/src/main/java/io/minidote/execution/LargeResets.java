package io.minidote.execution;

import io.minidote.budget.Price;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Prepared;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.RecursiveResetMap.Operation.ResetWithLives;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.entries.EntryResets;
import io.minidote.replica.RefusalCode;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// The rules for a key that is slow to reset, because the effect would name its incremented or
/// expiring elements.
///
/// Such a reset needs memory for its frame, and for the times to live that it leaves behind.
/// Without it, these are dropped unnamed. Increments can't be: only the issuer knows the totals
/// that it has seen. Such a reset is refused, because other clients would see a removal in
/// portions. They don't see that of an expired key.
record LargeResets(TransactionBuilder request, OpenKey key) {

    /// An expired object is removed in portions while its reset would name more portions.
    private static final int MOST_AT_ONCE = 16;

    /// The weight of a strong key's portion. An entry of the group can't be divided into parts.
    private static final long STRONG_PORTION = 128 << 10;

    private static final String NO_ROOM =
            "not enough memory to remove this many incremented or expiring elements at once;"
                    + " remove them in portions";

    private static final String OR_WIN =
            ", or use MINIDOTE.DEL, which also discards concurrent updates";

    /// Whether the effect of an operation may name elements that the operation does not.
    static boolean names(Object operation) {
        return operation instanceof RecursiveResetMap.Operation.Reset
                || operation instanceof ScoredSet.Operation.Reset
                || operation instanceof ScoredSet.Operation.Retain;
    }

    /// The number of times to live that a reset of a key's map need not name.
    static int unnamedLives(OpenKey key) {
        var lives = key.seen.get(RecursiveResetMap.TYPE).lives();
        return lives > Crdt.SOME ? lives : 0;
    }

    /// Refuses an operation, or carries out another in its place.
    ///
    /// @return null if the operation is to be prepared as it is
    @Nullable Prepared<?> replace(DataType<?, ?, ?> type, Object operation) {
        if (request.rules.isOver(key) && !key.isBegun) {
            return names(operation) ? null : beforeNewContent();
        }
        var isWhole =
                !(operation instanceof ScoredSet.Operation.Retain)
                        && request.rules.types(key).equals(List.of(type));
        if (isWhole && key.drafts == null && isUnopposed()) {
            return delete();
        }
        if (fits(0, key.view(type))) {
            return null;
        }
        if (type == RecursiveResetMap.TYPE
                && unnamedLives(key) > 0
                && fits(unnamedLives(key), key.seen.get(type))) {
            return request.rules.update(key, RecursiveResetMap.TYPE, new ResetWithLives());
        }
        return isWhole && mayWin() ? delete() : refusal();
    }

    /// An update of an expired key resets its old content first.
    private @Nullable Prepared<?> beforeNewContent() {
        if (fits(
                unnamedLives(key),
                key.seen.get(RecursiveResetMap.TYPE),
                key.seen.get(ScoredSet.TYPE))) {
            return null;
        }
        if (!mayWin()) {
            return refusal();
        }
        var _ = delete();
        return null;
    }

    /// Begins the removal of an expired key, and returns whether the rest has to wait.
    boolean collectSome() {
        if (isUnopposed()) {
            var _ = delete();
            return false;
        }
        return removeSome(RecursiveResetMap.TYPE, RecursiveResetMap::size)
                || removeSome(ScoredSet.TYPE, ScoredSet::size);
    }

    private <S extends Crdt<S, O, E>, O, E> boolean removeSome(
            DataType<S, O, E> type, ToIntFunction<S> size) {
        var state = key.view(type);
        var portion =
                isStrong()
                        ? Math.clamp(
                                STRONG_PORTION * size.applyAsInt(state) / (state.weight() + 1),
                                1,
                                Crdt.SOME)
                        : Crdt.SOME;
        var removal =
                state.namedByReset() > (long) MOST_AT_ONCE * portion
                        ? state.removalOfSome(portion).orElse(null)
                        : null;
        if (removal == null) {
            return false;
        }
        key.lifeStays = true;
        return request.keys.change(key, type, removal) instanceof Prepared.Effect<E>;
    }

    /// A load replaces its keys, and can't continue behind a refusal.
    private boolean mayWin() {
        return isUnopposed() || request.isLoad();
    }

    private Prepared<?> refusal() {
        return Prepared.refused(RefusalCode.TOOLARGE.mark(isStrong() ? NO_ROOM : NO_ROOM + OR_WIN));
    }

    /// Whether the memory has room for the reset of objects. A load of a strong key has no other
    /// way: no deletion of such a key wins.
    ///
    /// @param unnamed the number of their times to live that it does not name
    private boolean fits(long unnamed, Crdt<?, ?, ?>... objects) {
        var named = -unnamed;
        var bytes = Price.RESET.of(-unnamed, 0);
        for (var object : objects) {
            named += object.namedByReset();
            bytes += object.memoryOfReset();
            bytes += object instanceof RecursiveResetMap map ? Price.RESET.of(map.lives(), 0) : 0;
        }
        return named <= EntryResets.FEW
                || bytes <= Price.RESET.of(EntryResets.FEW, 0)
                || isStrong() && mayWin()
                || request.surroundings.room().test(bytes);
    }

    private boolean isStrong() {
        return request.base.strong().covers(key.location.bucket(), key.location.key());
    }

    /// Without concurrent updates, a winning deletion means the same as a reset, and is faster.
    private boolean isUnopposed() {
        return !request.keys.unopposed.isEmpty() && request.isOnlyWriter();
    }

    private Prepared<?> delete() {
        return request.delete(key, Deletions.TYPE, Deletions.Operation.DELETE);
    }
}
