package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Any node answers a search for all shards.
@Tag("slow")
class ShardedSearchTest {

    private static final String CREATE =
            "FT.CREATE i ON JSON SCHEMA $.t AS t TAG $.n AS n NUMERIC $.v AS v VECTOR FLAT 6 TYPE UINT8 DIM 1 DISTANCE_METRIC L2";

    @TempDir Path folder;

    /// A `·` is a blank inside a word.
    static String call(RespConnection connection, String line) throws IOException {
        return text(
                connection.call(
                        Stream.of(line.split(" ")).map(word -> word.replace('·', ' ')).toList()));
    }

    private static String text(Reply reply) {
        return switch (reply) {
            case Reply.Many(var replies) ->
                    replies.stream()
                            .map(ShardedSearchTest::text)
                            .collect(Collectors.joining(" ", "[", "]"));
            case Reply.Number(var number) -> "" + number;
            case Reply.Failure(var error) -> error;
            default -> reply.text();
        };
    }

    @Test
    void resultsAreMergedAndAMissingShardIsAnError() throws IOException {
        try (var shards = ShardsInTest.serving(folder, 2, 1, Map.of());
                var first = shards.connect(0, 0)) {
            assertThat(call(first, CREATE)).isEqualTo("OK");
            try (var second = shards.connect(1, 0)) {
                for (var i = 1; i <= 9; i++) {
                    var set =
                            "JSON.SET k%d $ {\"t\":\"t%d\",\"n\":%d,\"v\":[%d]}"
                                    .formatted(i, i % 2, i, '0' + i);
                    assertThat(List.of(call(first, set), call(second, set))).containsOnlyOnce("OK");
                }
                assertThat(call(second, "DBSIZE")).isNotIn("0", "9");
                assertThat(call(second, CREATE)).isEqualTo("Index already exists");
                assertThat(call(second, "FT.ALIASADD a i")).isEqualTo("OK");
            }
            assertThat(call(first, "FT.SEARCH a * SORTBY n DESC LIMIT 2 3 RETURN 1 n"))
                    .isEqualTo("[9 k7 [n 7] k6 [n 6] k5 [n 5]]");
            assertThat(
                            call(
                                    first,
                                    "FT.SEARCH i *=>[KNN·3·@v·$v] PARAMS 2 v 4 SORTBY n NOCONTENT DIALECT 2"))
                    .isEqualTo("[3 k3 k4 k5]");
            assertThat(call(first, "FT.AGGREGATE i * GROUPBY 1 @t REDUCE SUM 1 n AS s"))
                    .isEqualTo("[2 [t t0 s 20] [t t1 s 25]]");
            assertThat(call(first, "FT.TAGVALS i t")).isEqualTo("[t0 t1]");
            assertThat(call(first, "FT.INFO i")).contains("num_docs 9 ");
            call(first, "ACL SETUSER ann on nopass +@search ~k[12]");
            shards.call(1, 0, "ACL", "SETUSER", "ann", "on", "+@search", "~k[12]");
            try (var ann = shards.connect(0, 0)) {
                call(ann, "AUTH ann any");
                assertThat(call(ann, "FT.SEARCH i * NOCONTENT")).isEqualTo("[2 k1 k2]");
            }

            shards.stop(1, 0);
            assertThat(call(first, "FT.SEARCH i *")).startsWith("TRYAGAIN the shard s2");
            var another = "FT.CREATE j ON JSON SCHEMA $.n NUMERIC";
            assertThat(call(first, another)).startsWith("TRYAGAIN the shard s2");
            shards.start(1, 0, Map.of());
            shards.awaitServing();
            assertThat(call(first, "FT.SEARCH j *")).contains("differs between shards");
            assertThat(call(first, another)).isEqualTo("OK");
            assertThat(call(first, "FT.SEARCH j * LIMIT 0 0")).isEqualTo("[9]");
            assertThat(call(first, "FT.DROPINDEX j DD")).isEqualTo("OK");
            assertThat(call(first, "FT.SEARCH i *")).isEqualTo("[0]");
        }
    }

