package io.minidote.doors.redis.types;

import io.minidote.clock.Dot;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.json.JsonEdit;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.doors.redis.command.KeyEvent;
import io.minidote.doors.redis.rdb.RdbDocument;
import io.minidote.json.JsonValue;
import java.util.Objects;

/// JSON documents, which Redis keeps in a type of its module ReJSON.
public final class JsonKeys extends RedisType<JsonDocument, JsonOperation, JsonEffect>
        implements ModuleType {

    public static final JsonKeys KIND = new JsonKeys();

    private static final int MODULE_IN_RDB = 7;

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
            case JsonEffect.Edited(_, _, JsonEdit.Calculate(var arithmetic, _, _)) ->
                    switch (arithmetic) {
                        case ADD -> "json.numincrby";
                        case MULTIPLY -> "json.nummultby";
                        case RAISE -> "json.numpowby";
                    };
        };
    }

    @Override
    public void writeRdb(JsonDocument document, RdbOutput out) {
        if (out.dialect.isForFollower()) {
            out.leaveRest(); // a server without the module would refuse the whole file
            return;
        }
        out.begin(MODULE_IN_RDB);
        out.number(RdbDocument.TEXT_ID);
        out.number(RdbDocument.STRING);
        out.string(root(document));
        out.number(RdbDocument.END);
    }

    @Override
    public String probe() {
        return "JSON.TYPE";
    }

    @Override
    public void complete(JsonDocument document, RdbOutput.Dialect file, KeyCommands out) {
        out.command("JSON.SET", "$", root(document));
        out.writeExpiry(false);
    }

    @Override
    public void create(JsonDocument document, KeyCommands out) {
        out.command("UNLINK");
        out.command("JSON.SET", "$", root(document));
    }

    /// The paths of effects are not those of clients, so the documents are compared.
    @Override
    void note(JsonEffect effect, Dot dot, Changes changes) {}

    @Override
    public boolean writeDifference(
            JsonDocument old, JsonDocument document, Changes changes, KeyCommands out) {
        JsonDifference.write(root(old), root(document), out);
        return true;
    }

    private static JsonValue root(JsonDocument document) {
        return Objects.requireNonNull(document.root());
    }
}
