package io.minidote.crdt.json.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import io.minidote.fuzz.FuzzTarget;
import io.minidote.json.JsonText;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Paths of clients. Each is refused with a short message, or selects values of the document.
class JsonPathFuzzTest extends FuzzTarget {

    private static final JsonText DOCUMENT = JsonText.of(JsonPathTest.SHOP);

    @Override
    public void hold(byte[] input) {
        isValid(input);
    }

    private static boolean isValid(byte[] input) {
        try {
            var path = bounded(input, () -> JsonPath.parse(Bytes.copyOf(input)));
            var matches = path.select(DOCUMENT.value(), new Budget());
            assertThat(path.isSingle() && matches.size() > 1).isFalse();
            for (var match : matches) {
                assertThat(match.place().in(DOCUMENT.value())).isEqualTo(match.value());
            }
            return true;
        } catch (DocumentError error) {
            presentable(error.why());
            return false;
        }
    }

    @Override
    protected Map<String, byte[]> seeds() {
        return Map.of(
                "legacy", Bytes.of("items[0].tags..*").toArray(),
                "unions", Bytes.of("$['a',\"q\\\"\"][0,-1][1:-1:2]").toArray(),
                "filter", Bytes.of("$..[?((@.n>=1.5e0||@.on==false)&&$.a[0]!=null)]").toArray(),
                "regex", Bytes.of("$..[?(@=~'(?i)^[[:alpha:]t-x]{1,3}(a|\\\\w)+$')]").toArray());
    }

    /// Changed bytes seldom keep a path valid; random tokens reach further into the grammar.
    @Test
    void randomTokensAreTaken() {
        var inPaths =
                List.of(
                        "$ @ . .. * [ ] [?( )] ( ) , : - 0 1 ' \" \\ a n items == < && || null"
                                .split(" "));
        var inRegexes =
                List.of(
                        "a . * + ? { } 2 , ( ) (? i : | [ ] ^ $ - \\\\ d p && [:alpha:]"
                                .split(" "));
        var random = new Random(1);
        var valid = 0;
        for (var i = 0; i < 20_000; i++) {
            var tokens = i % 4 == 0 ? inRegexes : inPaths;
            var text = new StringBuilder();
            random.ints(1 + random.nextInt(7), 0, tokens.size())
                    .forEach(n -> text.append(tokens.get(n)));
            var path =
                    List.of("$.items[?(@.name=~'%s')]", "$..[?(%s)]", "$.a[%s]", "%s")
                            .get(i % 4)
                            .formatted(text);
            try {
                valid += isValid(Bytes.of(path).toArray()) && i % 4 > 0 ? 1 : 0;
            } catch (RuntimeException finding) {
                throw new AssertionError(path, finding);
            }
        }
        assertThat(valid).isGreaterThan(500);
    }
}
