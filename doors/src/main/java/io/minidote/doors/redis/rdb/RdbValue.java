package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import io.minidote.crdt.AddWinsSet;
import io.minidote.crdt.DataType;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.Field;
import io.minidote.crdt.JsonDocument;
import io.minidote.crdt.Pieces.Verb;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.crdt.ScoredSet;
import io.minidote.crdt.Sequence;
import io.minidote.crdt.StringValue;
import io.minidote.crdt.pieces.Piece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the value of one key, and passes it on in pieces.
public final class RdbValue {

    /// @param word maximum bytes of a string or element; a value with a longer one is skipped
    /// @param piece the weight at which a piece ends: the bytes of its words, and [#WORD_WEIGHT]
    ///   for each
    public record Sizes(int word, long piece) {

        /// Maximum bytes of a name or a packed collection.
        int structure() {
            return Math.max(word, 64 << 20);
        }
    }

    /// The pieces that values of Redis become. MINIDOTE.INGEST names them by their ordinals, so new
    /// ones go to the end.
    public enum Kind {
        STRING(StringValue.TYPE, Verb.ASSIGN),
        LIST(Sequence.TYPE, Verb.ADD),
        SET(AddWinsSet.TYPE, Verb.ADD),
        SORTED_SET(ScoredSet.TYPE, Verb.SCORES),
        HASH(RecursiveResetMap.TYPE, Verb.FIELDS),
        EXPIRING_HASH(RecursiveResetMap.TYPE, Verb.EXPIRING_FIELDS),
        ENTRIES(EntryStream.TYPE, Verb.ENTRIES),
        LAST_ID(EntryStream.TYPE, Verb.LAST_ID),
        GROUP(EntryStream.TYPE, Verb.GROUPS),
        CONSUMER(EntryStream.TYPE, Verb.CONSUMERS),
        PENDING(EntryStream.TYPE, Verb.PENDING),
        SKIPPED(StringValue.TYPE, Verb.SKIPPED),
        DOCUMENT(JsonDocument.TYPE, Verb.ASSIGN),
        /// Further elements of an array, from an importer that has divided a document.
        ELEMENTS(JsonDocument.TYPE, Verb.APPEND);

        public static final List<Kind> ALL = List.of(values());

        private final List<Field<?, ?, ?>> path;
        private final Verb verb;

        Kind(DataType<?, ?, ?> type, Verb verb) {
            path = Piece.root(type);
            this.verb = verb;
        }

        public Piece piece(List<Bytes> words) {
            return new Piece(path, verb, words);
        }

        public static Kind of(Piece piece) {
            for (var kind : ALL) {
                if (kind.verb == piece.verb() && kind.path.getFirst().type() == piece.type()) {
                    return kind;
                }
            }
            throw new IllegalArgumentException("no value of Redis has the piece " + piece);
        }
    }

    public static final int WORD_WEIGHT = 16;

    private static final String MODULE_LETTERS =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    private final RdbInput in;
    private final Sizes sizes;
    private final Consumer<Piece> pieces;

    private Kind kind = Kind.STRING;
    private List<Bytes> words = new ArrayList<>();
    private long weight;

    /// The reason why the value is skipped.
    private @Nullable String unfit;

    /// The length of the longest word beyond the limit.
    private long longest;

    private RdbValue(RdbInput in, Sizes sizes, Consumer<Piece> pieces) {
        this.in = in;
        this.sizes = sizes;
        this.pieces = pieces;
    }

    /// An empty collection has no pieces.
    ///
    /// @return false if the type is unknown; then nothing was read
    static boolean read(RdbInput in, int type, Sizes sizes, Consumer<Piece> pieces)
            throws IOException {
        var value = new RdbValue(in, sizes, pieces);
        var isKnown = value.read(type);
        value.endPiece();
        if (value.unfit != null) {
            pieces.accept(Item.reason(value.unfit));
        }
        return isKnown;
    }

