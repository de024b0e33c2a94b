package io.minidote.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.ByteWriter;
import io.minidote.base.Bytes;
import java.util.HexFormat;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTextTest {

    private static String parse(Bytes text) {
        return switch (JsonText.parse(text)) {
            case JsonText valid -> valid.toString();
            case ParsedJson.Invalid(var why) -> why;
        };
    }

    private static String parse(String text) {
        return parse(Bytes.of(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    { "a" : [ 1 , { } , [ ] ] }      | {"a":[1,{},[]]}
                    {"a":1,"b":2,"a":{"c":1,"c":3}}  | {"a":{"c":3},"b":2}
                    [{"a":1,"\\u0061":2}]            | [{"a":2}]
                    "\\u00e9\\ud83d\\ude00é😀\\/"    | "é😀é😀/"
                    "\\u000A\\u001F\\u0022\\t\\\\"   | "\\n\\u001f\\"\\t\\\\"
                    9223372036854775807              | 9223372036854775807
                    -9223372036854775808             | -9223372036854775808
                    18446744073709551615             | 18446744073709551615
                    18446744073709551616             | 1.8446744073709552e19
                    -9223372036854775809             | -9.223372036854776e18
                    [1.0,1.50,1E2,-0,0.00,1e-400]    | [1.0,1.5,100.0,-0.0,0.0,0.0]
                    [1e308,1e16,1e15,12345678.9]     | [1e308,1e16,1000000000000000.0,12345678.9]
                    [0.00001,0.000001,5e-324]        | [0.00001,1e-6,5e-324]
                    0.3000000000000000444            | 0.30000000000000004
                    nul                              | EOF while parsing a value at line 1 column 3
                    hello                            | expected value at line 1 column 1
                    [1,]                             | trailing comma at line 1 column 4
                    [1 2]                            | expected `,` or `]` at line 1 column 4
                    {a:1}                            | key must be a string at line 1 column 2
                    {"a" 1}                          | expected `:` at line 1 column 6
                    {} x                             | trailing characters at line 1 column 4
                    01                               | invalid number at line 1 column 2
                    1.e3                             | invalid number at line 1 column 3
                    1e999                            | number out of range at line 1 column 5
                    "\\x"                            | invalid escape at line 1 column 3
                    "\\ud83d"                        | lone surrogate in hex escape at line 1 column 8
                    "abc                             | EOF while parsing a string at line 1 column 4
                    """)
    void textBecomesCompactOrAnErrorWithItsPlace(String text, String result) {
        assertThat(parse(text)).isEqualTo(result);
    }

    @Test
    void lineEndsAreSpacesButAByteOrderMarkIsNamed() {
        assertThat(parse("{\r\n\t\"a\": 1\r\n}\r\n")).isEqualTo("{\"a\":1}");
        assertThat(parse("[\n1,\n?]")).isEqualTo("expected value at line 3 column 1");
        assertThat(parse("\uFEFF{}")).contains("byte order mark");
        assertThat(parse("\"a\nb\"")).startsWith("control character");
        assertThat(parse("")).startsWith("EOF while parsing a value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"80", "c0af", "e08080", "eda080", "f4908080", "f09f98", "e9", "ff"})
    void bytesThatAreNotUtf8AreRefused(String hex) {
        assertThat(parse(Bytes.copyOf(HexFormat.of().parseHex("22" + hex + "22"))))
                .startsWith("invalid UTF-8");
    }

    @Test
    void theDepthIsBelow128() {
        assertThat(JsonText.of("[".repeat(127) + "]".repeat(127)).depth()).isEqualTo(127);
        assertThat(parse("[".repeat(1_000_000)))
                .isEqualTo("recursion limit exceeded at line 1 column 128");
    }

    @Test
    void aRepeatedNameIsFoundInObjectsOfEachSize() {
        for (var size = 1; size < 70; size++) {
            var members =
                    IntStream.range(0, size)
                            .mapToObj(i -> "\"m" + i + "\":{\"m0\":0}")
                            .collect(Collectors.joining(","));
            for (var repeated : new int[] {0, size - 1}) {
                var value = JsonText.of("{" + members + ",\"m" + repeated + "\":1}").value();
                assertThat(value.size()).isEqualTo(size);
                assertThat(value.member(Bytes.of("m" + repeated)).number()).isEqualTo(1L);
            }
        }
    }

    /// The parser keeps short decimals without printing them.
    @Test
    void everyDoubleHasOneExactForm() {
        var random = new Random(1);
        for (var i = 0; i < 5_000; i++) {
            var decimal =
                    random.nextLong((long) Math.pow(10, random.nextInt(17)))
                            + "."
                            + "0".repeat(random.nextInt(7))
                            + random.nextLong((long) Math.pow(10, random.nextInt(12)));
            var text = i % 2 == 0 ? decimal : decimal + "e" + random.nextInt(-340, 290);
            var number = Double.valueOf(text);
            assertThat(parse(text)).isEqualTo(JsonNumbers.print(number).text());
            assertThat(JsonText.of(text).value().number()).isEqualTo(number);
        }
    }

    @Test
    void theViewFindsMembersBehindEscapesAndBrackets() {
        var value = JsonText.of("{\"a\\\"\":\"},\\\\\",\"a\":[[1],\"]\",2.5],\"\":null}").value();
        assertThat(value.size()).isEqualTo(3);
        assertThat(value.member(Bytes.of("a\"")).string()).isEqualTo(Bytes.of("},\\"));
        assertThat(value.member(Bytes.of("a")).element(2).number()).isEqualTo(2.5);
        assertThat(value.member(Bytes.of("a")).element(3)).isNull();
        assertThat(value.member(Bytes.EMPTY).kind()).isEqualTo(JsonValue.Kind.NULL);
        assertThat(value.member(Bytes.of("a\\"))).isNull();
    }

    @Test
    void aPrinterIndentsUpToItsLimit() {
        var printer = new JsonPrinter(Bytes.of("-"), Bytes.of("|"), Bytes.of(" "));
        var text = Bytes.of("{\"a\":[1,{}],\"b:\":[]}");
        assertThat(printer.print(text, 100).text())
                .isEqualTo("{|-\"a\": [|--1,|--{}|-],|-\"b:\": []|}");
        assertThatThrownBy(() -> printer.print(text, 25)).isInstanceOf(ByteWriter.TooLong.class);
    }

    @Test
    void membersAreSortedByTheirEscapedNames() {
        var text = "{'b':[{'z':1,'y':{}},[],'s'],'a!':null,'a':{'\\'':2,'':3}}";
        var sorted = "{'a':{'':3,'\\'':2},'a!':null,'b':[{'y':{},'z':1},[],'s']}";
        assertThat(
                        ByteWriter.collect(
                                        0,
                                        out ->
                                                JsonPrinter.writeSorted(
                                                        JsonText.of(text.replace('\'', '"'))
                                                                .value(),
                                                        out))
                                .text())
                .isEqualTo(sorted.replace('\'', '"'));
    }

    /// Among so many names, some have equal hashes of 32 bits.
    @Test
    void aLargeObjectIsCopiedOnlyIfANameIsRepeated() {
        var members =
                new Random(1)
                        .longs(300_000)
                        .mapToObj(name -> "\"" + Long.toHexString(name) + "\":1")
                        .collect(Collectors.joining(","));
        var text = Bytes.of("{\"a\":2," + members + "}");
        assertThat(((JsonText) JsonText.parse(text)).bytes()).isSameAs(text);
        assertThat(JsonText.of("{\"a\":1," + members + ",\"a\":2}").bytes().compareTo(text))
                .isZero();
    }
}
