package io.minidote.doors.redis.rdb;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Reads the definitions of search indexes that RediSearch keeps in an RDB file, and turns them
/// into commands. Options that Minidote lacks stay in the command, so that the node refuses them by
/// name.
final class RdbIndexes {

    static final String MODULE = "ft_index0";

    /// The module type of valkey-search, whose data can't be read.
    static final String OF_VALKEY = "Vk-Search";

    /// The place in the file, and the number of indexes.
    static final int VALUES_WITHOUT_INDEXES = 2;

    // The versions of RediSearch 2.8 and 2.10, and of Redis 8.0, 8.2 and 8.8.
    private static final int OLDEST = 23;
    private static final int WITH_INDEX_ALL = 24;
    private static final int WITH_EPSILON = 25;
    private static final int NEWEST = 26;

    // Each value of a module begins with one of these codes.
    private static final int END = 0;
    private static final int INTEGER = 2;
    private static final int DOUBLE = 4;
    private static final int STRING = 5;

    // Flags of an index.
    private static final int HAS_STOP_WORDS = 0x8;
    private static final int HAS_SYNONYMS = 0x100;
    private static final int IS_TEMPORARY = 0x200;
    private static final int SKIPS_INITIAL_SCAN = 0x1000;

    // Algorithms for vectors. A tiered one is followed by the algorithm of its graph.
    private static final int FLAT = 0;
    private static final int HNSW = 1;

    private static final int LONGEST_WORD = 1 << 20;
    private static final String DAMAGED = "the definition of a search index is damaged";

    private static final List<String> ELEMENTS =
            List.of("FLOAT32", "FLOAT64", "BFLOAT16", "FLOAT16", "INT8", "UINT8");
    private static final List<String> METRICS = List.of("L2", "IP", "COSINE");
    private static final List<String> LANGUAGES =
            List.of(
                    """
                    english arabic basque catalan chinese danish dutch finnish french german greek hindi
                    hungarian italian indonesian irish lithuanian nepali norwegian portuguese romanian
                    russian spanish swedish tamil turkish armenian serbian yiddish tagalog malay\
                    """
                            .split("\\s", -1));

    /// In the order of their bits.
    private enum Type {
        TEXT,
        NUMERIC,
        GEO,
        TAG,
        VECTOR,
        GEOSHAPE
    }

    /// Options of a field, in the order that `FT.CREATE` demands.
    private enum Option {
        NOSTEM(0x2),
        PHONETIC(0x8),
        WITHSUFFIXTRIE(0x40),
        INDEXEMPTY(0x100),
        INDEXMISSING(0x200),
        SORTABLE(0x1),
        UNF(0x21),
        NOINDEX(0x4);

        private final int bits;

        Option(int bits) {
            this.bits = bits;
        }
    }

    private final RdbInput in;
    private final int version;
    private final List<Bytes> words = new ArrayList<>();

    RdbIndexes(RdbInput in, int version) {
        this.in = in;
        this.version = version;
    }

    static boolean knows(int version) {
        return version >= OLDEST && version <= NEWEST;
    }

    /// Reads the data of the module to its end.
    void read(Consumer<Item> items) throws IOException {
        integer(); // whether the data stands before or after the keys
        for (var left = count(); left > 0; left--) {
            readIndex(items);
        }
        expect(END);
    }

    private void readIndex(Consumer<Item> items) throws IOException {
        var name = terminated();
        var flags = integer();
        words.clear();
        add("SCHEMA");
        for (var left = count(); left > 0; left--) {
            readField();
        }
        var schema = List.copyOf(words);
        words.clear();
        readRule();
        if ((flags & HAS_STOP_WORDS) != 0) {
            var count = count();
            add("STOPWORDS", count);
            for (var i = 0L; i < count; i++) {
                add(string());
            }
        }
        if ((flags & SKIPS_INITIAL_SCAN) != 0) {
            add("SKIPINITIALSCAN");
        }
        if ((flags & HAS_SYNONYMS) != 0) {
            skipSynonyms();
            items.accept(
                    Item.skipped(0, name, "the synonyms of this search index are not supported"));
        }
        var timeout = integer();
        if ((flags & IS_TEMPORARY) != 0) {
            add("TEMPORARY", timeout / 1_000);
        }
        words.addAll(schema);
        Item.index(name, words).forEach(items);
        for (var left = count(); left > 0; left--) {
            items.accept(new Item.Call(0, List.of(Bytes.of("FT.ALIASUPDATE"), terminated(), name)));
        }
    }

