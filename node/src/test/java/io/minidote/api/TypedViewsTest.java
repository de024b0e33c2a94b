package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.minidote.base.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class TypedViewsTest {

    record Item(String name, int count) {}

    private static final JsonMapper JSON = new JsonMapper();
    private static final Codec<Item> ITEMS =
            Codec.of(JSON::writeValueAsBytes, bytes -> JSON.readValue(bytes, Item.class));

    private static final Item MILK = new Item("milk", 1);
    private static final Item TEA = new Item("tea", 2);

    @AutoClose private final Minidote db = Minidote.inMemory();

    @Test
    void aMissingValueDiffersFromAnEmptyOne() {
        var map = db.map("shop", "map");
        for (var value :
                List.of(
                        db.string("shop", "s").as(Codec.TEXT),
                        db.register("shop", "r").as(Codec.TEXT),
                        map.string("s").as(Codec.TEXT),
                        map.register("r").as(Codec.TEXT))) {
            assertThat(value.get()).isEmpty();
            assertThat(value.setIfAbsent("")).isTrue();
            assertThat(value.setIfAbsent("late")).isFalse();
            assertThat(value.get()).contains("");
            value.set("full");
            assertThat(value.get()).contains("full");
            value.clear();
            assertThat(value.get()).isEmpty();
        }
        assertThat(db.string("shop", "s").exists()).isFalse();
        assertThat(db.register("shop", "r").exists()).isFalse();
        db.string("shop", "s").assign("");
        db.register("shop", "r").assign("");
        assertThat(db.string("shop", "s").exists()).isTrue();
        assertThat(db.register("shop", "r").exists()).isTrue();
    }

    @Test
    void setsHoldRecords() {
        for (var set :
                List.of(db.set("shop", "s").as(ITEMS), db.removeWinsSet("shop", "s").as(ITEMS))) {
            set.addAll(List.of());
            set.addAll(List.of(TEA, MILK));
            set.add(MILK);
            assertThat(JSON.writeValueAsString(set.elements()))
                    .isEqualTo("[{\"name\":\"milk\",\"count\":1},{\"name\":\"tea\",\"count\":2}]");
            set.remove(MILK);
            assertThat(set.contains(MILK)).isFalse();
            assertThat(set.contains(TEA)).isTrue();
            assertThat(set.size()).isEqualTo(1);
            set.clear();
            assertThat(set.elements()).isEmpty();
        }
    }

    @Test
    void listsCountFromBothEnds() {
        var list = db.sequence("shop", "l").as(Codec.INTEGER);
        assertThat(list.elements()).isEmpty();
        list.addAll(List.of(1, 2, 3));
        list.add(4);
        list.insert(0, 0);
        list.set(-1, 40);
        list.removeAt(1);

        assertThat(list.elements()).containsExactly(0, 2, 3, 40);
        assertThat(list.size()).isEqualTo(4);
        assertThat(list.get(-1)).contains(40);
        assertThat(list.get(4)).isEmpty();
        assertThat(list.get(-5)).isEmpty();
        assertThat(list.range(1, -2)).containsExactly(2, 3);
        assertThat(list.range(Long.MIN_VALUE, Long.MAX_VALUE)).hasSize(4);
        assertThat(list.range(3, 1)).isEmpty();
        assertThat(list.range(0, -5)).isEmpty();
        assertThat(list.range(4, 9)).isEmpty();
        list.clear();
        assertThat(list.size()).isZero();
    }

    @Test
    void sortedSetsRankRecords() {
        var sold = db.sortedSet("shop", "sold").as(ITEMS);
        assertThat(sold.scores()).isEmpty();
        sold.add(MILK, 2);
        sold.add(TEA, 1);
        sold.increase(TEA, 2);

        assertThat(sold.scores()).containsExactly(entry(MILK, 2.0), entry(TEA, 3.0));
        assertThat(sold.range(-1, -1)).containsOnlyKeys(TEA);
        assertThat(sold.range(-10, -1).reversed().keySet()).containsExactly(TEA, MILK);
        assertThat(sold.rank(TEA)).hasValue(1);
        sold.remove(MILK);
        assertThat(sold.score(MILK)).isEmpty();
        assertThat(sold.size()).isEqualTo(1);
        sold.clear();
        assertThat(sold.size()).isZero();
    }

    @Test
    void mapsShowTheirLivingStrings() {
        var fields = db.map("shop", "m");
        var map = fields.as(Codec.LONG, Codec.TEXT);
        map.put(1L, "");
        assertThat(map.putIfAbsent(1L, "late")).isFalse();
        assertThat(map.putIfAbsent(2L, "two")).isTrue();
        map.put(3L, "expired");
        fields.lifetime("3").expireAt(Instant.now().minusSeconds(1));
        map.put(4L, "removed");
        map.remove(4L);
        fields.counter("another type").increment(1);

        assertThat(map.entries()).containsExactly(entry(1L, ""), entry(2L, "two"));
        assertThat(map.size()).isEqualTo(2);
        assertThat(map.get(1L)).contains("");
        assertThat(map.containsKey(1L)).isTrue();
        assertThat(map.get(3L)).isEmpty();
        assertThat(map.containsKey(4L)).isFalse();
        map.clear();
        assertThat(fields.size()).isZero();
    }

    @Test
    void viewsBelongToTheirSessionOrTransaction() {
        var session = db.session();
        try (var transaction = session.transaction()) {
            var cart = transaction.set("shop", "cart").as(ITEMS);
            cart.add(MILK);
            assertThat(cart.elements()).containsExactly(MILK);
            assertThat(session.set("shop", "cart").as(ITEMS).elements()).isEmpty();
            transaction.commit();
        }
        var earlier = db.at(session.clock());
        session.set("shop", "cart").as(ITEMS).add(TEA);

        assertThat(earlier.set("shop", "cart").as(ITEMS).elements()).containsExactly(MILK);
        assertThat(db.at(session.clock()).set("shop", "cart").as(ITEMS).size()).isEqualTo(2);
    }

    @Test
    void numbersKeepTheirValue() throws IOException {
        for (var number : List.of(2.0, -0.0, 0.1, 1e300, Double.MIN_VALUE, 1 / 0.0, -1 / 0.0)) {
            assertThat(Codec.DOUBLE.decode(Codec.DOUBLE.encode(number))).isEqualTo(number);
        }
        assertThat(Codec.DOUBLE.encode(2.0)).asString().isEqualTo("2");
        assertThat(Codec.LONG.decode(Codec.LONG.encode(Long.MIN_VALUE))).isEqualTo(Long.MIN_VALUE);
    }

    @Test
    void noArrayIsShared() {
        var value = db.string("shop", "s").as(Codec.BYTES);
        var bytes = new byte[] {1, -1};
        value.set(bytes);
        bytes[0] = 7;
        value.get().orElseThrow()[1] = 7;

        assertThat(value.get().orElseThrow()).containsExactly(1, -1);
    }

    @Test
    void aValueThatCannotBeEncodedChangesNothing() {
        var set = db.set("shop", "s");
        assertThatThrownBy(() -> set.as(Codec.TEXT).addAll(List.of("whole", "half \ud800")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("elements");
        assertThatThrownBy(() -> set.as(Codec.DOUBLE).add(Double.NaN))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("NaN");
        assertThatThrownBy(() -> set.as(Codec.<String>of(_ -> null, _ -> "")).add(""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("its result is null");
        assertThat(set.size()).isZero();
    }

    @Test
    void bytesThatCannotBeDecodedNameTheirObject() {
        var string = db.string("shop", "price");
        string.as(Codec.BYTES).set(new byte[] {-1});
        Codec<String> nothing = Codec.of(_ -> new byte[0], _ -> null);
        for (var codec : List.of(Codec.TEXT, Codec.LONG, Codec.DOUBLE, ITEMS, nothing)) {
            assertThatThrownBy(() -> string.as(codec).get())
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("shop/price");
        }
        assertThat(string.value()).isEqualTo(Bytes.copyOf(new byte[] {-1}));
    }
}
