package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.crdt.DataTypes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
@ParameterizedClass
@EnumSource(TestNodes.class)
class ObjectRoutesTest {

    @Parameter private TestNodes layout;

    private static Web web;

    @BeforeParameterizedClassInvocation
    static void open(TestNodes layout) {
        web = Web.of(layout, "a", "b");
    }

    @AfterParameterizedClassInvocation
    static void close() {
        web.close();
    }

    private static String value(String type, String key) {
        return web.get(0, "/v1/objects/0/" + type + "/" + key).json().path("value").toString();
    }

    private static String update(String type, String key, String operation) {
        var got = web.post(0, "/v1/objects/0/" + type + "/" + key, operation);
        assertThat(got.status()).as(got.response().body()).isEqualTo(200);
        assertThat(got.json().path("value").toString()).isEqualTo(value(type, key));
        return got.json().path("value").toString();
    }

    @Test
    void nodesHaveTheChosenLayout() {
        assertThat(web.node(1).node().view().objects().layout().tableFrom())
                .isEqualTo(layout == TestNodes.TABLES ? 1 : 512);
    }

    @Test
    void everyKindOfValueHasItsJson() {
        assertThat(update("counter_pn", "c", "{\"increment\": 5}")).isEqualTo("5");
        assertThat(update("set_aw", "s", "{\"add\": [\"milk\", \"bread\"]}"))
                .isEqualTo("[\"bread\",\"milk\"]");
        assertThat(update("flag_ew", "f", "\"enable\"")).isEqualTo("true");
        assertThat(update("string", "t", "{\"assign\": \"hello\"}")).isEqualTo("\"hello\"");
        assertThat(update("register_mv", "m", "{\"assign\": \"x\"}")).isEqualTo("[\"x\"]");
        assertThat(update("sorted_set", "z", "{\"add\": [2.5, \"ann\", 1, \"bob\"]}"))
                .isEqualTo(
                        "[{\"member\":\"bob\",\"score\":1.0},{\"member\":\"ann\",\"score\":2.5}]");
        assertThat(
                        update(
                                "map_rr",
                                "h",
                                "[{\"update\": [\"name\", \"register_lww\", \"assign\", \"Ann\"]},"
                                        + "{\"update\": [\"age\", \"counter_pn\", \"increment\", 3]}]"))
                .isEqualTo("{\"age\":{\"counter_pn\":3},\"name\":{\"register_lww\":\"Ann\"}}");
        assertThat(update("sequence", "l", "{\"insert\": [0, \"x\", \"y\"]}"))
                .isEqualTo("[\"x\",\"y\"]");
    }

    @Test
    void everyTypeOfTheCatalogueCanBeRead() {
        for (var entry : DataTypes.ALL) {
            var got = web.get(0, "/v1/objects/0/" + entry.type().name() + "/nothing");
            assertThat(got.status()).as(entry.type().name()).isEqualTo(200);
        }
    }

    @Test
    void absentObjectsAreEmpty() {
        assertThat(value("string", "absent")).isEqualTo("null");
        assertThat(value("set_aw", "absent")).isEqualTo("[]");
        assertThat(value("map_rr", "absent")).isEqualTo("{}");
        assertThat(value("sorted_set", "absent")).isEqualTo("[]");
        assertThat(value("counter_pn", "absent")).isEqualTo("0");
    }

    @Test
    void integersBeyondDoublesAreTexts() {
        assertThat(update("counter_pn", "big", "{\"increment\": 9007199254740991}"))
                .isEqualTo("9007199254740991");
        assertThat(update("counter_pn", "big", "{\"increment\": 1}"))
                .isEqualTo("\"9007199254740992\"");
        assertThat(update("counter_pn", "big", "{\"increment\": \"9223372036854775807\"}"))
                .isEqualTo("\"9232379236109516799\"");
    }

    @Test
    void bytesThatAreNoTextKeepTheirValue() {
        assertThat(update("string", "%FF%2F", "{\"assign\": {\"base64\": \"/wA=\"}}"))
                .isEqualTo("{\"base64\":\"/wA=\"}");
        var key = web.get(0, "/v1/objects/0/string/%FF%2F").json().path("key");
        assertThat(key.toString()).isEqualTo("{\"base64\":\"/y8=\"}");
    }

