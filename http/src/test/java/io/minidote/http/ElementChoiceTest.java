package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Pages of collections, with and without a text that their elements contain.
class ElementChoiceTest {

    private static final int SIZE = 250;
    private static final int PAGE = 70;

    private static Web web;

    @BeforeAll
    static void open() {
        web = Web.of("n1");
    }

    @AfterAll
    static void close() {
        web.close();
    }

    private static void put(String object, String operations) {
        var got = web.post(0, object, operations.replace('\'', '"'));
        assertThat(got.status()).as(got.response()::body).isEqualTo(200);
    }

    private static List<String> elements(JsonNode object) {
        var value = object.path("value");
        return value.isObject()
                ? value.propertyStream().map(Object::toString).toList()
                : value.valueStream().map(JsonNode::toString).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    sequence/k   | {'insert': [0, 'x#']}
                    set_aw/k     | {'add': 'x#'}
                    set_rw/k     | {'add': 'x#'}
                    sorted_set/k | {'add': [-#, 'x#']}
                    stream/k     | {'append': ['name', 'x#']}
                    map_rr/names | {'update': ['x#', 'string', 'assign', 'v']}
                    map_rr/texts | {'update': ['#', 'string', 'assign', 'x#']}
                    map_rr/mixed | {'update': ['x#', 'string', 'assign', 'v']}, {'update': ['x#', 'counter_pn', 'increment', 1]}
                    """)
    void pagesAreThePartsOfTheWholeValue(String name, String operation) {
        var object = "/v1/objects/0/" + name;
        put(
                object,
                IntStream.rangeClosed(1, SIZE)
                        .mapToObj(i -> operation.replace("#", Integer.toString(i)))
                        .toList()
                        .toString());
        var all = elements(web.get(0, object).json());
        assertThat(all).hasSize(SIZE);
        for (var text : List.of("", "x1", "none")) {
            var matches = all.stream().filter(each -> each.contains(text)).toList();
            for (var offset : List.of(0, PAGE, SIZE - 1, SIZE, Integer.MAX_VALUE)) {
                var query = "?elements=%d&offset=%d&contains=%s".formatted(PAGE, offset, text);
                var page = web.get(0, object + query).json();
                assertThat(elements(page))
                        .as(query)
                        .isEqualTo(matches.stream().skip(offset).limit(PAGE).toList());
                assertThat(page.path(page.has("matches") ? "matches" : "size").intValue())
                        .isEqualTo(matches.size());
            }
        }
        var counted = web.get(0, object + "?elements=0").json();
        assertThat(counted.path("size").intValue()).isEqualTo(SIZE);
        assertThat(counted.path("value").getNodeType())
                .isEqualTo(web.get(0, object).json().path("value").getNodeType());
        assertThat(elements(counted)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    set_aw     | {'add': '#'}
                    set_rw     | {'add': '#'}
                    set_2p     | {'add': '#'}
                    set_go     | {'add': '#'}
                    sorted_set | {'add': [1.5, '#']}
                    map_go     | {'update': ['#', 'counter_pn', 'increment', 1]}
                    map_rr     | {'update': ['#', 'string', 'assign', 'v']}, {'update': ['#', 'set_aw', 'add', 'w']}
                    """)
    void aNamedElementIsTheValueWithoutTheOthers(String type, String operation) {
        var objects = "/v1/objects/0/%s/%s-".formatted(type, type);
        for (var name : List.of("a b", "a", "a bc", "")) {
            put(objects + "all", "[%s]".formatted(operation.replace("#", name)));
        }
        put(objects + "one", "[%s]".formatted(operation.replace("#", "a b")));
        put(objects + "unnamed", "[%s]".formatted(operation.replace("#", "")));
        assertThat(value(objects + "all?element=a%20b")).isEqualTo(value(objects + "one"));
        assertThat(value(objects + "all?element=")).isEqualTo(value(objects + "unnamed"));
        assertThat(value(objects + "all?element=b")).isEqualTo(value(objects + "none"));
        assertThat(value(objects + "none?element=a")).isEqualTo(value(objects + "none"));
    }

    private static JsonNode value(String object) {
        var got = web.get(0, object);
        assertThat(got.status()).as(got.response()::body).isEqualTo(200);
        return got.json().required("value");
    }

    @ParameterizedTest
    @CsvSource({
        "sequence/k?element=a, has no named elements",
        "set_aw/k?element=a&element=b, give it once",
        "set_aw/k?element=a&offset=1, give it once"
    })
    void aNameThatCannotCountIsRefused(String request, String why) {
        var got = web.get(0, "/v1/objects/0/" + request);
        assertThat(got.status()).isEqualTo(400);
        assertThat(got.response().body()).contains(why);
    }

    @Test
    void anEntryOfAStreamStaysWhole() {
        put("/v1/objects/0/stream/wide", "{'append': ['a', 'b']}");
        assertThat(web.get(0, "/v1/objects/0/stream/wide?elements=1").json().at("/value/0"))
                .hasSize(3);
    }
}
