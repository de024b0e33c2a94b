package io.minidote.doors.redis.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.minidote.base.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The layouts follow the source of RediSearch. `IndexTransferTest` imports a real file of version
/// 23.
class RdbIndexesTest {

    @Test
    void theNewestVersionWithStopWordsSynonymsAndAnAlias() throws IOException {
        var data =
                """
                1 1 i~ 264 3
                t~ 1 $.t~ 1 35 0 0 2.0
                g~ 0 8 512 0 7 ~
                v~ 0 16 0 0 8 2 1 0 0 2 2 0 16 200 10 0.5
                JSON~ 1 d:~ 0 0 0 0 1.0 9 0
                1 und 1 a~ 1 group~ 0 1 latest~
                """;
        assertThat(read(26, data))
                .containsExactly(
                        "the synonyms of this search index are not supported",
                        "FT._DROPINDEXIFX i",
                        "FT._CREATEIFNX i ON JSON PREFIX 1 d: SCORE 1.0 LANGUAGE german STOPWORDS 1 und SCHEMA"
                                + " $.t AS t TEXT WEIGHT 2.0 NOSTEM SORTABLE UNF g TAG CASESENSITIVE INDEXMISSING"
                                + " v VECTOR HNSW 14 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE M 16 EF_CONSTRUCTION 200 EF_RUNTIME 10 EPSILON 0.5",
                        "FT.ALIASUPDATE latest i");
    }

    @Test
    void aTemporaryIndexKeepsItsOption() throws IOException {
        var data = "1 1 i~ 512 1 g~ 0 8 0 0 7 ~ HASH~ 1 d:~ 0 0 0 0 1.0 0 0 9000 0";
        assertThat(read(26, data).getLast()).contains("TEMPORARY 9 SCHEMA");
    }

    @Test
    void theLayoutOfVectorsDependsOnTheVersion() throws IOException {
        var data =
                "1 1 i~ 0 1 v~ 0 16 0 0 16 0 1 2 1 0 1024 1024 HASH~ 1 d:~ 1 @n>1~ 0 0 0 1.0 0 0 0 0";
        assertThat(read(24, data).getLast())
                .contains("FILTER @n>1")
                .endsWith("v VECTOR FLAT 6 TYPE FLOAT64 DIM 2 DISTANCE_METRIC IP");
        assertThatThrownBy(() -> read(25, data)).isInstanceOf(BadInput.class);
    }

    @Test
    void indexesInAnUnknownFormatCountAsSkipped() throws IOException {
        assertThat(itemsOfModule("Vk-Search", 1, 5))
                .singleElement()
                .asString()
                .contains("FT.CREATE");
        assertThat(itemsOfModule("ft_index0", 99, 5))
                .singleElement()
                .asString()
                .contains("FT.CREATE");
        assertThat(itemsOfModule("ft_index0", 99, 2)).as("no index").isEmpty();
        assertThat(itemsOfModule("scdtype00", 1, 5)).isEmpty();
    }

    /// Reads a file in which a module has stored some numbers beside the keys.
    private static List<String> itemsOfModule(String name, int version, int numbers)
            throws IOException {
        var letters = Base64.getUrlDecoder().decode(name + "AAA");
        var out = ByteBuffer.allocate(100).put(Bytes.of("REDIS0011").toArray());
        out.put((byte) 0xF7).put((byte) 0x81).putLong(ByteBuffer.wrap(letters).getLong() | version);
        for (var i = 0; i < numbers; i++) {
            out.put((byte) 2).put((byte) 0);
        }
        out.put((byte) 0).put((byte) 0xFF).putLong(0);
        var items = new ArrayList<String>();
        new RdbFile(
                        new RdbInput(new ByteArrayInputStream(out.array()), out.position()),
                        new RdbValue.Sizes(1 << 20, 100))
                .read(item -> items.add(item.words().getFirst().text()));
        return items;
    }

    /// @param data integers, decimals and strings; `~` stands for a zero byte
    private static List<String> read(int version, String data) throws IOException {
        var out = ByteBuffer.allocate(1_000).order(ByteOrder.LITTLE_ENDIAN);
        for (var word : data.strip().split("\\s", -1)) {
            if (word.matches("\\d+")) {
                var number = Integer.parseInt(word);
                out.put((byte) 2).put((byte) (0x40 | number >> 8)).put((byte) number);
            } else if (word.matches("[\\d.]+")) {
                out.put((byte) 4).putDouble(Double.parseDouble(word));
            } else {
                out.put((byte) 5)
                        .put((byte) word.length())
                        .put(Bytes.of(word.replace('~', '\0')).toArray());
            }
        }
        var commands = new ArrayList<String>();
        new RdbIndexes(
                        new RdbInput(new ByteArrayInputStream(out.array()), out.position() + 1L),
                        version)
                .read(item ->
                        commands.add(
                                item.words().stream()
                                        .map(Bytes::text)
                                        .collect(Collectors.joining(" "))));
        return commands;
    }
}
