package io.minidote.doors.redis.types;

import io.minidote.clock.Dot;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.json.JsonEdit;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.doors.redis.command.KeyEvent;

/// JSON documents, which Redis keeps in a type of its module ReJSON.
public final class JsonKeys extends RedisType<JsonDocument, JsonOperation, JsonEffect> {

    public static final JsonKeys KIND = new JsonKeys();

    private static final int MODULE_IN_RDB = 7;

    /// The nine letters of the name in six bits each, and version 3: one string of JSON.
    private static final long MODULE_ID = 0x45E2_5238_DF91_2C03L;

    private static final int STRING_OF_MODULE = 5;
    private static final int END_OF_MODULE = 0;

    private JsonKeys() {
        super(JsonDocument.TYPE, "ReJSON-RL", "raw", 'd');
    }

    /// Only a merge patch has changes of several kinds.
    @Override
    public String event(JsonEffect effect) {
        var first = event(effect.changes().getFirst());
        return effect.changes().stream().allMatch(each -> event(each).equals(first))
                ? first
                : "json.merge";
    }

    private static String event(JsonEffect.Change change) {
        return switch (change) {
            case JsonEffect.Assign _ -> "json.set";
            case JsonEffect.Remove(var path) -> path.isEmpty() ? KeyEvent.NONE : "json.del";
            case JsonEffect.Clear _ -> "json.clear";
            case JsonEffect.RemoveRange _ -> "json.arrtrim";
            case JsonEffect.Insert _ -> "json.arrinsert";
            case JsonEffect.Edited(_, _, JsonEdit.Append _) -> "json.strappend";
            case JsonEffect.Edited(_, _, JsonEdit.Switch _) -> "json.toggle";
            case JsonEffect.Edited(_, _, JsonEdit.Calculate(var arithmetic, _)) ->
                    switch (arithmetic) {
                        case ADD -> "json.numincrby";
                        case MULTIPLY -> "json.nummultby";
                        case RAISE -> "json.numpowby";
                    };
        };
    }

    @Override
    public void writeRdb(JsonDocument document, RdbOutput out) {
        out.begin(MODULE_IN_RDB);
        out.number(MODULE_ID);
        out.number(STRING_OF_MODULE);
        out.string(document.value());
        out.number(END_OF_MODULE);
    }

    @Override
    public void create(JsonDocument document, KeyCommands out) {
        out.command("UNLINK");
        out.command("JSON.SET", "$", document.value());
    }

    @Override
    void note(JsonEffect effect, Dot dot, Changes changes) {
        changes.addWhole();
    }

    @Override
    public boolean writeDifference(
            JsonDocument old, JsonDocument document, Changes changes, KeyCommands out) {
        return false;
    }
}