    @Test
    void aBinaryFieldNameIsShownInBase64() {
        var assign = "{\"update\": [{\"base64\": \"/w==\"}, \"string\", \"assign\", \"x\"]}";
        assertThat(update("map_rr", "binary-field", assign))
                .isEqualTo("{\"base64:/w==\":{\"string\":\"x\"}}");
    }

    @Test
    void oneRequestChangesSeveralObjectsOrNone() {
        var done =
                web.post(
                        0,
                        "/v1/update",
                        """
                        {"updates": [
                          {"type": "counter_b", "key": "alice", "do": {"increment": 10}},
                          {"type": "counter_pn", "key": "bob", "do": {"increment": 1}}]}\
                        """);
        assertThat(done.json().path("objects").get(1).path("value").intValue()).isEqualTo(1);
        var refused =
                web.post(
                        0,
                        "/v1/update",
                        """
                        {"updates": [
                          {"type": "counter_pn", "key": "bob", "do": {"increment": 1}},
                          {"type": "counter_b", "key": "alice", "do": {"decrement": 11}}]}\
                        """);
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(refused.json().path("type").stringValue()).isEqualTo("/problems/refused");
        var both =
                web.post(
                        0,
                        "/v1/read",
                        """
                        {"objects": [{"type": "counter_b", "key": "alice"},
                                     {"type": "counter_pn", "key": "bob"}]}\
                        """);
        assertThat(
                        both.json()
                                .path("objects")
                                .valueStream()
                                .map(each -> each.path("value").intValue()))
                .containsExactly(10, 1);
    }

    @Test
    void repeatedRequestCountsOnce() {
        var path = "/v1/objects/0/counter_pn/once";
        var first = web.post(0, path, "{\"increment\": 1}", "Idempotency-Key", "one");
        var second = web.post(0, path, "{\"increment\": 1}", "Idempotency-Key", "one");
        assertThat(first.header("Idempotent-Replayed")).isEmpty();
        assertThat(second.header("Idempotent-Replayed")).isEqualTo("true");
        assertThat(second.json().path("value").intValue()).isEqualTo(1);
    }

    @Test
    void clockCarriesASessionToAnotherNode() {
        for (var i = 1; i <= 20; i++) {
            var path = "/v1/objects/0/counter_pn/session";
            var clock = web.post(0, path, "{\"increment\": 1}").header("Minidote-Clock");
            var there = web.get(1, path, "Minidote-Clock", clock);
            assertThat(there.json().path("value").intValue()).isEqualTo(i);
        }
    }

    @Test
    void nodeThatIsBehindSaysByHowMuch() {
        var path = "/v1/objects/0/counter_pn/behind";
        web.node(1).node().administration().run(List.of("cut", "a"), _ -> {});
        try {
            var clock = web.post(0, path, "{\"increment\": 1}").header("Minidote-Clock");
            var there = web.get(1, path, "Minidote-Clock", clock, "Prefer", "wait=0");
            assertThat(there.status()).isEqualTo(503);
            assertThat(there.json().path("type").stringValue()).isEqualTo("/problems/behind");
            assertThat(there.json().path("lacking").toString()).contains("a#");
        } finally {
            web.node(1).node().administration().run(List.of("heal", "a"), _ -> {});
        }
    }

    @Test
    void resetAndWrongRequests() {
        update("set_aw", "r", "{\"add\": \"x\"}");
        assertThat(web.delete(0, "/v1/objects/0/set_aw/r").json().path("value").toString())
                .isEqualTo("[]");
        assertThat(web.delete(0, "/v1/objects/0/set_go/r").status()).isEqualTo(409);
        assertThat(web.get(0, "/v1/objects/0/set_xx/r").status()).isEqualTo(404);
        assertThat(web.get(0, "/v2").status()).isEqualTo(404);
        assertThat(web.delete(0, "/v1/read").header("Allow")).isEqualTo("POST");
        assertThat(web.post(0, "/v1/objects/0/set_aw/r", "{\"put\": 1}").json().path("detail"))
                .hasToString(
                        "\"set_aw has no operation 'put': it has add element …, remove element …,"
                                + " reset\"");
    }
}
