package io.minidote.crdt.json.path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import io.minidote.json.JsonText;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class JsonPathTest {

    static final String SHOP =
            """
            {"n":2,"a":[0,1,2,3,4],"a-b:c/d":1,"größe":2,"q\\"'\\\\":3,"":4,"p":"^t",
             "items":[{"name":"tea","n":1,"tags":["hot"]},{"name":"Milk","n":2.0,"on":false},
                      {"name":"x","n":null,"tags":["hot"]}]}\
            """;

    private static String select(String document, String path) {
        var root = JsonText.of(document).value();
        var matches = JsonPath.parse(Bytes.of(path)).select(root, new Budget());
        matches.forEach(
                match -> assertThat(match.place().in(root).text()).isEqualTo(match.value().text()));
        return matches.stream()
                .map(match -> match.value().text().text())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = "->",
            quoteCharacter = '`',
            emptyValue = "",
            textBlock =
                    """
                    $.n -> 2
                    .n -> 2
                    n -> 2
                    ["n"] -> 2
                    $.['n'] -> 2
                    $.a-b:c/d -> 1
                    $.größe -> 2
                    $["q\\"'\\\\"] -> 3
                    $['q"\\'\\\\'] -> 3
                    $[""] -> 4
                    $n -> ``
                    $.n.n -> ``
                    $[0] -> ``
                    $.a[-1] -> 4
                    $.a[-9] -> 0
                    $.a[99999999999999999999] -> ``
                    $.a[ 3 , 0,3 ] -> 3 0 3
                    $["größe",'n'] -> 2 2
                    $.a[1:3] -> 1 2
                    $.a[:2] -> 0 1
                    $.a[-2:] -> 3 4
                    $.a[::2] -> 0 2 4
                    $.a[1:-1:2] -> 1 3
                    $.a[3:1] -> ``
                    $.a[:-9] -> ``
                    $.a.* -> 0 1 2 3 4
                    $.items[*].name -> "tea" "Milk" "x"
                    $..n -> 2 1 2.0 null
                    ..tags[0] -> "hot" "hot"
                    $.items[0]..* -> "tea" 1 ["hot"] "hot"
                    $.a[?(@>2)] -> 3 4
                    $.a[?@<=1] -> 0 1
                    $.a[?(@ == 1 || @ > 2 && @ != 4)] -> 1 3
                    $.a[?((@ == 1 || @ > 2) && @ != 1)] -> 3 4
                    $.a[?(@ >= -0.5e1 && 1.5 > @)] -> 0 1
                    $.items[?(@.n == $.n)].name -> "Milk"
                    $.items[?(@.n == null)].name -> "x"
                    $.items[?(@.on)].name -> "Milk"
                    $.items[?(@.on != false)].name -> "tea" "x"
                    $.items[?(@.name < "u")].name -> "tea" "Milk"
                    $.items[?(@.name > 1)] -> ``
                    $.items[?(@.tags == $.items[0].tags)].name -> "tea" "x"
                    $.items[?(@.tags[?(@ == 'hot')])].name -> "tea" "x"
                    $.items[?(@.name =~ "(?i)^m")].name -> "Milk"
                    $.items[?(@.name =~ $.p)].name -> "tea"
                    $.items[?(@.name =~ "(")] -> ``
                    $.n[?(@ == 2)] -> ``
                    """)
    void aPathSelects(String path, String values) {
        assertThat(select(SHOP, path)).isEqualTo(values);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "$.",
                "$..",
                "$...a",
                "$.a b",
                "$[",
                "$[]",
                "$[a]",
                "$[01]",
                "$[0,'a']",
                "$[::0]",
                "$[::-1]",
                "$['a]",
                "$['\\n']",
                "$[?()]",
                "$[?(@.a = 1)]",
                "$[?(!@.a)]",
                "$[?(length(@) > 1)]",
                "$[?(@ > 1.)]",
                "$[?(@ &&)]"
            })
    void anInvalidPathIsShownWithItsPosition(String path) {
        assertThatThrownBy(() -> select(SHOP, path))
                .isInstanceOf(DocumentError.class)
                .hasMessageMatching("Error occurred on position [0-9]+, \".*----.*\", expected .*");
    }

    @Test
    void pathsBeyondABudgetAreRefused() {
        var deep = "[".repeat(100) + "]".repeat(100);
        var text = "[\"" + "a".repeat(100_000) + "\"]";
        assertRefused(deep, "$" + "..*".repeat(8), "steps");
        assertRefused(deep, "$" + "[0,0]".repeat(90), "steps");
        assertRefused(deep, "$" + "..[?(@".repeat(8) + ")]".repeat(8), "steps");
        assertRefused(deep, "$" + ".a".repeat(257), "256 selectors");
        assertRefused(deep, "$[?" + "(".repeat(10_000), "32 filters");
        assertRefused(deep, "$." + "a".repeat(70_000), "bytes");
        assertRefused(text, "$[?(@ =~ 'a{1,1000}b')]", "steps");
        assertRefused(text, "$[?(@ =~ '(a{999}){999}')]", "states");
        assertRefused(text, "$[?(@ =~ '((){99999}){99999}')]", "steps");
        assertRefused(text, "$[?(@ =~ '" + "(".repeat(40) + "')]", "groups");
        assertRefused(text, "$[?(@ =~ '" + "a".repeat(1_001) + "')]", "characters");
        assertThat(select(text, "$[?(@ =~ '^(a+)+b')]")).isEmpty();
        assertThat(select("[\"a\"]", "$[?(@ =~ '" + "(|)".repeat(300) + "b')]")).isEmpty();
    }

    @Test
    void theBudgetGrowsWithTheDocument() {
        var many = "[" + "{\"n\":0},".repeat(50_000) + "{\"n\":1}]";
        assertThat(select(many, "$..[?(@.n > 0)].n")).isEqualTo("1");
        assertRefused("[".repeat(50) + "]".repeat(50), "$" + "..*".repeat(8), "301600 steps");
    }

    private static void assertRefused(String document, String path, String why) {
        assertThatThrownBy(() -> select(document, path))
                .isInstanceOf(DocumentError.class)
                .hasMessageContaining(why);
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = "->",
            textBlock =
                    """
                    ^[[:alpha:]]+[[:^digit:]]$ -> ab! -> ab1
                    ^\\p{Greek}\\pL\\d$ -> αé٣ -> aé3
                    (?i)ÄB(?-i)c -> äbc -> äbC
                    (?x) a b # c -> ab -> a b
                    (?P<one>a)(?<two>[]x])\\z -> a] -> a]b
                    ^.$ -> 🛒 -> ab
                    \\x41\\u0042\\.[a-z&&[^b]] -> AB.a -> AB.b
                    """)
    void regularExpressionsHaveTheSyntaxOfRedis(String regex, String found, String other) {
        var compiled = RegexParser.parse(regex, new Budget()).orElseThrow();
        assertThat(compiled.isFoundIn(found)).isTrue();
        assertThat(compiled.isFoundIn(other)).isFalse();
    }

    @Test
    void regularExpressionsAgreeWithThoseOfJava() {
        var random = new Random(1);
        for (var i = 0; i < 3_000; i++) {
            var regex = regex(random, 3);
            var ours = RegexParser.parse(regex, new Budget()).orElseThrow();
            var java = Pattern.compile(regex);
            for (var j = 0; j < 5; j++) {
                var text =
                        random.ints(random.nextInt(7), 0, 4)
                                .mapToObj(letter -> "abB ".substring(letter, letter + 1))
                                .collect(Collectors.joining());
                assertThat(ours.isFoundIn(text))
                        .as("%s in '%s'", regex, text)
                        .isEqualTo(java.matcher(text).find());
            }
        }
    }

    private static String regex(Random random, int depth) {
        var atoms = List.of("a", "b", ".", "[ab]", "[^a]", "\\w", "\\s", "(?i:b)");
        var counts = List.of("*", "+", "?", "{2}", "{1,2}", "{2,}", "*?");
        var atom = atoms.get(random.nextInt(atoms.size()));
        return switch (depth == 0 ? 0 : random.nextInt(6)) {
            case 0 -> atom;
            case 1, 2 -> regex(random, depth - 1) + regex(random, depth - 1);
            case 3 -> "(" + regex(random, depth - 1) + "|" + regex(random, depth - 1) + ")";
            case 4 ->
                    "("
                            + regex(random, depth - 1)
                            + ")"
                            + counts.get(random.nextInt(counts.size()));
            default -> List.of("^" + atom, atom + "$", "\\b" + atom).get(random.nextInt(3));
        };
    }

    @Test
    void aPathVisitsUpToFiveMillionValues() {
        var million = JsonText.of("[" + "7,".repeat(999_999) + "7]").value();
        for (var path : List.of("$[*]", "$[?(@ > 1 && @ < 9)]")) {
            assertThat(JsonPath.parse(Bytes.of(path)).select(million, new Budget()).size())
                    .isEqualTo(1_000_000);
        }
        assertRefused("[" + "7,".repeat(5_000_000) + "7]", "$..x", "more than 5000000 values");
        var editor =
                new DocumentEditor(
                        new Trial(JsonText.of("[%s,[7]]".formatted(million)).value()),
                        JsonPath.parse(Bytes.of("$[*][*]")),
                        new Budget());
        assertThatThrownBy(editor::delete).hasMessageContaining("more than 1000000 matches");
    }

    @ParameterizedTest
    @CsvSource({
        "9223372036854775808, 9223372036854775809",
        "9223372036854775808, 9223372036854775807",
        "18446744073709551615, 18446744073709551616",
        "9007199254740993, 9007199254740992.0"
    })
    void theTestOfAPatchTellsNeighbouringIntegersApart(String stored, String other) {
        Consumer<String> test =
                value ->
                        JsonPatch.parse(
                                        JsonText.of(
                                                        "[{\"op\":\"test\",\"path\":\"/0\",\"value\":%s}]"
                                                                .formatted(value))
                                                .value())
                                .applyTo(new Trial(JsonText.of("[" + stored + "]").value()), 0);
        test.accept(stored);
        assertThatThrownBy(() -> test.accept(other)).hasMessageContaining("the test fails");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$..*",
                "$.a[0,1,4]",
                "$.a[1:]",
                "$.items[*]['name','n']",
                "$.items[?(@.name)].*"
            })
    void aSearchStopsAfterTheWantedMatches(String text) {
        var root = JsonText.of(SHOP).value();
        var path = JsonPath.parse(Bytes.of(text));
        var all =
                path.select(root, new Budget()).stream()
                        .map(match -> match.value().text())
                        .toList();
        assertThat(all).hasSizeGreaterThan(2);
        for (var most = 1; most <= all.size(); most++) {
            assertThat(path.select(root, new Budget(), most, _ -> true))
                    .map(match -> match.value().text())
                    .isEqualTo(all.subList(0, most));
        }
    }

    @Test
    void onlyFiltersThatReturnToTheRootNestTooDeeply() {
        var deepest = "[".repeat(127) + "1" + "]".repeat(127);
        assertThat(select(deepest, "$" + "[*]".repeat(127))).isEqualTo("1");
        assertThat(
                        JsonPath.parse(Bytes.of("$" + "..*".repeat(127)))
                                .select(JsonText.of(deepest).value(), new Budget(), 1, _ -> true))
                .hasSize(1);
        var path = "$..[?(@==1&&".repeat(8) + "$" + ")]".repeat(8);
        assertThatThrownBy(() -> select(deepest, path)).hasMessageContaining("nest too deeply");
    }
}