    /// The rows of one shard alone exceed the memory for results.
    @Test
    void shardsSendPartialGroupsAndStreamTheirRows() throws IOException {
        try (var shards = ShardsInTest.serving(folder, 2, 1, Map.of("search.memory", "4 MiB"));
                var first = shards.connect(0, 0);
                var second = shards.connect(1, 0)) {
            var fill =
                    "for i = ARGV[1] + 1, ARGV[1] + 8000 do redis.call('HSET', KEYS[1] .. i, 'n', i, 't', i % 2) end";
            first.call("EVAL", fill, "1", "{k2}", "0");
            second.call("EVAL", fill, "1", "{k1}", "8000");
            call(first, "FT.CREATE i SCHEMA t TAG n NUMERIC");
            ShardsInTest.eventually(
                    () -> assertThat(call(first, "FT.SEARCH i * LIMIT 0 0")).isEqualTo("[16000]"));

            var groups =
                    "FT.AGGREGATE i * FILTER @n>2 GROUPBY 1 @t REDUCE COUNT 0 AS c REDUCE AVG 1 n AS a REDUCE MIN 1 n AS l REDUCE MAX 1 n AS m REDUCE STDDEV 1 n AS s REDUCE COUNT_DISTINCT 1 t AS d LIMIT 0 1";
            assertThat(call(first, "CONFIG SET search.timeout 1")).isEqualTo("OK");
            assertThat(call(first, groups)).isEqualTo("Timeout limit was reached");
            assertThat(call(first, "CONFIG SET search.timeout 1min")).isEqualTo("OK");
            assertThat(call(second, "CONFIG SET search-timeout 0")).isEqualTo("OK");
            assertThat(call(first, "FT.CONFIG GET TIMEOUT")).isEqualTo("[[TIMEOUT 60000]]");
            assertThat(call(first, groups))
                    .isEqualTo("[2 [t 0 c 7999 a 8002 l 4 m 16000 s 4618.51346936 d 1]]");
            assertThat(
                            call(
                                    first,
                                    "FT.AGGREGATE i @n:[8000·8001] GROUPBY 0 REDUCE TOLIST 1 n AS l"))
                    .isEqualTo("[1 [l [8001 8000]]]");

            var export = "FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 300";
            call(first, "FT.CURSOR DEL i " + text(first.call(export.split(" ")).many().getLast()));
            ShardsInTest.eventually(
                    () -> assertThat(call(second, "FT.INFO i")).contains("global_total 0"));
            var rows = new ArrayList<String>();
            var request = export;
            for (var reads = 0; reads < 54; reads++) {
                var reply = first.call(request.split(" ")).many();
                reply.getFirst().many().stream().skip(1).forEach(row -> rows.add(text(row)));
                request = "FT.CURSOR READ i " + text(reply.getLast());
                call(second, "DEL {k1}" + (9_000 + reads));
            }
            assertThat(request).endsWith(" 0");
            assertThat(Set.copyOf(rows)).hasSize(16_000).hasSameSizeAs(rows);
        }
    }

    @Test
    void eachShardWaitsForItsPartOfTheToken() throws IOException {
        try (var shards =
                        ShardsInTest.serving(
                                folder,
                                2,
                                2,
                                Map.of("test.faults", "true", "session.timeout", "1s"));
                var writer = shards.connect(1, 0);
                var reader = shards.connect(0, 1)) {
            assertThat(call(reader, "FT.CREATE i SCHEMA n NUMERIC")).isEqualTo("OK");
            call(writer, "MINIDOTE.ADMIN cut s2-b");
            assertThat(call(writer, "HSET k1 n 1")).isEqualTo("1");
            assertThat(call(reader, "FT.SEARCH i *")).isEqualTo("[0]");
            assertThat(call(reader, "MINIDOTE.AFTER " + call(writer, "MINIDOTE.CLOCK")))
                    .isEqualTo("OK");
            assertThat(call(reader, "FT.SEARCH i *")).startsWith("TRYAGAIN the shard s2");
            call(writer, "MINIDOTE.ADMIN heal all");
            ShardsInTest.eventually(
                    () -> assertThat(call(reader, "FT.SEARCH i *")).isEqualTo("[1 k1 [n 1]]"));
        }
    }

