package io.minidote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.base.Bytes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SearchRoutesTest {

    private static final String INDEX = "/v1/indexes/shop/items";
    private static final String DEFINITION =
            "{'definition':['ON','JSON','SCHEMA','$.n','AS','n','NUMERIC','$.v','AS','v','VECTOR','FLAT',6,'TYPE','FLOAT32','DIM',2,'DISTANCE_METRIC','L2']}";

    private static Web.Got send(
            Web web, int node, String method, String path, String body, String... headers) {
        return web.send(node, method, path, Bytes.of(body.replace('\'', '"')).toArray(), headers);
    }

    private static String text(Web.Got reply) {
        return reply.json().toString().replace('"', '\'');
    }

    @Test
    void aSearchAtAnotherNodeFindsEverythingInItsClock() {
        try (var web = Web.of("n1", "n2")) {
            assertThat(send(web, 0, "PUT", INDEX, DEFINITION).status()).isEqualTo(200);
            assertThat(send(web, 0, "PUT", INDEX, DEFINITION).status()).isEqualTo(200);
            assertThat(send(web, 0, "PUT", INDEX, "{'definition':['SCHEMA','t','TAG']}").status())
                    .isEqualTo(409);
            send(web, 0, "PUT", "/v1/documents/shop/a", "{'n':1,'v':[0,0]}");
            var clock =
                    send(web, 0, "PUT", "/v1/documents/shop/b", "{'n':2,'v':[0,1]}")
                            .header(Call.CLOCK);

            var nearest =
                    send(
                            web,
                            1,
                            "POST",
                            INDEX + "/search",
                            "{'query':'@n>$least=>[KNN 1 @v $v AS d]','parameters':{'least':0,'v':[0,1.5]}}",
                            Call.CLOCK,
                            clock);
            assertThat(text(nearest))
                    .isEqualTo(
                            "{'total':1,'results':[{'key':'b','fields':{'d':0.25,'$':{'n':2,'v':[0,1]}}}]}");
            assertThat(nearest.header(Call.CLOCK)).isNotEmpty();
            assertThat(
                            text(
                                    send(
                                            web,
                                            1,
                                            "POST",
                                            INDEX + "/aggregate",
                                            "{'query':'*','options':['GROUPBY',0,'REDUCE','SUM',1,'n','AS','sum']}")))
                    .isEqualTo("{'total':1,'results':[{'fields':{'sum':3}}]}");
            assertThat(text(web.get(1, INDEX))).contains("'documents':2,'failures':0,'progress':1");
            assertThat(web.get(1, "/metrics").response().body())
                    .contains("minidote_search_queries_total{index=\"shop/items\"} 3");

            for (var wrong :
                    List.of(
                            "{}",
                            "[]",
                            "{'query':'('}",
                            "{'query':'*','options':1}",
                            "{'query':'*','parameters':{'v':['x']}}")) {
                assertThat(send(web, 1, "POST", INDEX + "/search", wrong).status())
                        .as(wrong)
                        .isEqualTo(400);
            }
            assertThat(send(web, 1, "PUT", "/v1/indexes/minidote:users/i", DEFINITION).status())
                    .isEqualTo(400);
            assertThat(web.delete(1, INDEX).status()).isEqualTo(200);
            assertThat(web.get(1, INDEX).status()).isEqualTo(404);
        }
    }

    @Test
    void aUserFindsOnlyItsKeys() throws Exception {
        try (var server = new NodeWithRedis();
                var door = HttpDoor.open(HttpDoorOptions.at(0), server);
                var client = HttpClient.newHttpClient()) {
            for (var line :
                    List.of(
                            "FT.CREATE i SCHEMA t TAG",
                            "HSET own t x",
                            "HSET secret t x",
                            "ACL SETUSER default resetkeys ~own")) {
                assertThat(server.call(line)).doesNotStartWith("-");
            }
            var index = "http://127.0.0.1:" + door.address().getPort() + "/v1/indexes/0/i";
            var search =
                    HttpRequest.newBuilder(URI.create(index + "/search"))
                            .POST(HttpRequest.BodyPublishers.ofString("{\"query\":\"*\"}"))
                            .build();
            var drop = HttpRequest.newBuilder(URI.create(index)).DELETE().build();
            var text = HttpResponse.BodyHandlers.ofString();
            assertThat(client.send(search, text).body())
                    .contains("\"total\":1", "own")
                    .doesNotContain("secret");
            assertThat(client.send(drop, text).statusCode()).isEqualTo(403);
            assertThat(server.call("ACL SETUSER default -@search")).isEqualTo("+OK");
            assertThat(client.send(search, text).statusCode()).isEqualTo(403);
        }
    }
}
