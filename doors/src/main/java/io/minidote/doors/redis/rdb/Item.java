package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import io.minidote.crdt.pieces.Piece;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A unit of the data of a Redis: a piece of a key, or a command that changes data.
public sealed interface Item {

    /// The value of `expires` for a key without an expiry.
    long NEVER = -1;

    long database();

    List<Bytes> words();

    /// Whether it belongs to the same key as the item before it.
    default boolean continues() {
        return false;
    }

    /// @param expires in milliseconds since 1970
    record Data(long database, Bytes key, long expires, boolean continues, Piece piece)
            implements Item {
        @Override
        public List<Bytes> words() {
            return piece.words();
        }
    }

    record Call(long database, List<Bytes> words) implements Item {}

    static Item library(Bytes code) {
        return new Call(
                0, List.of(Bytes.of("FUNCTION"), Bytes.of("LOAD"), Bytes.of("REPLACE"), code));
    }

    /// The commands that replace the search index of this name. Redis has indexes only in database
    /// 0.
    ///
    /// @param definition the words of `FT.CREATE` after the name
    static List<Item> index(Bytes name, List<Bytes> definition) {
        var create = new ArrayList<>(List.of(Bytes.of("FT._CREATEIFNX"), name));
        create.addAll(definition);
        return List.of(
                new Call(0, List.of(Bytes.of("FT._DROPINDEXIFX"), name)), new Call(0, create));
    }

    /// Reports data that is not imported.
    static Item skipped(long database, Bytes key, String why) {
        return new Data(database, key, NEVER, false, reason(why));
    }

    /// Ends the pieces of a value that is not imported.
    static Piece reason(String why) {
        return RdbValue.Kind.SKIPPED.piece(List.of(Bytes.of(why)));
    }

    /// Turns the pieces of one key into items.
    static Consumer<Piece> ofKey(long database, Bytes key, long expires, Consumer<Item> items) {
        return new Consumer<>() {
            private boolean continues;

            @Override
            public void accept(Piece piece) {
                items.accept(new Data(database, key, expires, continues, piece));
                continues = true;
            }
        };
    }
}
