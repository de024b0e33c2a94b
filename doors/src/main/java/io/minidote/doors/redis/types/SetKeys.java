package io.minidote.doors.redis.types;

import io.minidote.clock.Dot;
import io.minidote.crdt.AddWinsSet;
import io.minidote.doors.redis.command.KeyEvent;

/// Sets.
public final class SetKeys
        extends RedisType<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> {

    public static final SetKeys KIND = new SetKeys();

    private static final int IN_RDB = 2;

    private SetKeys() {
        super(AddWinsSet.TYPE, "set", "hashtable", 's');
    }

    @Override
    public String event(AddWinsSet.Operation effect) {
        return switch (effect) {
            case AddWinsSet.Operation.Add _ -> "sadd";
            case AddWinsSet.Operation.Remove _ -> "srem";
            case AddWinsSet.Operation.Reset _ -> KeyEvent.NONE;
        };
    }

    @Override
    public void writeRdb(AddWinsSet set, RdbOutput out) {
        out.begin(IN_RDB);
        out.number(set.size());
        walk(place -> set.members().walk(place, PAGE, out::string));
    }

    @Override
    public void create(AddWinsSet set, KeyCommands out) {
        out.command("UNLINK");
        walk(place -> set.members().walk(place, PAGE, each -> out.command("SADD", each)));
    }

    @Override
    void note(AddWinsSet.Operation effect, Dot dot, Changes changes) {
        switch (effect) {
            case AddWinsSet.Operation.Add(var elements) -> elements.forEach(changes::name);
            case AddWinsSet.Operation.Remove(var elements) -> elements.forEach(changes::name);
            case AddWinsSet.Operation.Reset _ -> changes.addWhole();
        }
    }

    @Override
    public boolean writeDifference(
            AddWinsSet old, AddWinsSet set, Changes changes, KeyCommands out) {
        changes.names().forEach(name -> out.command(set.contains(name) ? "SADD" : "SREM", name));
        return true;
    }
}
