package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// In the texts of this class, single quotes stand for double ones.
class DocumentRoutesTest {

    private static final String DOCUMENTS = "/v1/documents/0/";
    private static final String BEFORE = "{'a':[1,2,3],'o':{'x':1},'/~':0}";

    private static Web web;

    @BeforeAll
    static void start() {
        web = Web.of("n1", "n2");
    }

    @AfterAll
    static void stop() {
        web.close();
    }

    private static Web.Got send(
            int node, String method, String key, String body, String... headers) {
        var bytes = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return web.send(node, method, DOCUMENTS + key, bytes, headers);
    }

    private static String text(Web.Got got) {
        assertThat(got.status()).as(got.response().body()).isEqualTo(200);
        return got.response().body().replace('"', '\'');
    }

    private static String read(int node, String key) {
        return text(web.get(node, DOCUMENTS + key));
    }

    @Test
    void aDocumentIsPlainJsonWithAllItsDigits() {
        var document = "{'2':9223372036854775807,'1':[1.0,'é🛒',null]}";
        assertThat(web.get(0, DOCUMENTS + "plain").status()).isEqualTo(404);
        assertThat(text(send(0, "PUT", "plain", document, "If-None-Match", "*")))
                .isEqualTo(document);
        assertThat(send(0, "PUT", "plain", "1", "If-None-Match", "*").status()).isEqualTo(412);
        assertThat(send(0, "PUT", "plain", "1", "If-Match", "\"x\"").status()).isEqualTo(400);
        assertThat(read(0, "plain")).isEqualTo(document);
        assertThat(read(0, "plain?path=$.1%5B:2%5D")).isEqualTo("[1.0,'é🛒']");
        assertThat(web.get(0, DOCUMENTS + "plain?path=$%5B").status()).isEqualTo(400);
        assertThat(text(web.get(0, "/v1/objects/0/json/plain")))
                .endsWith("'value':" + document + "}");
        assertThat(text(web.delete(0, DOCUMENTS + "plain"))).isEqualTo("null");
        assertThat(web.get(0, DOCUMENTS + "plain").status()).isEqualTo(404);
    }

    @Test
    void operationsTakePlainJson() {
        var operations =
                "[{'set':['$',{'n':1,'l':[]}]},{'increment':['$.n',9007199254740992]},"
                        + "{'append':['$.l','1',1.0,{'a':null},[true]]},{'delete':'$.l[0]'}]";
        assertThat(text(web.post(0, "/v1/objects/0/json/ops", operations.replace('\'', '"'))))
                .endsWith("'value':{'n':9007199254740993,'l':[1.0,{'a':null},[true]]}}");
        var refused = web.post(0, "/v1/objects/0/json/ops", "{\"toggle\":\"$.n\"}");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.response().body()).contains("no boolean for $.n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'o':{'x':null,'y':{'z':null}},'a':[]} | {'a':[],'o':{'y':{}},'/~':0}
                    'text' | 'text'
                    [] | {'a':[1,2,3],'o':{'x':1},'/~':0}
                    [{'op':'add','path':'/a/1','value':null},{'op':'add','path':'/a/-','value':4}] | {'a':[1,null,2,3,4],'o':{'x':1},'/~':0}
                    [{'op':'remove','path':'/a/0'},{'op':'remove','path':'/a/0'},{'op':'replace','path':'/~1~0','value':1}] | {'a':[3],'o':{'x':1},'/~':1}
                    [{'op':'move','from':'/a/0','path':'/a/2'},{'op':'move','from':'/o/x','path':'/o'}] | {'a':[2,3,1],'o':1,'/~':0}
                    [{'op':'copy','from':'/o','path':'/o/'},{'op':'move','from':'/a','path':'/a'}] | {'a':[1,2,3],'o':{'x':1,'':{'x':1}},'/~':0}
                    [{'op':'test','path':'','value':{'/~':0.0,'o':{'x':1},'a':[1,2,3]}},{'op':'add','path':'','value':7}] | 7
                    """)
    void aPatchChangesWhatItNames(String patch, String after) {
        send(0, "PUT", "patched", BEFORE);
        assertThat(text(send(0, "PATCH", "patched", patch))).isEqualTo(after);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'op':'test','path':'/o/x','value':'1'} | 409 | test fails
                    {'op':'remove','path':'/a/3'} | 409 | no value
                    {'op':'replace','path':'/a/01','value':1} | 409 | no value
                    {'op':'add','path':'/a/4','value':1} | 409 | position
                    {'op':'add','path':'/b/c','value':1} | 409 | no value
                    {'op':'add','path':'a','value':1} | 400 | JSON Pointer
                    {'op':'add','path':'/~2','value':1} | 400 | JSON Pointer
                    {'op':'add','path':'/b'} | 400 | value is missing
                    {'op':'move','from':'/o','path':'/o/x'} | 400 | itself
                    {'op':'increment','path':'/b'} | 400 | must be add
                    7 | 400 | must be an object
                    """)
    void aPatchThatFailsChangesNothing(String step, int status, String why) {
        send(0, "PUT", "kept", BEFORE);
        var got = send(0, "PATCH", "kept", "[{'op':'remove','path':'/~1~0'}," + step + "]");
        assertThat(got.status()).isEqualTo(status);
        assertThat(got.json().path("detail").asString()).contains("operation 2", why);
        assertThat(read(0, "kept")).isEqualTo(BEFORE);
    }

