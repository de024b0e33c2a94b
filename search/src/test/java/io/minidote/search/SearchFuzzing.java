package io.minidote.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.api.Minidote;
import io.minidote.api.NotDone;
import io.minidote.base.Bytes;
import io.minidote.fuzz.FuzzTarget;
import io.minidote.search.schema.Words;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/// Any text is either refused with a short message, or runs on some documents without a failure.
abstract class SearchFuzzing extends FuzzTarget {

    private static @Nullable Minidote database;

    private static Search search() {
        if (database == null) {
            database = Minidote.inMemory();
            Search.open(database)
                    .create(
                            "0",
                            "i",
                            ("ON JSON SCHEMA $.w AS w TEXT INDEXEMPTY $.t AS t TAG INDEXMISSING $.n AS n NUMERIC $.g AS g GEO"
                                            + " $.v AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE")
                                    .split(" "));
            database.json("0", "k")
                    .set(
                            "$",
                            "{\"w\":\"red running shoes\",\"t\":\"a b\",\"n\":5,\"g\":\"1,2\",\"v\":[1,2]}");
        }
        return Search.open(database);
    }

    @AfterAll
    static void close() {
        if (database != null) {
            database.close();
            database = null;
        }
    }

    /// The pieces from which random texts are made.
    abstract List<String> tokens();

    /// @return whether it was accepted
    abstract boolean run(String text);

    static boolean aggregate(SearchQuery query) {
        try {
            search().aggregate(
                            "0",
                            "i",
                            query.parameter("p", "1")
                                    .parameter("v", new float[] {0, 1})
                                    .with("ADDSCORES", "TIMEOUT", "20000"));
            return true;
        } catch (NotDone.Refused refused) {
            presentable(String.valueOf(refused.getMessage()));
            return false;
        }
    }

    @Override
    public void hold(byte[] input) {
        var _ = run(Words.text(Bytes.owning(input)));
    }

    static byte[] seed(String text) {
        return Bytes.of(text).toArray();
    }

    @Test
    void theSeedsAreValid() {
        assertThat(seeds().values()).allMatch(seed -> run(Bytes.owning(seed).text()));
    }

    @Test
    void randomTokensAreAcceptedOrRefused() {
        var random = new Random(1);
        var tokens = tokens();
        var accepted = 0;
        for (var i = 0; i < (Boolean.getBoolean("minidote.long") ? 100_000 : 3_000); i++) {
            var text =
                    random.ints(random.nextInt(1, 8), 0, tokens.size())
                            .mapToObj(tokens::get)
                            .collect(Collectors.joining(random.nextBoolean() ? " " : ""));
            try {
                accepted += run(text) ? 1 : 0;
            } catch (RuntimeException | AssertionError finding) {
                throw new AssertionError(text, finding);
            }
        }
        assertThat(accepted).isGreaterThan(100);
    }
}
