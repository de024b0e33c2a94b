package io.minidote.cli.size;

import io.minidote.crdt.DataType;
import io.minidote.crdt.DataTypes;
import io.minidote.crdt.EntryStream;
import io.minidote.crdt.RecursiveResetMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Data of one type that can fill a node. The names of its keys begin with the type and a colon.
///
/// @param valueBytes the length of an element, or [#LARGEST]
/// @param expires whether keys and the fields of hashes expire, and streams have pending entries
record Shape(DataType<?, ?, ?> type, Keys keys, int valueBytes, boolean expires) {

    /// Stands for the node's `limit.value`.
    static final int LARGEST = Integer.MAX_VALUE;

    /// Such a value takes two regions of the heap, so the process is full before `memory.max`.
    static final int WASTEFUL = 1 << 20;

    private static final String DAY = "86400";

    enum Keys {
        HUGE(Integer.MAX_VALUE),
        MIDDLING(1_000),
        TINY(1);

        final int elements;

        Keys(int elements) {
            this.elements = elements;
        }
    }

    private enum Kind {
        COLLECTION,
        VALUE,
        NUMBER
    }

    /// The commands that add some elements to a key.
    private interface Adding {
        List<List<String>> commands(Batch batch);
    }

    private record Recipe(Kind kind, Adding adding) {}

    /// @param first the index of its first element in the key
    record Batch(Shape shape, String key, int first, int count, int bytes) {

        private String value(int index) {
            var number = Integer.toString(index);
            return number + "v".repeat(bytes - number.length());
        }

        private List<String> with(String head, IntFunction<List<String>> element) {
            var words = words(head);
            IntStream.range(first, first + count).forEach(i -> words.addAll(element.apply(i)));
            return words;
        }

        private List<String> values(String head) {
            return with(head, i -> List.of(value(i)));
        }

        /// `K` stands for the key, and `U` for the start of its `MINIDOTE.UPDATE`.
        private List<String> words(String text) {
            var words = new ArrayList<String>();
            for (var word : text.split(" ", -1)) {
                words.addAll(
                        switch (word) {
                            case "K" -> List.of(key);
                            case "U" -> List.of("MINIDOTE.UPDATE", "0", shape.type.name(), key);
                            default -> List.of(word);
                        });
            }
            return words;
        }

        private Stream<Batch> singles() {
            return IntStream.range(first, first + count)
                    .mapToObj(i -> new Batch(shape, key, i, 1, bytes));
        }

        List<List<String>> commands() {
            var commands = new ArrayList<>(recipe(shape.type).adding.commands(this));
            if (shape.expires && first == 0 && shape.type.reset().isPresent()) {
                commands.add(words("EXPIRE K " + DAY));
            }
            return commands;
        }
    }

    private static Recipe recipe(DataType<?, ?, ?> type) {
        return switch (type.name()) {
            case "counter_pn", "counter_b" ->
                    new Recipe(Kind.NUMBER, it -> List.of(it.words("U increment 7")));
            case "flag_ew", "flag_dw" ->
                    new Recipe(Kind.NUMBER, it -> List.of(it.words("U enable")));
            case "expiry" ->
                    new Recipe(
                            Kind.NUMBER,
                            it -> List.of(it.words("INCR K"), it.words("EXPIRE K " + DAY)));
            case "deletions" ->
                    new Recipe(
                            Kind.NUMBER,
                            it -> List.of(it.words("MINIDOTE.DEL K"), it.words("INCR K")));
            case "hyperloglog" ->
                    new Recipe(
                            Kind.NUMBER,
                            it ->
                                    List.of(
                                            new Batch(
                                                            it.shape,
                                                            it.key,
                                                            it.first,
                                                            it.shape.expires ? 100 : 1,
                                                            it.bytes)
                                                    .values("PFADD K")));
            case "string", "register_mv", "register_lww" ->
                    new Recipe(Kind.VALUE, it -> List.of(it.values("U assign")));
            case "set_aw", "set_rw", "set_2p", "set_go" ->
                    new Recipe(Kind.COLLECTION, it -> List.of(it.values("U add")));
            case "sequence" -> new Recipe(Kind.COLLECTION, it -> List.of(it.values("RPUSH K")));
            case "sorted_set" ->
                    new Recipe(
                            Kind.COLLECTION,
                            it -> List.of(it.with("ZADD K", i -> List.of("" + i, it.value(i)))));
            case "map_rr" -> new Recipe(Kind.COLLECTION, Shape::hash);
            case "map_go" -> new Recipe(Kind.COLLECTION, Shape::nestedMap);
            case "stream" -> new Recipe(Kind.COLLECTION, Shape::stream);
            case "json" -> new Recipe(Kind.COLLECTION, Shape::document);
            default ->
                    throw new IllegalStateException("add the commands that fill a " + type.name());
        };
    }