    private boolean read(int type) throws IOException {
        switch (type) {
            case 0 -> add(Kind.STRING, word());
            case 1, 2, 3, 4, 5, 22 -> elements(type, 0);
            case 7 -> module(in.number());
            case 9 -> addEach(Kind.HASH, unpack(Packing.ZIPMAP), 2);
            case 10 -> addEach(Kind.LIST, unpack(Packing.ZIPLIST), 1);
            case 11 -> addEach(Kind.SET, unpack(Packing.INTSET), 1);
            case 12 -> scores(unpack(Packing.ZIPLIST));
            case 13 -> addEach(Kind.HASH, unpack(Packing.ZIPLIST), 2);
            case 14, 18 -> quicklist(type == 18);
            case 15, 19, 21, 26, 27 -> new RdbStream(in, this, type).read();
            case 16 -> addEach(Kind.HASH, unpack(Packing.LISTPACK), 2);
            case 17 -> scores(unpack(Packing.LISTPACK));
            case 20 -> addEach(Kind.SET, unpack(Packing.LISTPACK), 1);
            case 24 -> elements(type, in.fixed(8));
            case 25 -> packedExpiringHash();
            case 28 -> skipArray();
            default -> {
                return false;
            }
        }
        return true;
    }

    /// @param earliest the first expiry of a field, from which Redis counts the others
    private void elements(int type, long earliest) throws IOException {
        for (var left = in.count(); left > 0; left--) {
            switch (type) {
                case 1 -> add(Kind.LIST, word());
                case 2 -> add(Kind.SET, word());
                case 3 -> add(Kind.SORTED_SET, word(), score(spelledScore()));
                case 4 -> add(Kind.HASH, word(), word());
                case 5 -> add(Kind.SORTED_SET, word(), score(Double.longBitsToDouble(in.fixed(8))));
                case 22 -> add(Kind.EXPIRING_HASH, word(), word(), expiry(in.fixed(8)));
                default -> {
                    var offset = in.number();
                    add(
                            Kind.EXPIRING_HASH,
                            word(),
                            word(),
                            expiry(offset == 0 ? Item.NEVER : earliest + offset - 1));
                }
            }
        }
    }

    private Bytes expiry(long millis) {
        in.require(millis >= Item.NEVER, "the expiry of a field is negative");
        return Bytes.of(millis == Item.NEVER ? 0 : Math.max(1, millis));
    }

    private void packedExpiringHash() throws IOException {
        in.skip(Long.BYTES); // the earliest expiry
        var all = unpack(Packing.LISTPACK);
        for (var i = 2; i < all.size(); i += 3) {
            in.require(all.get(i).integer().orElse(-1) >= 0, "the expiry of a field is no time");
        }
        addEach(Kind.EXPIRING_HASH, all, 3);
    }

    private void quicklist(boolean hasListpacks) throws IOException {
        for (var nodes = in.count(); nodes > 0; nodes--) {
            var container = hasListpacks ? in.number() : 2;
            if (container == 1) {
                add(Kind.LIST, word());
            } else {
                in.require(container == 2, "a node of a list has an unknown kind");
                addEach(Kind.LIST, unpack(hasListpacks ? Packing.LISTPACK : Packing.ZIPLIST), 1);
            }
        }
    }

    private double spelledScore() throws IOException {
        var length = in.octet();
        return switch (length) {
            case 253 -> Double.NaN;
            case 254 -> Double.POSITIVE_INFINITY;
            case 255 -> Double.NEGATIVE_INFINITY;
            default -> Bytes.owning(in.bytes(length)).number().orElse(Double.NaN);
        };
    }

    private void scores(List<Bytes> all) {
        for (var i = 1; i < all.size(); i += 2) {
            all.set(i, score(all.get(i).number().orElse(Double.NaN)));
        }
        addEach(Kind.SORTED_SET, all, 2);
    }

