package io.minidote.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.minidote.client.ExitCode;
import io.minidote.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An export drops data only with `--allow-skipped`.
@Tag("slow")
class ExportOmissionsTest extends ImportFixture {

    private static final String EXPIRING = "HSET k a 1 b 2; HEXPIRE k 1000 FIELDS 1 a";

    @AfterEach
    void takeWrites() throws IOException {
        node.run("MINIDOTE.WRITES ON");
    }

    private Said export(String... words) {
        return Said.by(
                Stream.concat(Stream.of("export", "--at", "" + node.port()), Stream.of(words))
                        .toArray(String[]::new));
    }

    private Peer follower(Program program) throws IOException {
        var redis = source(program);
        redis.run("REPLICAOF 127.0.0.1 " + node.port());
        Peer.until(() -> redis.run("INFO replication").text().contains("link_status:up"));
        return redis;
    }

    @Test
    void aFileThatLacksDataIsNotWritten() throws IOException {
        node.run(EXPIRING);
        var file = Files.writeString(folder.resolve("dump.rdb"), "earlier");
        var refused = export(file.toString());
        fails(refused, ExitCode.FAILED, "--allow-skipped");
        assertThat(refused.out()).contains("0/k: the expiries of fields");
        assertThat(file).hasContent("earlier");
        succeeds(export("--for", "valkey", file.toString()));
        succeeds(export("--allow-skipped", file.toString()));
    }

    @ParameterizedTest
    @CsvSource({
        "REDIS_6, " + EXPIRING + ", the expiries of fields, true",
        "REDIS_6, " + EXPIRING + ", the expiries of fields, false",
        "REDIS_6, JSON.SET k $ 1, ReJSON, true",
        "REDIS_6, JSON.SET k $ 1, ReJSON, false",
        "VALKEY, MINIDOTE.UPDATE 0 counter_pn k increment 1, counter_pn, false"
    })
    void theSwitchNeedsAFollowerWithAllData(
            Program program, String writes, String content, boolean isInSnapshot)
            throws IOException {
        node.run(isInSnapshot ? writes : "PING");
        var redis = follower(program);
        node.run(isInSnapshot ? "PING" : writes);

        fails(export("--switch", redis.url()), ExitCode.FAILED, "0/k", content, "--allow-skipped");

        node.run("SET later 1");
        succeeds(export("--switch", redis.url(), "--allow-skipped"));
    }

    @Test
    void onlyThePresentDataCounts() throws IOException {
        node.run(EXPIRING + "; JSON.SET document $ 1");
        var redis = follower(Program.REDIS_6);
        fails(export("--switch", redis.url()), ExitCode.FAILED, "0/k", "0/document");
        node.run("HPERSIST k FIELDS 1 a; DEL document");
        succeeds(export("--switch", redis.url()));
    }

    @Test
    void aFollowerThatKnowsTheExpiriesOfFieldsIsSwitched() throws IOException {
        node.run(EXPIRING);
        var redis = follower(Program.VALKEY);
        succeeds(export("--switch", redis.url()));
        assertThat(redis.run("HTTL k FIELDS 1 a").many().getFirst().number()).isPositive();
    }
}
