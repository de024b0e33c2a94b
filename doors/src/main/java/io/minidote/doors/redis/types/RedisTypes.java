package io.minidote.doors.redis.types;

import io.minidote.clock.Dot;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.DataType;
import io.minidote.crdt.Expiry;
import io.minidote.replica.KeyChange;
import io.minidote.transaction.Effect;
import java.util.List;
import java.util.Optional;

/// The only list of the types of Redis.
///
/// The core keeps an object of each type at a key, so concurrent writes of different types do not
/// conflict. Redis commands see the first existing type, in an order that all replicas share.
public final class RedisTypes {

    /// They precede all other types, in this order.
    public static final List<RedisType<?, ?, ?>> ALL =
            List.of(
                    StringKeys.KIND,
                    HashKeys.KIND,
                    SetKeys.KIND,
                    SortedSetKeys.KIND,
                    ListKeys.KIND,
                    HyperLogLogKeys.KIND,
                    StreamKeys.KIND,
                    JsonKeys.KIND);

    private RedisTypes() {}

    /// Empty for a data type that Redis lacks.
    @SuppressWarnings("unchecked") // it has this data type
    public static <S extends Crdt<S, O, E>, O, E> Optional<RedisType<S, O, E>> of(
            DataType<S, O, E> type) {
        for (var i = 0; i < ALL.size(); i++) {
            if (ALL.get(i).type() == type) {
                return Optional.of((RedisType<S, O, E>) ALL.get(i));
            }
        }
        return Optional.empty();
    }

    /// The type of the key as clients see it; empty if the key does not exist.
    public static Optional<DataType<?, ?, ?>> shown(List<DataType<?, ?, ?>> types) {
        if (types.size() > 1) {
            for (var kind : ALL) {
                if (types.contains(kind.type())) {
                    return Optional.of(kind.type());
                }
            }
        }
        return types.isEmpty() ? Optional.empty() : Optional.of(types.getFirst());
    }

    /// Whether a command for `type` is allowed: the key has this type or does not exist.
    public static boolean fits(List<DataType<?, ?, ?>> types, DataType<?, ?, ?> type) {
        return types.isEmpty()
                || types.size() == 1 && types.getFirst() == type
                || shown(types).orElseThrow() == type;
    }

    /// Adds the spots that a change of a key may have touched.
    public static void note(KeyChange.OfKey change, Changes changes) {
        if (change instanceof KeyChange.Changed changed && changed.before() && changed.after()) {
            for (var effect : changed.effects()) {
                note(effect, changed.first().plus(effect.offset()), changes);
            }
        } else if (!(change instanceof KeyChange.FieldsExpired)) {
            changes.addWhole();
        }
    }

    private static <S extends Crdt<S, O, E>, O, E> void note(
            Effect<S, O, E> effect, Dot dot, Changes changes) {
        if (effect.key().type() != Expiry.TYPE) { // expiries are always compared
            of(effect.key().type())
                    .ifPresentOrElse(
                            kind -> kind.note(effect.effect(), dot, changes), changes::addWhole);
        }
    }
}
