package io.minidote.api;

import io.minidote.base.Bytes;
import io.minidote.base.NullCheck;
import io.minidote.crdt.ScoredSet;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.SequencedMap;

/// A `sorted_set`: members with a score each. The newest score wins, and increases made meanwhile
/// elsewhere add to it.
public final class Scores {

    private final ObjectPlace<ScoredSet, ScoredSet.Operation> place;

    Scores(ObjectPlace<ScoredSet, ScoredSet.Operation> place) {
        this.place = place;
    }

    /// This sorted set with members of a program's class.
    public <T> TypedSortedSet<T> as(Codec<T> codec) {
        return new TypedSortedSet<>(place, codec);
    }

    /// Puts the member in, or gives it another score.
    ///
    /// @param score any but NaN
    public void add(String member, double score) {
        place.update(
                new ScoredSet.Operation.Add(
                        Map.of(NullCheck.bytes(member, "member"), new ScoredSet.Score(score))));
    }

    /// Gives the member this score where that is greater than the one it has, or where it has none.
    /// Of concurrent ones the greatest counts.
    ///
    /// @param score any but NaN
    public void raise(String member, double score) {
        addIf(ScoredSet.Condition.IF_GREATER, member, score);
    }

    /// Gives the member this score where that is less than the one it has, or where it has none. Of
    /// concurrent ones the least counts.
    ///
    /// @param score any but NaN
    public void lower(String member, double score) {
        addIf(ScoredSet.Condition.IF_LESS, member, score);
    }

    /// Puts the member in where it is not in the set. Concurrent scores of another kind win; of
    /// several like this one the earliest.
    ///
    /// @param score any but NaN
    public void addNew(String member, double score) {
        addIf(ScoredSet.Condition.IF_ABSENT, member, score);
    }

    private void addIf(ScoredSet.Condition condition, String member, double score) {
        place.update(
                new ScoredSet.Operation.AddIf(
                        condition,
                        Map.of(NullCheck.bytes(member, "member"), new ScoredSet.Score(score))));
    }

    /// Adds to the score of the member, which is 0 where it is not in the set.
    public void increase(String member, double by) {
        place.update(new ScoredSet.Operation.Increase(NullCheck.bytes(member, "member"), by));
    }

    /// @param members one or more
    public void remove(String... members) {
        place.update(new ScoredSet.Operation.Remove(NullCheck.bytes(members, "members")));
    }

    public void reset() {
        place.update(new ScoredSet.Operation.Reset());
    }

    public int size() {
        return place.read().size();
    }

    /// Nothing where the member is not in the set.
    public OptionalDouble score(String member) {
        return place.read().score(NullCheck.bytes(member, "member"));
    }

    /// How many members stand before it; nothing where it is not in the set.
    public OptionalInt rank(String member) {
        return place.read().rank(NullCheck.bytes(member, "member"));
    }

    /// The lowest score first.
    public SequencedMap<Bytes, Double> scores() {
        return place.read().value();
    }
}