    @Test
    void eachShardAppliesItsOwnRights() throws IOException {
        try (var shards = ShardsInTest.serving(folder, 2, 1, Map.of("http.port", "0"));
                var first = shards.connect(0, 0);
                var second = shards.connect(1, 0);
                var ann = shards.connect(0, 0)) {
            call(first, "FT.CREATE i SCHEMA t TAG");
            call(first, "FT.ALIASADD a i");
            assertThat(call(first, "HSET k2 t near")).isEqualTo("1");
            assertThat(call(second, "HSET k1 t secret")).isEqualTo("1");
            call(first, "ACL SETUSER ann on nopass +@all ~*");
            call(ann, "AUTH ann any");
            var reads =
                    List.of(
                            "FT.SEARCH i *",
                            "FT.AGGREGATE i * LOAD *",
                            "FT.TAGVALS i t",
                            "FT.INFO i");
            var edits =
                    List.of(
                            "FT.CREATE j SCHEMA t TAG",
                            "FT._CREATEIFNX j SCHEMA t TAG",
                            "FT.ALTER i SCHEMA ADD u TAG",
                            "FT._ALTERIFNX i SCHEMA ADD u TAG",
                            "FT.DROPINDEX i DD",
                            "FT._DROPINDEXIFX a",
                            "FT.DROP i",
                            "FT._DROPIFX i",
                            "FT.ALIASADD b i",
                            "FT._ALIASADDIFNX b i",
                            "FT.ALIASUPDATE b i",
                            "FT.ALIASDEL a",
                            "FT._ALIASDELIFX a");
            var all = Stream.concat(reads.stream(), edits.stream()).toList();
            var local = Stream.of("FT._LIST", "FT.CURSOR", "FT.CONFIG");
            assertThat(
                            call(first, "ACL CAT search")
                                    .replaceAll("[\\[\\]]", "")
                                    .toUpperCase(Locale.ROOT)
                                    .split(" "))
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.concat(all.stream(), local)
                                    .map(line -> line.split(" ")[0])
                                    .toList());

            for (var change :
                    List.of("DELUSER ann", "SETUSER ann off +@all ~*", "SETUSER ann on -@search")) {
                call(second, "ACL " + change);
                for (var method : List.of("GET", "DELETE")) {
                    assertThat(statusForAnn(shards, method)).as(method).isEqualTo(403);
                }
                for (var line : all) {
                    assertThat(call(ann, line))
                            .as(line)
                            .matches("NOPERM User ann .* at the shard s2");
                }
            }
            call(second, "ACL SETUSER ann +@all resetkeys ~other:*");
            for (var line : reads) {
                assertThat(call(ann, line)).as(line).startsWith("[").doesNotContain("secret");
            }
            for (var line : edits) {
                assertThat(call(ann, line)).as(line).startsWith("NOPERM");
            }
            assertThat(call(first, "FT._LIST")).isEqualTo("[i]");
            call(second, "ACL SETUSER ann ~k1");
            assertThat(call(ann, "FT.TAGVALS a t")).isEqualTo("[near secret]");
        }
    }

    @Test
    void differingDefinitionsAreNamedAndCanBeRepaired() throws IOException {
        try (var shards = ShardsInTest.serving(folder, 2, 1, Map.of());
                var ann = shards.connect(0, 0);
                var admin = shards.connect(1, 0)) {
            var mine = "PREFIX 1 mine: SCHEMA t TAG";
            var docs = "PREFIX 1 doc: SCHEMA t TAG";
            for (var each : List.of(ann, admin)) {
                call(each, "ACL SETUSER ann on nopass +@all ~mine:*");
            }
            call(ann, "AUTH ann any");
            assertThat(call(admin, "HSET doc:{k1} t x")).isEqualTo("1");
            createAtOneShard(ann, "j " + mine);
            assertThat(call(admin, "FT.CREATE j " + docs)).contains("s1 has", mine, docs);
            assertThat(call(admin, "FT._LIST")).isEqualTo("[]");
            createAtOneShard(admin, "j " + docs);
            assertThat(call(ann, "FT.DROPINDEX j DD")).startsWith("NOPERM").contains(mine, docs);
            assertThat(call(ann, "FT.DROPINDEX j")).startsWith("NOPERM");
            for (var line : List.of("FT.SEARCH j *", "FT.DROPINDEX j DD")) {
                assertThat(call(admin, line)).contains(mine, docs, "without DD");
            }
            assertThat(call(admin, "FT.DROPINDEX j")).isEqualTo("OK");
            assertThat(call(admin, "FT.CREATE j " + docs)).isEqualTo("OK");
            assertThat(call(admin, "FT.SEARCH j * NOCONTENT")).isEqualTo("[1 doc:{k1}]");
        }
    }

    private static int statusForAnn(ShardsInTest shards, String method) throws IOException {
        var request =
                (HttpURLConnection)
                        URI.create(shards.httpAddress(0, 0) + "/v1/indexes/0/i")
                                .toURL()
                                .openConnection();
        request.setRequestMethod(method);
        request.setRequestProperty("Authorization", "Basic YW5uOmFueQ=="); // ann:any
        try {
            return request.getResponseCode();
        } finally {
            request.disconnect();
        }
    }

    static void createAtOneShard(RespConnection connection, String index) throws IOException {
        call(connection, "MULTI");
        call(connection, "FT.CREATE " + index);
        assertThat(call(connection, "EXEC")).isEqualTo("[OK]");
    }
}
