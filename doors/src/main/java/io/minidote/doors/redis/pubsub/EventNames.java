package io.minidote.doors.redis.pubsub;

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
import io.minidote.doors.redis.command.Request;
import io.minidote.transaction.Effect;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Redis's names for changes of a key. The effect gives the name, not its origin; the command gives
/// a more precise one if it ran here.
final class EventNames {

    /// For an effect that only removes data: its event depends on whether the key still exists.
    static final String GONE = "";

    /// Commands whose events have the name of the command.
    private static final Set<String> THEIR_OWN =
            Set.of(
                    "incrbyfloat",
                    "hincrbyfloat",
                    "spop",
                    "sinterstore",
                    "sunionstore",
                    "sdiffstore",
                    "zpopmin",
                    "zpopmax",
                    "zremrangebyrank",
                    "zremrangebyscore",
                    "zremrangebylex",
                    "zinterstore",
                    "zunionstore",
                    "zdiffstore",
                    "zrangestore",
                    "lpop",
                    "rpop",
                    "lrem",
                    "ltrim");

    /// Commands that give a key a whole value with its time to live, and their events.
    private static final Set<String> COPIES =
            Set.of("copy", "rename", "renamenx", "move", "restore");

    private static final Set<String> COPIED = Set.of("copy_to", "rename_to", "move_to", "restore");

    private EventNames() {}

    /// The name for an effect; [#GONE] if the effect has no event of its own.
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
                    of(life).equals(GONE) ? GONE : "h" + of(life);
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
                    GONE;
            case StreamEffect.CreateGroup _ -> "xgroup-create";
            case StreamEffect.MoveGroup _ -> "xgroup-setid";
            case StreamEffect.DestroyGroup _ -> "xgroup-destroy";
            case StreamEffect.CreateConsumer _ -> "xgroup-createconsumer";
            case StreamEffect.DeleteConsumer _ -> "xgroup-delconsumer";
            case StreamEffect.Deliver _, StreamEffect.Acknowledge _, StreamEffect.Claim _ -> GONE;
            case Sequence.Effect.Insert _ -> "linsert";
            case Sequence.Effect.Delete _, Sequence.Effect.DeleteRanges _ -> "lrem";
            case Sequence.Effect.Set _ -> "lset";
            case Expiry.Operation life -> of(life);
            default ->
                    effect.key().type().removes(effect.effect())
                            ? GONE
                            : effect.key().type().name();
        };
    }

    private static String of(Expiry.Operation life) {
        return switch (life) {
            case Expiry.Operation.ExpireAt _ -> "expire";
            case Expiry.Operation.Persist _ -> "persist";
            case Expiry.Operation.Give given when given.since().isEmpty() ->
                    given.persists() ? "persist" : "expire";
            default -> GONE;
        };
    }

    /// The more precise name for an effect of this command.
    ///
    /// @param name the result of [#of]
    static String of(Command command, Request request, String name) {
        if (name.equals("expire") || name.equals("persist")) {
            return COPIES.contains(command.name()) ? GONE : name;
        }
        if (name.equals(GONE) && command.name().endsWith("store")
                || name.equals("xsetid") && command.name().equals("xgroup|create")) {
            return GONE;
        }
        if (THEIR_OWN.contains(command.name())) {
            return command.name();
        }
        var adds = !name.equals("lrem") && !name.equals(GONE);
        return switch (command.name()) {
            case "lpush", "lpushx" -> adds ? "lpush" : GONE;
            case "rpush", "rpushx" -> adds ? "rpush" : GONE;
            case "blpop" -> "lpop";
            case "brpop" -> "rpop";
            case "lmpop", "blmpop" -> says(request, "LEFT") ? "lpop" : "rpop";
            case "rpoplpush", "brpoplpush" -> adds ? "lpush" : "rpop";
            case "lmove", "blmove" -> end(request.keyword(adds ? 4 : 3)) + (adds ? "push" : "pop");
            case "bzpopmin" -> "zpopmin";
            case "bzpopmax" -> "zpopmax";
            case "zmpop", "bzmpop" -> says(request, "MIN") ? "zpopmin" : "zpopmax";
            case "copy" -> "copy_to";
            case "rename", "renamenx" -> name.equals(GONE) ? GONE : "rename_to";
            case "move" -> name.equals(GONE) ? GONE : "move_to";
            case "restore" -> name.equals(GONE) ? GONE : "restore";
            case "xadd", "xtrim" -> name.equals("xdel") ? "xtrim" : name;
            case "xclaim" -> name.equals("xgroup-setid") ? GONE : name;
            default -> name;
        };
    }

    private static String end(String side) {
        return side.substring(0, 1).toLowerCase(Locale.ROOT);
    }

    /// Whether a word after the keys equals `word`.
    private static boolean says(Request request, String word) {
        for (var i = request.size() - 1; i > 1; i--) {
            if (request.keyword(i).equals(word)) {
                return true;
            }
        }
        return false;
    }

    /// The name of the event that a key no longer exists.
    static String gone(Optional<Command> command) {
        return switch (command.map(Command::name).orElse("")) {
            case "rename", "renamenx" -> "rename_from";
            case "move" -> "move_from";

            default -> "del";
        };
    }

    /// The class of an event, as a letter of `notify-keyspace-events`.
    static char kind(String name, Effect<?, ?, ?> effect) {
        return COPIED.contains(name) ? 'g' : kind(effect);
    }

    /// Whether the events of a command have another class than their effects.
    static boolean copies(Command command) {
        return COPIES.contains(command.name());
    }

    /// The class of the events of other commands.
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
