package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import io.minidote.crdt.Crdt;
import io.minidote.crdt.Field;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Pieces;
import io.minidote.crdt.pieces.Piece;
import java.util.List;
import java.util.function.Consumer;

/// Divides a large document as a backup does. For a whole one, a node needs several times its size.
public record DocumentDivider(long limit, Consumer<Piece> pieces) implements Pieces.Sink {

    /// Passes on any other item as it is.
    public static void divide(Item item, RdbValue.Sizes sizes, Consumer<Item> items) {
        if (item instanceof Item.Data data && data.piece().type() == JsonDocument.TYPE) {
            Pieces.writeJson(
                    data.words().getFirst(),
                    new DocumentDivider(
                            sizes.piece(),
                            Item.ofKey(data.database(), data.key(), data.expires(), items)));
        } else {
            items.accept(item);
        }
    }

    @Override
    public void add(Pieces.Verb verb, List<Bytes> words) {
        pieces.accept(new Piece(Piece.root(JsonDocument.TYPE), verb, words));
    }

    @Override
    public <S extends Crdt<S, O, E>, O, E> void add(Field<S, O, E> field, S object) {
        throw new IllegalArgumentException("a document has no fields");
    }

    @Override
    public boolean offer(Object operation) {
        return false;
    }

    @Override
    public void refuseCopy() {}

    @Override
    public boolean takesAllVerbs() {
        return true;
    }
}