    private Bytes score(double score) {
        in.require(!Double.isNaN(score), "a score is no number");
        return Bytes.owning(ByteBuffer.allocate(Double.BYTES).putDouble(score).array());
    }

    private void module(long id) throws IOException {
        if (!RdbDocument.hasId(id)) {
            unfit = "Minidote lacks the module type " + moduleName(id);
            skipModuleData(in);
            return;
        }
        try {
            add(Kind.DOCUMENT, RdbDocument.read(in, id, sizes.word()));
        } catch (RdbDocument.Unfit refused) {
            unfit = refused.getMessage();
        }
    }

    // --- types that Minidote lacks

    private void skipArray() throws IOException {
        unfit = "Minidote lacks the type array";
        var count = in.count();
        in.skipNumbers(in.number() == 0 ? 0 : 1); // the index for ARINSERT
        for (; count > 0; count--) {
            in.number(); // the index
            switch (in.octet()) {
                case 0, 3 -> in.skipString();
                case 1, 2 -> in.skip(Long.BYTES);
                default -> throw in.bad("an element of an array has an unknown kind");
            }
        }
    }

    /// The name in the id of a module's type.
    static String moduleName(long id) {
        var name = new StringBuilder();
        for (var shift = 58; shift >= 10; shift -= 6) {
            name.append(MODULE_LETTERS.charAt((int) (id >>> shift) & 63));
        }
        return name.toString();
    }

    /// @return the number of its values
    static long skipModuleData(RdbInput in) throws IOException {
        var values = 0L;
        for (var code = in.octet(); code != 0; code = in.octet()) {
            values++;
            switch (code) {
                case 1, 2 -> in.number();
                case 3 -> in.skip(Float.BYTES);
                case 4 -> in.skip(Double.BYTES);
                case 5 -> in.skipString();
                default -> throw in.bad("the data of a module is damaged");
            }
        }
        return values;
    }

    // --- words and pieces

    Bytes word() throws IOException {
        var word = in.stringUpTo(sizes.word());
        if (word == null) {
            exceed(in.skippedLength());
            return Bytes.EMPTY;
        }
        return word;
    }

    /// The reason for skipping something of `length` bytes, with the setting that admits it.
    static String tooLong(String what, long length) {
        return String.format(
                Locale.ROOT,
                "%s has %,d bytes; %s",
                what,
                length,
                length > RdbInput.LONGEST
                        ? "limit.value can't admit more than 512 MiB"
                        : "it needs limit.value = \"%d MiB\" at every node, and 16 times that as heap"
                                .formatted(Math.ceilDiv(length, 1 << 20)));
    }

    private void exceed(long length) {
        longest = Math.max(longest, length);
        unfit = tooLong("a value", longest);
    }

    List<Bytes> unpack(Packing packing) throws IOException {
        return packing.unpack(in.string(sizes.structure()), in);
    }

    private void addEach(Kind next, List<Bytes> all, int width) {
        in.require(all.size() % width == 0, "the last element of a collection is incomplete");
        for (var i = 0; i < all.size(); i++) {
            if (i % width == 0) {
                beginElement(next);
            }
            append(all.get(i));
        }
    }

    /// Adds words that must be in one piece.
    void add(Kind next, Bytes... element) {
        beginElement(next);
        for (var word : element) {
            append(word);
        }
    }

    private void beginElement(Kind next) {
        if (next != kind || weight >= sizes.piece()) {
            endPiece();
            kind = next;
        }
    }

    /// Adds a word to the latest element.
    void append(Bytes word) {
        if (word.length() > sizes.word()) {
            exceed(word.length());
        }
        words.add(word);
        weight += word.length() + WORD_WEIGHT;
    }

    private void endPiece() {
        if (!words.isEmpty()) {
            if (unfit == null) {
                pieces.accept(kind.piece(words));
            }
            words = new ArrayList<>();
            weight = 0;
        }
    }
}
