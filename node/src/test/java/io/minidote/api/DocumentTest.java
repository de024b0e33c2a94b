package io.minidote.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class DocumentTest {

    private static Minidote db;

    @BeforeAll
    static void open() {
        db = Minidote.inMemory();
    }

    @AfterAll
    static void close() {
        db.close();
    }

    @Test
    void updatesReturnAResultForEachFittingValue() {
        var document = db.session().json("b", "all");
        assertThat(document.value()).isEmpty();
        assertThat(document.setIfAbsent("$", "\uFEFF{\"n\":1,\"in\":{\"n\":0.5},\"l\":[]}"))
                .isTrue();
        assertThat(document.setIfAbsent("$.n", "7")).isFalse();
        document.set("$.s", "\"é\"");
        document.merge("$", "{\"on\":false}");
        assertThat(document.increment("$..n", 1L << 60).getFirst()).isEqualTo((1L << 60) + 1);
        assertThat(document.multiply("$.in.n", 0.0)).containsExactly(0.0);
        assertThat(document.toggle("$.*")).containsExactly(true);
        assertThat(document.appendText("$.s", "\"🛒")).containsExactly(7L);
        assertThat(document.append("$.l", "1", "2", "{}")).containsExactly(3L);
        assertThat(document.insert("$.l", 0, "0")).containsExactly(4L);
        assertThat(document.pop("$.l", -1)).containsExactly("{}");
        assertThat(document.trim("$.l", 1, -1)).containsExactly(2L);
        assertThat(document.getAll("$.l[*]")).containsExactly("1", "2");
        assertThat(document.clear("$.l")).isEqualTo(1);
        assertThat(document.delete("$..n")).isEqualTo(2);
        assertThat(document.increment("$..n", 1)).isEmpty();
        assertThat(document.get("$.n")).isEmpty();
        assertThat(document.value()).hasValue("{\"in\":{},\"l\":[],\"s\":\"é\\\"🛒\",\"on\":true}");
        document.reset();
        assertThat(document.value()).isEmpty();
    }

    @Test
    void errorsNameTheirCause() {
        var document = db.json("b", "errors");
        assertThatThrownBy(() -> document.increment("$.n", 1))
                .hasMessageContaining("doesn't exist");
        document.set("$", "{\"s\":\"\"}");
        assertThatThrownBy(() -> document.increment("$.s", 1))
                .isInstanceOf(NotDone.Refused.class)
                .hasMessageContaining("no number for $.s");
        assertThatThrownBy(() -> document.set("$.a.b", "1")).hasMessageContaining("no parent");
        assertThatThrownBy(() -> document.setIfAbsent("$.a.b", "1"))
                .hasMessageContaining("no parent");
        assertThatThrownBy(() -> document.set("$.s", "Ann"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("line 1 column 1");
        assertThatThrownBy(() -> document.get("$[")).hasMessageContaining("invalid path");
        assertThatThrownBy(() -> document.appendText("$.s", "\ud800"))
                .hasMessageContaining("surrogate");
        assertThatThrownBy(() -> document.increment("$.s", Double.NaN)).hasMessageContaining("NaN");
        assertThat(document.value()).hasValue("{\"s\":\"\"}");
    }

    @Test
    void aTransactionSeesItsOwnUpdatesAndMergesWithOthers() {
        var outside = db.json("b", "transaction");
        outside.set("$", "{\"n\":0,\"l\":[\"a\",\"b\"],\"max\":9223372036854775807}");
        try (var transaction = db.transaction()) {
            var inside = transaction.json("b", "transaction");
            assertThat(inside.increment("$.n", 1)).containsExactly(1L);
            inside.set("$.l[1]", "\"B\"");
            assertThatThrownBy(() -> inside.increment("$.*", 1)).hasMessageContaining("overflow");
            assertThat(outside.increment("$.n", 10)).containsExactly(10L);
            outside.insert("$.l", 0, "0");
            assertThat(inside.get("$.n")).hasValue("1");
            transaction.commit();
        }
        assertThat(outside.getAll("$['n','l']")).containsExactly("11", "[0,\"a\",\"B\"]");
    }
}