    @Test
    void theContentTypeChoosesTheKindOfPatch() {
        var merge = new String[] {"Content-Type", "Application/Merge-Patch+JSON; charset=utf-8"};
        assertThat(text(send(0, "PATCH", "typed", "{'a':null,'b':1}", merge))).isEqualTo("{'b':1}");
        assertThat(text(send(0, "PATCH", "typed", "[1]", merge))).isEqualTo("[1]");
        assertThat(
                        send(
                                        0,
                                        "PATCH",
                                        "typed",
                                        "{}",
                                        "Content-Type",
                                        "application/json-patch+json")
                                .status())
                .isEqualTo(400);
    }

    @Test
    void bodiesAreReadInUtf8WithOrWithoutAMark() {
        var wide = web.send(0, "PUT", DOCUMENTS + "file", "1".getBytes(StandardCharsets.UTF_16LE));
        assertThat(wide.json().path("detail").asString()).contains("UTF-16", "as UTF-8");
        for (var mark : List.of("", "\uFEFF")) {
            var body = (mark + "{\"a\":\r\n\"é🛒\"}").getBytes(StandardCharsets.UTF_8);
            assertThat(text(web.send(0, "PUT", DOCUMENTS + "file", body))).isEqualTo("{'a':'é🛒'}");
        }
        var latin =
                web.send(
                        0,
                        "PUT",
                        DOCUMENTS + "file",
                        "\"é\"".getBytes(StandardCharsets.ISO_8859_1));
        assertThat(latin.json().path("detail").asString()).contains("UTF-8");
        assertThat(send(0, "PUT", "file", "").status()).isEqualTo(400);
        assertThat(send(0, "PUT", "file", "[".repeat(128) + "]".repeat(128)).status())
                .isEqualTo(400);
    }

    @Test
    void aPatchWithAnIdCountsOnce() {
        var append = "[{'op':'add','path':'/-','value':1}]";
        send(0, "PUT", "once", "[]");
        assertThat(text(send(0, "PATCH", "once", append, Call.REQUEST_ID, "x"))).isEqualTo("[1]");
        assertThat(text(send(0, "PATCH", "once", append, Call.REQUEST_ID, "x"))).isEqualTo("[1]");
        assertThat(send(0, "PUT", "once", append, Call.REQUEST_ID, "x").status()).isEqualTo(422);
    }

    @Test
    void concurrentPatchesMergeAndTheLostAssignmentIsListed() {
        var clock = send(0, "PUT", "both", "{'name':'?','list':[]}").header(Call.CLOCK);
        assertThat(web.get(1, DOCUMENTS + "both", Call.CLOCK, clock).status()).isEqualTo(200);
        admin("cut", "n2");
        send(0, "PATCH", "both", "{'name':'Ann','one':1}");
        send(
                1,
                "PATCH",
                "both",
                "[{'op':'replace','path':'/name','value':'Bo'},{'op':'add','path':'/list/0','value':2}]");
        admin("heal", "all");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    assertThat(List.of(read(0, "both"), read(1, "both")))
                            .containsOnly("{'name':'Bo','list':[2],'one':1}");
                    assertThat(web.get(0, "/v1/lost").json().path("latest").path(0).toString())
                            .contains("both", "json", "$.name", "Ann");
                });
    }

    private static void admin(String... words) {
        var done = new CompletableFuture<>();
        web.node(0).node().administration().run(List.of(words), done::complete);
        done.join();
    }
}
