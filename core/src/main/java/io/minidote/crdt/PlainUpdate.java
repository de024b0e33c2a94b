package io.minidote.crdt;

import io.minidote.base.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// One of the most frequent updates, in a form that [PlainEditor] applies to the bytes of an
/// object.
///
/// @param name of a member or a field; empty for other kinds
/// @param value a string, the value of a field, or an element of a list; empty for other kinds
/// @param number an increment, or the bits of a score; 0 for other kinds
public record PlainUpdate(Kind kind, Key<?, ?, ?> key, Bytes name, Bytes value, long number) {

    public enum Kind {
        /// Sets a string. The result is 0.
        ASSIGN,

        /// Adds to a counter. The result is the sum.
        INCREMENT,

        /// Adds a member to a set. The result is 1 if it is new, otherwise 0.
        MEMBER,

        /// Sets a string in a map, with the same result.
        FIELD,

        /// Sets the score of a member, with the same result.
        SCORE,

        /// Inserts an element before all others. The result is the length of the list.
        PUSH_FIRST,

        /// Inserts an element behind all others, with the same result.
        PUSH_LAST;

        public boolean isPush() {
            return this == PUSH_FIRST || this == PUSH_LAST;
        }
    }

    public static PlainUpdate assign(Bytes bucket, Bytes key, Bytes string) {
        var object = new Key<>(bucket, key, StringValue.TYPE);
        return new PlainUpdate(Kind.ASSIGN, object, Bytes.EMPTY, string, 0);
    }

    public static PlainUpdate increment(Bytes bucket, Bytes key, long n) {
        var object = new Key<>(bucket, key, StringValue.TYPE);
        return new PlainUpdate(Kind.INCREMENT, object, Bytes.EMPTY, Bytes.EMPTY, n);
    }

    public static PlainUpdate member(Bytes bucket, Bytes key, Bytes member) {
        var object = new Key<>(bucket, key, AddWinsSet.TYPE);
        return new PlainUpdate(Kind.MEMBER, object, member, Bytes.EMPTY, 0);
    }

    public static PlainUpdate field(Bytes bucket, Bytes key, Bytes field, Bytes string) {
        var object = new Key<>(bucket, key, RecursiveResetMap.TYPE);
        return new PlainUpdate(Kind.FIELD, object, field, string, 0);
    }

    public static PlainUpdate score(Bytes bucket, Bytes key, Bytes member, ScoredSet.Score score) {
        var object = new Key<>(bucket, key, ScoredSet.TYPE);
        var bits = Double.doubleToLongBits(score.number());
        return new PlainUpdate(Kind.SCORE, object, member, Bytes.EMPTY, bits);
    }

    public static PlainUpdate push(Bytes bucket, Bytes key, Bytes element, boolean isFirst) {
        var object = new Key<>(bucket, key, Sequence.TYPE);
        var kind = isFirst ? Kind.PUSH_FIRST : Kind.PUSH_LAST;
        return new PlainUpdate(kind, object, Bytes.EMPTY, element, 0);
    }

    /// The update that has an effect; empty if the effect does more, or needs its position in a
    /// list.
    public static Optional<PlainUpdate> of(Key<?, ?, ?> key, Object effect) {
        if (effect instanceof StringValue.Effect.Increment(var n, _)) {
            return Optional.of(new PlainUpdate(Kind.INCREMENT, key, Bytes.EMPTY, Bytes.EMPTY, n));
        }
        if (effect instanceof StringValue.Effect.Assign(var string, var increments)
                && increments.isEmpty()) {
            return Optional.of(new PlainUpdate(Kind.ASSIGN, key, Bytes.EMPTY, string, 0));
        }
        if (effect instanceof AddWinsSet.Operation.Add(var members)
                && key.type() == AddWinsSet.TYPE
                && members.size() == 1) {
            return Optional.of(member(key.bucket(), key.key(), members.getFirst()));
        }
        if (effect instanceof RecursiveResetMap.Effect.Update(var update)
                && key.type() == RecursiveResetMap.TYPE
                && update.effect() instanceof StringValue.Effect.Assign(var string, var increments)
                && increments.isEmpty()) {
            return Optional.of(field(key.bucket(), key.key(), update.field().key(), string));
        }
        if (effect instanceof ScoredSet.Effect.Add(var added)
                && added.size() == 1
                && added.getFirst().seen().isEmpty()) {
            var only = added.getFirst();
            return Optional.of(score(key.bucket(), key.key(), only.member(), only.score()));
        }
        return Optional.empty();
    }

    /// The same update as an operation of the key's type.
    public Object operation() {
        return switch (kind) {
            case ASSIGN -> new StringValue.Operation.Assign(value);
            case INCREMENT -> new StringValue.Operation.Increment(number);
            case MEMBER -> new AddWinsSet.Operation.Add(List.of(name));
            case FIELD ->
                    new RecursiveResetMap.Operation.Update(
                            new Field<>(name, StringValue.TYPE)
                                    .change(new StringValue.Operation.Assign(value)));
            case SCORE ->
                    new ScoredSet.Operation.Add(
                            Collections.singletonMap(
                                    name, new ScoredSet.Score(Double.longBitsToDouble(number))));
            case PUSH_FIRST -> Sequence.Operation.Insert.elements(0, List.of(value));
            case PUSH_LAST -> Sequence.Operation.Insert.elements(-1, List.of(value));
        };
    }

    /// The length of its key, name and value.
    public long length() {
        return (long) key.key().length() + name.length() + value.length();
    }
}
