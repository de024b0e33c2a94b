package io.minidote.doors.redis.pubsub;

import static io.minidote.doors.redis.command.KeyEvent.NONE;

import io.minidote.crdt.Crdt;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Sequence;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.types.HashKeys;
import io.minidote.doors.redis.types.RedisType;
import io.minidote.doors.redis.types.RedisTypes;
import io.minidote.transaction.Effect;
import java.util.List;

/// Redis's names for changes of a key. The effect gives the name, not its origin; the command gives
/// a more precise one if it ran here.
final class EventNames {

    private EventNames() {}

    /// The names for an effect. Redis reports the move of one element as a push and a pop.
    static List<String> all(Effect<?, ?, ?> effect) {
        return effect.effect() instanceof Sequence.Effect.MoveFrom(var move, _)
                        && move.isOfOneElement()
                ? List.of("linsert", "lrem")
                : List.of(of(effect));
    }

    /// The name for an effect; [KeyEvent#NONE] if the effect has no event of its own.
    static <S extends Crdt<S, O, E>, O, E> String of(Effect<S, O, E> effect) {
        var type = effect.key().type();
        return effect.effect() instanceof Expiry.Operation life
                ? HashKeys.expiryEvent(life)
                : RedisTypes.of(type)
                        .map(kind -> kind.event(effect.effect()))
                        .orElseGet(() -> RedisType.unnamed(type, effect.effect()));
    }

    /// The more precise name for an effect of this command.
    ///
    /// @param name the result of [#of]
    static String of(Command command, Request request, String name) {
        if (name.equals("expire") || name.equals("persist")) {
            return command.event().copies() ? NONE : name;
        }
        return command.event().naming().apply(request, name);
    }

    /// The class of an effect's event, as a letter of `notify-keyspace-events`.
    static char kind(Effect<?, ?, ?> effect) {
        var type = effect.key().type();
        return type == Expiry.TYPE
                ? 'g'
                : RedisTypes.of(type).map(kind -> kind.eventClass).orElse('d');
    }
}
