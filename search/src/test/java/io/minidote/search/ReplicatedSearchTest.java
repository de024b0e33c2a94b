package io.minidote.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.node.Configuration;
import io.minidote.node.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReplicatedSearchTest {

    private final List<Site> sites = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        var distant = Configuration.defaults().with(Setting.PEER_NEAR, Optional.empty());
        for (var replica : Minidote.inMemory(List.of("a", "b", "c"), distant)) {
            sites.add(new Site(replica));
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (var site : sites) {
            site.close();
        }
    }

    private String call(int site, String line) throws IOException {
        return sites.get(site).call(line);
    }

    private void administer(String... words) {
        sites.getFirst().database.node().administration().run(List.of(words), _ -> {});
    }

    private void cutFirstSite() {
        administer("cut", "b");
        administer("cut", "c");
    }

    private void heal() {
        administer("heal", "all");
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        sites.stream()
                                        .map(site -> site.database.node().view().clock())
                                        .distinct()
                                        .count()
                                == 1);
    }

    @Test
    void aCatalogueIsEditedAtTwoSitesDuringACut() throws IOException {
        for (var i = 10; i < 40; i++) {
            call(0, "HSET item:%d name lamp price %d".formatted(i, 10 + i % 3));
        }
        assertThat(call(2, "FT.CREATE items PREFIX 1 item: SCHEMA name TEXT price NUMERIC"))
                .isEqualTo("OK");
        heal();

        cutFirstSite();
        var cheap = "FT.SEARCH items `@price:[0 9]` SORTBY price";
        call(0, "HSET item:10 price 5");
        call(0, "DEL item:11");
        assertThat(call(0, cheap)).isEqualTo("[1 item:10 [price 5 name lamp]]");
        call(1, "HSET item:10 name torch");
        call(1, "HSET item:99 name candle price 1");
        assertThat(call(1, cheap)).isEqualTo("[1 item:99 [price 1 name candle]]");

        heal();
        for (var site : sites) {
            assertThat(site.call(cheap))
                    .isEqualTo("[2 item:99 [price 1 name candle] item:10 [price 5 name torch]]");
            for (var order : List.of("price", "price DESC", "name")) {
                for (var offset = 0; offset < 30; offset += 7) {
                    var page = "FT.SEARCH items * SORTBY %s LIMIT %d 7".formatted(order, offset);
                    assertThat(site.call(page)).startsWith("[30 item:").isEqualTo(call(2, page));
                }
            }
        }
    }

    @Test
    void anIndexDropsTheValuesThatLoseAgainstANewerReplacement() throws IOException {
        call(0, "FT.CREATE i PREFIX 1 k SCHEMA t TAG");
        call(0, "HSET old t old");
        call(0, "HSET new n 1");
        call(0, "RPUSH list x");
        heal();
        cutFirstSite();
        var newer =
                List.of(
                        "COPY new k0",
                        "COPY list k1",
                        "SET k2 x",
                        "JSON.SET k3 $ 1",
                        "SINTERSTORE k4 none");
        for (var i = 0; i < newer.size(); i++) {
            call(0, "COPY old k" + i);
        }
        assertThat(call(0, "FT.SEARCH i @t:{old} LIMIT 0 0")).isEqualTo("[5]");
        for (var command : newer) {
            call(1, command);
        }
        heal();
        for (var site : sites) {
            assertThat(site.call("FT.SEARCH i @t:{old} LIMIT 0 0")).isEqualTo("[0]");
            assertThat(site.call("FT.SEARCH i *")).isEqualTo("[1 k0 [n 1]]");
        }
    }

    @Test
    void aChangedDefinitionSurvivesAConcurrentDrop() throws IOException {
        call(0, "FT.CREATE i SCHEMA t TAG");
        call(0, "HSET k n 1");
        heal();
        cutFirstSite();
        assertThat(call(0, "FT.ALTER i SCHEMA ADD n NUMERIC")).isEqualTo("OK");
        assertThat(call(1, "FT.DROPINDEX i")).isEqualTo("OK");
        heal();
        for (var site : sites) {
            assertThat(site.call("FT.SEARCH i `@n:[1 1]`")).isEqualTo("[1 k [n 1]]");
        }
    }

    /// The larger transactions exceed the overlay.
    @Test
    void aSearchNeverShowsHalfATransaction() throws Exception {
        call(0, "FT.CREATE i SCHEMA t TAG");
        heal();
        var writing =
                CompletableFuture.runAsync(() -> {
                    for (var round = 0; round < 60; round++) {
                        try {
                            call(
                                    0,
                                    "EVAL `for i = 1, %d do redis.call('HSET', 'k' .. i, 't', '%s') end` 0"
                                            .formatted(
                                                    round % 10 < 2 ? 300 : 20,
                                                    round % 2 == 0 ? "on" : "off"));
                        } catch (IOException failed) {
                            throw new UncheckedIOException(failed);
                        }
                    }
                });
        do {
            assertThat(call(1, "FT.SEARCH i @t:{on} LIMIT 0 0")).isIn("[0]", "[20]", "[300]");
        } while (!writing.isDone());
        writing.get();
        assertThat(call(0, "FT.SEARCH i @t:{off} LIMIT 0 0")).isEqualTo("[300]");
    }

    @Test
    void aProgramSearchesAtAnotherReplicaWithItsClock() {
        var here = sites.getFirst().database;
        var there = Search.open(sites.getLast().database);
        var session =
                here.session(
                        Search.open(here)
                                .create(
                                        "shop", "items", "SCHEMA", "name", "TEXT", "price",
                                        "NUMERIC"));
        session.map("shop", "item:1").string("name").assign("desk lamps");
        session.map("shop", "item:1").string("price").assign("12.5");

        var query =
                SearchQuery.of("$word @price<=$most")
                        .parameter("word", "lamp")
                        .parameter("most", 20)
                        .after(session.clock());
        var found = there.find("shop", "items", query.sortBy("price").returning("name"));
        assertThat(found.keys()).containsExactly("item:1");
        assertThat(found.items().getFirst().text("name")).contains("desk lamps");
        assertThat(found.clock().covers(session.clock())).isTrue();
        assertThat(
                        there.aggregate(
                                        "shop",
                                        "items",
                                        query.with("APPLY", "@price * 2", "AS", "pair"))
                                .items()
                                .getFirst()
                                .fields())
                .containsEntry("pair", 25.0);
        assertThat(there.describe("shop", "items").documents()).isOne();
        assertThat(there.indexes("shop")).containsExactly("items");
        there.drop("shop", "items");
        assertThatThrownBy(() -> there.find("shop", "items", query))
                .isInstanceOf(NotDone.Refused.class)
                .hasMessage("items: no such index");
    }

    @Test
    void strongKeysAreFoundUntilTheyExpireOrAreDropped() throws IOException {
        sites.getFirst().database.makeStrong("0", "seat:*");
        call(0, "FT.CREATE i SCHEMA owner TAG");
        call(0, "HSET plain owner ann");
        heal();
        for (var site = 0; site < sites.size(); site++) {
            assertThat(call(site, "HSETNX seat:" + site + " owner ann")).isEqualTo("1");
            assertThat(call(site, "FT.SEARCH i @owner:{ann} LIMIT 0 0"))
                    .isEqualTo("[" + (site + 2) + "]");
        }
        assertThat(call(1, "PEXPIRE seat:0 100")).isEqualTo("1");
        await().atMost(Duration.ofMinutes(1)).until(() -> call(1, "EXISTS seat:0").equals("0"));
        assertThat(call(1, "FT.SEARCH i * NOCONTENT")).isEqualTo("[3 plain seat:1 seat:2]");
        assertThat(call(1, "FT.DROPINDEX i DD")).isEqualTo("OK");
        assertThat(call(1, "KEYS *")).isEqualTo("[]");
    }
}
