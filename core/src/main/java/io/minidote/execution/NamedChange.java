package io.minidote.execution;

import io.minidote.base.Bytes;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Deletions;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.StringValue;
import io.minidote.membership.Upgrade;
import io.minidote.state.Location;
import io.minidote.state.Slot;
import io.minidote.transaction.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/// A change of something that can expire: a key, or a string in a field of its map.
///
/// @param position of the effect in its transaction
record NamedChange(
        int position,
        Location location,
        Optional<Bytes> field,
        DataType<?, ?, ?> type,
        Object effect,
        boolean removes) {

    /// An effect on a map gives a change of the key, and one of each field that it names.
    static void forEach(Transaction transaction, Consumer<NamedChange> action) {
        var effects = transaction.effects();
        for (var i = 0; i < effects.size(); i++) {
            var each = effects.get(i);
            var type = each.key().type();
            if (Upgrade.isAnnouncement(each.key())
                    || !Slot.expires(type) && type != Deletions.TYPE) {
                continue;
            }
            var at = Location.of(each.key());
            action.accept(
                    new NamedChange(i, at, Optional.empty(), type, each.effect(), each.removes()));
            for (var inner : inFields(each.effect())) {
                var kind = inner.field().type();
                if (kind == StringValue.TYPE || kind == Expiry.TYPE || kind == Deletions.TYPE) {
                    var field = Optional.of(inner.field().key());
                    action.accept(
                            new NamedChange(i, at, field, kind, inner.effect(), each.removes()));
                }
            }
        }
    }

    private static List<Field.Effect<?, ?, ?>> inFields(Object effect) {
        return switch (effect) {
            case RecursiveResetMap.Effect.Update(var update) -> List.of(update);
            case RecursiveResetMap.Effect.Assign(var all) -> all;
            case RecursiveResetMap.Effect.Remove(var all) -> all;
            case RecursiveResetMap.Effect.Clear(var all) -> all;
            case RecursiveResetMap.Effect.ClearWithLives(var all) -> all;
            default -> List.of();
        };
    }

    /// The objects of its key, or the string and the lives of its field.
    Slot objectsIn(Slot slot) {
        if (field.isEmpty()) {
            return slot;
        }
        var map = slot.get(RecursiveResetMap.TYPE);
        return Slot.EMPTY
                .with(StringValue.TYPE, map.get(new Field<>(field.get(), StringValue.TYPE)))
                .with(Expiry.TYPE, map.get(new Field<>(field.get(), Expiry.TYPE)));
    }

    long key() {
        return NewNames.name(location);
    }

    long name() {
        return field.isPresent() ? NewNames.field(location, field.get()) : key();
    }

    /// The name of the key or field, for an operator.
    String toText() {
        return location.bucket() + "/" + location.key() + field.map(it -> " " + it).orElse("");
    }

    boolean changesLife() {
        return type == Expiry.TYPE && !(effect instanceof Expiry.Operation.Begin)
                || type == Deletions.TYPE;
    }

    /// The end of the life that it gives, if it gives one.
    OptionalLong until() {
        return switch (effect) {
            case Expiry.Operation.ExpireAt(var millis) -> OptionalLong.of(millis);
            case Expiry.Operation.Give give when !give.persists() -> OptionalLong.of(give.until());
            default -> OptionalLong.empty();
        };
    }
}
