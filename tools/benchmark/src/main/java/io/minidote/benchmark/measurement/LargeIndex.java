package io.minidote.benchmark.measurement;

import io.minidote.benchmark.system.Started;
import io.minidote.benchmark.workload.Catalogue;
import io.minidote.client.Reply;
import io.minidote.client.RespConnection;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/// Work on all products of a catalogue. Each method fails unless its answer is complete.
record LargeIndex(Catalogue all) {

    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

    void build(Started system) throws IOException, InterruptedException {
        try (var connection = system.connect(0)) {
            connection.call(all.definition(Catalogue.TAGS_AND_NUMBERS)).orFail();
        }
        awaitAnswer(system);
    }

    void countByTag(Started system) throws IOException {
        try (var connection = system.connect(0)) {
            var groups =
                    connection
                            .call(
                                    aggregation(
                                            "GROUPBY 1 @category REDUCE COUNT 0 REDUCE SUM 1 @price"))
                            .many();
            requireAll(
                    system,
                    groups.stream()
                            .skip(1)
                            .mapToLong(group -> Long.parseLong(group.texts().get(3)))
                            .sum());
        }
    }

    void export(Started system) throws IOException {
        try (var connection = system.connect(0)) {
            var reply = connection.call(aggregation("LOAD * WITHCURSOR COUNT 1000")).many();
            var rows = reply.getFirst().many().size() - 1L;
            for (var reads = 0; reply.getLast().number() != 0 && reads < all.size(); reads++) {
                reply =
                        connection
                                .call(
                                        "FT.CURSOR",
                                        "READ",
                                        all.name(),
                                        Long.toString(reply.getLast().number()))
                                .many();
                rows += reply.getFirst().many().size() - 1;
            }
            requireAll(system, rows);
        }
    }

    void crash(Started system) throws IOException, InterruptedException {
        system.crashLast(false);
        system.awaitServing();
        awaitAnswer(system);
    }

    /// RediSearch answers from a partly built index, and Minidote makes the search wait.
    private void awaitAnswer(Started system) throws IOException, InterruptedException {
        var until = Instant.now().plus(PATIENCE);
        try (var connection = system.connect(0)) {
            while (Instant.now().isBefore(until)
                    && (connection
                                    .call("FT.SEARCH", all.name(), "@seller:{s0}")
                                    .failsWith("TRYAGAIN")
                            || isIndexing(connection))) {
                Thread.sleep(LOOK_AGAIN);
            }
            requireAll(system, info(connection, "num_docs"));
        }
    }

    private boolean isIndexing(RespConnection connection) throws IOException {
        return info(connection, "indexing") != 0;
    }

    private long info(RespConnection connection, String name) throws IOException {
        var info = connection.call("FT.INFO", all.name()).many();
        var value = info.get(info.indexOf(new Reply.Text(name)) + 1);
        return value instanceof Reply.Text(var text) ? Long.parseLong(text) : value.number();
    }

    private String[] aggregation(String steps) {
        return ("FT.AGGREGATE " + all.name() + " * " + steps).split(" ", -1);
    }

    private void requireAll(Started system, long found) throws IOException {
        if (found != all.size()) {
            throw new IOException(
                    "%s has found %d of %d documents".formatted(system.name(), found, all.size()));
        }
    }
}
