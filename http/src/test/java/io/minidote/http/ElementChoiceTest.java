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
    }

    @Test
    void anEntryOfAStreamStaysWhole() {
        put("/v1/objects/0/stream/wide", "{'append': ['a', 'b']}");
        assertThat(web.get(0, "/v1/objects/0/stream/wide?elements=1").json().at("/value/0"))
                .hasSize(3);
    }
}