    private void readField() throws IOException {
        var name = terminated();
        if (integer() != 0) {
            add(terminated(), "AS");
        }
        var type = element(List.of(Type.values()), Long.numberOfTrailingZeros(integer()));
        var options = integer();
        integer(); // the position among the sortable fields
        add(name, type);
        switch (type) {
            case TEXT -> {
                integer(); // the position among the text fields
                add("WEIGHT", real());
            }
            case TAG -> readTag();
            case VECTOR -> readVector();
            case GEOSHAPE -> integer();
            case NUMERIC, GEO -> {}
        }
        for (var option : Option.values()) {
            if ((options & option.bits) == option.bits) {
                add(option);
            }
        }
    }

    private void readTag() throws IOException {
        if ((integer() & 1) != 0) {
            add("CASESENSITIVE");
        }
        var separator = string();
        if (separator.length() == 1 && separator.at(0) != 0) {
            add("SEPARATOR", separator);
        }
    }

    private void readVector() throws IOException {
        integer(); // the bytes of one vector
        if (integer() == FLAT) {
            add("FLAT", 6);
            readSpace();
            skip(version < WITH_EPSILON ? 2 : 0); // capacity and block size
            return;
        }
        var isHnsw = integer() == HNSW;
        integer(); // a threshold for background work
        if (!isHnsw) {
            add("SVS-VAMANA", 6);
            readSpace();
            skip(5);
            real();
            return;
        }
        add("HNSW");
        var begin = words.size();
        readSpace();
        skip(version < WITH_EPSILON ? 1 : 0); // capacity
        add("M", integer(), "EF_CONSTRUCTION", integer(), "EF_RUNTIME", integer());
        var epsilon = version < WITH_EPSILON ? 0 : real();
        if (epsilon > 0) {
            add("EPSILON", epsilon);
        }
        words.add(begin, Bytes.of(words.size() - begin));
    }

    private void readSpace() throws IOException {
        add("TYPE", element(ELEMENTS, integer()), "DIM", integer());
        add("DISTANCE_METRIC", element(METRICS, integer()));
        integer(); // whether the path may lead to several vectors
    }

    private void readRule() throws IOException {
        add("ON", terminated());
        var prefixes = count();
        add("PREFIX", prefixes);
        for (var i = 0L; i < prefixes; i++) {
            add(terminated());
        }
        for (var option : List.of("FILTER", "LANGUAGE_FIELD", "SCORE_FIELD", "PAYLOAD_FIELD")) {
            if (integer() != 0) {
                add(option, terminated());
            }
        }
        add("SCORE", real(), "LANGUAGE", element(LANGUAGES, integer()));
        skip(version < WITH_INDEX_ALL ? 0 : 1);
    }

    private void skipSynonyms() throws IOException {
        for (var terms = count(); terms > 0; terms--) {
            string();
            for (var groups = count(); groups > 0; groups--) {
                string();
            }
        }
    }

    private void add(Object... more) {
        for (var word : more) {
            words.add(word instanceof Bytes bytes ? bytes : Bytes.of(word.toString()));
        }
    }

    private <T> T element(List<T> all, long index) {
        in.require(index >= 0 && index < all.size(), DAMAGED);
        return all.get((int) index);
    }

    private void expect(int code) throws IOException {
        in.require(in.octet() == code, DAMAGED);
    }

    private long integer() throws IOException {
        expect(INTEGER);
        return in.number();
    }

    private void skip(int integers) throws IOException {
        for (var i = 0; i < integers; i++) {
            integer();
        }
    }

    private long count() throws IOException {
        expect(INTEGER);
        return in.count();
    }

    private double real() throws IOException {
        expect(DOUBLE);
        return Double.longBitsToDouble(in.fixed(Double.BYTES));
    }

    private Bytes string() throws IOException {
        expect(STRING);
        return in.string(LONGEST_WORD);
    }

    /// A string that is stored with a zero at its end.
    private Bytes terminated() throws IOException {
        var string = string();
        in.require(string.length() > 0, DAMAGED);
        return string.slice(0, string.length() - 1);
    }
}
