package io.minidote.doors.redis.types;

import io.minidote.clock.Dot;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.ScoredSet.Effect;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.protocol.Doubles;

/// Sorted sets.
public final class SortedSetKeys extends RedisType<ScoredSet, ScoredSet.Operation, Effect> {

    public static final SortedSetKeys KIND = new SortedSetKeys();

    private static final int IN_RDB = 5;

    private SortedSetKeys() {
        super(ScoredSet.TYPE, "zset", "skiplist", 'z');
    }

    @Override
    public String event(Effect effect) {
        return switch (effect) {
            case Effect.Add _, Effect.AddIf _ -> "zadd";
            case Effect.Increase _ -> "zincr";
            case Effect.Remove _, Effect.Retain _ -> "zrem";
            case Effect.Reset _ -> KeyEvent.NONE;
        };
    }

    @Override
    public void writeRdb(ScoredSet set, RdbOutput out) {
        out.begin(IN_RDB);
        out.number(set.size());
        walk(place ->
                set.walk(
                        place,
                        PAGE,
                        each -> {
                            out.string(each.member());
                            out.littleEndian(Double.doubleToLongBits(each.score()));
                        }));
    }

    @Override
    public void create(ScoredSet set, KeyCommands out) {
        out.command("UNLINK");
        walk(place -> set.walk(place, PAGE, each -> add(each, out)));
    }

    @Override
    void note(Effect effect, Dot dot, Changes changes) {
        switch (effect) {
            case Effect.Add(var members) -> members.forEach(each -> changes.name(each.member()));
            case Effect.AddIf(_, var members) ->
                    members.forEach(each -> changes.name(each.member()));
            case Effect.Remove(var members) -> members.forEach(each -> changes.name(each.member()));
            case Effect.Increase increase -> changes.name(increase.member());
            case Effect.Reset _, Effect.Retain _ -> changes.addWhole();
        }
    }

    @Override
    public boolean writeDifference(ScoredSet old, ScoredSet set, Changes changes, KeyCommands out) {
        for (var name : changes.names()) {
            set.find(name).ifPresentOrElse(each -> add(each, out), () -> out.command("ZREM", name));
        }
        return true;
    }

    private static void add(ScoredSet.Scored scored, KeyCommands out) {
        out.command("ZADD", Doubles.text(scored.score()), scored.member());
    }
}
