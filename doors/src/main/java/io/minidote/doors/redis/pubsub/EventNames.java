package io.minidote.doors.redis.pubsub;

import static io.minidote.doors.redis.command.KeyEvent.NONE;

import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Edit;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Expiry;
import io.minidote.crdt.Field;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StreamEffect;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.stream.StreamProducers;
import io.minidote.doors.redis.command.Command;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.command.Request;
import io.minidote.transaction.Effect;

/// Redis's names for changes of a key. The effect gives the name, not its origin; the command gives
/// a more precise one if it ran here.
final class EventNames {

    private EventNames() {}

    /// The name for an effect; [KeyEvent#NONE] if the effect has no event of its own.
    static <S extends Crdt<S, O, E>, O, E> String of(Effect<S, O, E> effect) {
        return switch ((Object) effect.effect()) {
            case StringValue.Effect.Assign _ -> "set";
            case StringValue.Effect.Increment _ -> "incrby";
            case StringValue.Effect.IncrementDecimal _ -> "incrbyfloat";
            case StringValue.Effect.Edited(Edit.Append _, _, _) -> "append";
            case StringValue.Effect.Edited(Edit.SetRange _, _, _) -> "setrange";
            case StringValue.Effect.Edited(Edit.SetBit _, _, _) -> "setbit";
            case RecursiveResetMap.Effect.Update(
                            Field.Effect<?, ?, ?>(_, StringValue.Effect.Increment _)) ->
                    "hincrby";
            case RecursiveResetMap.Effect.Update(
                            Field.Effect<?, ?, ?>(_, StringValue.Effect.IncrementDecimal _)) ->
                    "hincrbyfloat";
            case RecursiveResetMap.Effect.Update(Field.Effect<?, ?, ?>(_, Expiry.Operation life)) ->
                    of(life).equals(NONE) ? NONE : "h" + of(life);
            case RecursiveResetMap.Effect.Update _, RecursiveResetMap.Effect.Assign _ -> "hset";
            case RecursiveResetMap.Effect.Remove _ -> "hdel";
            case AddWinsSet.Operation.Add _ -> "sadd";
            case AddWinsSet.Operation.Remove _ -> "srem";
            case ScoredSet.Effect.Add _, ScoredSet.Effect.AddIf _ -> "zadd";
            case ScoredSet.Effect.Increase _ -> "zincr";
            case ScoredSet.Effect.Remove _, ScoredSet.Effect.Retain _ -> "zrem";
            case StreamEffect.Add _ -> "xadd";
            case StreamEffect.Delete _ -> "xdel";
            case StreamEffect.Trim _ -> "xtrim";
            case StreamEffect.SetLast _ -> "xsetid";
            case StreamEffect.OfGroup change when StreamProducers.GROUPS.contains(change.group()) ->
                    NONE;
            case StreamEffect.CreateGroup _ -> "xgroup-create";
            case StreamEffect.MoveGroup _ -> "xgroup-setid";
            case StreamEffect.DestroyGroup _ -> "xgroup-destroy";
            case StreamEffect.CreateConsumer _ -> "xgroup-createconsumer";
            case StreamEffect.DeleteConsumer _ -> "xgroup-delconsumer";
            case StreamEffect.Deliver _, StreamEffect.Acknowledge _, StreamEffect.Claim _ -> NONE;
            case Sequence.Effect.Insert _ -> "linsert";
            case Sequence.Effect.Delete _, Sequence.Effect.DeleteRanges _ -> "lrem";
            case Sequence.Effect.Set _ -> "lset";
            case Expiry.Operation life -> of(life);
            default ->
                    effect.key().type().removes(effect.effect())
                            ? NONE
                            : effect.key().type().name();
        };
    }

    private static String of(Expiry.Operation life) {
        return switch (life) {
            case Expiry.Operation.ExpireAt _ -> "expire";
            case Expiry.Operation.Persist _ -> "persist";
            case Expiry.Operation.Give given when given.since().isEmpty() ->
                    given.persists() ? "persist" : "expire";
            default -> NONE;
        };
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
        if (type == Expiry.TYPE) {
            return 'g';
        }
        if (type == StringValue.TYPE) {
            return '$';
        }
        if (type == Sequence.TYPE) {
            return 'l';
        }
        if (type == AddWinsSet.TYPE) {
            return 's';
        }
        if (type == RecursiveResetMap.TYPE) {
            return 'h';
        }
        if (type == EntryStream.TYPE) {
            return 't';
        }
        return type == ScoredSet.TYPE ? 'z' : 'd';
    }
}
