package io.minidote.torture.client;

import io.minidote.base.Bytes;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.history.Operation;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.replica.Change;
import java.util.ArrayList;
import java.util.List;

/// Registers, counters and sets that are members of one JSON document for each age. The history
/// calls a member `json:AGE-MEMBER`.
///
/// Each update first creates the document unless it exists. A set is an array without removals.
final class Documents {

    static final String REGISTER = "register";
    static final String COUNTER = "counter";
    static final String ITEMS = "items";
    static final String ITEM_COUNT = "itemCount";

    private static final String NEW =
            "{\"%s\":0,\"%s\":[],\"%s\":0}".formatted(COUNTER, ITEMS, ITEM_COUNT);

    private Documents() {}

    static boolean has(Ask ask) {
        return ask.type().equals(Keys.JSON);
    }

    /// The key of the document.
    static String name(Ask ask) {
        return ask.key().substring(0, ask.key().indexOf('-'));
    }

    static Key<JsonDocument, JsonOperation, JsonEffect> key(Ask ask) {
        return new Key<>(Bytes.of(Keys.BUCKET), Bytes.of(name(ask)), JsonDocument.TYPE);
    }

    private static JsonPlace place(Ask ask) {
        return JsonPlace.ROOT.member(Bytes.of(member(ask)));
    }

    private static String member(Ask ask) {
        return ask.key().substring(ask.key().indexOf('-') + 1);
    }

    private static String quoted(String word) {
        return '"' + word + '"';
    }

    /// The command that precedes an update.
    static List<String> creation(Ask ask) {
        return List.of("JSON.SET", name(ask), "$", NEW, "NX");
    }

    static List<String> words(Ask ask) {
        if (!(ask instanceof Ask.Change(var operation))) {
            return List.of("JSON.GET", name(ask));
        }
        var path = place(ask).toString();
        return switch (operation) {
            case Operation.Write(_, var value) ->
                    List.of("JSON.SET", name(ask), path, quoted(value));
            case Operation.Add(_, var element) ->
                    List.of("JSON.ARRAPPEND", name(ask), path, quoted(element));
            case Operation.Increment(_, var by) ->
                    List.of("JSON.NUMINCRBY", name(ask), path, Long.toString(by));
            default -> throw new IllegalArgumentException(operation + " is not for a document");
        };
    }

    static List<Change<?, ?, ?>> changes(Ask.Change ask) {
        var operation =
                switch (ask.operation()) {
                    case Operation.Write(_, var value) ->
                            new JsonOperation.Assign(place(ask), JsonText.of(quoted(value)));
                    case Operation.Add(_, var element) ->
                            new JsonOperation.Insert(
                                    place(ask),
                                    JsonOperation.Insert.END,
                                    List.of(JsonText.of(quoted(element))));
                    case Operation.Increment(_, var by) ->
                            new JsonOperation.Calculate(place(ask), Arithmetic.ADD, by);
                    default -> throw new IllegalArgumentException(ask + " is not for a document");
                };
        return List.of(
                new Change<>(key(ask), new JsonOperation.Create(JsonPlace.ROOT, JsonText.of(NEW))),
                new Change<>(key(ask), operation));
    }

    /// @param document its text; empty if there is none
    static Operation seen(Ask.Look look, String document) {
        var value = place(look).in(JsonText.of(document.isEmpty() ? NEW : document).value());
        if (member(look).equals(REGISTER)) {
            return look.was(value == null ? List.of() : List.of(value.string().text()));
        }
        if (value == null) {
            throw new RedisConversation.UnexpectedAnswer(look + " was answered with " + document);
        }
        if (!member(look).equals(ITEMS)) {
            return look.was(value.number().longValue());
        }
        var items = new ArrayList<String>();
        for (var each = value.children(); each.next(); ) {
            items.add(each.value().string().text());
        }
        return new Operation.Members(look.key(), items);
    }
}
