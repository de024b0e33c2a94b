package io.minidote.sim.workload;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Key;
import io.minidote.crdt.json.JsonEffect;
import io.minidote.crdt.json.JsonOperation;
import io.minidote.json.Arithmetic;
import io.minidote.json.JsonPlace;
import io.minidote.json.JsonText;
import io.minidote.replica.Change;
import java.util.List;

/// A document that every client creates unless it exists, and then adds to.
public final class Cart {

    public static final Key<JsonDocument, JsonOperation, JsonEffect> KEY =
            new Key<>(Bytes.of("carts"), Bytes.of("cart"), JsonDocument.TYPE);

    /// A set that gets the same items in the same transactions.
    public static final Key<AddWinsSet, AddWinsSet.Operation, AddWinsSet.Operation> RECEIPTS =
            new Key<>(KEY.bucket(), Bytes.of("receipts"), AddWinsSet.TYPE);

    public static final JsonPlace ITEMS = JsonPlace.ROOT.member(Bytes.of("items"));
    public static final JsonPlace NAMES = JsonPlace.ROOT.member(Bytes.of("names"));
    public static final JsonPlace COUNT = JsonPlace.ROOT.member(Bytes.of("n"));

    private static final JsonText EMPTY = JsonText.of("{\"items\":[],\"names\":{},\"n\":0}");

    private Cart() {}

    /// Adds an item as an element and as a member, and counts it.
    ///
    /// @param item a word that no other transaction adds
    public static List<Change<?, ?, ?>> add(String item, boolean isFirst) {
        var index = isFirst ? 0 : JsonOperation.Insert.END;
        var element = JsonText.of("\"" + item + "\"");
        return List.of(
                new Change<>(KEY, new JsonOperation.Create(JsonPlace.ROOT, EMPTY)),
                new Change<>(KEY, new JsonOperation.Insert(ITEMS, index, List.of(element))),
                new Change<>(KEY, new JsonOperation.Assign(NAMES.member(Bytes.of(item)), element)),
                new Change<>(KEY, new JsonOperation.Calculate(COUNT, Arithmetic.ADD, 1L)),
                new Change<>(RECEIPTS, new AddWinsSet.Operation.Add(List.of(Bytes.of(item)))));
    }
}