    private static List<List<String>> hash(Batch batch) {
        var head = batch.shape.expires ? "HSETEX K EX " + DAY + " FIELDS " + batch.count : "HSET K";
        return List.of(batch.with(head, i -> List.of("f" + i, batch.value(i))));
    }

    /// Either many fields, or one large set in an inner map.
    private static List<List<String>> nestedMap(Batch batch) {
        return batch.shape.expires
                ? batch.singles()
                        .map(it -> it.values("U update f" + it.first + " register_lww assign"))
                        .toList()
                : List.of(batch.values("U update inner map_rr update members set_aw add"));
    }

    private static List<List<String>> stream(Batch batch) {
        var commands =
                new ArrayList<>(batch.singles().map(it -> it.values("XADD K * field")).toList());
        if (batch.shape.expires) {
            if (batch.first == 0) {
                commands.add(batch.words("XGROUP CREATE K group 0"));
            }
            commands.add(
                    batch.words(
                            "XREADGROUP GROUP group c%d COUNT %d STREAMS K >"
                                    .formatted(batch.first % 3, batch.count)));
        }
        return commands;
    }

    private static List<List<String>> document(Batch batch) {
        var append = batch.with("JSON.ARRAPPEND K $", i -> List.of('"' + batch.value(i) + '"'));
        return batch.first == 0 ? List.of(batch.words("JSON.SET K $ []"), append) : List.of(append);
    }

    static List<Shape> all() {
        return DataTypes.ALL.stream().flatMap(entry -> of(entry.type()).stream()).toList();
    }

    static List<Shape> of(DataType<?, ?, ?> type) {
        var kind = recipe(type).kind;
        var shapes = new ArrayList<Shape>();
        if (kind == Kind.COLLECTION) {
            shapes.add(new Shape(type, Keys.HUGE, 10, false));
            shapes.add(new Shape(type, Keys.HUGE, 100, true));
            shapes.add(new Shape(type, Keys.HUGE, 2_000, false));
            shapes.add(new Shape(type, Keys.HUGE, LARGEST, false));
            shapes.add(new Shape(type, Keys.HUGE, WASTEFUL, false));
            shapes.add(new Shape(type, Keys.MIDDLING, 100, true));
            if (type == RecursiveResetMap.TYPE || type == EntryStream.TYPE) {
                // Only their elements expire or are pending.
                shapes.add(new Shape(type, Keys.HUGE, LARGEST, true));
            }
        } else if (kind == Kind.VALUE) {
            shapes.add(new Shape(type, Keys.TINY, LARGEST, false));
            shapes.add(new Shape(type, Keys.TINY, 1_500, true));
            shapes.add(new Shape(type, Keys.TINY, 600_000, true));

            shapes.add(new Shape(type, Keys.TINY, WASTEFUL, false));
        }
        shapes.add(new Shape(type, Keys.TINY, 10, false));
        shapes.add(new Shape(type, Keys.TINY, 10, true));
        return shapes;
    }

    /// The batch that follows a number of elements.
    ///
    /// @param limit `limit.value`, which also limits a whole document with its metadata
    Batch after(int elements, int limit) {
        // A document needs room for the elements that all cells append.
        var bytes = Math.min(valueBytes, limit - (type.hasJsonValues() ? 256 : 64));
        var perKey =
                type.hasJsonValues()
                        ? Math.clamp((limit - limit / 64) / (bytes + 3), 1, keys.elements)
                        : keys.elements;
        var first = elements % perKey;
        var count = Math.clamp((64 << 10) / (bytes + 20), 1, perKey - first);
        var variant = "" + keys.ordinal() + (int) Math.log10(valueBytes) + (expires ? "e" : "l");
        return new Batch(
                this, type.name() + ":" + variant + elements / perKey, first, count, bytes);
    }

    @Override
    public String toString() {
        return "%s/%s/%s/%s"
                .formatted(
                        type.name(),
                        keys.name().toLowerCase(Locale.ROOT),
                        valueBytes == LARGEST ? "largest" : valueBytes,
                        expires ? "expiring" : "lasting");
    }
}
