package io.minidote.api;

import io.minidote.crdt.ScoredSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.SequencedMap;

/// A sorted set, viewed through a [Codec]: see [Scores#as]. The lowest score has the rank 0.
/// Members are equal if their bytes are.
public final class TypedSortedSet<T> {

    private final ObjectPlace<ScoredSet, ScoredSet.Operation> place;
    private final GuardedCodec<T> codec;

    TypedSortedSet(ObjectPlace<ScoredSet, ScoredSet.Operation> place, Codec<T> codec) {
        this.place = place;
        this.codec = new GuardedCodec<>(codec, place);
    }

    /// Adds a member, or replaces its score.
    ///
    /// @param score any but NaN
    public void add(T member, double score) {
        place.update(
                new ScoredSet.Operation.Add(
                        Map.of(codec.encode(member, "member"), new ScoredSet.Score(score))));
    }

    /// Adds to the score of a member, which is 0 if the member is missing.
    public void increase(T member, double by) {
        place.update(new ScoredSet.Operation.Increase(codec.encode(member, "member"), by));
    }

    public void remove(T member) {
        place.update(new ScoredSet.Operation.Remove(List.of(codec.encode(member, "member"))));
    }

    /// Removes the members that this replica has seen.
    public void clear() {
        place.update(new ScoredSet.Operation.Reset());
    }

    public int size() {
        return place.read().size();
    }

    /// Empty if the member is missing.
    public OptionalDouble score(T member) {
        return place.read().score(codec.encode(member, "member"));
    }

    /// Empty if the member is missing.
    public OptionalInt rank(T member) {
        return place.read().rank(codec.encode(member, "member"));
    }

    /// The members from the rank `first` to the rank `last`, both included, with their scores.
    /// Negative ranks count from the end: `range(-10, -1).reversed()` is the top ten.
    public SequencedMap<T, Double> range(int first, int last) {
        var ranking = place.read().ranking();
        var range = IndexRange.of(first, last, ranking.size());
        var members = ranking.slice((int) range.from(), (int) range.to());
        var scores = LinkedHashMap.<T, Double>newLinkedHashMap(members.size());
        for (var each : members) {
            scores.put(codec.decode(each.member()), each.score());
        }
        return Collections.unmodifiableSequencedMap(scores);
    }

    /// An unmodifiable copy, the lowest score first.
    public SequencedMap<T, Double> scores() {
        return range(0, -1);
    }
}
