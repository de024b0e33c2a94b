package io.minidote.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.minidote.api.Minidote;
import io.minidote.budget.MemoryBudget;
import io.minidote.doors.redis.command.Command;
import io.minidote.link.MemoryNetwork;
import io.minidote.memory.ProcessMemory;
import io.minidote.node.Amount;
import io.minidote.node.Configuration;
import io.minidote.node.Node;
import io.minidote.node.Setting;
import io.minidote.search.redis.SearchCommands;
import io.minidote.search.service.SearchService;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Each FT command with a large reply is charged for it, and can be refused at any point.
@Isolated
@Timeout(300)
class SearchReservationsTest {

    private static final int MEMORY = 16 << 20;
    private static final int FOR_RESULTS = MEMORY / 2;
    private static final int KEYS = 300;

    private static final List<String> SAMPLES =
            List.of(
                    "FT.SEARCH i * LIMIT 0 1000 TIMEOUT 0",
                    "FT.SEARCH i * SORTBY t LIMIT 0 1000 TIMEOUT 0",
                    "FT.AGGREGATE i * LOAD * TIMEOUT 0",
                    "FT.AGGREGATE i * GROUPBY 0 REDUCE TOLIST 1 @t TIMEOUT 0",
                    "FT.AGGREGATE i * LOAD * WITHCURSOR COUNT 1000 TIMEOUT 0",
                    "FT.TAGVALS i t");

    /// The rows about definitions and settings. The other two read as the samples do.
    private static final String WITHOUT_SAMPLE =
            "ft\\._?(create|alter|drop|alias|info|list|config).*|ft\\.cursor|ft\\._shard";

    private static Site site;

    @BeforeAll
    static void open() throws IOException {
        var settings =
                Configuration.defaults()
                        .with(Setting.SEARCH_MEMORY, new Amount.Fixed(MEMORY))
                        .with(Setting.SEARCH_TIMEOUT, Duration.ofMinutes(1));
        var database = Minidote.over(Node.inMemory(settings, new MemoryNetwork()));
        database.awaitServing(Duration.ofMinutes(1));
        site = new Site(database);
        site.call("FT.CREATE i SCHEMA t TAG");
        site.call(
                "EVAL `for i = 1, %d do redis.call('HSET', 'k' .. i, 't', i .. ('m'):rep(1000)) end` 0"
                        .formatted(KEYS));
        await().forever()
                .until(() -> site.call("FT.SEARCH i * LIMIT 0 0").equals("[" + KEYS + "]"));
    }

    @AfterAll
    static void close() throws IOException {
        site.close();
    }

    private static long held() {
        return ProcessMemory.BUDGET.held().get(MemoryBudget.Holder.SEARCH_RESULTS);
    }

    @Test
    void eachRowHasASample() {
        var sampled =
                SAMPLES.stream()
                        .map(sample -> sample.split(" ", -1)[0].toLowerCase(Locale.ROOT))
                        .toList();
        assertThat(SearchCommands.of(site.database.node()))
                .filteredOn(Command::isThere)
                .map(Command::name)
                .filteredOn(name -> !sampled.contains(name) && !name.matches(WITHOUT_SAMPLE))
                .isEmpty();
    }

    /// Another search leaves it more and more room, until it succeeds.
    @ParameterizedTest
    @FieldSource("SAMPLES")
    void aReplyNeedsRoomAndARefusalKeepsNothing(String sample) throws IOException {
        var before = held();
        var reply = "-";
        var room = 0;
        while (reply.startsWith("-")) {
            room += Math.max(32 << 10, room / 4);
            assertThat(room).as(reply).isLessThan(FOR_RESULTS);
            try (var other = SearchService.of(site.database.node()).budget()) {
                // A charge takes a portion of 64 KiB in advance.
                other.hold(FOR_RESULTS - (64 << 10) - room);
                reply = site.call(sample);
            }
            if (reply.startsWith("-")) {
                assertThat(reply).contains("search.memory");
            }
            await().forever().pollDelay(Duration.ZERO).until(() -> held() <= before);
        }
        assertThat(reply.length()).isBetween(KEYS * 1000, room);
    }
}
